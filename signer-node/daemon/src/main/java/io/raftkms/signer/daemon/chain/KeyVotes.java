package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.marks.confirm.SecondSignerRule;
import io.raftkms.signer.marks.confirm.SeenVote;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.NodeStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the votes of one key on one chain for {@link SecondSignerRule}. Nothing is cached, so a decision that needs evidence
 * from after some moment only has to call after that moment.
 */
public final class KeyVotes {
    private final String chainId;
    private final ChainSignatures signatures;

    public KeyVotes(KeyId key) {
        this.chainId = key.chainId();
        this.signatures = new ChainSignatures(key);
    }

    ChainSignatures signatures() {
        return signatures;
    }

    /** The key's precommit in a commit, if it is valid or part of an aggregate. */
    public Optional<SeenVote> in(Commit commit) {
        return signatures
                .above(HeightRoundStep.ZERO, commit)
                .flatMap(at -> commit.precommitOf(signatures.address())
                        .map(found -> new SeenVote(
                                at,
                                found.vote(chainId).signBytes(),
                                found.notBefore(),
                                found.timestamp().isPresent(),
                                signatures.isOnlyClaimed(found))));
    }

    /**
     * The key's votes in the two commits below a block, the newest first.
     *
     * @throws IOException if a commit cannot be read, or is not complete
     */
    public List<SeenVote> below(NodeStatus block, ChainRpc chain) throws IOException, InterruptedException {
        List<SeenVote> found = new ArrayList<>();
        long oldest = Math.max(block.height() - 2, Math.max(1, block.earliest()));
        for (long height = block.height() - 1; height >= oldest; height--) {
            Commit commit = chain.commit(height);
            if (!commit.isFinal()) {
                throw new IOException("node " + chain + ": the commit of block " + height + " is not complete yet");
            }
            in(commit).ifPresent(found::add);
        }
        return found;
    }
}
