package io.raftkms.signer.operator.rpc;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RelayReadReport;
import io.raftkms.signer.admin.api.RelayReadRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.definitions.DefinedChains;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.HaltedChain;
import io.raftkms.signer.marks.rpc.OtherChainException;
import io.raftkms.signer.marks.rpc.QuietChainException;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import io.raftkms.signer.marks.rpc.RpcReply;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.TerminalQuestion;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * What a command reads from a chain by itself, for example to show progress. A chain without RPC, or one that cannot be read,
 * refuses nothing and proves nothing; the operator gets a note about the latter.
 */
public final class ChainReading {
    private static final Duration CALL = Duration.ofSeconds(3);
    private static final int TRIES = 3;

    private final Optional<ChainRpc> chain;
    private final RpcSources sources;
    private final Clock clock;
    private final Consumer<String> say;

    /** @param say prints a line for the operator */
    public ChainReading(String chainId, RpcAddresses given, Clock clock, Consumer<String> say) {
        this(
                new RpcSources(chainId, given.addresses(), given.authorities(), List.of(), false),
                RelayedRpc.NONE,
                clock,
                say);
    }

    private ChainReading(RpcSources sources, RelayedRpc relays, Clock clock, Consumer<String> say) {
        this.sources = sources;
        try {
            this.chain = sources.isEmpty() ? Optional.empty() : Optional.of(sources.reader(relays, CALL));
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.USAGE, "--rpc: " + e.getMessage(), e);
        }
        this.clock = clock;
        this.say = say;
    }

    /**
     * From the addresses that the operator gave, and from the chain's {@code rpc} in its definition or in the file. Without
     * any, from the nodes behind the chain's relays, which the member asks.
     */
    public static ChainReading of(
            MemberConnection member, String chainId, RpcAddresses given, Clock clock, Consumer<String> say) {
        Configuration file = member.configuration();
        Map<String, ChainDefinition> defined = AcceptedDefinitions.read(new DataDirectory(file.dataDirectory()))
                .chains();
        RpcSources sources = RpcSources.of(
                chainId,
                DefinedChains.addPresentTo(file, defined).chain(chainId),
                Optional.ofNullable(defined.get(chainId)).filter(chain -> !chain.removed()));
        return new ChainReading(sources.with(given), through(member), clock, say);
    }

    /** Reads the nodes behind relays through a member. */
    public static RelayedRpc through(MemberConnection member) {
        return (node, chainId, question, limit) -> {
            RelayReadRequest request = new RelayReadRequest(
                    node.relay(),
                    node.port(),
                    chainId,
                    question.method().name(),
                    question.height(),
                    question.page(),
                    limit.toMillis());
            try {
                RelayReadReport read = member.call(AdminRoute.RELAY_READ, request);
                return read.failure() == null
                        ? CompletableFuture.completedFuture(new RpcReply(read.status(), read.body()))
                        : CompletableFuture.failedFuture(
                                read.otherChain() == null
                                        ? new IOException(read.failure())
                                        : OtherChainException.of(read.otherChain(), chainId));
            } catch (CommandException e) {
                return CompletableFuture.failedFuture(
                        new IOException(e.failures().getFirst().detail(), e));
            }
        };
    }

    /** Whether there is anything to read from. Only a read shows whether it works. */
    public boolean hasRpc() {
        return chain.isPresent();
    }

    public RpcSources sources() {
        return sources;
    }

    /** Empty also if the chain cannot be read. */
    public <T> Optional<T> read(ChainQuery<T> read) {
        try {
            return require(read);
        } catch (IOException e) {
            say.accept("note: the mark could not be checked against chain "
                    + chain.orElseThrow().chainId() + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * As {@link #read}, for a command that depends on the answer. It tries several times, because an address may stand for
     * several nodes, of which one fails or lags.
     *
     * @return empty also if there is no address
     * @throws IOException if the chain cannot be read
     */
    public <T> Optional<T> require(ChainQuery<T> read) throws IOException {
        for (int tried = 1; chain.isPresent(); tried++) {
            try {
                return read.from(chain.get());
            } catch (IOException e) {
                if (tried == TRIES) {
                    throw e;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CommandException(MessageCode.WATCH_NOT_DONE, "the command was interrupted", e);
            }
        }
        return Optional.empty();
    }

    /** Ends the command unless the operator accepts a mark that may keep the chain halted. */
    public static void askToAcceptHalt() {
        TerminalQuestion question = new TerminalQuestion(MessageCode.HALT_NOT_CONFIRMED, null);
        if (!question.ask("Type \"continue\" to set this mark anyway: ").equals("continue")) {
            throw new CommandException(
                    MessageCode.HALT_NOT_CONFIRMED,
                    "the answer was not \"continue\"; nothing was changed",
                    "Follow the warning above. To accept that the key signs only above this mark, repeat the command.");
        }
    }

    /**
     * Says that the chain is halted, or may be. Waits for a block only if the newest one is late.
     *
     * @return empty also if the chain cannot be read
     */
    public Optional<String> halt() {
        try {
            return require(rpc -> {
                try {
                    return HaltedChain.isOnTime(rpc, 0, clock)
                            ? Optional.empty()
                            : HaltedChain.find(rpc, clock)
                                    .map(halted ->
                                            "chain " + rpc.chainId() + " is halted at height " + halted.waitsAt());
                } catch (QuietChainException e) {
                    return Optional.of("chain " + rpc.chainId() + " may be halted: " + e.getMessage());
                }
            });
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The chain, if it is halted at or below this height. Takes a block time or a few seconds only if it may be. */
    public Optional<HaltedChain> haltedUpTo(long height) {
        return read(rpc -> rpc.current().height() < height ? HaltedChain.find(rpc, clock) : Optional.empty());
    }
}
