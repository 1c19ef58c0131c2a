package io.raftkms.chaos.simulation;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Statement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads the arguments of printed commands. */
@NullMarked
final class RemedyWords {
    private RemedyWords() {}

    /** Such advice is for a chain that may need the validator. */
    static boolean offersInit(Advice advice) {
        return advice.remedies().stream().anyMatch(remedy -> name(remedy).equals("state init"));
    }

    /** Each way is one command, except that a takeover that does not wait leads on to the raise after it. */
    static List<List<Remedy>> ways(List<Remedy> alternatives) {
        List<List<Remedy>> ways = new ArrayList<>();
        for (Remedy remedy : alternatives) {
            boolean continues = !ways.isEmpty()
                    && ways.getLast().getLast().arguments().contains("--no-wait")
                    && name(remedy).equals("state raise");
            ways.add(continues ? List.of(ways.removeLast().getLast(), remedy) : List.of(remedy));
        }
        return ways;
    }

    static boolean isOverride(Remedy remedy) {
        return remedy.arguments().contains("--ignore-rpc")
                || remedy.arguments().contains("--new-chain")
                || (name(remedy).equals("state recover") && remedy.arguments().contains("--height"));
    }

    /**
     * A command takes its height as the operator's check that the chain has not passed a stuck node. So no advice may fill
     * it in, if the command lets the key sign without new blocks.
     *
     * @param given the height that the operator has given to the command that prints this advice
     */
    static void requireLookup(Advice advice, Optional<Long> given) {
        for (Remedy remedy : advice.remedies()) {
            boolean opensHeight =
                    remedy.arguments().contains("--chain-waits") || name(remedy).equals("state init");
            boolean filledIn = value(remedy, "--height")
                    .filter(word -> !word.endsWith(Placeholder.HEIGHT.name()))
                    .filter(word -> !given.map(String::valueOf).equals(Optional.of(word)))
                    .isPresent();
            Violation.require(!(opensHeight && filledIn), "only the operator names the height in " + remedy);
        }
    }

    static HeightRoundStep position(Remedy remedy, long height) {
        return value(remedy, "--step")
                .map(step -> new HeightRoundStep(
                        height,
                        Integer.parseInt(value(remedy, "--round").orElseThrow()),
                        Step.valueOf(step.toUpperCase(Locale.ROOT))))
                .orElseGet(() -> HeightRoundStep.endOf(height));
    }

    static Path fileOf(Remedy remedy) {
        return Path.of(value(remedy, "--state").orElseThrow());
    }

    static Set<Statement> stated(Remedy remedy) {
        Map<String, List<Statement>> options = Map.of(
                "--old-signer-stopped", List.of(Statement.OLD_SIGNER_STOPPED),
                "--chain-waits", List.of(Statement.CHAIN_WAITS),
                "--ignore-rpc", List.of(Statement.IGNORE_RPC),
                "--not-rolled-back", List.of(Statement.NOT_ROLLED_BACK),
                "--yes", List.of(Statement.CHAIN_HEIGHT, Statement.HALTED_HEIGHT));
        Set<Statement> stated = EnumSet.noneOf(Statement.class);
        remedy.arguments().forEach(word -> stated.addAll(options.getOrDefault(word, List.of())));
        return stated;
    }

    static Optional<String> value(Remedy remedy, String option) {
        return remedy.arguments().stream()
                .dropWhile(word -> !word.equals(option))
                .skip(1)
                .findFirst();
    }

    static String name(Remedy remedy) {
        return String.join(" ", remedy.command());
    }
}
