package io.raftkms.chaos.chain;

import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A {@link ChainModel} in real time, with RPC and privval listeners on loopback ports. Thread-safe. Methods without a
 * description are those of the model. Methods that start nodes throw {@link UncheckedIOException} if a port is taken or a
 * state file cannot be read.
 */
public final class LiveChain implements AutoCloseable {
    /** How often a chain that waits looks for a request that has timed out. */
    private static final Duration IDLE_CHECK = Duration.ofMillis(250);

    /**
     * The layout of a chain.
     *
     * @param powerPercent our validator's part of the voting power, from 1 to 50
     * @param nodes the number of our nodes
     * @param age the chain's clock starts this far in the past
     */
    public record Settings(
            String id, Duration blockTime, int powerPercent, long initialHeight, int nodes, Duration age, long seed) {
        public Settings {
            if (blockTime.toMillis() < 1
                    || powerPercent < 1
                    || powerPercent > 50
                    || initialHeight < 1
                    || nodes < 1
                    || age.isNegative()) {
                throw new IllegalArgumentException("a setting of chain " + id + " is out of range");
            }
        }

        /** Whether no round ends without our validator, while it is in the set. */
        boolean isNeeded() {
            return 3 * powerPercent >= 100;
        }
    }

    /** Its monitor guards it and {@link #serving}. The monitor of this object orders starts and stops, and comes first. */
    private final ChainModel model;

    private final List<Integer> signerPorts;
    private final ChainRpcServer rpc;
    private final Thread timer;
    private final List<ListeningNode> listening = new ArrayList<>();
    /** The signer for the next restart; empty for a remote signer. */
    private Optional<FileSigner> configured = Optional.empty();

    private final AtomicLong sickMoves = new AtomicLong();
    private Optional<Thread> sickNode = Optional.empty();
    private Optional<FileSigner> serving = Optional.empty();
    private volatile Optional<Instant> lastRemoteSignature = Optional.empty();

    /** Creates the chain before its genesis, with stopped nodes. RPC answers from now on. */
    public LiveChain(Settings settings, String publicKeyHex, SignatureBook book) throws IOException {
        model = new ChainModel(settings, publicKeyHex, book, Clock.systemUTC(), new Random(settings.seed()));
        signerPorts = List.copyOf(FreePorts.take(settings.nodes()));
        RpcAnswers answers = new RpcAnswers(model);
        rpc = new ChainRpcServer(FreePorts.take(), uri -> read(() -> answers.get(uri)));
        timer = new Thread(this::keepTime, settings.id() + "-chain");
        timer.setDaemon(true);
        timer.start();
    }

