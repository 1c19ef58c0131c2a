package io.raftkms.chaos.chain;

import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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
     * @param powerPercent our validator's part of the voting power, from 1 to 50, or 100 for a sole validator
     * @param nodes the number of our nodes
     * @param age the chain's clock starts this far in the past
     */
    public record Settings(
            String id, Duration blockTime, int powerPercent, long initialHeight, int nodes, Duration age, long seed) {
        public Settings {
            if (blockTime.toMillis() < 1
                    || powerPercent < 1
                    || (powerPercent > 50 && powerPercent != 100)
                    || initialHeight < 1
                    || nodes < 1
                    || age.isNegative()) {
                throw new IllegalArgumentException("a setting of chain " + id + " is out of range");
            }
        }

        boolean isSoleValidator() {
            return powerPercent == 100;
        }

        /** Whether no round ends without our validator, while it is in the set. */
        boolean isNeeded() {
            return 3 * powerPercent >= 100;
        }
    }

    /** Its monitor guards it and {@link #serving}. The monitor of this object orders starts and stops, and comes first. */
    private final ChainModel model;

    private final List<Integer> signerPorts;
    private final ChainRpcServer independentRpc;
    private final List<ChainRpcServer> nodeRpc = new ArrayList<>();
    private final Thread timer;
    private final Map<Integer, ListeningNode> listening = new TreeMap<>();
    /** The signer for the next restart; empty for a remote signer. */
    private Optional<FileSigner> configured = Optional.empty();

    private final AtomicLong sickMoves = new AtomicLong();
    private Optional<Thread> sickNode = Optional.empty();
    private Optional<FileSigner> serving = Optional.empty();
    private volatile Optional<Instant> lastRemoteSignature = Optional.empty();
    private volatile Optional<Instant> lastVoteInBlock = Optional.empty();
    private long lastVotedHeight;
    private long fileSignatures;

    /** Creates the chain before its genesis, with stopped nodes. The independent node answers from now on. */
    public LiveChain(Settings settings, String publicKeyHex, SignatureBook book) throws IOException {
        model = new ChainModel(settings, publicKeyHex, book, Clock.systemUTC(), new Random(settings.seed()));
        signerPorts = List.copyOf(FreePorts.take(settings.nodes()));
        RpcAnswers answers = new RpcAnswers(model);
        independentRpc = new ChainRpcServer(FreePorts.take(), uri -> read(() -> Optional.of(answers.get(uri))));
        independentRpc.listen();
        for (int node : nodes()) {
            nodeRpc.add(new ChainRpcServer(FreePorts.take(), uri -> read(() -> RpcAnswers.ofNode(model, node, uri))));
        }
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
        serving.ifPresentOrElse(signer -> model.serve(0, request -> ask(signer, request)), model::advance);
        if (model.lastVotedHeight() > lastVotedHeight) {
            lastVoteInBlock = Optional.of(Instant.now());
        }
        lastVotedHeight = model.lastVotedHeight();
        nodes().forEach(this::serveRpcWhileUp);
        model.notifyAll();
    }

    private Answer ask(FileSigner signer, Request request) {
        Answer answer = signer.answer(request);
        fileSignatures += answer instanceof Answer.Signed ? 1 : 0;
        return answer;
    }

    private void serveRpcWhileUp(int node) {
        try {
            if (model.isUp(node)) {
                nodeRpc.get(node).listen();
            } else {
                nodeRpc.get(node).stop();
            }
        } catch (BindException stillInUse) {
            // See ListeningNode.listenWhenFree. The next step tries again.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    /** The numbers of our nodes. */
    public List<Integer> nodes() {
        return IntStream.range(0, signerPorts.size()).boxed().toList();
    }

    /** The RPC port of an independent node, which always runs and has peers. */
    public int rpcPort() {
        return independentRpc.port();
    }

    /** The RPC port of one of our nodes. It is open only while that node is up. */
    public int rpcPort(int node) {
        return nodeRpc.get(node).port();
    }

    private List<ChainRpcServer> rpcServers() {
        return Stream.concat(Stream.of(independentRpc), nodeRpc.stream()).toList();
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

    /** Restarts the nodes with the signer that they last had. A node that alone holds a signature keeps its WAL. */
    public synchronized void restartNodes(boolean loseWal) {
        stopNodes();
        try {
            if (configured.isPresent()) {
                configured.get().load();
                change(() -> {
                    startInModel(0, loseWal);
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

    private void startInModel(int node, boolean loseWal) {
        model.startNode(node, loseWal && model.heldBy(node).isEmpty());
    }

    /** Starts a stopped node with its WAL, if the nodes have a remote signer. */
    public synchronized void startNode(int node) {
        if (configured.isEmpty() && !listening.containsKey(node)) {
            listen(node, false);
        }
    }

    private void listen(int index, boolean loseWal) {
        change(() -> startInModel(index, loseWal));
        ListeningNode node = new ListeningNode(
                model, index, signerPorts.get(index), () -> lastRemoteSignature = Optional.of(Instant.now()));
        node.start();
        listening.put(index, node);
    }

    /** Stops the nodes, after up to five seconds for a signature that is on its way. Nothing is asked afterwards. */
    public synchronized void stopNodes() {
        listening.values().forEach(ListeningNode::beginStop);
        nodes().forEach(this::stopListening);
        stopSickNode();
        change(() -> {
            serving = Optional.empty();
            model.stopNodes();
        });
    }

    /** As {@link #stopNodes}, for one node that has a remote signer. */
    public synchronized void stopNode(int node) {
        stopListening(node);
        change(() -> model.stopNode(node));
    }

    private void stopListening(int index) {
        try {
            if (listening.containsKey(index)) {
                listening.remove(index).stop();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Makes the RPC servers sick, or replaces the nodes with a sick one, until {@link #heal}. */
    public synchronized void fallSick(Sickness sickness) {
        if (sickness.isOfRpc()) {
            rpcServers().forEach(rpc -> rpc.setSickness(Optional.of(sickness)));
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
        return sickMoves.get()
                + rpcServers().stream().mapToLong(ChainRpcServer::sickAnswers).sum();
    }

    /** Ends the sickness, and forgives the blocks that a sick node has missed. */
    public synchronized void heal() {
        rpcServers().forEach(rpc -> rpc.setSickness(Optional.empty()));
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

    public void losePeers(int node) {
        change(() -> model.losePeers(node));
    }

    /** Gives all nodes their peers back. */
    public void regainPeers() {
        change(() -> nodes().stream().filter(node -> !model.hasPeers(node)).forEach(model::regainPeers));
    }

    public boolean hasPeers(int node) {
        return read(() -> model.hasPeers(node));
    }

    public boolean isUp(int node) {
        return read(() -> model.isUp(node));
    }

    public long height(int node) {
        return read(() -> model.height(node));
    }

    /** Whether a node has received a vote that it has not passed on. */
    public boolean holdsVote(int node) {
        return read(() ->
                model.heldBy(node).filter(at -> at.step() != Position.PROPOSAL).isPresent());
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

    /** When a block last got our precommit, by the wall clock. */
    public Optional<Instant> lastVoteInBlock() {
        return lastVoteInBlock;
    }

    /** Whether the first node runs with a file signer. */
    public boolean hasFileSigner() {
        return read(() -> serving.isPresent());
    }

    /** The number of signatures that file signers have given. */
    public long fileSignatures() {
        return read(() -> fileSignatures);
    }

    /** One line for a failure report. */
    public String describe() {
        return read(() -> model.describe()
                + serving.map(signer -> "; file signer " + signer.name()).orElse(""));
    }

    @Override
    public void close() {
        try {
            stopNodes();
        } finally {
            rpcServers().forEach(ChainRpcServer::close);
            timer.interrupt();
        }
    }
}
