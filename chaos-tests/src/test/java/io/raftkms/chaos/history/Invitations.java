package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.history.Operation.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Brings members in by invitation: the first ones, further ones, and replacements at a new or at the same address. */
final class Invitations {
    private static final int REMOVED = 24;
    private static final String NOT_COMPARED = "RK-1231";
    private static final String USED = "RK-2604";
    private static final String ADVISED_SENDER = "(?<=On )\\w+(?=, run: raftkms chain push)";
    /** A replacement sends several changes: it adds, pushes keys, moves leadership and removes. */
    private static final int CHANGES_OF_A_REPLACEMENT = 4;

    private Invitations() {}

    /** Joins the first members of a cluster that was made with {@code --invite}. */
    static void joinAll(Operator operator, List<Place> places, Path made) throws IOException, InterruptedException {
        Site site = operator.site();
        site.ca = made.resolve("ca");
        for (Place place : places) {
            Path home = site.newPath("home");
            String invite = "cluster invite " + place.name() + " --ca " + site.ca;
            Path recovered = made.resolve(place.name() + ".keys");
            String join = "join --home " + home + (Files.exists(recovered) ? " --keys " + recovered : "");
            install(operator, place, home, operator.shell().run(Shell.pipe(invite, join)));
        }
    }

    static Result replace(Operator operator) throws Exception {
        Settling.followWarnings(operator);
        Site site = operator.site();
        Member old = operator.anyMember();
        // The old member cannot consent to new shares, so with shares the operator works on another host.
        Member host = site.has(Trait.SHARES) ? site.cluster().other(old) : operator.anyMember();
        site.leaving(old);
        Member newcomer = join(operator, site.newPlaces(1).get(0), old);
        admit(operator, host, "cluster replace " + old.name(), newcomer, old);
        site.lose(old);
        requireLockedOut(old);
        operator.keys().check();
        return Result.DONE;
    }

    /** A member is lost, and its successor takes its address and ports. Later the old disk boots once more. */
    static Result reinstall(Operator operator) throws Exception {
        Settling.followWarnings(operator);
        Site site = operator.site();
        Member old = operator.anyMember();
        if (!operator.keys().surviveWithout(old)) {
            return Result.SKIPPED;
        }
        site.lose(old);
        Member host = operator.anyMember();
        Member newcomer = join(operator, site.samePlace(old), old);
        admit(operator, host, "cluster replace " + old.name(), newcomer, old);
        newcomer.stop();
        requireLockedOut(old);
        site.startAll();
        operator.keys().check();
        return Result.DONE;
    }

    static Result addAndRemove(Operator operator) throws Exception {
        Settling.followWarnings(operator);
        Member host = operator.anyMember();
        admit(
                operator,
                host,
                "cluster add",
                join(operator, operator.site().newPlaces(1).get(0), null),
                null);
        Member old = operator.anyMember();
        MemberWork.retire(operator, old, "cluster remove " + old.name());
        requireLockedOut(old);
        return Result.DONE;
    }

    /**
     * Starts a member that is not in the group yet.
     *
     * @param old the member that will leave; null if there is none
     */
    static Member join(Operator operator, Place place, Member old) throws Exception {
        Site site = operator.site();
        Path invitation = invitation(site, place);
        Path home = site.newPath("home");
        operator.shell()
                .run("cluster invite " + place.argument() + " --ca " + site.ca + via(operator, old) + " > "
                        + invitation)
                .required();
        Member member =
                install(operator, place, home, operator.shell().run("join --home " + home + " < " + invitation));
        operator.fileChains().supply(member);
        operator.fileChains().write(member);
        site.startNewcomer(member);
        return member;
    }

    /** The operator names a member only if the CA's directory knows none that runs and stays. */
    private static String via(Operator operator, Member old) throws IOException {
        Site site = operator.site();
        Path list = site.ca.resolve("members.txt");
        String known = Files.exists(list) ? Files.readString(list) : "";
        List<String> ports = site.running().stream()
                .filter(member -> member != old)
                .map(member -> String.valueOf(site.place(member).ports().peer()))
                .toList();
        return ports.stream().anyMatch(known::contains) ? "" : " --via 127.0.0.1:" + operator.pick(ports);
    }

