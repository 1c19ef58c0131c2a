package io.raftkms.chaos.history;

import io.raftkms.chaos.history.Operation.Result;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * {@link Check#LIVENESS}: all faults and halts end, and the operator does only what the status advises. Every chain that
 * should sign must return to the commits.
 */
final class Settling {
    private static final int LOOKS = 20;
    private static final int LOOKS_WITHOUT_PEERS = 8;
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(3);

    private Settling() {}

    static Result settle(Operator operator) throws Exception {
        operator.changes().calm();
        operator.site().startAll();
        Map<Validator, Long> down = new LinkedHashMap<>();
        for (Validator validator : operator.validators()) {
            validator.chain.resume();
            if (validator.halted && !validator.isInCluster()) {
                validator.chain.restartNodes(false);
            }
            validator.halted = false;
            if (!hidesVoteFromMark(operator, validator)) {
                validator.chain.regainPeers();
            }
            if (validator.custody == Custody.INSIDE && !validator.idle) {
                down.put(validator, validator.chain.height() + 1);
            }
        }
        for (int look = 0; ; look++) {
            if (Patience.within(BETWEEN_LOOKS, () -> {
                down.entrySet().removeIf(open -> open.getKey().chain.lastVotedHeight() > open.getValue());
                return down.isEmpty();
            })) {
                return Result.DONE;
            }
            JsonNode status = operator.site().status();
            StatusClaims.checkPauses(operator, status);
            for (Validator validator : down.keySet()) {
                JsonNode line = Site.line(status, validator);
                String seen = validator.chain.describe() + "\nstatus: "
                        + line.path("cause").asString() + "\nadvice: "
                        + line.path("next").asString();
                if (look == LOOKS) {
                    throw new Finding.Fatal(Check.LIVENESS, "no way back: " + cause(operator, validator, line), seen);
                }
                operator.journal().note(seen);
                if (!validator.given.equals(validator.key)
                        && line.path("next").asString().contains(validator.given.address())) {
                    WaysIn.correctKey(operator, validator);
                } else {
                    Remedies.follow(operator, Optional.of(validator), line.path("remedies"));
                }
                if (look == LOOKS_WITHOUT_PEERS
                        || line.path("remedies").toString().contains("--chain-waits")) {
                    // The command refuses while a node is stopped, because that node may hold the last vote.
                    validator.chain.nodes().forEach(validator.chain::startNode);
                    validator.chain.regainPeers();
                }
            }
        }
    }

    /**
     * Whether the chain waits for a vote that one node holds, and the mark may lack that vote. The node then gets its peers
     * back only after the operator has followed the advice, which can lead to a second vote.
     */
    private static boolean hidesVoteFromMark(Operator operator, Validator validator) {
        return validator.custody == Custody.INSIDE
                && validator.holderOfAwaitedVote().isPresent()
                && operator.site().enrolment(validator).path("unconfirmed").asBoolean();
    }

    private static String cause(Operator operator, Validator validator, JsonNode line) {
        if (!validator.given.equals(validator.key)) {
            return "wrong key";
        }
        if (operator.site().enrolment(validator).path("mark").path("height").asLong() > validator.chain.height() + 1) {
            return validator.wasReset ? "mark from before a reset" : "mark above the chain";
        }
        return line.path("state").asString("no status");
    }

    /** Before planned work on members, the operator gives each member the keys that the status says it lacks. */
    static void followWarnings(Operator operator) throws Exception {
        operator.site().startAll();
        for (JsonNode warning : operator.site().status().path("verdict").path("warning_remedies")) {
            operator.journal().note("warning: " + warning.path("warning").asString());
            Remedies.follow(operator, Optional.empty(), warning.path("remedies"));
        }
        // A member offers a repaired share of an unused key to others only after it has read its key files again.
        Patience.within(
                Patience.LONG,
                () -> Site.each(operator.site().status().path("verdict").path("warning_remedies"))
                        .noneMatch(warning -> warning.path("warning").asString().contains("RK-1230")));
    }
}
