package io.raftkms.protocol.privval;

import io.raftkms.protocol.privval.PrivvalRequest.Ping;
import io.raftkms.protocol.privval.PrivvalRequest.PubKey;
import io.raftkms.protocol.privval.PrivvalRequest.RawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignProposal;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The limits for every request, independent of chain and key (CometBFT {@code spec/consensus/signing.md} and
 * {@code ValidateBasic} of votes and proposals). Every request within these limits can be encoded as sign bytes.
 */
public final class RequestLimits {
    private static final int MAX_EXTENSION_BYTES = 1_048_576;
    private static final int LARGEST_SIGNATURE_BYTES = 3_309;
    private static final int OTHER_FIELDS_BYTES = 1_024;

    /**
     * The longest message body, calculated as in CometBFT v0.40: the largest vote extension ({@code
     * MaxVoteExtensionSize}), two signatures of the longest type (ML-DSA-65) and room for the other fields, together
     * 1,056,218 bytes.
     */
    public static final int MAX_MESSAGE_BYTES = MAX_EXTENSION_BYTES + 2 * LARGEST_SIGNATURE_BYTES + OTHER_FIELDS_BYTES;

    /** {@code MaxChainIDLen} of CometBFT. */
    public static final int MAX_CHAIN_ID_CHARS = 50;

    public static final long MIN_HEIGHT = 1;
    public static final int MIN_ROUND = 0;

    /** "No proof of lock". */
    public static final int MIN_POL_ROUND = -1;

    public static final int HASH_BYTES = 32;

    private RequestLimits() {}

    /**
     * Describes the first limit that a request violates, in a sentence that names the field and its value and is safe
     * to log and to send back. Empty if the request is within all limits. Raw bytes are left to the allow-list of their
     * network.
     */
    public static Optional<String> violation(PrivvalRequest request) {
        return switch (request) {
            case SignVote(String chainId, Vote vote, boolean _) ->
                firstOf(() -> ofChainId(chainId), () -> ofVote(vote));
            case SignProposal(String chainId, Proposal proposal) ->
                firstOf(() -> ofChainId(chainId), () -> ofProposal(proposal));
            case SignRawBytes sign -> ofChainId(sign.chainId());
            case PubKey(String chainId) -> ofChainId(chainId);
            case Ping _, RawBytes _ -> Optional.empty();
        };
    }

    private static Optional<String> ofChainId(String chainId) {
        if (chainId.isEmpty()) {
            return Optional.of("chain id is empty");
        }
        int length = chainId.codePointCount(0, chainId.length());
        return unless(
                length <= MAX_CHAIN_ID_CHARS,
                () -> "chain id " + PrintableText.quote(chainId) + " has " + length + " characters, but the limit is "
                        + MAX_CHAIN_ID_CHARS);
    }

    private static Optional<String> ofVote(Vote vote) {
        return firstOf(
                () -> unless(
                        vote.messageType() == Step.PREVOTE.messageType() || isPrecommit(vote),
                        () -> "vote type " + vote.messageType() + " is neither 1 (prevote) nor 2 (precommit)"),
                () -> ofPosition(vote.height(), vote.round()),
                () -> ofHashes(vote.blockId()),
                () -> unless(
                        vote.blockId().isNil() || vote.blockId().isComplete(),
                        () -> describe(vote.blockId()) + " is neither nil nor complete"),
                () -> unless(
                        vote.extension().isEmpty()
                                || (isPrecommit(vote) && !vote.blockId().isNil()),
                        () -> "vote extension of " + vote.extension().size()
                                + " bytes is only allowed on a precommit for a block"),
                () -> unless(
                        vote.secondExtension().isEmpty() || vote.isPrecommitForBlock(),
                        () -> "a second vote extension is only allowed on a precommit for a block"),
                () -> ofTimestamp(vote.timestamp()));
    }

    private static Optional<String> ofProposal(Proposal proposal) {
        return firstOf(
                () -> ofPosition(proposal.height(), proposal.round()),
                () -> unless(
                        proposal.polRound() >= MIN_POL_ROUND,
                        () -> "POL round " + proposal.polRound() + " is below " + MIN_POL_ROUND),
                () -> unless(
                        proposal.polRound() < proposal.round(),
                        () -> "POL round " + proposal.polRound() + " is not below round " + proposal.round()),
                () -> ofHashes(proposal.blockId()),
                () -> unless(proposal.blockId().isComplete(), () -> describe(proposal.blockId()) + " is not complete"),
                () -> ofHashes(proposal.blobId()),
                () -> ofTimestamp(proposal.timestamp()));
    }

    private static Optional<String> ofPosition(long height, int round) {
        return firstOf(
                () -> unless(height >= MIN_HEIGHT, () -> "height " + height + " is below " + MIN_HEIGHT),
                () -> unless(round >= MIN_ROUND, () -> "round " + round + " is below " + MIN_ROUND));
    }

    private static Optional<String> ofHashes(BlockId blockId) {
        return firstOf(
                () -> ofHash("block hash", blockId.hash().size()),
                () -> ofHash("part set hash", blockId.partsHash().size()));
    }

    private static Optional<String> ofHash(String field, int size) {
        return unless(
                size == 0 || size == HASH_BYTES,
                () -> field + " has " + size + " bytes, but must have 0 or " + HASH_BYTES);
    }

    private static Optional<String> ofTimestamp(Instant timestamp) {
        return unless(
                GoTime.isEncodable(timestamp), () -> "timestamp " + timestamp + " is outside the years 1 to 9999");
    }

    private static boolean isPrecommit(Vote vote) {
        return vote.messageType() == Step.PRECOMMIT.messageType();
    }

    private static String describe(BlockId blockId) {
        return "block id with a hash of " + blockId.hash().size() + " bytes, " + blockId.partsTotal()
                + " parts and a part set hash of " + blockId.partsHash().size() + " bytes";
    }

    private static Optional<String> unless(boolean kept, Supplier<String> violation) {
        return kept ? Optional.empty() : Optional.of(violation.get());
    }

    @SafeVarargs
    private static Optional<String> firstOf(Supplier<Optional<String>>... checks) {
        for (Supplier<Optional<String>> check : checks) {
            Optional<String> violation = check.get();
            if (violation.isPresent()) {
                return violation;
            }
        }
        return Optional.empty();
    }
}
