package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.marks.plan.Ground.Gap;
import io.raftkms.signer.marks.rpc.NodeVotes;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Decides whether a key may sign at a height where it may already have voted. A node knows old votes only from its WAL
/// and its peers, and with a third of the power it leaves block sync without any peer. So an empty list of votes shows
/// nothing.
///
/// The only grounds; everything else is [Ground.Missing]:
///
/// | # | ground              | condition                                                                             |
/// |---|---------------------|---------------------------------------------------------------------------------------|
/// | 1 | the last signer's   | No commit, node or mark shows a later vote of the key. If blocks follow the file,     |
/// |   | state file          | their commits were searched.                                                          |
/// | 2 | the network was     | Each of our nodes shows its votes for that height. One of them has votes of other     |
/// |   | heard               | validators in a round that is not over, which with our power make more than two       |
/// |   |                     | thirds; a sole validator needs none. A second read, after time for gossip, shows the  |
/// |   |                     | same rounds and no new vote of the key.                                               |
/// | 3 | the operator's word | An override was given. [WaitingChain] says what counts as one on a chain without RPC. |
///
/// No ground outweighs a vote that the first read shows. The caller refuses a mark below that vote, or raises the mark
/// to it.
@NullMarked
final class OpenHeightRule {
    /** The ground on a chain without RPC. */
    static final Ground WITHOUT_RPC = new Ground.OperatorsWord("the chain has no RPC address, so no node was read");

    /** The ground of {@code --new-chain}. */
    static final Ground NEW_CHAIN = new Ground.OperatorsWord("no node can show that a key has never signed");

    private final ChainProbe chain;
    private final LinkedNodes linked;
    private final HeightRoundStep floor;
    private final long open;

    /** @param floor the key would sign right above it */
    OpenHeightRule(ChainProbe chain, LinkedNodes linked, HeightRoundStep floor) {
        this.chain = chain;
        this.linked = linked;
        this.floor = floor;
        this.open = OpenVotes.heightAfter(floor);
    }

    /**
     * @param file the position in the state file
     * @param key with its new mark
     * @return empty if the file is not known to be the last one
     */
    Optional<Ground> byStateFile(HeightRoundStep file, KeyState key) {
        HeightRoundStep known = key.reservations().stream()
                .map(Reservation::at)
                .reduce(file, BinaryOperator.maxBy(Comparator.naturalOrder()));
        OpenVotes votes = chain.openVotes();
        Evidence<ChainProbe.Signature> commits = chain.signatureAbove(known);
        boolean refuted = Stream.of(
                        commits.found().map(ChainProbe.Signature::at),
                        votes.highestAtHalt(floor).map(OpenVotes.Vote::at),
                        Optional.of(key.mark()).filter(mark -> !mark.endsHeight() && mark.step() != Step.PROPOSAL))
                .flatMap(Optional::stream)
                .anyMatch(vote -> vote.compareTo(known) > 0);
        long firstUnknown = OpenVotes.heightAfter(known);
        boolean skipsUnreadBlocks = firstUnknown < open && !chain.hasSearchedFrom(firstUnknown, known);
        if (refuted || skipsUnreadBlocks) {
            return Optional.empty();
        }
        boolean votedLater = votes.shown().stream()
                .anyMatch(node -> node.height() > open && node.vote().isPresent());
        return Optional.of(votedLater ? nodeAhead(votes) : new Ground.StateFile(votes.doubts(floor, linked)));
    }

    Ground byNetwork() {
        OpenVotes first = chain.openVotes();
        Ground heard = hear(first);
        if (!(heard instanceof Ground.NetworkHeard)) {
            return heard;
        }
        OpenVotes second = chain.openVotesAfterGossip();
        return first.showsSameAs(second)
                ? hear(second)
                : new Ground.Missing(
                        Gap.STILL_CHANGING, "the nodes' answers for height " + open + " changed between two reads");
    }

    Ground byOperatorsWord() {
        if (!chain.hasRpc()) {
            return WITHOUT_RPC;
        }
        String unchecked = switch (hear(chain.openVotes())) {
            case Ground.Missing missing -> missing.observed();
            case Ground.NetworkHeard _, Ground.StateFile _, Ground.OperatorsWord _, Ground.Settled _ ->
                "the nodes were read only once, so a vote may still be on its way to them";
        };
        return new Ground.OperatorsWord(unchecked);
    }

    private Ground hear(OpenVotes votes) {
        if (!votes.ahead(open).isEmpty()) {
            return nodeAhead(votes);
        }
        List<String> doubts = votes.doubts(floor, linked);
        if (!doubts.isEmpty()) {
            return new Ground.Missing(Gap.NODE_UNREAD, MarkAdvice.mayHoldVote(doubts, open));
        }
        long height = votes.heightAbove(floor);
        Evidence<ValidatorSet> validators = chain.validatorsAt(height);
        if (validators.found().isEmpty()) {
            return new Ground.Missing(
                    votes.listsNoValidatorsAt(height) ? Gap.NO_BLOCK : Gap.VALIDATORS_UNREAD,
                    "the validators of height " + height + " cannot be read: "
                            + validators.trouble().orElse("the chain is already past that height"));
        }
        ValidatorSet set = validators.found().get();
        if (votes.shown().stream()
                .anyMatch(node -> node.height() == height && node.answer().isRoundOver(set))) {
            return new Ground.Missing(
                    Gap.STILL_CHANGING,
                    "a node has enough precommits to leave its round at height " + height
                            + ", and may then learn of later votes");
        }
        Set<String> heard = votes.shown().stream()
                .map(OpenVotes.Shown::answer)
                .filter(NodeVotes::usesKey)
                .map(node -> node.votersAndKey(set))
                .max(Comparator.comparingLong(set::power))
                .orElse(Set.of());
        boolean hasOtherVote = heard.size() > 1;
        boolean soleValidator = !hasOtherVote && heard.equals(set.powers().keySet());
        long unheard = set.totalPower() - set.power(heard);
        return soleValidator || (hasOtherVote && set.decides(heard))
                ? new Ground.NetworkHeard(unheard, set.totalPower(), soleValidator)
                : new Ground.Missing(Gap.TOO_FEW_VOTES, MarkAdvice.tooFewVotes(height, unheard, set.totalPower()));
    }

    private Ground nodeAhead(OpenVotes votes) {
        return new Ground.Missing(
                Gap.NODE_AHEAD,
                "the chain may not be halted at height " + open + ": " + String.join("; ", votes.ahead(open)));
    }
}
