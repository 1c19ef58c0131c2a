package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import java.util.List;
import java.util.Optional;

/**
 * A chain that a command for several chains has left out. One chain's problem does not hold up the others.
 *
 * @param next what to do; null if the cause says it
 */
public record RefusedChain(String chainId, String cause, String next) {
    static RefusedChain of(String chainId, CommandException failed) {
        Failure first = failed.failures().get(0);
        return new RefusedChain(chainId, first.detail(), first.toDo().orElse(null));
    }

    /** @throws CommandException with one failure for each chain */
    static void requireNone(List<RefusedChain> refused) {
        if (!refused.isEmpty()) {
            throw new CommandException(refused.stream()
                    .map(one -> new Failure(
                            MessageCode.DEFINITION_REFUSED,
                            one.chainId + " was skipped: " + one.cause,
                            Optional.ofNullable(one.next)))
                    .toList());
        }
    }
}
