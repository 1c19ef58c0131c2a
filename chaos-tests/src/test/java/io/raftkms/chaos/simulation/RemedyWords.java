package io.raftkms.chaos.simulation;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.Statement;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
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

    static boolean isOverride(Remedy remedy) {
        return remedy.arguments().contains("--ignore-rpc")
                || remedy.arguments().contains("--new-chain")
                || (name(remedy).equals("state recover") && remedy.arguments().contains("--height"));
    }

    static Path fileOf(Remedy remedy) {
        return Path.of(value(remedy, "--state").orElseThrow());
    }

    static Set<Statement> stated(Remedy remedy) {
        Map<String, List<Statement>> options = Map.of(
                "--old-signer-stopped", List.of(Statement.OLD_SIGNER_STOPPED),
                "--chain-waits", List.of(Statement.CHAIN_WAITS),
                "--ignore-rpc", List.of(Statement.IGNORE_RPC),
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
