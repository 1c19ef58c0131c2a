package io.raftkms.consensus.cluster;

import io.raftkms.consensus.MemberFaultException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;

/** Runs the trials of one event of {@link DiskSweep}, prints their results, and counts their outcomes. */
@NullMarked
final class Trials {
    private static final String FAILED = "failed";

    interface Trial {
        void run() throws IOException, MemberFaultException;
    }

    private final String event;
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final long begun = System.nanoTime();

    Trials(String event) {
        this.event = event;
    }

    void attemptAll(Map<String, Trial> trials, int sideBySide) {
        ExecutorService threads = Executors.newFixedThreadPool(sideBySide);
        trials.entrySet().stream()
                .map(trial -> CompletableFuture.runAsync(() -> attempt(trial.getKey(), trial.getValue()), threads))
                .toList()
                .forEach(CompletableFuture::join);
        threads.shutdown();
    }

    void attempt(String name, Trial trial) {
        try {
            trial.run();
            System.out.println("sweep: passed " + event + "=" + name);
        } catch (IOException | MemberFaultException | RuntimeException | AssertionError e) {
            count(FAILED);
            System.out.println("sweep: FAILED " + event + "=" + name + ": " + e);
        }
    }

    void count(String outcome) {
        counts.merge(outcome, 1, Integer::sum);
    }

    Map<String, Integer> counts() {
        return counts;
    }

    int failures() {
        return counts.getOrDefault(FAILED, 0);
    }

    @Override
    public String toString() {
        return counts + " in " + Duration.ofNanos(System.nanoTime() - begun).toSeconds() + " s";
    }
}
