package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * The consensus routine of one of our nodes: it decides what to ask next, one request at a time.
 *
 * <table>
 * <caption>Requests</caption>
 * <tr><th>the node<th>asks for
 * <tr><td>starts, or has a new block<td>the public key
 * <tr><td>has a key that is not in the set<td>no signature
 * <tr><td>follows the open round<td>each step once, whatever the answer
 * <tr><td>fell behind while it was blocked<td>a precommit at each of the last heights, for nil unless it prevoted the block
 * <tr><td>restarts with its WAL<td>the open round again, with the same blocks unless the request failed
 * <tr><td>restarts without its WAL<td>the open round again, with another proposal and the opposite votes
 * <tr><td>has no peers<td>the steps of its round that need no further message from the network
 * <tr><td>restarts without peers<td>no signature, because it stays in block sync, unless we have a third of the power
 * </table>
 */
final class NodeModel {
    /** The time that a real node waits for a reply. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_HEIGHTS_BEHIND = 3;
    private static final int LATE_ONE_IN = 8;
    private static final Position NOWHERE = new Position(0, 0, 0);

    private enum State {
        STOPPED,
        STARTING,
        SYNCING,
        RUNNING
    }

    private record Copy(View view, Map<Position, Block> wal, List<SignedMessage> held) {}

    private final ChainModel chain;
    private final Random random;
    private final boolean sometimesLate;
    private final Map<Position, Block> wal = new HashMap<>();
    /** The signatures that the node has received without peers. They are part of its WAL. */
    private final List<SignedMessage> held = new ArrayList<>();
    /** Present unless the node is up and has peers. */
    private Optional<View> frozen;

    private View genesis;
    private Copy copy;
    /** When the last message of new peers arrives. Until then the node counts as one without peers. */
    private Optional<Instant> gossipEnds = Optional.empty();

    private boolean needsSnapshot;
    private boolean peers = true;
    private boolean alwaysLate;
    private State state = State.STOPPED;
    private boolean connected;
    private String key = "";
    private boolean needsKey;
    private long height;
    private Position lastAsked = NOWHERE;
    /** The end of the round in which the node lost its WAL. */
    private Position forgotUpTo = NOWHERE;

    private Optional<Request> pending = Optional.empty();
    private Optional<Instant> sent = Optional.empty();
    private String lastFailure = "";

    /** A node that is {@code sometimesLate} misses some blocks that the network has, and votes for nil. */
    NodeModel(ChainModel chain, Random random, boolean sometimesLate) {
        this.chain = chain;
        this.random = random;
        this.sometimesLate = sometimesLate;
        wipe();
    }

    void start(boolean loseWal) {
        stop();
        state = State.STARTING;
        lastAsked = NOWHERE;
        forgotUpTo = loseWal ? (peers ? chain.view() : view()).round().position(Position.PRECOMMIT) : NOWHERE;
        if (loseWal) {
            replaceDisk(Disk.WITHOUT_WAL);
        }
    }

    void copyDisk() {
        copy = new Copy(view().frozen(), Map.copyOf(wal), List.copyOf(held));
    }

    void replaceDisk(Disk disk) {
        switch (disk) {
            case INTACT -> {}
            case WITHOUT_WAL -> load(new Copy(view().withoutWal(), Map.of(), List.of()));
            case RESTORED -> load(copy);
            case STATE_SYNC -> {
                load(new Copy(genesis, Map.of(), List.of()));
                needsSnapshot = true;
            }
        }
    }

    private void load(Copy from) {
        frozen = Optional.of(from.view().frozen());
        wal.clear();
        wal.putAll(from.wal());
        held.clear();
        held.addAll(from.held());
    }

    /** Gives a stopped node the genesis of its chain. */
    void wipe() {
        genesis = chain.view().frozen();
        copy = new Copy(genesis, Map.of(), List.of());
        load(copy);
        peers = true;
        needsSnapshot = false;
        gossipEnds = Optional.empty();
    }

