package io.raftkms.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkms.chaos.cluster.Cluster;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.history.Operation.Result;
import io.raftkms.chaos.judge.Canonical.Position;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@link Check#LIVENESS}: all faults and halts end, and the operator does only what the status advises. Every chain that
 * should sign must return to the commits.
 */
final class Settling {
    private static final int LOOKS = 20;
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(3);
    private static final Pattern COMMAND =
            Pattern.compile("(?:on member (\\S+): )?raftkms ((?:(?!raftkms ).)* -c (?:(?!raftkms ).)*)$");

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
            if (validator.custody == Custody.INSIDE && !validator.isIdle()) {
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
            for (Validator validator : down.keySet()) {
                JsonNode line = Site.line(status, validator);
                String seen = validator.chain.describe() + "\nstatus: "
                        + line.path("cause").asText() + "\nadvice: "
                        + line.path("next").asText();
                if (look == LOOKS) {
                    throw new Finding.Fatal(Check.LIVENESS, "no way back: " + cause(operator, validator, line), seen);
                }
                operator.journal().note(seen);
                follow(operator, validator, line.path("next").asText());
            }
        }
    }

    private static String cause(Operator operator, Validator validator, JsonNode line) {
        if (!validator.given.equals(validator.key)) {
            return "wrong key";
        }
        if (operator.site().enrolment(validator).path("mark").path("height").asLong() > validator.chain.height() + 1) {
            return validator.wasReset ? "mark from before a reset" : "mark above the chain";
        }
        return line.path("state").asText("no status");
    }

    /** Before planned work on members, the operator gives each member the keys that the status says it lacks. */
    static void followWarnings(Operator operator) throws Exception {
        operator.site().startAll();
        for (JsonNode warning : operator.site().status().path("verdict").path("warnings")) {
            operator.journal().note("warning: " + warning.asText());
            run(operator, warning.asText());
        }
    }

    private static void follow(Operator operator, Validator validator, String advice) throws Exception {
        if (advice.contains("--chain-waits") && !validator.chain.waitsForUs()) {
            return;
        }
        if (advice.contains("--chain-waits")
                && !advice.contains("STATE-FILE")
                && !markCoversOpenHeight(operator, validator)) {
            operator.journal().note("the operator cannot state that nothing was signed above the mark");
            return;
        }
        run(
                operator,
                advice.replace("STATE-FILE", validator.state + " --old-signer-stopped")
                        .replace("--rpc URL", "--rpc " + validator.rpc()));
        if (advice.contains("lower-mark.md") && validator.wasReset) {
            MarkWork.lower(operator, validator);
        }
        if (advice.contains("unjail")) {
            validator.chain.unjail();
        }
        if (advice.contains("start the node")) {
            validator.chain.restartNodes(false);
        }
    }

    private static boolean markCoversOpenHeight(Operator operator, Validator validator) {
        Position mark =
                Cluster.LedgerView.position(operator.site().enrolment(validator).path("mark"));
        return validator
                .lastSigned()
                .filter(last -> last.height() > validator.chain.height() && last.compareTo(mark) > 0)
                .isEmpty();
    }

    /** Runs the command at the end of a sentence, and answers its questions. */
    private static void run(Operator operator, String advice) throws Exception {
        Matcher command = COMMAND.matcher(advice);
        if (!command.find()) {
            return;
        }
        Member member = command.group(1) == null
                ? operator.site().leader()
                : operator.site().cluster().member(command.group(1));
        String line = command.group(2).replaceFirst(" -c \\S+", "");
        String answers = switch (Shell.nameOf(line)) {
            case "chain push" -> operator.receivers();
            case "chain take-over" -> " --yes --no-wait";
            case "state raise" -> " --yes";
            default -> "";
        };
        operator.journal().count("advice: " + Shell.nameOf(line));
        for (String lacking : operator.shell().run(member, line + answers).all("(?<=cluster shares repair )m\\d+")) {
            ShareWork.repair(operator, operator.site().cluster().member(lacking));
        }
    }
}
