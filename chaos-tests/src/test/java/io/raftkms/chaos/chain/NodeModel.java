package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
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
        RUNNING
    }

    private final ChainModel chain;
    private final Random random;
    private final boolean sometimesLate;
    private final Map<Position, Block> wal = new HashMap<>();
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
    }

    void start(boolean loseWal) {
        stop();
        state = State.STARTING;
        lastAsked = NOWHERE;
        forgotUpTo = loseWal ? chain.round().position(Position.PRECOMMIT) : NOWHERE;
        if (loseWal) {
            forgetWal();
        }
    }

    void forgetWal() {
        wal.clear();
    }

    void stop() {
        state = State.STOPPED;
        connected = false;
        pending = Optional.empty();
        sent = Optional.empty();
    }

    void setConnected(boolean live) {
        connected = live;
    }

    /** Whether the node has a request that a live connection may still answer in time. */
    boolean isAwaited(Instant now) {
        return state == State.RUNNING
                && connected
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
            chain.roundOf(message.at())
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
        if (state == State.STARTING) {
            // Block sync asks for nothing.
            state = State.RUNNING;
            height = chain.round().height;
            needsKey = false;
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
                case STOPPED -> Optional.empty();
                case STARTING -> Optional.of(new Request.PublicKey(true));
                case RUNNING -> catchUp().or(this::refreshKey).or(this::followRound);
            };
        }
        return pending;
    }

    private Optional<Request> catchUp() {
        long open = chain.round().height;
        height = Math.max(height, open - MAX_HEIGHTS_BEHIND);
        while (height < open) {
            BlockStore.Committed block = chain.blocks().at(height).orElseThrow();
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
        Round round = chain.round();
        for (int step = round.wePropose ? Position.PROPOSAL : Position.PREVOTE; step <= round.step; step++) {
            Position at = round.position(step);
            if (isOurs(chain.activeKey()) && isNew(at)) {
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
        return sometimesLate && random.nextInt(LATE_ONE_IN) == 0 ? Block.NIL : round.candidate(step);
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
        if (state == State.RUNNING && !isOurs(chain.activeKey())) {
            text.append(", its key is not in the set");
        }
        pending.ifPresent(request -> text.append(", asks for ").append(subject(request)));
        return lastFailure.isEmpty() ? text.toString() : text + ", last refusal [" + lastFailure + "]";
    }
}
