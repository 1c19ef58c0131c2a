package io.raftkms.signer.marks.rpc;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Whether a chain goes on without one validator, as its recent commits show. */
public final class OtherValidators {
    private static final int COMMITS = 3;

    private OtherValidators() {}

    /**
     * Why the chain may wait for the validator; empty if each recent commit has more than two thirds of the voting power
     * without it.
     *
     * @param address of the validator's key, upper-case hex
     */
    public static Optional<String> whyNotEnough(ChainRpc chain, String address)
            throws IOException, InterruptedException {
        NodeStatus newest = chain.current();
        // The commit of the newest block has only the first two thirds of the signatures.
        long last = newest.height() - 1;
        long first = Math.max(last - COMMITS + 1, Math.max(1, newest.earliest()));
        if (last < first) {
            return Optional.of("the node has no complete commit yet");
        }
        for (long height = last; height >= first; height--) {
            Commit commit = chain.commit(height);
            ValidatorSet validators = chain.validators(commit);
            List<String> others = commit.signers().stream()
                    .filter(signer -> !signer.equals(address))
                    .toList();
            if (!validators.decides(others)) {
                return Optional.of("without this key, the commit of block " + height + " would have only "
                        + (int) (validators.share(others) * 100) + " % of the voting power");
            }
        }
        return Optional.empty();
    }
}
