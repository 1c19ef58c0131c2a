package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.daemon.status.Successors;
import io.raftkms.signer.signing.leader.RequestOrigins;
import java.util.List;
import java.util.function.LongSupplier;

/** Wires the loop for tests that are about neither links nor requests. */
final class LeadershipParts {
    private LeadershipParts() {}

    /** A loop that ignores the peer port, so that a test can set that reason itself. */
    static LeadershipLoop loop(
            ClusterMember member, Candidacy candidacy, Successors successors, LongSupplier nanoTime) {
        return loop(member, candidacy, new PeerPortWatch(member, notCalled -> {}), successors, nanoTime);
    }

    static LeadershipLoop loop(
            ClusterMember member,
            Candidacy candidacy,
            PeerPortWatch peerPort,
            Successors successors,
            LongSupplier nanoTime) {
        return new LeadershipLoop(
                member,
                candidacy,
                peerPort,
                new LeaderPlacement(member, List::of, new RequestOrigins(nanoTime), nanoTime),
                successors,
                new TransferAttempts(member, nanoTime),
                nanoTime);
    }
}
