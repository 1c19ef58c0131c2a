package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/**
 * A chain with our validator and three others, or none if we have all the power. It is deterministic, has no thread or socket, and is not thread-safe. A
 * driver moves the clock, calls {@link #advance}, takes each node's {@link #next} request, and gives the {@link #answer}.
 *
 * <table>
 * <caption>Steps of a round</caption>
 * <tr><th>step<th>ends
 * <tr><td>waiting<td>a block time after the last block, or a timeout after the last round
 * <tr><td>proposal<td>with the proposal, or after a timeout
 * <tr><td>prevote, precommit<td>with more than two thirds of any votes: never during a halt, and only with our vote if we
 *     have a third of the power
 * </table>
 *
 * <p>Every step also waits up to five seconds for each request of a connected node, so a slow machine costs no vote. A late
 * precommit joins its commit until the next height begins. Locks and vote extensions are not modeled.
 *
 * <p>Each of our nodes has its own {@link View}. A node without peers stays at its height, and the chain does not wait for
 * it. A signature that it receives is in the book at once, but reaches the network only when the node has peers again.
 * A node forgets votes with its {@link Disk}, and gossip can take time to bring them back.
 */
public final class ChainModel {
    static final int OTHERS = 3;
    static final int JAIL_WINDOW = 100;
    static final int MISSES_UNTIL_JAIL = 60;

    private static final int ABSENT_PROPOSER_ONE_IN = 20;
    private static final int TIMEOUTS_PER_BLOCK_TIME = 4;

    private final LiveChain.Settings settings;
    private final SignatureBook book;
    private final InstantSource clock;
    private final Random random;
    private final List<NodeModel> nodes = new ArrayList<>();
    private final List<Round> rounds = new ArrayList<>();
    private final Deque<Long> recentMisses = new ArrayDeque<>();
    /** Our signatures that the last of the other validators received before it stopped. */
    private final List<SignedMessage> atStoppedPeer = new ArrayList<>();

    private BlockStore blocks;
    private Duration age;
    private Instant lastDecided;
    private String publicKey;

    /** Our key in the set of the open height. */
    private Optional<String> activeKey;

    private boolean started;
    private boolean halted;
    private boolean jailed;
    private int life;
    private long missed;

    /** Creates the chain before its genesis, with stopped nodes. */
    public ChainModel(
            LiveChain.Settings settings, String publicKeyHex, SignatureBook book, InstantSource clock, Random random) {
        this.settings = settings;
        this.book = book;
        this.clock = clock;
        this.random = random;
        age = settings.age();
        publicKey = publicKeyHex.toLowerCase(Locale.ROOT);

        blocks = new BlockStore(settings.blockTime());
        open(settings.initialHeight());
        for (int node = 0; node < settings.nodes(); node++) {
            nodes.add(new NodeModel(this, new Random(random.nextLong()), node > 0));
        }
    }

    /** Genesis: the first height begins one block time from now. */
    public void start() {
        if (!started) {
            started = true;
            open(round().height);
        }
    }

    /** Starts or restarts a node. It is not connected yet, and its outstanding request must not be answered. */
    public void startNode(int node, boolean loseWal) {
        nodes.get(node).start(loseWal);
    }

    /** Stops all nodes. Their outstanding requests must not be answered. */
    public void stopNodes() {
        nodes.forEach(NodeModel::stop);
    }

    /** Stops a node and its RPC. Its outstanding request must not be answered. */
    public void stopNode(int node) {
        nodes.get(node).stop();
    }

    /** Cuts a node off from the network until {@link #regainPeers}, even if it restarts. It still reaches its signer. */
    public void losePeers(int node) {
        nodes.get(node).setPeers(false);
    }

    /** As soon as the node runs, it catches up and gossips the signatures that it holds. */
    public void regainPeers(int node) {
        nodes.get(node).setPeers(true);
    }

    /** A node that is up hears the other validators at once, and exchanges our own votes with them only after this time. */
    public void regainPeers(int node, Duration gossip) {
        nodes.get(node).beginGossip(now().plus(gossip));
    }

    /** Delivers the votes that are due within this time, and takes no step of the chain. */
    public void gossipFor(Duration time) {
        nodes.forEach(node -> node.deliverGossip(now().plus(time)));
    }

    /** Makes the copy for {@link Disk#RESTORED}. */
    public void copyDisk(int node) {
        nodes.get(node).copyDisk();
    }

    /** Stops a node, and replaces its data. */
    public void replaceDisk(int node, Disk disk) {
        stopNode(node);
        nodes.get(node).replaceDisk(disk);
    }

    /** The signatures that a node holds reach one peer, which stops before it passes them on. */
    public void stopPeerOf(int node) {
        atStoppedPeer.addAll(nodes.get(node).held());
    }