    View view() {
        return frozen.orElseGet(chain::view);
    }

    private void freeze() {
        frozen = frozen.or(() -> Optional.of(chain.viewAtCutOff()));
    }

    void setPeers(boolean present) {
        peers = present;
        gossipEnds = Optional.empty();
        if (!present) {
            freeze();
        } else if (isUp()) {
            join();
        }
    }

    /** The worst order: the blocks and the other validators' votes arrive at once, and our own old votes last. */
    void beginGossip(Instant ends) {
        View known = view();
        View heard = chain.view().frozen();
        for (Round round : heard.rounds()) {
            round.ours.clear();
            known.rounds().stream()
                    .filter(old -> old.height == round.height && old.number == round.number)
                    .forEach(old -> round.ours.putAll(old.ours));
        }
        frozen = Optional.of(heard);
        peers = false;
        gossipEnds = Optional.of(ends);
        if (isSyncing()) {
            beginConsensus();
        }
    }

    void deliverGossip(Instant now) {
        if (gossipEnds.filter(end -> !now.isBefore(end)).isPresent()) {
            setPeers(true);
        }
    }

    List<SignedMessage> held() {
        return List.copyOf(held);
    }

    private void join() {
        frozen = Optional.empty();
        held.forEach(chain::gossip);
        held.clear();
        if (state != State.RUNNING) {
            beginConsensus();
        }
    }

    /** Block sync has asked for nothing. */
    private void beginConsensus() {
        state = State.RUNNING;
        needsSnapshot = false;
        height = view().round().height;
        needsKey = false;
    }

    void advanceAlone(Instant now, Duration timeout) {
        if (state == State.RUNNING) {
            frozen.ifPresent(view -> view.advanceAlone(now, timeout));
        }
    }

    void receive(SignedMessage signed) {
        if (peers) {
            chain.gossip(signed);
            return;
        }
        held.add(signed);
        Position at = signed.message().at();
        view().roundOf(at).ifPresent(round -> round.ours.putIfAbsent(at.step(), signed));
    }

    Optional<Position> highestHeld() {
        return held.stream().map(signed -> signed.message().at()).max(Comparator.naturalOrder());
    }

    boolean hasPeers() {
        return peers;
    }

    boolean isUp() {
        return state == State.RUNNING || isSyncing();
    }

    boolean isSyncing() {
        return state == State.SYNCING;
    }

    /** The key that the node last got from its signer. */
    String key() {
        return key;
    }

    void stop() {
        freeze();
        state = State.STOPPED;
        connected = false;
        pending = Optional.empty();
        sent = Optional.empty();
    }

    void setAlwaysLate(boolean late) {
        alwaysLate = late;
    }

    void setConnected(boolean live) {
        connected = live;
    }

    /** Whether the node has a request that a live connection may still answer in time. */
    boolean isAwaited(Instant now) {
        return state == State.RUNNING
                && connected
                && peers
                && sent.map(since -> now.isBefore(since.plus(TIMEOUT)))
                        .orElseGet(() -> prepare().isPresent());
    }

    Optional<Request> send(Instant now) {
        if (sent.isPresent() || prepare().isEmpty()) {
            return Optional.empty();
        }
        sent = Optional.of(now);
        if (pending.orElseThrow() instanceof Request.Sign sign) {
            Message message = sign.message();
            wal.put(message.at(), message.block());
            view().roundOf(message.at())
                    .ifPresent(round -> round.asked.put(message.at().step(), message.block()));
        }
        return pending;
    }

    /** Ends the outstanding request, and returns it. */
    Request finish() {
        if (sent.isEmpty()) {
            throw new IllegalStateException("the node has no outstanding request");
        }
        Request request = pending.orElseThrow();
        pending = Optional.empty();
        sent = Optional.empty();
        return request;
    }