    private void keepTime() {
        synchronized (model) {
            try {
                while (true) {
                    advance();
                    model.wait(model.untilTimeout().orElse(IDLE_CHECK).toMillis() + 1);
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void advance() {
        serving.ifPresentOrElse(signer -> model.serve(0, signer::answer), model::advance);
        model.notifyAll();
    }

    private void change(Runnable change) {
        synchronized (model) {
            change.run();
            advance();
        }
    }

    private <T> T read(Supplier<T> value) {
        synchronized (model) {
            return value.get();
        }
    }

    /** The port on which each node listens for a remote signer. */
    public List<Integer> signerPorts() {
        return signerPorts;
    }

    /** The port of RPC, which also answers while the nodes are stopped. */
    public int rpcPort() {
        return rpc.port();
    }

    /** Restarts all nodes without their WAL. Each waits until a remote signer gives it a public key. */
    public synchronized void useRemoteSigner() {
        configured = Optional.empty();
        restartNodes(true);
    }

    /** Restarts the first node with this signer and without its WAL, and stops the other nodes. */
    public synchronized void useSigner(FileSigner signer) {
        configured = Optional.of(signer);
        restartNodes(true);
    }

    /** Restarts the nodes with the signer that they last had. */
    public synchronized void restartNodes(boolean loseWal) {
        stopNodes();
        try {
            if (configured.isPresent()) {
                configured.get().load();
                change(() -> {
                    model.startNode(0, loseWal);
                    serving = configured;
                });
            } else {
                for (int index = 0; index < signerPorts.size(); index++) {
                    listen(index, loseWal);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot start a node of " + model.settings().id(), e);
        }
    }

    private void listen(int index, boolean loseWal) {
        change(() -> model.startNode(index, loseWal));
        ListeningNode node = new ListeningNode(
                model, index, signerPorts.get(index), () -> lastRemoteSignature = Optional.of(Instant.now()));
        node.start();
        listening.add(node);
    }

    /** Stops the nodes, after up to five seconds for a signature that is on its way. Nothing is asked afterwards. */
    public synchronized void stopNodes() {
        listening.forEach(ListeningNode::beginStop);
        for (ListeningNode node : listening) {
            try {
                node.stop();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        listening.clear();
        stopSickNode();
        change(() -> {
            serving = Optional.empty();
            model.stopNodes();
        });
    }

    /** Makes the RPC server sick, or replaces the nodes with a sick one, until {@link #heal}. */
    public synchronized void fallSick(Sickness sickness) {
        if (sickness.isOfRpc()) {
            rpc.setSickness(Optional.of(sickness));
            return;
        }
        stopNodes();
        String id = model.settings().id();
        NodeTimings real = NodeTimings.defaults();
        // A ping would read an answer.
        NodeSettings settings = NodeSettings.defaults(
                        id + "-sick", new InetSocketAddress(InetAddress.getLoopbackAddress(), signerPorts.get(0)), id)
                .withTimings(new NodeTimings(real.accept(), real.io(), Duration.ofDays(1), 1, Duration.ZERO));
        SimulatedValidator node =
                new SimulatedValidator(settings, Observer.none(), new SecureRandom(), Clock.systemUTC());
        ListeningNode.listenWhenFree(node);
        Thread thread = new Thread(() -> misbehave(node, sickness), settings.name());
        thread.setDaemon(true);
        thread.start();
        sickNode = Optional.of(thread);
    }

    private void misbehave(SimulatedValidator node, Sickness sickness) {
        try (node) {
            for (int move = 0; !Thread.currentThread().isInterrupted(); move++) {
                try {
                    sickMoves.addAndGet(sickness.act(node, height(), move) ? 1 : 0);
                } catch (IOException closedBySigner) {
                    node.disconnect(false);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException healed) {
            Thread.currentThread().interrupt();
        }
    }

    private void stopSickNode() {
        if (sickNode.isPresent()) {
            sickNode.get().interrupt();
            try {
                sickNode.get().join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            sickNode = Optional.empty();
        }
    }

    /** How often a signer has met a sickness of this chain. */
    public long symptoms() {
        return sickMoves.get() + rpc.sickAnswers();
    }

    /** Ends the sickness, and forgives the blocks that a sick node has missed. */
    public synchronized void heal() {
        rpc.setSickness(Optional.empty());
        if (sickNode.isPresent()) {
            restartNodes(false);
            unjail();
        }
    }

    public synchronized void reset() {
        stopNodes();
        change(model::reset);
    }

    public void rotate(String newPublicKeyHex) {
        change(() -> model.rotate(newPublicKeyHex));
    }

    public void start() {
        change(model::start);
    }

    public void halt() {
        change(model::halt);
    }

    public void resume() {
        change(model::resume);
    }

    public void jail() {
        change(model::jail);
    }

    public void unjail() {
        change(model::unjail);
    }

    public void prune() {
        change(model::prune);
    }

    public void catchUpToNow() {
        change(model::catchUpToNow);
    }

    public long height() {
        return read(model::height);
    }

    public boolean waitsForUs() {
        return read(model::waitsForUs);
    }

    public boolean jailed() {
        return read(model::jailed);
    }

    public String publicKey() {
        return read(model::publicKey);
    }

    public long lastVotedHeight() {
        return read(model::lastVotedHeight);
    }

    public Optional<Position> highestSigned() {
        return read(model::highestSigned);
    }

    public long missed() {
        return read(model::missed);
    }

    /** When a remote signer last gave a valid signature, by the wall clock. */
    public Optional<Instant> lastRemoteSignature() {
        return lastRemoteSignature;
    }

    /** One line for a failure report. */
    public String describe() {
        return read(() -> model.describe()
                + serving.map(signer -> "; file signer " + signer.name()).orElse(""));
    }

    @Override
    public void close() {
        try (rpc) {
            stopNodes();
        } finally {
            timer.interrupt();
        }
    }
}