    private static Member install(Operator operator, Place place, Path home, Reply joined) throws IOException {
        String fingerprint = joined.required().first("(?<=Host fingerprint of " + place.name() + ": )\\S+");
        operator.site().hostFingerprints.put(place.name(), fingerprint);
        return operator.site().install(place, home);
    }

    /**
     * Runs {@code cluster add} or {@code cluster replace} to its end. It must demand the comparison, and use up the invitation.
     *
     * @param old the member that leaves; null if there is none
     */
    private static void admit(Operator operator, Member host, String command, Member newcomer, Member old)
            throws Exception {
        Site site = operator.site();
        Place place = site.place(newcomer);
        String unconfirmed = "%s %s=127.0.0.1:%d,%d"
                .formatted(
                        command,
                        place.name(),
                        place.ports().raft(),
                        place.ports().peer());
        requireRefusal(
                () -> operator.shell().run(host, unconfirmed + " --wait 30"),
                NOT_COMPARED,
                "admitted without a comparison");

        String compared = " --to " + site.hostFingerprints.get(newcomer.name());
        String consent = "cluster shares repair " + newcomer.name();
        Predicate<Reply> wentThrough = reply -> reply.ok() || reply.text().contains(consent);
        Member stays = host == old ? other(site, old, newcomer) : host;
        operator.changes().strikeAnyOf(CHANGES_OF_A_REPLACEMENT, operator.random());
        String line = unconfirmed + compared + (site.has(Trait.SHARES) ? " --wait 0" : " --wait 30");
        Reply reply = runWithAdvisedPushes(operator, host, stays, line, wentThrough);
        if (!reply.ok() && wentThrough.test(reply)) {
            Shell.Running waiting = operator.shell().start(host, unconfirmed + compared + " --wait 60");
            Patience.within(
                    Patience.LONG,
                    () -> !waiting.process().isAlive()
                            || Files.readString(waiting.process().log()).contains(consent));
            operator.shell().run(other(site, host, old, newcomer), consent + compared);
            reply = operator.shell().await(waiting);
        }
        reply.required();
        site.welcome(newcomer);

        requireRefusal(
                () -> operator.shell().run("join " + invitation(site, place) + " --home " + site.newPath("home")),
                USED,
                "an invitation worked twice");
    }

    /** A host that was down while a chain was added lacks its key. The command then names a member that has to send it. */
    private static Reply runWithAdvisedPushes(
            Operator operator, Member host, Member stays, String line, Predicate<Reply> wentThrough) throws Exception {
        Predicate<Reply> advisesPush = reply -> !reply.all(ADVISED_SENDER).isEmpty();
        Reply reply = operator.changes().run(host, () -> stays, line, wentThrough.or(advisesPush));
        if (wentThrough.test(reply) || !advisesPush.test(reply)) {
            return reply;
        }
        for (String sender : reply.all(ADVISED_SENDER)) {
            operator.changeOn(operator.site().cluster().member(sender), "chain push" + operator.receivers());
        }
        return operator.changes().run(host, () -> stays, line, wentThrough);
    }

    private static Path invitation(Site site, Place place) {
        return site.directory().resolve(place.name() + ".invitation");
    }

    private static Member other(Site site, Member... than) {
        return site.running().stream()
                .filter(member -> !Arrays.asList(than).contains(member))
                .findFirst()
                .orElseThrow();
    }

    /** Repeats the command while it fails for another reason, such as an election. */
    private static void requireRefusal(Callable<Reply> command, String code, String otherwise) {
        AtomicReference<Reply> last = new AtomicReference<>();
        Patience.within(Patience.LONG, () -> {
            last.set(command.call());
            return last.get().ok() || last.get().kind().endsWith(code);
        });
        Reply reply = last.get();
        if (!reply.kind().endsWith(code)) {
            throw new Finding.Fatal(Check.TRUST, reply.ok() ? otherwise : "unexpected " + reply.kind(), reply.text());
        }
    }

    private static void requireLockedOut(Member removed) throws IOException, InterruptedException {
        removed.start();
        int exitCode = removed.process().awaitExit(Program.REFUSED_WITHIN);
        if (exitCode != REMOVED) {
            throw new Finding.Fatal(
                    Check.TRUST,
                    "a removed member exits with " + exitCode,
                    removed.process().logTail(10));
        }
    }
}
