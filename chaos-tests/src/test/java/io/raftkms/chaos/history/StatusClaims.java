package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.history.Operation.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** {@link Check#TRUTH}: compares what the status claims with what the chains receive. */
final class StatusClaims {
    /** A vote is recent for two of its chain's blocks and this long. */
    private static final Duration RECENT = Duration.ofSeconds(2);

    private static final Map<String, Integer> EXIT_CODES = Map.of("OK", 0, "DEGRADED", 26, "DOWN", 25);

    private StatusClaims() {}

    /**
     * The status gets time to notice that votes have stopped.
     *
     * @param struck has just met an event, so its earlier votes prove nothing
     */
    static void checkSigning(Operator operator, Optional<Validator> struck) {
        Instant begun = Instant.now();
        AtomicReference<List<Validator>> silent = new AtomicReference<>();
        if (!Patience.within(Patience.LONG, () -> {
            JsonNode status = operator.site().status();
            checkPauses(operator, status);
            silent.set(operator.validators().stream()
                    .filter(validator -> isSaidToSign(status, validator))
                    .filter(validator -> struck.equals(Optional.of(validator))
                            ? !votesSince(validator, begun)
                            : !isRecentlyVoting(validator))
                    .toList());
            return silent.get().isEmpty();
        })) {
            throw new Finding.Fatal(
                    Check.TRUTH,
                    "signing without votes",
                    silent.get().get(0).chain.describe());
        }
        if (operator.validators().stream()
                .anyMatch(one -> one.custody == Custody.INSIDE && !one.idle && !isRecentlyVoting(one))) {
            operator.journal().count("verdicts between steps while a validator is down");
        }
    }

    private static boolean isRecentlyVoting(Validator validator) {
        return votesSince(
                validator,
                Instant.now().minus(RECENT).minus(validator.blockTime().multipliedBy(2)));
    }

    /** A signature is not enough: it must also get into a block. */
    private static boolean votesSince(Validator validator, Instant since) {
        return validator.chain.lastRemoteSignature().filter(since::isBefore).isPresent()
                && validator.chain.lastVoteInBlock().filter(since::isBefore).isPresent();
    }

    /** Before {@code state recover}, no validator of the lost cluster votes. */
    static void checkUnfinishedRecovery(Operator operator) {
        operator.journal().count("verdicts during a recovery");
        if (!Patience.within(
                Patience.LONG, () -> verdict(operator.site().status()).equals("DOWN"))) {
            operator.journal()
                    .found(new Finding(
                            Check.TRUTH,
                            "an unfinished recovery is not DOWN",
                            operator.site().status().path("overview").toString()));
        }
    }

    /** Only the node that holds the awaited vote can end the halt, so the status must name its relay. */
    static void checkHolderIsNamed(Operator operator, Validator validator) {
        Supplier<JsonNode> line = () -> Site.line(operator.site().status(), validator);
        if (!Patience.within(
                Patience.LONG,
                () -> validator
                        .holderOfAwaitedVote()
                        .flatMap(node -> operator.links().relayOf(validator, node))
                        .map(relay -> (line.get().path("cause").asString()
                                        + line.get().path("next"))
                                .contains("relay " + relay))
                        .orElse(true))) {
            operator.journal()
                    .found(new Finding(
                            Check.TRUTH,
                            "the holder of the vote is not named",
                            validator.chain.describe() + "\n" + line.get()));
        }
    }

    /** A key may be paused for a second signer only if one has really signed. */
    static void checkPauses(Operator operator, JsonNode status) {
        for (JsonNode key : status.path("keys")) {
            String id = key.path("chain_id").asString();
            if (key.path("second_signer").asBoolean()
                    && operator.validators().stream().noneMatch(one -> one.id().equals(id) && one.hasSecondSigner())) {
                throw new Finding.Fatal(Check.TRUTH, "paused for a second signer that never signed", key.toString());
            }
        }
    }

    private static String verdict(JsonNode status) {
        return status.path("overview").path("verdict").asString();
    }

    /**
     * Runs {@code status} while a member is dead. Only claims that no timing can
     * excuse are checked: an election makes any verdict but OK true for a moment.
     */
    private static void checkVerdictWithout(Operator operator, Member dead) throws Exception {
        Shell shell = new Shell(operator.newest(), operator.site(), operator.journal(), operator.validators());
        for (Member asked : operator.site().running().stream().limit(1).toList()) {
            Reply reply = shell.run(asked, "status");
            String verdict = reply.all("(?m)^(OK|DEGRADED|DOWN)(?=: )").stream()
                    .findFirst()
                    .orElse("");
            // A member that answers too late gives no verdict, and the command fails.
            if (reply.ok() || (!verdict.isEmpty() && reply.exitCode() != EXIT_CODES.get(verdict))) {
                throw new Finding.Fatal(
                        Check.TRUTH, "wrong verdict without a member", "without " + dead.name() + ": " + reply.text());
            }
            operator.journal().count("verdicts without a member");
        }
    }

    /** The verdict OK says so of every chain that the operator expects to sign. */
    private static boolean isSaidToSign(JsonNode status, Validator validator) {
        boolean ok = verdict(status).equals("OK");
        return (ok && validator.custody == Custody.INSIDE)
                || Site.line(status, validator).path("signs").asBoolean();
    }

    static Result crashMember(Operator operator) throws Exception {
        crash(operator, operator.anyMember());
        return Result.DONE;
    }

    /** Kills a member. If the status said that one may fail, every chain that voted before must go on. */
    static void crash(Operator operator, Member member) throws Exception {
        List<Validator> voting = voting(operator.validators(), Patience.SHORT);
        JsonNode status = operator.site().status();
        JsonNode tolerance = status.path("tolerance");
        member.process().kill9();
        operator.journal()
                .note("killed " + member.name() + "; the status said: "
                        + tolerance.path("sentence").asString());
        if (tolerance.path("may_fail").asInt() > 0) {
            operator.journal().count("claims that a member may fail");
            List<Validator> stopped = new ArrayList<>(voting);
            stopped.removeAll(voting(voting, Patience.LONG));
            if (!stopped.isEmpty()) {
                throw new Finding.Fatal(
                        Check.TRUTH,
                        "a member may not fail",
                        "without " + member.name() + ": " + stopped.get(0).chain.describe());
            }
        }
        if (Site.each(status.path("members"))
                .anyMatch(one -> one.path("name").asString().equals(member.name()))) {
            checkVerdictWithout(operator, member);
        }
        operator.site().startAll();
    }

    private static List<Validator> voting(List<Validator> validators, Duration limit) {
        Map<Validator, Long> open = new LinkedHashMap<>();
        validators.stream()
                .filter(validator ->
                        validator.custody == Custody.INSIDE && !validator.halted && !validator.chain.jailed())
                .forEach(validator -> open.put(validator, validator.chain.height() + 1));
        Predicate<Validator> voted = validator -> validator.chain.lastVotedHeight() > open.get(validator);
        Patience.within(limit, () -> open.keySet().stream().allMatch(voted));
        return open.keySet().stream().filter(voted).toList();
    }
}
