package io.raftkms.chaos.simulation;

import io.raftkms.chaos.chain.ChainModel;
import io.raftkms.chaos.chain.RpcAnswers;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.service.chain.RpcProbe;
import io.raftkms.signer.service.chain.RpcSources;
import io.raftkms.signer.service.plan.ChainProbe;
import io.raftkms.signer.service.plan.Evidence;
import io.raftkms.signer.service.rpc.ChainRpc;
import io.raftkms.signer.service.rpc.NodeRpc;
import io.raftkms.signer.service.rpc.NodeStatus;
import io.raftkms.signer.service.rpc.RelayPort;
import io.raftkms.signer.service.rpc.RpcAddresses;
import io.raftkms.signer.service.rpc.RpcMethod;
import io.raftkms.signer.service.rpc.RpcQuestion;
import io.raftkms.signer.service.rpc.RpcReply;
import io.raftkms.signer.service.rpc.ValidatorSet;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.Signature;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The chain's RPC node. The real readers parse the model's answers, which reach them without a socket. */
final class ModelRpc {
    private static final int LAG_TICKS = 24;

    enum Mode {
        CURRENT,
        ABSENT,
        UNREADABLE,
        HIDES_VOTES,
        LAGGING
    }

    /** The answers that change from tick to tick. */
    private record View(long height, RpcAnswers.Response status, RpcAnswers.Response votes) {}

    private final ChainModel chain;
    private final Clock clock;
    private final Deque<View> delayed = new ArrayDeque<>();
    private Mode mode = Mode.CURRENT;

    ModelRpc(ChainModel chain, InstantSource time) {
        this.chain = chain;
        this.clock = time.withZone(ZoneOffset.UTC);
    }

    Mode mode() {
        return mode;
    }

    boolean answers() {
        return mode != Mode.ABSENT && mode != Mode.UNREADABLE;
    }

    void set(Mode next) {
        mode = next;
        delayed.clear();
        tick();
    }

    void tick() {
        if (mode == Mode.LAGGING) {
            delayed.add(new View(chain.height(), get("/status"), get("/consensus_state")));
            if (delayed.size() > LAG_TICKS) {
                delayed.remove();
            }
        }
    }

    /** The newest block that the node has. */
    long height() {
        return delayed.isEmpty() ? chain.height() : delayed.element().height();
    }

    ChainRpc reader() {
        return sources().reader(this::ask, NodeRpc.CALL);
    }

    /** @param stalled whether a watch would see no new block */
    ChainProbe probe(KeyId key, boolean stalled) {
        return new Probe(
                new RpcProbe(key, sources(), RpcAddresses.NONE, this::ask, clock, () -> 0),
                stalled && height() == chain.height() && height() > 0);
    }

    private RpcSources sources() {
        List<RelayPort> nodes = mode == Mode.ABSENT ? List.of() : List.of(new RelayPort("model", 1));
        return new RpcSources(Fixtures.CHAIN, List.of(), ExtraAuthorities.NONE, nodes, true);
    }

    private CompletableFuture<RpcReply> ask(RelayPort node, String chainId, RpcQuestion question, Duration limit) {
        if (!answers() || (mode == Mode.HIDES_VOTES && question.method() == RpcMethod.CONSENSUS_STATE)) {
            return CompletableFuture.failedFuture(new IOException(node + " of " + chainId + " is silent for " + limit));
        }
        RpcAnswers.Response response = switch (question.method()) {
            case STATUS ->
                delayed.isEmpty() ? get("/status") : delayed.element().status();
            case CONSENSUS_STATE ->
                delayed.isEmpty() ? get("/consensus_state") : delayed.element().votes();
            case COMMIT -> get("/commit?height=" + question.height());
            case VALIDATORS -> get("/validators" + (question.height() == 0 ? "" : "?height=" + question.height()));
        };
        return CompletableFuture.completedFuture(
                new RpcReply(response.status(), response.body().getBytes(StandardCharsets.UTF_8)));
    }

    private RpcAnswers.Response get(String path) {
        return new RpcAnswers(chain).get(URI.create(path));
    }

    /** The real probe, except for its watch for a halt, which sleeps. */
    private record Probe(RpcProbe real, boolean stalled) implements ChainProbe {
        @Override
        public Evidence<Halt> halt() {
            Instant readAt = status().readAt();
            if (status().trouble().isPresent()) {
                return new Evidence.Unreadable<>(status().trouble().orElseThrow(), readAt);
            }
            return Evidence.of(
                    status().found()
                            .filter(node -> stalled)
                            .map(node -> new Halt(node.height() + 1, openVote().trouble())),
                    readAt);
        }

        @Override
        public boolean hasRpc() {
            return real.hasRpc();
        }

        @Override
        public boolean usesRelays() {
            return false;
        }

        @Override
        public boolean hasGivenNodes() {
            return false;
        }

        @Override
        public Evidence<NodeStatus> status() {
            return real.status();
        }

        @Override
        public Evidence<ValidatorSet> validators() {
            return real.validators();
        }

        @Override
        public Evidence<Signature> signatureAbove(HeightRoundStep mark) {
            return real.signatureAbove(mark);
        }

        @Override
        public Evidence<HeightRoundStep> openVote() {
            return real.openVote();
        }

        @Override
        public Evidence<String> dependence() {
            return real.dependence();
        }

        @Override
        public boolean isOnTime(long height) {
            return real.isOnTime(height);
        }
    }
}
