package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.storage.DataSpace;
import io.raftkms.consensus.storage.DrainMark;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.leadership.Candidacy;
import io.raftkms.signer.daemon.leadership.DiskWatch;
import io.raftkms.signer.daemon.leadership.LeaderObstacle;
import io.raftkms.signer.daemon.status.Successors;

/**
 * The watches of a member's own disk, membership, certificate and clock.
 *
 * @param candidacy collects what speaks against this member as leader
 */
record HealthParts(
        Successors successors,
        Candidacy candidacy,
        DiskWatch disk,
        Drain drain,
        Membership membership,
        CertificateWatch certificates,
        ClockWatch clock) {
    static HealthParts watch(Startup startup, MemberKeys keys, ClusterParts cluster) throws MemberFaultException {
        Configuration configuration = startup.configuration();
        RatisClusterMember member = cluster.member();
        Successors successors = new Successors(member, keys::facts);
        Candidacy candidacy =
                new Candidacy(member, successors, cluster.settings().timeouts().budget(), System::nanoTime);
        candidacy.setReason(LeaderObstacle.CONFIGURED, configuration.neverLeader());
        candidacy.setReason(LeaderObstacle.WITNESS, configuration.isWitness());

        DiskWatch disk = new DiskWatch(
                candidacy,
                new DataSpace(cluster.data())::read,
                configuration.disk(),
                startup.failStop(),
                member::fsyncUnderWay,
                System::nanoTime);
        disk.start(cluster.checks(), cluster.ticks());
        Drain drain = new Drain(new DrainMark(cluster.data()), candidacy);

        Membership membership = new Membership(
                member, cluster.settings().members(), Membership.storeFor(configuration), cluster.leaderless());
        cluster.calls().serve(PeerCalls.MEMBERS, membership);
        membership.start(cluster.checks());
        member.onMembership(membership::changed);
        startup.open().onClose(membership::stop);

        return new HealthParts(
                successors,
                candidacy,
                disk,
                drain,
                membership,
                new CertificateWatch(member.certificates(), startup.clock(), cluster.checks()),
                new ClockWatch(member, startup.clock(), System::nanoTime, cluster.checks()));
    }
}
