package io.raftkms.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.history.Operation.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** {@link Check#TRUTH}: compares what the status claims with what the chains receive. */
final class StatusClaims {
    /** A vote is recent for two of its chain's blocks and this long. */
    private static final Duration RECENT = Duration.ofSeconds(2);

    private static final Map<String, Integer> EXIT_CODES = Map.of("OK", 0, "DEGRADED", 26, "DOWN", 25);

    private StatusClaims() {}

    /** The status gets time to notice that votes have stopped. */
    static void checkSigning(Operator operator) {
        AtomicReference<List<Validator>> silent = new AtomicReference<>();
        if (!Patience.within(Patience.LONG, () -> {
            Instant recently = Instant.now().minus(RECENT);
            JsonNode status = operator.site().status();
            silent.set(operator.validators().stream()
                    .filter(validator -> isSaidToSign(status, validator))
                    .filter(validator -> validator
                            .chain
                            .lastRemoteSignature()
                            .filter(recently.minus(validator.blockTime().multipliedBy(2))::isBefore)
                            .isEmpty())
                    .toList());
            return silent.get().isEmpty();
        })) {
            throw new Finding.Fatal(
                    Check.TRUTH,
                    "signing without votes",
                    silent.get().get(0).chain.describe());
        }
    }

    /**
     * Runs {@code status} while a member is dead. The newest build judges older members too. Only claims that no timing can
     * excuse are checked: an election makes any verdict but OK true for a moment.
     */
    private static void checkVerdictWithout(Operator operator, Member dead) throws Exception {
        Shell shell = new Shell(operator.newest(), operator.site(), operator.journal());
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

    /** The verdict OK says so of every chain that the operator expects to sign. Members of older builds report no verdict. */
    private static boolean isSaidToSign(JsonNode status, Validator validator) {
        boolean ok = status.path("overview").path("verdict").asText().equals("OK");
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
                        + tolerance.path("sentence").asText());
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
                .anyMatch(one -> one.path("name").asText().equals(member.name()))) {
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
