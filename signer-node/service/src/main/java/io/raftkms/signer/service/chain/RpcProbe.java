package io.raftkms.signer.service.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.plan.ChainProbe;
import io.raftkms.signer.service.plan.Evidence;
import io.raftkms.signer.service.rpc.ChainRpc;
import io.raftkms.signer.service.rpc.ChainSignatures;
import io.raftkms.signer.service.rpc.HaltedChain;
import io.raftkms.signer.service.rpc.NodeRpc;
import io.raftkms.signer.service.rpc.NodeStatus;
import io.raftkms.signer.service.rpc.OtherValidators;
import io.raftkms.signer.service.rpc.QuietChainException;
import io.raftkms.signer.service.rpc.RelayedRpc;
import io.raftkms.signer.service.rpc.RpcAddresses;
import io.raftkms.signer.service.rpc.ValidatorSet;
import java.io.IOException;
import java.security.Signature;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Reads the planner's evidence through RPC. Calls block, and one thread uses a probe. */
public final class RpcProbe implements ChainProbe {
    /** An operator waits, and the leader has fifteen seconds for a whole command. */
    private static final Duration CALL = Duration.ofSeconds(3);

    private static final Duration SEARCH = Duration.ofSeconds(4);

    /** For all nodes that an operator has named. They may be public and far away. */
    private static final Duration LONG_SEARCH = Duration.ofSeconds(10);

    /** An address may stand for several nodes, of which one fails or lags. */
    private static final int TRIES = 3;

    private final ChainSignatures signatures;
    private final RpcSources own;
    private final RpcAddresses given;
    private final Optional<ChainRpc> chain;
    private final Clock clock;
    private final LongSupplier nanoTime;

    private final Once<NodeStatus> status = new Once<>();
    private final Once<ValidatorSet> validators = new Once<>();
    private final Once<Signature> signature = new Once<>();
    private final Once<HeightRoundStep> openVote = new Once<>();
    private final Once<String> dependence = new Once<>();
    private final Once<Boolean> onTime = new Once<>();
    private final Once<Halt> halt = new Once<>();

    /**
     * @param own where the chain's settings say to read
     * @param given the nodes that the operator has named
     * @throws IllegalArgumentException if an address is not an HTTP address
     */
    public RpcProbe(
            KeyId key, RpcSources own, RpcAddresses given, RelayedRpc relayed, Clock clock, LongSupplier nanoTime) {
        this.signatures = new ChainSignatures(key);
        this.own = own;
        this.given = given;
        this.chain = Optional.of(own.with(given)).filter(all -> !all.isEmpty()).map(all -> all.reader(relayed, CALL));
        this.clock = clock;
        this.nanoTime = nanoTime;
    }

    /** For a command without a running member. */
    public static RpcProbe of(KeyId key, RpcAddresses given, Clock clock) {
        RpcSources none = RpcSources.of(key.chainId(), Optional.empty(), Optional.empty());
        return new RpcProbe(key, none, given, RelayedRpc.NONE, clock, System::nanoTime);
    }

    @Override
    public boolean hasRpc() {
        return chain.isPresent();
    }

    @Override
    public boolean usesRelays() {
        return own.usesRelays();
    }

    @Override
    public boolean hasGivenNodes() {
        return !given.isEmpty();
    }

    @Override
    public Evidence<NodeStatus> status() {
        return status.get(rpc -> Optional.of(rpc.status()));
    }

    @Override
    public Evidence<ValidatorSet> validators() {
        return ask(validators, rpc -> Optional.of(rpc.validators()));
    }

    /** Each named node is searched, because the node with the newest block may have pruned the old blocks. */
    @Override
    public Evidence<Signature> signatureAbove(HeightRoundStep mark) {
        return ask(signature, rpc -> {
            List<ChainRpc> nodes = given.isEmpty() ? List.of(rpc) : eachAddress();
            Duration limit = given.isEmpty() ? SEARCH : LONG_SEARCH.dividedBy(nodes.size());
            List<String> troubles = new ArrayList<>();
            for (ChainRpc node : nodes) {
                ChainSignatures.Search search = signatures.search(node, mark, limit, nanoTime);
                if (search.highest().isPresent()) {
                    return Optional.of(new Signature(search.highest().get(), search.onlyClaimed(), search.newest()));
                }
                search.trouble().ifPresent(troubles::add);
            }
            if (troubles.size() == nodes.size()) {
                throw new IOException(String.join("; ", troubles));
            }
            return Optional.empty();
        });
    }

    private List<ChainRpc> eachAddress() {
        RpcSources all = own.with(given);
        return all.addresses().stream()
                .distinct()
                .map(address -> ChainRpc.of(all.chainId(), List.of(new NodeRpc(address, all.authorities(), CALL))))
                .toList();
    }

    /** Before the first block, nothing proves that a node's votes belong to this chain, so none count. */
    @Override
    public Evidence<HeightRoundStep> openVote() {
        return ask(openVote, rpc -> {
            long newest = rpc.status().height();
            return newest == 0
                    ? Optional.empty()
                    : HaltedChain.votesAbove(rpc, newest).votesOf(signatures.address()).stream()
                            .max(Comparator.naturalOrder());
        });
    }

    @Override
    public Evidence<String> dependence() {
        return ask(dependence, rpc -> OtherValidators.whyNotEnough(rpc, signatures.address()));
    }

    @Override
    public boolean isOnTime(long height) {
        return ask(onTime, rpc -> Optional.of(HaltedChain.isOnTime(rpc, height, clock)))
                .found()
                .orElse(false);
    }

    @Override
    public Evidence<Halt> halt() {
        return ask(halt, rpc -> {
            try {
                return HaltedChain.find(rpc, clock).map(halted -> new Halt(halted.waitsAt(), Optional.empty()));
            } catch (QuietChainException quiet) {
                return Optional.of(new Halt(quiet.newest() + 1, Optional.of(quiet.getMessage())));
            }
        });
    }

    /** A node that does not answer costs its time limit only once. */
    private <T> Evidence<T> ask(Once<T> answer, Query<T> query) {
        return status() instanceof Evidence.Unreadable<NodeStatus> silent
                ? new Evidence.Unreadable<>(silent.why(), silent.readAt())
                : answer.get(query);
    }

    private <T> Evidence<T> read(Query<T> query) {
        Instant readAt = clock.instant();
        long began = nanoTime.getAsLong();
        for (int tried = 1; chain.isPresent(); tried++) {
            try {
                return Evidence.of(query.from(chain.get()), readAt);
            } catch (IOException e) {
                if (tried == TRIES || nanoTime.getAsLong() - began >= CALL.toNanos()) {
                    return new Evidence.Unreadable<>(e.getMessage(), readAt);
                }
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
                throw new CommandException(MessageCode.OUTCOME_UNKNOWN, "the read was interrupted", closing);
            }
        }
        return new Evidence.Unreadable<>("the chain has no RPC address", readAt);
    }

    private interface Query<T> {
        Optional<T> from(ChainRpc chain) throws IOException, InterruptedException;
    }

    /** The first answer to a question. */
    private final class Once<T> {
        private Evidence<T> answer;

        Evidence<T> get(Query<T> query) {
            if (answer == null) {
                answer = read(query);
            }
            return answer;
        }
    }
}
