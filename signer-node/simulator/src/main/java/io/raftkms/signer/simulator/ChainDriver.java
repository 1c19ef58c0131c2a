package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Simulates a chain with one validator that proposes every block. For each height it requests a proposal, a prevote and
 * a precommit, and once the public key, as consensus does after each commit. Requests follow one another, as in
 * CometBFT's single consensus routine. On a fork, the proposal follows the further requests that it needs there.
 */
public final class ChainDriver {
    private final SimulatedValidator validator;
    private final Pace pace;
    private final ByteString extension;
    private final Clock clock;
    private volatile boolean stopped;
    private volatile PacedRun run;

    /**
     * The pace of requests.
     *
     * @param interval time from one request to the next, zero for back to back. After a late answer the driver does not
     *     catch up
     */
    public record Pace(Duration interval) {
        /** Sends each request right after the last answer. */
        public static Pace backToBack() {
            return new Pace(Duration.ZERO);
        }

        /**
         * Sends requests at an even rate.
         *
         * @param rate signatures per second
         */
        public static Pace perSecond(double rate) {
            return new Pace(Duration.ofNanos((long) (TimeUnit.SECONDS.toNanos(1) / rate)));
        }
    }

    /**
     * @param extension vote extension of every precommit, empty for none
     * @param clock gives the time of votes and proposals
     */
    public ChainDriver(SimulatedValidator validator, Pace pace, ByteString extension, Clock clock) {
        this.validator = validator;
        this.pace = pace;
        this.extension = extension;
        this.clock = clock;
    }

    /** Ends a run after the current request; may be called from any thread. */
    public void stop() {
        stopped = true;
    }

    /**
     * Runs heights one after the other, on the calling thread.
     *
     * @param progress called with each height that is done
     */
    public ChainReport run(long firstHeight, long heights, LongConsumer progress) throws InterruptedException {
        PacedRun now = new PacedRun(pace);
        run = now;
        for (long height = firstHeight; height < firstHeight + heights && !stopped; height++) {
            height(now, height);
            progress.accept(height);
        }
        return now.report();
    }

    /** The result of the current run so far; may be called from any thread. */
    public ChainReport soFar() {
        PacedRun now = run;
        return now == null ? ChainReport.NOTHING : now.report();
    }

    /** What is wrong with the answers of the current run so far; may be called from any thread. */
    public Optional<String> trouble() {
        return Optional.ofNullable(run).flatMap(PacedRun::trouble);
    }

    private void height(PacedRun now, long height) throws InterruptedException {
        BlockId block = Blocks.of("height " + height);
        now.pause();
        now.note(new HeightRoundStep(height, 0, Step.PROPOSAL), propose(height, block));
        for (Step step : List.of(Step.PREVOTE, Step.PRECOMMIT)) {
            now.pause();
            ByteString carried = step == Step.PRECOMMIT ? extension : ByteString.EMPTY;
            now.note(
                    new HeightRoundStep(height, 0, step),
                    validator.signVote(new Vote(step.messageType(), height, 0, block, clock.instant(), carried)));
        }
        validator.refreshPublicKey();
    }

    /** A proposal is lost with the first of its further requests that is not signed. */
    private SigningOutcome propose(long height, BlockId block) throws InterruptedException {
        for (PrivvalRequest extra : validator.extras(height)) {
            SigningOutcome outcome = validator.sign(extra);
            if (!(outcome instanceof SigningOutcome.Signed)) {
                return outcome;
            }
        }
        return validator.signProposal(new Proposal(height, 0, -1, block, clock.instant()));
    }

    /** One run of a driver: keeps its pace, and adds up how its requests ended. */
    static class PacedRun {
        /** Heights within which a signer may refuse everything before it signs for the first time. */
        private static final int JOINING = 3;

        private final ChainDriver.Pace pace;
        private final long began = System.nanoTime();
        private final Map<Step, List<Long>> latencies = new EnumMap<>(Step.class);
        private final List<ChainReport.Loss> lost = new ArrayList<>();
        private long due = began;

        PacedRun(ChainDriver.Pace pace) {
            this.pace = pace;
        }

        /** Waits until the next request is due. */
        final void pause() throws InterruptedException {
            long now = System.nanoTime();
            due = Math.max(due + pace.interval().toNanos(), now);
            TimeUnit.NANOSECONDS.sleep(due - now);
        }

        /**
         * Counts the end of a request. Refusals from lower heights on, right before the first signature, do not count: a signer
         * may have to see first where the chain is.
         */
        final synchronized void note(HeightRoundStep at, SigningOutcome outcome) {
            switch (outcome) {
                case SigningOutcome.Signed _ -> {
                    boolean joined = latencies.isEmpty()
                            && !lost.isEmpty()
                            && lost.getFirst().at().height() < at.height();
                    if (joined) {
                        lost.removeIf(loss -> loss.outcome() instanceof SigningOutcome.Refused
                                && at.height() - loss.at().height() < JOINING);
                    }
                    latencies
                            .computeIfAbsent(at.step(), _ -> new ArrayList<>())
                            .add(outcome.took().toNanos());
                }
                case SigningOutcome.Refused _, SigningOutcome.Invalid _, SigningOutcome.Lost _ ->
                    lost.add(new ChainReport.Loss(at, outcome));
            }
        }

        /** How many requests have no signature so far, and why the last of them has none; empty if all were signed. */
        final synchronized Optional<String> trouble() {
            if (lost.isEmpty()) {
                return Optional.empty();
            }
            ChainReport.Loss last = lost.getLast();
            return Optional.of(lost.size() + " requests NOT signed, the last one at " + last.at() + ": "
                    + last.outcome().why());
        }

        /** The result so far; may be called from any thread. */
        final synchronized ChainReport report() {
            Map<Step, long[]> sorted = new EnumMap<>(Step.class);
            latencies.forEach((step, values) -> sorted.put(
                    step, values.stream().mapToLong(Long::longValue).sorted().toArray()));
            return new ChainReport(sorted, List.copyOf(lost), Duration.ofNanos(System.nanoTime() - began));
        }
    }

    /** Block ids of imaginary blocks: the same name always gives the same block. */
    static final class Blocks {
        private Blocks() {}

        static BlockId of(String name) {
            return new BlockId(sha256(name), 1, sha256("parts of " + name));
        }

        private static ByteString sha256(String text) {
            return ByteString.copyFrom(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
        }
    }
}
