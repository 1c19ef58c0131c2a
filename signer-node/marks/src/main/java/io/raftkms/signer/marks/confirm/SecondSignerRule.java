package io.raftkms.signer.marks.confirm;

import io.raftkms.consensus.chain.RpcEvidence;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// Decides whether a vote on the chain shows that another signer has used the key. A pure function.
///
/// The first row that matches decides:
///
/// | # | vote                                                                                | finding        |
/// |---|-------------------------------------------------------------------------------------|----------------|
/// | 1 | this cluster signed it                                                              | nothing        |
/// | 2 | foreign, more than two blocks after the watch began, and dated after it began       | second signer  |
/// | 3 | the mark was lowered, so the vote may be the cluster's own from the abandoned chain | nothing        |
/// | 4 | foreign, more than two blocks after the watch began, and at or above a height that  | second signer  |
/// |   | the cluster has signed during the watch                                             |                |
/// | 5 | above the mark                                                                      | above the mark |
/// | 6 | anything else                                                                       | nothing        |
///
/// A vote that is [only claimed][SeenVote#onlyClaimed] is unproven unless the RPC node is trusted. Otherwise any RPC
/// node could stop a key that is in use.
public final class SecondSignerRule {
    private SecondSignerRule() {}

    /**
     * A period in which no other signer should run.
     *
     * @param start its first moment, and the first block that was read after that moment
     * @param signingFrom the first height that this cluster has signed during the period
     */
    public record Watch(RpcEvidence start, OptionalLong signingFrom) {
        public Watch(RpcEvidence start) {
            this(start, OptionalLong.empty());
        }

        /** A watch that goes by heights alone, for a command that a false finding only delays. */
        public static Watch afterBlock(long newest) {
            return new Watch(new RpcEvidence(Instant.MIN, newest));
        }
    }

    /**
     * What a vote is compared with.
     *
     * @param mark the key's mark, or the mark that a command would give it
     * @param watch empty while another signer may still run
     * @param trustsNode whether the RPC node's word is enough
     * @param lowered whether an operator has put the mark below earlier signatures, and it should stay there
     */
    public record Facts(HeightRoundStep mark, Optional<Watch> watch, boolean trustsNode, boolean lowered) {
        /** For a mark that the key does not sign above yet. Every vote counts then. */
        public static Facts beforeSigning(HeightRoundStep mark, Optional<Watch> watch) {
            return new Facts(mark, watch, true, false);
        }
    }

    public static VoteFinding judge(SeenVote vote, Authorship author, Facts facts) {
        VoteFinding finding = ifGenuine(vote, author, facts);
        boolean unproven = finding != VoteFinding.NOTHING && vote.onlyClaimed() && !facts.trustsNode();
        return unproven ? VoteFinding.UNPROVEN : finding;
    }

    private static VoteFinding ifGenuine(SeenVote vote, Authorship author, Facts facts) {
        return switch (author) {
            case OWN -> VoteFinding.NOTHING;
            case FOREIGN -> unlessOwn(vote, facts.watch(), facts);
            case UNKNOWN -> unlessOwn(vote, Optional.empty(), facts);
        };
    }

    /** @param watched empty if the vote is not known to be foreign */
    private static VoteFinding unlessOwn(SeenVote vote, Optional<Watch> watched, Facts facts) {
        long height = vote.at().height();
        if (watched.filter(watch -> watch.start().provesAnotherSigner(height, vote.notBefore()))
                .isPresent()) {
            return VoteFinding.SECOND_SIGNER;
        }
        if (facts.lowered()) {
            return VoteFinding.NOTHING;
        }
        if (watched.filter(watch -> isBesideCluster(watch, height)).isPresent()) {
            return VoteFinding.SECOND_SIGNER;
        }
        return vote.at().compareTo(facts.mark()) > 0 ? VoteFinding.ABOVE_MARK : VoteFinding.NOTHING;
    }

    private static boolean isBesideCluster(Watch watch, long height) {
        return watch.start().isPastLastVotes(height)
                && watch.signingFrom().stream().anyMatch(first -> first <= height);
    }
}
