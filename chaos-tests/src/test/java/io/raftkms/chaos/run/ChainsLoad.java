package io.raftkms.chaos.run;

import com.google.protobuf.ByteString;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.ChainDriver;
import io.raftkms.signer.simulator.ChainDriver.Pace;
import io.raftkms.signer.simulator.ChainReport;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/** A simulated validator node for each chain. The nodes take turns, one height each, so the total rate is always the same. */
final class ChainsLoad implements AutoCloseable {
    /** The heights after which a node has confirmed the mark of its new chain. */
    private static final int CONFIRMING = 3;

    private final SecureRandom random = new SecureRandom();
    private final List<SimulatedValidator> nodes = new ArrayList<>();
    private final Map<String, Long> heights = new HashMap<>();
    private final List<String> lost = new ArrayList<>();

    /** Starts the node of a chain, and returns its address. */
    String listen(String chainId) throws IOException {
        int port = FreePorts.take();
        NodeSettings settings = NodeSettings.defaults(chainId, new InetSocketAddress("127.0.0.1", port), chainId);
        SimulatedValidator node = new SimulatedValidator(settings, Observer.none(), random, Clock.systemUTC());
        nodes.add(node);
        node.listen(Duration.ZERO);
        return "tcp://127.0.0.1:" + port;
    }

    int chains() {
        return nodes.size();
    }

    void awaitSigners() throws InterruptedException {
        for (SimulatedValidator node : nodes) {
            node.refreshPublicKey();
            if (node.publicKey() == null) {
                throw new IllegalStateException("no member has answered the node of " + node.chainId());
            }
        }
    }

    /** Waits for every node's signer, and signs at least this many heights back to back. */
    void warmUp(int count) throws InterruptedException {
        awaitSigners();
        sign(Pace.backToBack(), done -> done < Math.max(count, CONFIRMING * nodes.size()));
    }

    /**
     * The times of one load.
     *
     * @param prevotes in ascending order
     * @param longest of any signature
     */
    record Times(List<Duration> prevotes, Duration longest) {
        Duration prevote(double quantile) {
            return prevotes.get((int) (quantile * prevotes.size()));
        }
    }

    /** @param goOn gets the number of heights that are done */
    Times sign(Pace pace, IntPredicate goOn) throws InterruptedException {
        List<Duration> prevotes = new ArrayList<>();
        Duration longest = Duration.ZERO;
        do {
            SimulatedValidator node = nodes.get(prevotes.size() % nodes.size());
            long height = heights.merge(node.chainId(), 1L, Long::sum);
            ChainReport report =
                    new ChainDriver(node, pace, ByteString.EMPTY, Clock.systemUTC()).run(height, 1, done -> {});
            report.lost()
                    .forEach(loss -> lost.add(node.chainId() + " " + loss.at() + ": "
                            + loss.outcome().why()));
            prevotes.add(report.latency(Step.PREVOTE, 0.5));
            longest = Collections.max(List.of(longest, report.latency(1)));
        } while (goOn.test(prevotes.size()));
        prevotes.sort(null);
        return new Times(prevotes, longest);
    }

    /** Every request so far that got no signature. */
    List<String> lost() {
        return lost;
    }

    @Override
    public void close() throws IOException {
        for (SimulatedValidator node : nodes) {
            node.close();
        }
    }
}
