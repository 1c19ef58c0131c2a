package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.daemon.metrics.MetricFamily.Series;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import java.time.Clock;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/** Gives tests in other packages a commit watch whose check has ended when the call returns. */
public final class InlineWatch {
    private InlineWatch() {}

    public static CommitWatch of(
            ClusterMember member, ChainReaders chains, SignerMetrics metrics, LongSupplier nanoTime, Clock clock) {
        return new CommitWatch(member, chains, counters(metrics), nanoTime, clock, Runnable::run, () -> false);
    }

    static CommitWatch withThreads(
            ClusterMember member, ChainReaders chains, SignerMetrics metrics, LongSupplier nanoTime) {
        return new CommitWatch(
                member,
                chains,
                counters(metrics),
                nanoTime,
                Clock.systemUTC(),
                ChainTasks.threads("reader"),
                () -> false);
    }

    static BiConsumer<Series, LongAdder> counters(SignerMetrics metrics) {
        return (series, count) -> metrics.gauge(series, count::sum);
    }
}