    /** The stopped peer returns, and gossips our signatures. */
    public void startPeer() {
        atStoppedPeer.forEach(this::gossip);
        atStoppedPeer.clear();
    }

    public boolean stoppedPeerHas(Position at) {
        return atStoppedPeer.stream().anyMatch(signed -> signed.message().at().equals(at));
    }

    /** Whether a node has prevotes of the open height from more of the other validators than run during a halt. */
    public boolean hasHeardOthers(int node) {
        View known = nodes.get(node).view();
        return known.round().height == openHeight()
                && known.hasVoteOf(2, known.rounds().get(0), Position.PREVOTE);
    }

    /** Whether our validator proposes in the present round. False until the round has begun. */
    public boolean wePropose() {
        return round().wePropose;
    }

    /** Says whether a node gets every block too late, so that it votes only for nil. */
    public void setAlwaysLate(int node, boolean late) {
        nodes.get(node).setAlwaysLate(late);
    }

    public boolean hasPeers(int node) {
        return nodes.get(node).hasPeers();
    }

    /** Whether a node runs and serves RPC. A starting node does so only after its signer has given it a public key. */
    public boolean isUp(int node) {
        return nodes.get(node).isUp();
    }

    /** Whether a node is up, and has left block sync. */
    public boolean isInConsensus(int node) {
        return isUp(node) && !nodes.get(node).isSyncing();
    }

    /** The height of the newest block that a node has; 0 if there is none. */
    public long height(int node) {
        return nodes.get(node).view().blocks().newest();
    }

    /** The highest signature that a node has received and has not gossiped. The node loses it with its WAL. */
    public Optional<Position> heldBy(int node) {
        return nodes.get(node).highestHeld();
    }

    /** Whether a node has our signature at this position of its open height, even if the node is stopped. */
    public boolean nodeHas(int node, Position at) {
        return nodes.get(node).view().has(at);
    }

    /** Whether the other validators have our signature at this position of the open height. */
    public boolean networkHas(Position at) {
        return view().has(at);
    }

    /** Says whether a node has a live connection to its signer. Only then does the chain wait for the node. */
    public void setConnected(int node, boolean connected) {
        nodes.get(node).setConnected(connected);
    }

    /** The request that a node sends now; empty if it has nothing to ask, or still waits for an answer. */
    public Optional<Request> next(int node) {
        return nodes.get(node).send(clock.instant());
    }

    /**
     * Ends a node's outstanding request. Until this call the node is blocked, and the driver may send the request again.
     *
     * @return whether the answer is a valid signature
     * @throws IllegalStateException if the node has no outstanding request
     */
    public boolean answer(int node, Answer answer) {
        NodeModel asking = nodes.get(node);
        Request request = asking.finish();
        boolean valid = false;
        if (request instanceof Request.PublicKey && answer instanceof Answer.PublicKey key) {

            asking.learnKey(key.hex());
        } else if (request instanceof Request.Sign sign && answer instanceof Answer.Signed signed) {
            valid = receive(asking, sign, signed);
            if (!valid) {
                asking.fail(request, "invalid signature");
            }
        } else {
            asking.fail(request, answer instanceof Answer.Failed failed ? failed.reason() : "unexpected response");
        }
        advance();
        return valid;
    }

    /** Lets a signer answer at once, until the node has nothing more to ask or fails to start. */
    public void serve(int node, Function<Request, Answer> signer) {
        setConnected(node, true);
        advance();
        for (Optional<Request> request = next(node); request.isPresent(); request = next(node)) {
            Answer answer = signer.apply(request.get());
            answer(node, answer);
            if (request.get().failsStart(answer)) {
                return;
            }
        }
    }

    private boolean receive(NodeModel node, Request.Sign request, Answer.Signed answer) {
        Message message = request.message().withTime(answer.time());
        SignedMessage signed = new SignedMessage(message, request.publicKey(), answer.signature());
        if (!book.verifies(signed)) {
            return false;
        }
        book.add(answer.signer(), life, signed);
        // A node keeps its own time in a proposal, so its peers reject a signature over an earlier time.
        if (!message.isProposal() || message.equals(request.message())) {
            node.receive(signed);
        }
        return true;
    }

    /** A signature of our validator reaches the network. */
    void gossip(SignedMessage signed) {
        Position at = signed.message().at();
        if (activeKey.isPresent()) {
            view().roundOf(at).ifPresent(round -> round.ours.putIfAbsent(at.step(), signed));
        }
        commitThatLacksUs()
                .filter(block -> block.precommitPosition().equals(at))
                .ifPresent(block -> blocks.put(block.with(signed)));
    }

