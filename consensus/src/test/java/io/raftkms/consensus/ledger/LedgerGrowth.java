package io.raftkms.consensus.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KnownVersions;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Applies reservations to the ledger alone, as log entries, for chaos-tests/benchmarks/growth. System properties set
 * the number of reservations and of chains. Prints a line after each tenth of the run. Fails if the size of the
 * snapshot, the heap or the time to read a snapshot grows after the first tenth.
 */
class LedgerGrowth {
    /** Measures processor time, because other load on the machine must not affect the comparison between the tenths. */
    private static final ThreadMXBean CPU = ManagementFactory.getThreadMXBean();

    private static final long ENTRIES = Long.getLong("raftkms.growth.entries", 100_000);
    private static final int CHAINS = Integer.getInteger("raftkms.growth.chains", 300);
    private static final int STEPS = 10;

    /**
     * Tolerances, in megabytes and milliseconds: heights get a byte or two longer, and reading a single chain takes
     * less time than the clock of a busy machine can measure.
     */
    private static final double HEAP_SWING = 32;

    private static final double DECODE_SWING = 50;
    private static final int READINGS = 5;

    private record Size(int snapshot, double heap, double decode) {}

    @Test
    void stateStaysAsLargeAsItWasAfterTheFirstTenth() throws Exception {
        ManyChains chains = new ManyChains(CHAINS);
        LedgerState state = LedgerState.EMPTY.withVersion(KnownVersions.newest());
        long enrolled = 0;
        for (Command enrolment : chains.enrolments()) {
            state = applied(state, enrolment, ++enrolled).next();
        }
        System.out.printf("%d chains, %d entries%n", CHAINS, ENTRIES);
        System.out.println("    entries   a second   heap MB   snapshot KB   encode ms   decode ms");
        Size first = null;
        for (int step = 1; step <= STEPS; step++) {
            long begun = System.nanoTime();
            long from = ENTRIES * (step - 1) / STEPS;
            long to = ENTRIES * step / STEPS;
            for (long i = from; i < to; i++) {
                Transition transition = applied(state, chains.reservation(i), CHAINS + 1 + i);
                assertThat(((Answer.Decided) transition.answer()).decision() instanceof Decision.Reserve)
                        .isTrue();
                state = transition.next();
            }
            double seconds = (System.nanoTime() - begun) / (double) TimeUnit.SECONDS.toNanos(1);
            Size now = report(state, to, (to - from) / seconds);
            first = first == null ? now : first;
            assertThat(now.snapshot()).as("snapshot").isLessThan(first.snapshot() * 11 / 10);
            assertThat(now.heap()).as("heap").isLessThan(first.heap() + HEAP_SWING);
            assertThat(now.decode()).as("reading").isLessThan(2 * first.decode() + DECODE_SWING);
        }
    }

    private static Transition applied(LedgerState state, Command command, long index) throws UnknownEntryException {
        byte[] logged = CommandCodec.encode(new Entry(KnownVersions.newest(), command));
        return state.apply(CommandCodec.decode(logged), index);
    }

    private static Size report(LedgerState state, long index, double rate) throws SnapshotFormatException {
        long begun = System.nanoTime();
        byte[] snapshot = SnapshotCodec.encode(state, 1, index);
        double encode = (System.nanoTime() - begun) / 1e6;
        double decode = Double.MAX_VALUE;
        for (int i = 0; i < READINGS; i++) {
            long used = CPU.getCurrentThreadCpuTime();
            assertThat(SnapshotCodec.decode(snapshot).state()).isEqualTo(state);
            decode = Math.min(decode, (CPU.getCurrentThreadCpuTime() - used) / 1e6);
        }
        double heap = ManyChains.liveMegabytes();
        System.out.printf(
                "%11d %10.0f %9.1f %13.1f %11.1f %11.1f%n",
                index, rate, heap, snapshot.length / 1024.0, encode, decode);
        return new Size(snapshot.length, heap, decode);
    }
}
