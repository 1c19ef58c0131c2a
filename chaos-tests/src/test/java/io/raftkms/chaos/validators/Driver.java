package io.raftkms.chaos.validators;

import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Canonical.Timestamp;
import io.raftkms.chaos.judge.CelestiaRequest;
import io.raftkms.chaos.judge.PrivvalMessage;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import io.raftkms.chaos.judge.PrivvalMessage.PrivvalWriting;
import io.raftkms.chaos.validators.ValidatorNode.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Makes a node send one request after the other until it is closed. The node may fall behind the given rate. */
public abstract class Driver implements AutoCloseable {
    /** Long enough for a signer that starts on a busy machine. */
    private static final Duration RESTARTS_FOR = Duration.ofMinutes(2);

    private final ValidatorNode node;
    private final long pauseNanos;
    private final Thread thread;
    private final AtomicReference<Tally> tally = new AtomicReference<>(Tally.NONE);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    /** The node asks only while the driver has this permit; {@link #rest} takes it away. */
    private final Semaphore turn = new Semaphore(1, true);

    private volatile boolean running = true;

    Driver(ValidatorNode node, int requestsPerSecond) {
        this.node = node;
        pauseNanos = TimeUnit.SECONDS.toNanos(1) / requestsPerSecond;
        thread = new Thread(this::run, node.name());
        thread.setDaemon(true);
    }

    /** Begins with the node's request for its key. */
    public void start() {
        thread.start();
    }

    public ValidatorNode node() {
        return node;
    }

    public Tally tally() {
        return tally.get();
    }

    /** The error that ended the driver, which should never happen. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** Events that must never happen, each behind the node's name. */
    public List<String> faults() {
        List<String> faults = new ArrayList<>();
        node.faults().forEach(fault -> faults.add(node.name() + ": " + fault));
        failure().ifPresent(ended -> faults.add(node.name() + " ended: " + ended));
        return faults;
    }

    /** Sends the next request, and handles its answer. */
    abstract void step() throws IOException, InterruptedException;

    Answer ask(PrivvalMessage.Asked asked) throws IOException, InterruptedException {
        return count(node.ask(asked));
    }

    boolean isRunning() {
        return running;
    }

    Answer count(Answer answer) {
        tally.updateAndGet(before -> before.and(answer));
        return answer;
    }

