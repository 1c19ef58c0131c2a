package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.storage.SignedGuesses;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.admin.GuessReturns;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.chain.ChainReaders;
import io.raftkms.signer.daemon.chain.ChainTasks;
import io.raftkms.signer.daemon.chain.HostLoad;
import io.raftkms.signer.daemon.chain.MarkConfirmations;
import io.raftkms.signer.daemon.chain.UsualRpc;
import io.raftkms.signer.daemon.chain.VoteLoad;
import io.raftkms.signer.daemon.chain.VotingShare;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.daemon.missed.RequestJournal;
import io.raftkms.signer.daemon.rotation.RotationWatch;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.leader.ClusterSignatureService;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.Contradictions;
import io.raftkms.signer.signing.leader.DecisionListener;
import io.raftkms.signer.signing.leader.DeclaredNodes;
import io.raftkms.signer.signing.leader.Guesses;
import io.raftkms.signer.signing.leader.LeaderSigning;
import io.raftkms.signer.signing.leader.Release;
import io.raftkms.signer.signing.leader.RequestOrigins;
import io.raftkms.signer.signing.leader.RequestTurns;
import io.raftkms.signer.signing.leader.SignedHeightsRecord;
import io.raftkms.signer.signing.leader.SigningConditions;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * How a request gets its signature, on this member or on the leader.
 *
 * @param signedHeightsFile only on a single member
 * @param run differs for each start, and marks the guesses of this one
 */