    /** The newest block, while our missing precommit can still join its commit. */
    private Optional<BlockStore.Committed> commitThatLacksUs() {
        return blocks.at(blocks.newest())
                .filter(block -> rounds.get(0).step == Round.WAITING)
                .filter(block ->
                        block.ourKey().isPresent() && block.ourPrecommit().isEmpty());
    }

    /** Takes every step that is due. It makes at most one block, however far the clock has moved. */
    public void advance() {
        gossipFor(Duration.ZERO);
        if (started) {
            nodes.forEach(node -> node.advanceAlone(now(), timeout()));
        }
        while (started && !awaitsNode() && canEndStep()) {
            Round round = round();
            switch (round.step) {
                case Round.WAITING -> begin(round);
                case Position.PROPOSAL -> {
                    round.proposal = round.candidate(Position.PREVOTE);
                    round.step = Position.PREVOTE;
                }
                case Position.PREVOTE -> {
                    round.polka = majority(round, round.proposal);
                    round.step = Position.PRECOMMIT;
                }
                default -> end(round);
            }
        }
    }

    private boolean canEndStep() {
        Round round = round();
        return switch (round.step) {
            case Round.WAITING -> untilTimeout().isEmpty();
            case Position.PROPOSAL ->
                !round.candidate(Position.PREVOTE).isNil() || untilTimeout().isEmpty();
            default -> !halted && !lacksOurVote();
        };
    }

    /** The time until the timeout of the present step; empty if it has none, or if it has passed. */
    public Optional<Duration> untilTimeout() {
        Round round = round();
        Duration left =
                Duration.between(now(), round.step == Round.WAITING ? round.begins : round.begins.plus(timeout()));
        return round.step > Position.PROPOSAL || left.isNegative() || left.isZero()
                ? Optional.empty()
                : Optional.of(left);
    }

    private void begin(Round round) {
        commitThatLacksUs().ifPresent(block -> countMiss(block.height()));
        round.begins = now();
        round.step = Position.PROPOSAL;
        round.wePropose = activeKey.isPresent() && random.nextInt(100) < settings.powerPercent();
        if (!round.wePropose && (round.number > 0 || random.nextInt(ABSENT_PROPOSER_ONE_IN) > 0)) {
            round.proposal = BlockStore.blockId(random.nextLong());
        }
    }

    /** The block with more than two thirds of this step's votes, or nil. */
    private Block majority(Round round, Block ofOthers) {
        return !needsUs() || round.ourBlock(round.step).orElseThrow().equals(ofOthers) ? ofOthers : Block.NIL;
    }

    private void end(Round round) {
        Block decided = majority(round, round.polka);
        if (decided.isNil()) {
            rounds.add(new Round(round.height, round.number + 1, now().plus(timeout())));
            return;
        }
        blocks.put(new BlockStore.Committed(
                round.height,
                round.number,
                decided,
                lastDecided,
                now(),
                activeKey,
                round.ourSignature(Position.PRECOMMIT)));
        open(round.height + 1);
    }

    private void open(long height) {
        lastDecided = now();
        activeKey = jailed ? Optional.empty() : Optional.of(publicKey);
        rounds.clear();
        rounds.add(new Round(height, 0, lastDecided.plus(settings.blockTime())));
    }

    private void countMiss(long height) {
        missed++;
        recentMisses.add(height);
        recentMisses.removeIf(old -> old <= height - JAIL_WINDOW);
        if (recentMisses.size() >= MISSES_UNTIL_JAIL) {
            jail();
        }
    }

    private Duration timeout() {
        return settings.blockTime().dividedBy(TIMEOUTS_PER_BLOCK_TIME);
    }

    private boolean awaitsNode() {
        return nodes.stream().anyMatch(node -> node.isAwaited(clock.instant()));
    }

    private boolean needsUs() {
        return activeKey.isPresent() && settings.isNeeded();
    }

    private boolean lacksOurVote() {
        return needsUs()
                && round().step >= Position.PREVOTE
                && round().ourSignature(round().step).isEmpty();
    }

    /** Whether only our vote is missing, and no connected node is about to give it. False during a halt. */
    public boolean waitsForUs() {
        return !halted && lacksOurVote() && !awaitsNode();
    }

    /** Takes two of the other validators away, so that no block is made even with our vote. */
    public void halt() {
        halted = true;
    }

    public void resume() {
        halted = false;
    }

    public boolean jailed() {
        return jailed;
    }

    /** Whether our validator is in the set of the newest block. */
    public boolean isInNewestSet() {
        return blocks.at(height()).flatMap(BlockStore.Committed::ourKey).isPresent();
    }

