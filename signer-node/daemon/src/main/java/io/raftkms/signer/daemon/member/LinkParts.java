package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.names.HostNames;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.admin.RevokedRelays;
import io.raftkms.signer.daemon.admin.SiteDrills;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.metrics.RecentAnswers;
import io.raftkms.signer.daemon.missed.MemberObserver;
import io.raftkms.signer.signing.leader.SignatureService;
import io.raftkms.signer.signing.link.DecisionLog;
import io.raftkms.signer.signing.link.LinkEvents;
import io.raftkms.signer.signing.link.LinkTimings;
import io.raftkms.signer.signing.link.OwnContradictions;
import io.raftkms.signer.signing.link.RelayedRequests;
import io.raftkms.signer.signing.link.ValidatorLinks;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The two ways on which requests come in: this member's links to validator nodes, and the calls of relays.
 *
 * @param blocking for work of relays and commands that waits for files or nodes
 */
record LinkParts(
        ValidatorLinks links,
        ClusterLeaderWatch leaderWatch,
        RecentAnswers recent,
        MemberObserver observer,
        RevokedRelays revoked,
        RelayedRequests relayed,
        RelayCalls relays,
        SiteDrills drills,
        ExecutorService blocking) {
    private static final int BLOCKING_THREADS = 4;

    /** The links do not dial yet. */
    static LinkParts prepare(
            Startup startup, MemberKeys keys, ClusterParts cluster, HealthParts health, SigningParts signing)
            throws MemberFaultException {
        RatisClusterMember member = cluster.member();
        Duration leaderless = cluster.leaderless();
        ClusterLeaderWatch leaderWatch =
                new ClusterLeaderWatch(member, leaderless, signing.shown()::links, System::nanoTime, cluster.ticks());
        RecentAnswers recent = new RecentAnswers(System::nanoTime);
        member.onLeadership(recent::observe);
        List<LinkEvents> events = new ArrayList<>(List.of(
                new DecisionLog(),
                startup.metrics(),
                recent,
                signing.suspects(),
                new OwnContradictions(signing.contradictions())));
        cluster.audit().ifPresent(events::add);
        SignatureService signatures = signing.times().journal().around(signing.signatures());
        MemberObserver observer = new MemberObserver(signing.times().journal());
        LinkCollaborators collaborators = new LinkCollaborators(
                LinkTimings.standard(leaderless),
                signatures,
                leaderWatch,
                events,
                startup.clock(),
                HostNames.ofTheSystem()::addresses,
                chain -> mayBeEnrolled(member, chain),
                chain -> mayBeEnrolled(member, chain) && member.group().voters().size() > 1);
        ValidatorLinks links =
                startup.open().add(new ValidatorLinks(keys.links(), collaborators, startup.random(), member.silence()));

        ExecutorService blocking = startup.open()
                .addThreads(Executors.newFixedThreadPool(BLOCKING_THREADS, DaemonThreads.named("admin-work")));
        RevokedRelays revoked = new RevokedRelays(member, cluster.data(), blocking);
        cluster.calls().serve(PeerCalls.REVOKED_RELAYS, revoked);
        PeriodicCheck.start(
                cluster.checks(), RevokedRelays.CHECK_INTERVAL, "the check for revoked relays", revoked::tellOthers);
        RelayGrants grants =
                new RelayGrants(revoked::whyBarred, cluster.definitions().accepted());
        RelayedRequests relayed =
                new RelayedRequests(signatures, grants, key -> keys.find(key).isPresent(), events, System::nanoTime);
        RelayCalls relays = new RelayCalls(
                member,
                leaderless,
                grants,
                signing.shown()::keys,
                keys::network,
                health.candidacy()::hasNoReason,
                observer::receive,
                startup.clock(),
                System::nanoTime);
        signing.turns()
                .watchLinks((chain, link) -> SharingNodes.mayBeConnected(chain, link, links.status(), relays.relays()));

        SiteDrills drills =
                new SiteDrills(member, member.silence(), cluster::auditForwarded, cluster.ticks(), System::nanoTime);
        drills.useSite(startup.configuration().cluster());
        cluster.calls().serve(PeerCalls.DRILL, drills);
        return new LinkParts(links, leaderWatch, recent, observer, revoked, relayed, relays, drills, blocking);
    }

    /** The last step of a start, so that the links close first. The admin side reports until their last answer. */
    void dial(Startup startup, ClusterParts cluster) {
        // Closing twice does nothing.
        startup.open().onClose(links);
        // Links cannot close during a drill's silence.
        startup.open().onClose(cluster.member().silence()::endForGood);
        links.start();
    }

    /** While the ledger is not complete again, any chain may be one of its chains. */
    private static boolean mayBeEnrolled(ClusterMember member, String chain) {
        return !member.caughtUp() || member.ledger().keysOf(chain).stream().anyMatch(key -> !key.sealed());
    }
}
