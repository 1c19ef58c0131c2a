package io.raftkms.signer.daemon.chain;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.marks.rpc.ConsensusState;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.util.List;
import java.util.Optional;

/// Whether a chain without new blocks fails to count one key's votes. If the chain needs those votes, no commit ever
/// shows that they are missing.
///
/// The first row that applies decides; a look is taken every five seconds:
///
/// | if                                                   | then                                                   |
/// |------------------------------------------------------|--------------------------------------------------------|
/// | the key is not known to be a validator               | no                                                     |
/// | at the look before, the cluster had signed no vote   | no                                                     |
/// |   at the open height                                 |                                                        |
/// | the node shows the votes for that height             | yes if none of them is the key's                       |
/// | the key has more than two thirds of the voting power | yes if its last vote is still the same prevote: a node |
/// |                                                      |   that counted it would have asked for the precommit   |
/// | anything else                                        | no                                                     |
final class UncountedVotes {
    private final String address;
    private Optional<HeightRoundStep> signedBefore = Optional.empty();
    private Optional<Long> uncountedAt = Optional.empty();

    UncountedVotes(String address) {
        this.address = address;
    }

    /**
     * @param open the height that the chain is deciding
     * @param lastVote the newest vote that the cluster has signed with the key
     */
    void look(
            long open,
            Optional<HeightRoundStep> lastVote,
            Optional<ValidatorSet> validators,
            Optional<ConsensusState> state) {
        boolean uncounted = signedBefore.filter(vote -> vote.height() == open).isPresent()
                && validators.filter(set -> set.contains(address)).isPresent()
                && state.filter(now -> now.showsVotes() && now.height() == open)
                        .map(now -> now.votesOf(address).isEmpty())
                        .orElseGet(() -> isStuckAfterPrevote(lastVote, validators.orElseThrow()));
        uncountedAt = uncounted ? Optional.of(open) : Optional.empty();
        signedBefore = lastVote;
    }

    private boolean isStuckAfterPrevote(Optional<HeightRoundStep> lastVote, ValidatorSet validators) {
        return validators.decides(List.of(address))
                && lastVote.equals(signedBefore)
                && lastVote.orElseThrow().step() == Step.PREVOTE;
    }

    /** Whether the last look has found that the votes at this height are not counted. */
    boolean isAt(long height) {
        return uncountedAt.equals(Optional.of(height));
    }
}
