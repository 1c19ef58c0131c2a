package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.RemedyReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The chains that a command for several chains has left out. One chain's problem does not hold up the others. */
@NullMarked
public final class RefusedChains {
    /** @param next what to do; null if the cause says it */
    public record Chain(
            String chainId, String cause, @Nullable String next, List<RemedyReport> remedies) {}

    private final List<Chain> chains = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();

    void add(String chainId, CommandException failed, Path configuration) {
        Failure first = failed.failures().getFirst();
        Advice advice = first.advice().at(configuration);
        chains.add(new Chain(
                chainId, first.detail(), first.toDo().isPresent() ? advice.sentence() : null, RemedyReport.of(advice)));
        for (Failure one : failed.failures()) {
            MessageCode code =
                    one.code().exitCode() == ExitCode.CONFIGURATION ? one.code() : MessageCode.DEFINITION_REFUSED;
            failures.add(Failure.of(code, chainId + " was skipped: " + one.detail(), one.advice()));
        }
    }

    List<Chain> chains() {
        return List.copyOf(chains);
    }

    /** @throws CommandException with the failures of all chains */
    public void requireNone() {
        if (!failures.isEmpty()) {
            throw new CommandException(failures);
        }
    }
}