    private void run() {
        try {
            awaitPublicKey();
            long next = System.nanoTime();
            while (running) {
                turn.acquire();
                try {
                    step();
                } finally {
                    turn.release();
                }
                next = Math.max(next + pauseNanos, System.nanoTime() - pauseNanos);
                long wait = next - System.nanoTime();
                if (wait > 0) {
                    TimeUnit.NANOSECONDS.sleep(wait);
                }
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException failed) {
            if (running) {
                failure.set(failed);
            }
        }
    }

    /** Starts the node again if it gets no key, as its supervisor would. A hostile node gives up after a few seconds. */
    private void awaitPublicKey() throws IOException, InterruptedException {
        long end = System.nanoTime() + RESTARTS_FOR.toNanos();
        while (true) {
            try {
                node.awaitPublicKey();
                return;
            } catch (IOException noKey) {
                if (!running || System.nanoTime() - end > 0) {
                    throw noKey;
                }
            }
        }
    }

    /**
     * Asks nothing more until {@link #wake}.
     *
     * @return whether the current request was answered in time; if not, the node keeps asking
     */
    public boolean rest(Duration limit) throws InterruptedException {
        return turn.tryAcquire(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    public void wake() {
        turn.release();
    }

    /** Ends the driver after its current request, and waits for that up to the limit. */
    public void stop(long limitMillis) throws InterruptedException {
        running = false;
        thread.join(limitMillis);
    }

    @Override
    public void close() throws IOException {
        running = false;
        thread.interrupt();
        node.close();
    }

    /**
     * A node that follows the chain. For each height it asks for proposal, prevote and precommit, and then for its key and,
     * on a chain of Celestia, for raw bytes.
     */
    public static class HonestDriver extends Driver {
        /**
         * How many heights a slower second node of a key may be behind. It then asks for votes that are over; signers
         * remember the last 32.
         */
        private static final long LAG = 8;

        private final Requests requests;
        private final Heights heights;
        private final LongSupplier clockNanos;
        private final boolean proposes;
        private final int rawBytes;
        private long height;
        private int step = Position.PRECOMMIT;

        /**
         * @param proposes whether it proposes each block: two nodes of one key never agree on the time in a proposal
         * @param rawBytes how many of Celestia's raw bytes it wants signed for each height
         * @param clockNanos the node's clock, nanoseconds since the Unix epoch
         */
        public HonestDriver(
                ValidatorNode node,
                String chainId,
                int requestsPerSecond,
                Heights heights,
                boolean proposes,
                int rawBytes,
                LongSupplier clockNanos) {
            super(node, requestsPerSecond);
            requests = new Requests(chainId);
            this.heights = heights;
            this.clockNanos = clockNanos;
            this.proposes = proposes;
            this.rawBytes = rawBytes;
            height = heights.highest();
        }

        @Override
        void step() throws IOException, InterruptedException {
            if (step == Position.PRECOMMIT) {
                height = heights.after(height, LAG);
                heights.reached(height);
                step = proposes ? Position.PROPOSAL : Position.PREVOTE;
            } else {
                step++;
            }
            Position position = new Position(height, 0, step);
            Block block = requests.block(height, 0, 0);
            obtain(position, () -> requests.at(position, block, clockNanos.getAsLong()));
            if (step == Position.PRECOMMIT) {
                node().refreshPublicKey();
                for (int i = 0; i < rawBytes; i++) {
                    node().askRaw(PrivvalWriting.rawRequest(requests.rawBytes(height, i)));
                }
            }
        }

        /**
         * Asks for one position, and returns when the node may go on to the next.
         *
         * @param request makes the request with the present time
         */
        void obtain(Position position, Supplier<PrivvalMessage.Asked> request)
                throws IOException, InterruptedException {
            ask(request.get());
        }
    }

    /** The height of a chain, which all nodes of one validator share with those that attack it. */
    public static final class Heights {
        private final AtomicLong highest;

        /** @param before the height before the first one that is asked for */
        public Heights(long before) {
            highest = new AtomicLong(before);
        }

        public long highest() {
            return highest.get();
        }

        public void reached(long height) {
            highest.accumulateAndGet(height, Math::max);
        }

        /**
         * The next height that a node asks for: the one after its last or, if it is too far behind, the present height of
         * the chain.
         *
         * @param lag how many heights a node may be behind and still ask for each of them
         */
        public long after(long last, long lag) {
            long chain = highest();
            return chain - last > lag ? chain : last + 1;
        }
    }

    /** Counts the outcomes of a node's requests. */
    public record Tally(long signed, long refused, long lost) {
        static final Tally NONE = new Tally(0, 0, 0);

        public Tally and(Tally other) {
            return new Tally(signed + other.signed, refused + other.refused, lost + other.lost);
        }

        Tally and(Answer answer) {
            if (answer instanceof Answer.Signed) {
                return new Tally(signed + 1, refused, lost);
            }
            return answer instanceof Answer.Refused
                    ? new Tally(signed, refused + 1, lost)
                    : new Tally(signed, refused, lost + 1);
        }
    }

    /** The requests of the nodes of one chain. They agree on blocks, and each has its own clock. */
    public static final class Requests {
        private static final long NANOS = 1_000_000_000L;
        private static final int PART_COUNT = 7;

        private final String chainId;

        public Requests(String chainId) {
            this.chainId = chainId;
        }

        /**
         * A block for a position.
         *
         * @param variant 0 for the block that the chain agreed on; other numbers give other blocks for the same position
         */
        public Block block(long height, long round, int variant) {
            return new Block(hash("block", height, round, variant), PART_COUNT, hash("parts", height, round, variant));
        }

        /**
         * A request for a block.
         *
         * @param nanos the node's time, nanoseconds since the Unix epoch
         */
        public PrivvalMessage.Asked at(Position at, Block block, long nanos) {
            Timestamp time = new Timestamp(Math.floorDiv(nanos, NANOS), (int) Math.floorMod(nanos, NANOS));
            if (at.step() == Position.PROPOSAL) {
                return new PrivvalMessage.Asked(
                        Kind.PROPOSAL,
                        new Canonical.Proposal(at.height(), at.round(), -1, block, time, chainId),
                        Optional.empty());
            }
            boolean extended = at.step() == Position.PRECOMMIT && !block.isNil();
            return new PrivvalMessage.Asked(
                    Kind.VOTE,
                    new Canonical.Vote(at.step() - 1, at.height(), at.round(), block, time, chainId),
                    extended
                            ? Optional.of(new Canonical.Extension(
                                    hash("extension", at.height(), at.round(), 0), at.height(), at.round(), chainId))
                            : Optional.empty());
        }

        /**
         * A request for raw bytes as a node of Celestia sends it. The three kinds take turns.
         *
         * @param number different numbers give different bytes for the same height
         */
        public CelestiaRequest rawBytes(long height, int number) {
            String hash = hash("raw", height, 0, number);
            return switch ((int) ((height + number) % 3)) {
                case 0 -> new CelestiaRequest(chainId, "220a20" + hash, CelestiaRequest.COMPACT_BLOCK);
                case 1 ->
                    new CelestiaRequest(
                            chainId,
                            hash.repeat(4).substring(0, 2 * CelestiaRequest.PROMISE_BYTES),
                            CelestiaRequest.PAYMENT_PROMISE);
                default ->
                    new CelestiaRequest(
                            chainId, CelestiaRequest.TLS_PREFIX + "30220420" + hash, CelestiaRequest.TLS_IDENTITY);
            };
        }

        private String hash(String what, long height, long round, int variant) {
            try {
                byte[] text = (chainId + "/" + what + "/" + height + "/" + round + "/" + variant)
                        .getBytes(StandardCharsets.UTF_8);
                return HexFormat.of()
                        .formatHex(MessageDigest.getInstance("SHA-256").digest(text));
            } catch (NoSuchAlgorithmException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    }
}