    void learnKey(String publicKey) {
        key = publicKey;
        if (state != State.STARTING) {
            return;
        }
        if (peers) {
            join();
        } else if (!needsSnapshot && chain.settings().isNeeded() && isOurs(view().activeKey())) {
            // CometBFT leaves block sync if its own validator blocks the chain.
            beginConsensus();
        } else {
            state = State.SYNCING;
        }
    }

    void fail(Request request, String reason) {
        lastFailure = subject(request) + ": " + reason.replace('\n', ' ');
        if (request instanceof Request.Sign sign) {
            wal.remove(sign.message().at());
        }
    }

    private Optional<Request> prepare() {
        if (pending.isEmpty()) {
            pending = switch (state) {
                case STOPPED, SYNCING -> Optional.empty();
                case STARTING -> Optional.of(new Request.PublicKey(true));
                case RUNNING -> catchUp().or(this::refreshKey).or(this::followRound);
            };
        }
        return pending;
    }

    private Optional<Request> catchUp() {
        long open = view().round().height;
        height = Math.max(height, open - MAX_HEIGHTS_BEHIND);
        while (height < open) {
            BlockStore.Committed block = view().blocks().at(height).orElseThrow();
            if (isOurs(block.ourKey()) && !chain.jailed() && isNew(block.precommitPosition())) {
                boolean hasBlock = block.id().equals(wal.get(new Position(height, block.round(), Position.PREVOTE)));
                return ask(block.precommitPosition(), hasBlock ? block.id() : Block.NIL);
            }
            height++;
            needsKey = true;
            wal.clear();
        }
        return Optional.empty();
    }

    private Optional<Request> refreshKey() {
        if (!needsKey) {
            return Optional.empty();
        }
        needsKey = false;
        return Optional.of(new Request.PublicKey(false));
    }

    private Optional<Request> followRound() {
        Round round = view().round();
        for (int step = round.wePropose ? Position.PROPOSAL : Position.PREVOTE; step <= round.step; step++) {
            Position at = round.position(step);
            if (isOurs(view().activeKey()) && isNew(at)) {
                return ask(at, wal.containsKey(at) ? wal.get(at) : choose(round, step));
            }
        }
        return Optional.empty();
    }

    private Block choose(Round round, int step) {
        if (step == Position.PROPOSAL) {
            return BlockStore.blockId(random.nextLong());
        }
        Optional<Block> before = round.ourBlock(step).or(() -> Optional.ofNullable(round.asked.get(step)));
        if (before.isPresent() && round.position(step).compareTo(forgotUpTo) <= 0) {
            return before.get().isNil() ? round.candidate(step) : Block.NIL;
        }
        return alwaysLate || (sometimesLate && random.nextInt(LATE_ONE_IN) == 0) ? Block.NIL : round.candidate(step);
    }

    private Optional<Request> ask(Position at, Block block) {
        lastAsked = at;
        return Optional.of(new Request.Sign(new Message(chain.settings().id(), at, block, chain.now()), key));
    }

    private boolean isNew(Position at) {
        return at.compareTo(lastAsked) > 0;
    }

    private boolean isOurs(Optional<String> keyInSet) {
        return keyInSet.filter(key::equals).isPresent();
    }

    private static String subject(Request request) {
        return request instanceof Request.Sign sign ? sign.message().toString() : "the public key";
    }

    String describe() {
        StringBuilder text = new StringBuilder(state.name().toLowerCase(Locale.ROOT));
        if (state != State.STOPPED && !connected) {
            text.append(", not connected");
        }
        if (!peers) {
            text.append(", no peers since block ").append(view().blocks().newest());
        }
        highestHeld().ifPresent(at -> text.append(", holds ").append(at));
        if (state == State.RUNNING && !isOurs(view().activeKey())) {
            text.append(", its key is not in the set");
        }
        pending.ifPresent(request -> text.append(", asks for ").append(subject(request)));
        return lastFailure.isEmpty() ? text.toString() : text + ", last refusal [" + lastFailure + "]";
    }
}
