package io.raftkms.signer.daemon.member;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.chain.CommitWatch;
import io.raftkms.signer.daemon.chain.MarkConfirmations;
import io.raftkms.signer.daemon.chain.PreparedNodes;
import io.raftkms.signer.daemon.chain.ProposalListener;
import io.raftkms.signer.daemon.chain.ProposalWatch;
import io.raftkms.signer.daemon.chain.VotingShare;
import java.time.Duration;

/** The watches that read chains through RPC. */
record ChainParts(
        CommitWatch commits,
        ProposalWatch proposals,
        VotingShare votingShare,
        MarkConfirmations confirmations,
        PreparedNodes prepared) {
    static ChainParts prepare(Startup startup, MemberKeys keys, ClusterParts cluster, SigningParts signing) {
        ProposalListener expect = (key, proposal) ->
                signing.guesses().expectPrevote(key, proposal.height(), proposal.round(), proposal.blockId());
        return new ChainParts(
                new CommitWatch(cluster.member(), signing.readers(), startup.metrics(), System::nanoTime),
                new ProposalWatch(cluster.member(), keys::chains, keys::ids, expect),
                signing.votingShare(),
                signing.confirmations(),
                new PreparedNodes(signing.readers(), id -> isPrepared(id, keys, cluster), System::nanoTime));
    }

    private static boolean isPrepared(String chainId, MemberKeys keys, ClusterParts cluster) {
        ChainDefinition chain = keys.current().definitions().get(chainId);
        return chain != null
                && !chain.removed()
                && cluster.member().ledger().key(chain.key()).isEmpty();
    }

    void watch(Startup startup, ClusterParts cluster) {
        Duration pause = CommitWatch.CHECK_INTERVAL;
        // On a thread of its own: a node that hangs must not delay any other check.
        PeriodicCheck.start(startup.open().addScheduler("commit-watch"), pause, "the commit check", () -> {
            votingShare.check();
            commits.check();
            prepared.check();
        });
        PeriodicCheck.start(cluster.checks(), pause, "the proposal check", proposals::check);
        PeriodicCheck.start(
                cluster.checks(), MarkConfirmations.CHECK_INTERVAL, "the confirmation of marks", confirmations::check);
    }
}
