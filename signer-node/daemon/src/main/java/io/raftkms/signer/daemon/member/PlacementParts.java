package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.leadership.Candidacy;
import io.raftkms.signer.daemon.leadership.KeyWatch;
import io.raftkms.signer.daemon.leadership.LeaderObstacle;
import io.raftkms.signer.daemon.leadership.LeaderPlacement;
import io.raftkms.signer.daemon.leadership.LeadershipLoop;
import io.raftkms.signer.daemon.leadership.NearestMember;
import io.raftkms.signer.daemon.leadership.PeerPortWatch;
import io.raftkms.signer.daemon.leadership.TransferAttempts;
import io.raftkms.signer.signing.link.ValidatorLinks;
import io.raftkms.signer.signing.threshold.ThresholdKeys;

/** Where leadership and links should be, and the loop that moves leadership there. */
record PlacementParts(LeaderPlacement placement, KeyWatch keyWatch, NearestMember nearest, TransferAttempts transfer) {
    static PlacementParts start(
            MemberKeys keys, ClusterParts cluster, HealthParts health, SigningParts signing, ValidatorLinks links) {
        ClusterMember member = cluster.member();
        Candidacy candidacy = health.candidacy();
        TransferAttempts transfer = new TransferAttempts(member, System::nanoTime);
        LeaderPlacement placement = new LeaderPlacement(member, links::status, signing.origins(), System::nanoTime);
        PeerPortWatch peerPort =
                new PeerPortWatch(member, uncalled -> candidacy.setReason(LeaderObstacle.NOT_CALLED, uncalled));
        LeadershipLoop loop = new LeadershipLoop(
                member, candidacy, peerPort, placement, health.successors(), transfer, System::nanoTime);
        loop.start(cluster.checks());
        return new PlacementParts(
                placement,
                new KeyWatch(member, candidacy, keys::byId, health.successors(), loop::foundMoreKeys, System::nanoTime),
                new NearestMember(member, links::status, links::yieldToOtherMember),
                transfer);
    }

    /** Starts the checks that only a member with keys and links needs. */
    void watchKeysAndLinks(ClusterParts cluster) {
        nearest.start(cluster.checks());
        keyWatch.start(cluster.checks());
        PeriodicCheck.start(
                cluster.checks(), ThresholdKeys.CHECK_INTERVAL, "the key share check", cluster.shares()::check);
    }
}
