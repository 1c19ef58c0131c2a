package io.raftkms.signer.command.cli;

import io.raftkms.signer.command.rpc.HaltedChain;
import io.raftkms.signer.common.config.Configuration;
import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.common.rpc.ChainRpc;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What a command reads from a chain before it sets a mark. A chain without an RPC address, or one that cannot be read,
 * refuses nothing and proves nothing; the operator gets a note about the latter.
 */
final class ChainReading {
    private static final Duration CALL = Duration.ofSeconds(3);

    private final Optional<ChainRpc> chain;
    private final Clock clock;
    private final Consumer<String> say;

    /** One or several calls of a chain. */
    interface Read<T> {
        Optional<T> from(ChainRpc chain) throws IOException, InterruptedException;
    }

    /** @param say prints a line for the operator */
    ChainReading(String chainId, List<URI> addresses, Clock clock, Consumer<String> say) {
        try {
            this.chain = addresses.isEmpty() ? Optional.empty() : Optional.of(new ChainRpc(chainId, addresses, CALL));
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.USAGE, "--rpc: " + e.getMessage(), e);
        }
        this.clock = clock;
        this.say = say;
    }

    /** From the addresses that the operator gave, and from the chain's {@code rpc}. */
    static ChainReading of(
            Configuration configuration, String chainId, List<URI> given, Clock clock, Consumer<String> say) {
        Stream<URI> configured = configuration.chain(chainId).stream()
                .flatMap(chain -> chain.commits().stream())
                .flatMap(commits -> commits.addresses().stream());
        return new ChainReading(
                chainId, Stream.concat(given.stream(), configured).toList(), clock, say);
    }

    /** Empty also if the chain cannot be read. */
    <T> Optional<T> read(Read<T> read) {
        try {
            return chain.isPresent() ? read.from(chain.get()) : Optional.empty();
        } catch (IOException e) {
            say.accept("note: it is not known whether chain "
                    + chain.orElseThrow().chainId() + " is halted: " + e.getMessage());
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(MessageCode.WATCH_NOT_DONE, "it was interrupted", e);
        }
    }

    /** The chain, if it is halted at or below this height. Takes a block time or a few seconds only if it may be. */
    Optional<HaltedChain> haltedUpTo(long height) {
        return read(rpc -> rpc.current().height() < height ? HaltedChain.find(rpc, clock) : Optional.empty());
    }
}