record SigningParts(
        ClusterSignatureService signatures,
        LeaderSigning leader,
        Times times,
        ShownKeys shown,
        RotationWatch rotations,
        RequestOrigins origins,
        RequestTurns turns,
        Contradictions contradictions,
        SuspectRequests suspects,
        Optional<SignedHeightsFile> signedHeightsFile,
        SignedHeightsRecord signedHeights,
        UsualRpc usualRpc,
        ChainReaders readers,
        VotingShare votingShare,
        MarkConfirmations confirmations,
        Guesses guesses,
        GuessFile signedGuesses,
        long run) {
    /** Passes the leader's times on to those who use them. */
    record Times(SignerMetrics metrics, RequestJournal journal, VoteLoad load) implements PhaseTimes {
        @Override
        public void took(SigningPhase phase, long nanos) {
            metrics.took(phase, nanos);
        }

        @Override
        public void waitedForTurn(String chainId, long nanos) {
            journal.took(chainId, MissReason.ASKED_LATE, nanos);
        }

        @Override
        public void waitedForCommit(String chainId, long nanos) {
            load.committed(chainId, nanos);
            journal.took(chainId, MissReason.SLOW_REPLICATION, nanos);
        }

        @Override
        public void waitedForKey(String chainId, long nanos) {
            journal.took(chainId, MissReason.SLOW_KEY, nanos);
        }
    }

    static SigningParts start(Startup startup, MemberKeys keys, ClusterParts cluster) {
        ClusterMember member = cluster.member();
        SignerMetrics metrics = startup.metrics();

        // The facts outside of the ledger on which a signature depends.
        Optional<SignedHeightsFile> file = recordSignedHeights(startup, cluster);
        SignedHeightsRecord signedHeights = file.isPresent() ? file.get() : SignedHeightsRecord.NONE;
        GuessFile signedGuesses = startup.open().add(new GuessFile(new SignedGuesses(cluster.data())));
        UsualRpc usualRpc =
                new UsualRpc(UsualRpc.portOfThisProcess(), System::nanoTime, ChainTasks.threads("rpc-search"));
        ChainReaders readers = new ChainReaders(
                keys::chains,
                id -> Optional.ofNullable(keys.current().definitions().get(id)),
                cluster.peers().questions(),
                usualRpc::answering);
        VotingShare votingShare = new VotingShare(readers);
        ExecutorService chainReaders =
                startup.open().addThreads(Executors.newCachedThreadPool(DaemonThreads.named("chain-reader")));
        MarkConfirmations confirmations =
                new MarkConfirmations(member, readers, chainReaders, startup.clock(), System::nanoTime);
        SigningConditions conditions = new SigningConditions(keys, votingShare, signedHeights, confirmations::counts);

        // The way of a request, from its end to its beginning.
        SuspectRequests suspects = new SuspectRequests(System::nanoTime);
        Release release = new Release(keys::find, signedHeights, metrics::refused);
        DeclaredNodes declared = declaredNodes(keys);
        Contradictions contradictions = new Contradictions(declared, (chain, _, _) -> {
            metrics.contradicted(chain);
            suspects.contradicted(chain);
        });
        RequestTurns turns = new RequestTurns(declared, cluster.ticks(), System::nanoTime);
        long run = startup.random().nextLong();
        Guesses guesses = new Guesses(
                member, conditions, run, metrics::guessed, signedGuesses, release, startup.clock(), System::nanoTime);
        returnUnusedGuesses(startup, cluster, guesses);
        RequestOrigins origins = new RequestOrigins(System::nanoTime);
        DecisionListener unlogged =
                cluster.audit().isPresent() ? cluster.audit().get() : DecisionListener.NONE;
        RequestJournal journal = RequestJournal.ofMember(member.self().name(), System::nanoTime);
        PeriodicCheck.start(cluster.ticks(), RequestJournal.TICK, "the journal of requests", journal::tick);
        Times times = new Times(
                metrics,
                journal,
                new VoteLoad(System::nanoTime, new HostLoad(HostLoad.COUNTERS, System::nanoTime)::isSaturated));
        LeaderSigning leader = new LeaderSigning(
                member,
                release,
                System::nanoTime,
                unlogged,
                times,
                origins,
                conditions,
                guesses,
                turns,
                contradictions,
                cluster.ticks());
        RotatingKeys linkKeys = RotatingKeys.start(keys, cluster, readers, chainReaders);
        HoldLimits hold = new HoldLimits(HoldLimits.HOLD, cluster.leaderless(), System::nanoTime);
        ClusterSignatureService signatures =
                new ClusterSignatureService(member, leader, linkKeys, hold, cluster.ticks(), metrics);

        return new SigningParts(
                signatures,
                leader,
                times,
                linkKeys.shown(),
                linkKeys.rotations(),
                origins,
                turns,
                contradictions,
                suspects,
                file,
                signedHeights,
                usualRpc,
                readers,
                votingShare,
                confirmations,
                guesses,
                signedGuesses,
                run);
    }

    private static DeclaredNodes declaredNodes(MemberKeys keys) {
        return (chainId, link) -> {
            LoadedChains now = keys.current();
            ChainSettings chain = now.chainsById().get(chainId);
            return SharingNodes.declared(
                    chain != null && chain.sharedKey(),
                    Optional.ofNullable(now.definitions().get(chainId)),
                    link);
        };
    }

    /** A single member has no other member that could notice an old copy of its data directory. */
    private static Optional<SignedHeightsFile> recordSignedHeights(Startup startup, ClusterParts cluster) {
        if (cluster.settings().members().size() != 1) {
            return Optional.empty();
        }
        SignedHeightsFile file =
                new SignedHeightsFile(cluster.member(), startup.configuration().home());
        file.start(cluster.checks());
        startup.open().onClose(file::check);
        return Optional.of(file);
    }

    private static void returnUnusedGuesses(Startup startup, ClusterParts cluster, Guesses guesses) {
        cluster.member().beforeHandover(guesses::beforeHandover);
        GuessReturns returns = new GuessReturns(cluster.member(), guesses::unused, guesses::mayReturnOfEarlierRun);
        cluster.calls().serve(PeerCalls.RETURN_GUESS, returns);
        PeriodicCheck.start(cluster.checks(), GuessReturns.CHECK_INTERVAL, "returning unused guesses", returns::check);
        startup.open().onClose(() -> {
            guesses.stop();
            returns.returnAll().join();
        });
    }
}
