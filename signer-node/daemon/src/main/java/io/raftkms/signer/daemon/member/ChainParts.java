package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ObservedState;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.chain.ChainTasks;
import io.raftkms.signer.daemon.chain.CommitWatch;
import io.raftkms.signer.daemon.chain.JailWatch;
import io.raftkms.signer.daemon.chain.MarkConfirmations;
import io.raftkms.signer.daemon.chain.PreparedNodes;
import io.raftkms.signer.daemon.chain.ProposalWatch;
import io.raftkms.signer.daemon.chain.TmkmsWatch;
import io.raftkms.signer.daemon.chain.UpgradeWatch;
import io.raftkms.signer.daemon.chain.VotingShare;
import io.raftkms.signer.daemon.missed.JournalCopies;
import io.raftkms.signer.daemon.missed.MemberObserver;
import io.raftkms.signer.daemon.missed.MissedBlocks;
import io.raftkms.signer.daemon.missed.PageFiles;
import io.raftkms.signer.marks.rpc.ProposalEvents.Proposed;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** The watches that read chains through RPC. */
@NullMarked
record ChainParts(
        Runnable findRpc,
        CommitWatch commits,
        MissedBlocks missed,
        JailWatch jail,
        UpgradeWatch upgrades,
        ProposalWatch proposals,
        VotingShare votingShare,
        MarkConfirmations confirmations,
        PreparedNodes prepared,
        TmkmsWatch tmkms) {
    static ChainParts prepare(
            Startup startup, MemberKeys keys, ClusterParts cluster, SigningParts signing, LinkParts links) {
        CommitWatch commits = new CommitWatch(
                cluster.member(),
                signing.readers(),
                (series, count) -> startup.metrics().gauge(series, count::sum),
                System::nanoTime,
                startup.clock(),
                ChainTasks.threads("commit-reader"),
                signing.times().load()::votesWait);
        commits.yieldWhile(signing.times().load()::isOverloaded);
        MissedBlocks missed = new MissedBlocks(
                cluster.member(),
                signing.readers(),
                commits,
                observe(startup, keys, cluster, links),
                new PageFiles(cluster.data().missed(), startup.clock()),
                startup.metrics(),
                System::nanoTime);
        startup.open().add(missed.serve(cluster.calls()));
        BiConsumer<KeyId, Proposed> expect = (key, proposal) ->
                signing.guesses().expectPrevote(key, proposal.height(), proposal.round(), proposal.blockId());
        return new ChainParts(
                () -> signing.usualRpc().check(keys.links(), signing.readers().withoutNamedRpc()),
                commits,
                missed,
                new JailWatch(signing.readers(), System::nanoTime, startup.clock(), ChainTasks.threads("jail-reader")),
                new UpgradeWatch(signing.readers(), System::nanoTime, ChainTasks.threads("upgrade-reader")),
                new ProposalWatch(cluster.member(), keys::chains, keys::ids, expect, System::nanoTime),
                signing.votingShare(),
                signing.confirmations(),
                new PreparedNodes(
                        signing.readers(),
                        id -> isPrepared(id, keys, cluster),
                        System::nanoTime,
                        ChainTasks.threads("prepared-reader")),
                new TmkmsWatch(
                        cluster.member(), startup.configuration().home(), cluster.data(), keys::chains, keys::ids));
    }

    /** On a thread of its own, because a late sample counts as a stall of the whole process. */
    private static MemberObserver observe(Startup startup, MemberKeys keys, ClusterParts cluster, LinkParts links) {
        MemberObserver observer = links.observer();
        JournalCopies copies = new JournalCopies(cluster.member(), observer, cluster.calls());
        PeriodicCheck.start(cluster.checks(), JournalCopies.INTERVAL, "the copying of the journal", copies::send);
        PeriodicCheck.start(
                startup.open().addScheduler("observer"),
                MemberObserver.INTERVAL,
                "the observation of links",
                () -> observer.sample(
                        leadership(cluster),
                        keys.current().chainsById().keySet(),
                        LinkFacts.of(links.links().status(), startup.clock().instant()),
                        links.relays().relays()));
        return observer;
    }

    private static ObservedState leadership(ClusterParts cluster) {
        Leadership now = cluster.member().leadership();
        if (now.ready()) {
            return ObservedState.LEADING;
        }
        boolean follows = now.role() != RaftRole.LEADER
                && now.leader().isPresent()
                && cluster.member().sinceLeaderHeard().compareTo(cluster.leaderless()) < 0;
        return follows ? ObservedState.FOLLOWING : ObservedState.LEADERLESS;
    }

    private static boolean isPrepared(String chainId, MemberKeys keys, ClusterParts cluster) {
        ChainDefinition chain = keys.current().definitions().get(chainId);
        return chain != null
                && !chain.removed()
                && cluster.member().ledger().key(chain.key()).isEmpty();
    }

    /** What RPC shows about each chain; nothing unless this member leads. */
    List<ChainObservation> observations() {
        return commits.observations().stream()
                .map(jail::complete)
                .map(upgrades::complete)
                .toList();
    }

    void watch(Startup startup, ClusterParts cluster) {
        Duration pause = CommitWatch.CHECK_INTERVAL;
        // On a thread of its own: the work for many chains must not delay any other check.
        ScheduledExecutorService watching = startup.open().addScheduler("commit-watch");
        PeriodicCheck.startNow(watching, pause, "the search for RPC", findRpc);
        PeriodicCheck.start(watching, pause, "the commit check", () -> {
            votingShare.follow(commits);
            commits.check();
            missed.check();
            prepared.check();
            List<ChainObservation> observed = commits.uncountedObservations();
            jail.check(observed, commits.isYielding());
            upgrades.check(observed, commits.isOverloaded());
        });
        PeriodicCheck.start(cluster.checks(), pause, "the proposal check", proposals::check);
        PeriodicCheck.start(
                cluster.checks(), MarkConfirmations.CHECK_INTERVAL, "the confirmation of marks", confirmations::check);
        if (cluster.settings().members().size() == 1) {
            // On a thread of its own, because it waits for the disk and the ledger.
            PeriodicCheck.startNow(
                    startup.open().addScheduler("tmkms-watch"), pause, "the check for tmkms", tmkms::check);
        }
    }
}