    /** Removes our validator from the set at once, even from that of the open height. */
    public void jail() {
        jailed = true;
        activeKey = Optional.empty();
        recentMisses.clear();
        rounds.forEach(round -> round.ours.clear());
    }

    /** Returns our validator to the set, two heights above the newest block, and forgives its misses. */
    public void unjail() {
        jailed = false;
        recentMisses.clear();
    }

    /** Gives our validator another key, two heights above the newest block. */
    public void rotate(String newPublicKeyHex) {
        publicKey = newPublicKeyHex.toLowerCase(Locale.ROOT);
    }

    /** The validator's newest key in lower-case hex, even if the set does not have it yet. */
    public String publicKey() {
        return publicKey;
    }

    /** Forgets all but the last five blocks. */
    public void prune() {
        blocks.prune();
    }

    /** Stops and wipes the nodes, and starts the chain again at height 1, without a halt, a jailing or lost peers. */
    public void reset() {
        stopNodes();
        life++;
        atStoppedPeer.clear();
        started = true;
        halted = false;
        jailed = false;
        recentMisses.clear();
        blocks = new BlockStore(settings.blockTime());
        open(1);
        nodes.forEach(NodeModel::wipe);
    }

    /**
     * Stops the nodes, and discards the blocks and votes above a block on every node of the network. The discarded
     * signatures stay in the book.
     *
     * @throws java.util.NoSuchElementException if the chain does not have that block
     */
    public void rollBack(long height) {
        BlockStore.Committed kept = blocks.at(height).orElseThrow();
        stopNodes();
        atStoppedPeer.clear();
        recentMisses.removeIf(miss -> miss > height);
        blocks.discardAbove(height);
        open(height + 1);
        // The next header takes its time from the precommits for the kept block, however long the chain stands still.
        lastDecided = kept.decided();
        nodes.forEach(NodeModel::wipe);
    }

    /**
     * Moves the chain's clock to the present, and adds the blocks of the time between.
     *
     * @throws IllegalStateException unless our validator is jailed
     */
    public void catchUpToNow() {
        if (!jailed) {
            throw new IllegalStateException("only the chain of a jailed validator can skip heights");
        }
        long count = age.dividedBy(settings.blockTime());
        age = Duration.ZERO;
        if (count > 0) {
            blocks.skip(round().height, count, lastDecided);
            open(blocks.newest() + 1);
        }
    }

    /** The height of the newest block; 0 if there is none. */
    public long height() {
        return blocks.newest();
    }

    /** The height that the chain is deciding. Before the first block, that is its {@code initial_height}. */
    public long openHeight() {
        return round().height;
    }

    /** The last block as an operator knows it. Before the first block, that is the height of the export. */
    public long closedHeight() {
        return openHeight() - 1;
    }

    /** The newest commit since the last reset that has our precommit, for the block or for nil; 0 if there is none. */
    public long lastVotedHeight() {
        return blocks.lastVoted();
    }

    /** The number of commits without our precommit while we were in the set. Each counts when the next height begins. */
    public long missed() {
        return missed;
    }

    /** The highest position that any signer has signed since the last reset. */
    public Optional<Position> highestSigned() {
        return book.highest(settings.id(), life);
    }

    /** One line for a failure report. */
    public String describe() {
        StringBuilder text = new StringBuilder(settings.id())
                .append(started ? " decides " + round().position(round().step) : " is before genesis")
                .append(halted ? ", halted" : "")
                .append(jailed ? ", jailed" : "")
                .append(waitsForUs() ? ", waits for us" : "")
                .append(", last voted ")
                .append(lastVotedHeight())
                .append(", missed ")
                .append(missed);
        for (int node = 0; node < nodes.size(); node++) {
            text.append("; node ")
                    .append(node)
                    .append(": ")
                    .append(nodes.get(node).describe());
        }
        return text.toString();
    }

    /** The time on the chain and its nodes. */
    Instant now() {
        return clock.instant().minus(age);
    }

    private Round round() {
        return rounds.get(rounds.size() - 1);
    }

    /** What the network knows. */
    View view() {
        int running = atStoppedPeer.isEmpty() ? OTHERS : OTHERS - 1;
        return new View(blocks, rounds, activeKey, new View.Heard(round().step, halted ? 1 : running));
    }

    /** What a node keeps if it stops or loses its peers now. In a young round, most votes are still on their way. */
    View viewAtCutOff() {
        boolean settled = lacksOurVote() && now().isAfter(round().begins.plus(settings.blockTime()));
        return settled ? view().frozen() : view().frozen(1);
    }

    int numberOf(NodeModel node) {
        return nodes.indexOf(node);
    }

    NodeModel node(int node) {
        return nodes.get(node);
    }

    LiveChain.Settings settings() {
        return settings;
    }
}
