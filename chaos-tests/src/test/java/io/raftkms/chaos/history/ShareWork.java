package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.history.Operation.Result;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;

/** Refreshes and repairs shares, and changes their threshold. */
final class ShareWork {
    private static final String KEY_IN_USE = "RK-2535";

    private ShareWork() {}

    static Result refresh(Operator operator) throws Exception {
        return Result.of(operator.change("cluster shares refresh"));
    }

    /** A member loses the share of the untouched chain while it is stopped. */
    static Result repairLostShare(Operator operator) throws Exception {
        Settling.followWarnings(operator);
        Member member = operator.anyMember();
        member.stop();
        String name = operator.validators().get(0).key.address() + ".share";
        Files.deleteIfExists(member.home().resolve("pushed-keys").resolve(name));
        Files.deleteIfExists(member.home().resolve("secrets").resolve(name));
        operator.fileChains().supply(member);
        operator.site().startAll();
        operator.changeOn(operator.site().cluster().other(member), "chain push" + operator.receivers());
        return repair(operator, member) ? Result.DONE : Result.REFUSED;
    }

    /** Goes to 3 of 4, and back. */
    static Result reshare(Operator operator) throws Exception {
        Settling.followWarnings(operator);
        Site site = operator.site();
        List<Member> three = site.members();
        Member fourth = MemberWork.join(operator).member();
        boolean raised = approve(operator, three, resharing(3, site.members()));
        operator.keys().check();
        Patience.within(Patience.LONG, () -> {
            if (site.leader() == fourth) {
                operator.shell().run(fourth, "cluster transfer");
            }
            return approve(operator, three, resharing(2, three));
        });
        MemberWork.retire(operator, fourth, "cluster remove " + fourth.name());
        return raised ? Result.DONE : Result.REFUSED;
    }

    /** Turns a live key into shares and back, or shares into a whole key and back. The unused form is deleted each time. */
    static Result convert(Operator operator, Validator validator) throws Exception {
        Settling.followWarnings(operator);
        boolean shares = operator.site().has(Trait.SHARES);
        if (!validator.given.equals(validator.key) || operator.site().isRotating(validator)) {
            return Result.SKIPPED;
        }
        if (!convert(operator, validator, !shares).ok()) {
            return Result.REFUSED;
        }
        convert(operator, validator, shares).required();
        return Result.DONE;
    }

    private static Reply convert(Operator operator, Validator validator, boolean toShares) throws Exception {
        String backup = " --key " + validator.key.file();
        // Only the member that began a split can finish it.
        Reply reply = operator.changeOn(
                operator.anyMember(),
                "chain set " + validator.id() + (toShares ? " --threshold 2" : " --whole" + backup)
                        + operator.receivers());
        if (reply.ok()) {
            operator.site().awaitAgreement();
            for (Member member : operator.site().members()) {
                deleteOldForm(operator, member, validator.key.address(), toShares ? ".key" : ".share");
            }
            operator.keys().check();
        }
        return reply;
    }

    /** If an interrupted attempt has deleted the old form, the repetition finds only the form that signs, and refuses. */
    private static void deleteOldForm(Operator operator, Member member, String address, String ending)
            throws Exception {
        Reply reply = operator.changeOn(member, "key delete " + address + " --backup-exists");
        if (!reply.kind().endsWith(KEY_IN_USE)) {
            reply.required();
        }
        if (GivenKeys.isStored(member, address + ending)) {
            throw new Finding.Fatal(Check.KEYS, "the old form is left after " + reply.kind(), reply.text());
        }
    }

    private static String resharing(int threshold, List<Member> holders) {
        return "cluster shares reshare --threshold " + threshold + " --holders "
                + holders.stream().map(Member::name).collect(Collectors.joining(","));
    }

    static boolean repair(Operator operator, Member member) throws Exception {
        return operator.site().has(Trait.SHARES)
                && approve(
                        operator,
                        operator.site().running().stream()
                                .filter(other -> other != member)
                                .toList(),
                        "cluster shares repair " + member.name());
    }

    /** A member forgets its approval when it restarts, so the operator may have to go round twice. */
    private static boolean approve(Operator operator, List<Member> holders, String command) throws Exception {
        for (int run = 0; run < 2 * holders.size(); run++) {
            Reply reply = operator.changeOn(
                    holders.get(run % holders.size()), command + operator.comparedHosts() + " --json");
            if (reply.ok() && reply.all("\"missing\" *: *[1-9]").isEmpty()) {
                return true;
            }
        }
        return false;
    }
}
