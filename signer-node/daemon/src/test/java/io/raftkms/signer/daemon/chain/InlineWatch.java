package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import java.time.Clock;
import java.util.function.LongSupplier;

/** Gives tests in other packages a commit watch whose check has ended when the call returns. */
public final class InlineWatch {
    private InlineWatch() {}

    public static CommitWatch of(
            ClusterMember member, ChainReaders chains, SignerMetrics metrics, LongSupplier nanoTime, Clock clock) {
        return new CommitWatch(member, chains, metrics, nanoTime, clock, Runnable::run);
    }
}
