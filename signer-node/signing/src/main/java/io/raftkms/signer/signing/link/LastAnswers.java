package io.raftkms.signer.signing.link;

import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.RequestLimits;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.signing.link.LinkReasons.RequestKind;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The outcomes of the latest vote and proposal requests on a link. A refused public key request is included, because
 * the node does not start voting after such a refusal.
 *
 * @param signed when the last signature was sent, if any
 * @param late how many signatures in a row, up to the last one, took longer than {@link #LATE}
 * @param last the latest failed request since the last signature
 * @param proposal the latest proposal, if it got no signature
 * @param rawBytes the latest request for raw bytes, if it got no signature
 * @param network the network detected from the node's requests, if it differs from the configured network
 */
public record LastAnswers(
        Optional<Instant> signed,
        long late,
        Optional<Failure> last,
        Optional<Failure> proposal,
        Optional<Failure> rawBytes,
        Precommits precommits,
        Optional<Network> network) {
    /** A vote that takes longer than this to sign may miss its block. */
    static final Duration LATE = Duration.ofSeconds(1);

    public static final LastAnswers NONE = new LastAnswers(
            Optional.empty(),
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Precommits.NONE,
            Optional.empty());

    /**
     * A request without a signature.
     *
     * @param refused false if there was no answer at all, and the node asks again
     * @param inRow how many requests in a row, up to this one, got no signature
     * @param asked empty for raw bytes and the public key
     * @param otherChain the chain that the request named, if that is not the chain of the link
     */
    public record Failure(
            Instant at,
            boolean refused,
            Reason why,
            RequestKind kind,
            long inRow,
            Optional<HeightRoundStep> asked,
            Optional<String> otherChain) {
        /** The sentence of {@link #why}. */
        public String reason() {
            return why.sentence();
        }

        private Optional<Failure> after(Optional<Failure> before) {
            long count = before.map(Failure::inRow).orElse(0L) + 1;
            return Optional.of(new Failure(at, refused, why, kind, count, asked, otherChain));
        }
    }

    /**
     * The precommits that were refused since the last signature.
     *
     * @param forNil how many were for nil
     * @param forBlocksInRow how many of the latest ones were for blocks
     */
    public record Precommits(long forNil, long forBlocksInRow) {
        static final Precommits NONE = new Precommits(0, 0);

        /** Whether the node keeps voting for nil. Only precommits for two blocks in a row confirm a mark. */
        public boolean onlyNil() {
            return forNil >= 2 && forBlocksInRow < 2;
        }

        private Precommits after(PrivvalRequest refused) {
            if (!DecisionLog.isPrecommit(refused)) {
                return this;
            }
            return ((PrivvalRequest.SignVote) refused).vote().blockId().isNil()
                    ? new Precommits(forNil + 1, 0)
                    : new Precommits(forNil, forBlocksInRow + 1);
        }
    }

    /** How many votes, proposals and requests for the public key have failed since the last signature. */
    public long failures() {
        return last.map(Failure::inRow).orElse(0L);
    }

    LastAnswers showing(Optional<Network> shown) {
        return shown.equals(network)
                ? this
                : new LastAnswers(signed, late, last, proposal, rawBytes, precommits, shown);
    }

    LastAnswers withAnswer(
            LinkId link,
            PrivvalRequest request,
            RequestOutcome outcome,
            Optional<Reason> why,
            Duration took,
            Instant now) {
        boolean unimportant = switch (request) {
            case PrivvalRequest.Ping _ -> true;
            case PrivvalRequest.PubKey _ -> outcome == RequestOutcome.SILENT;
            case PrivvalRequest.Sign _, PrivvalRequest.SignRawBytes _, PrivvalRequest.RawBytes _ -> false;
        };
        if (unimportant) {
            return this;
        }
        return switch (outcome) {
            case SIGNED -> signed(RequestKind.of(request), took, now);
            case REFUSED, SILENT -> failed(link, request, outcome == RequestOutcome.REFUSED, why.orElseThrow(), now);
            // The node is on the link's chain now.
            case PUBLIC_KEY ->
                last.flatMap(Failure::otherChain).isPresent()
                        ? new LastAnswers(
                                signed, late, Optional.empty(), Optional.empty(), rawBytes, Precommits.NONE, network)
                        : this;
            case DROPPED, PONG -> this;
        };
    }

    private LastAnswers signed(RequestKind kind, Duration took, Instant now) {
        return switch (kind) {
            case RAW_BYTES -> new LastAnswers(signed, late, last, proposal, Optional.empty(), precommits, network);
            case VOTE, PROPOSAL, PUBLIC_KEY ->
                new LastAnswers(
                        Optional.of(now),
                        took.compareTo(LATE) > 0 ? late + 1 : 0,
                        Optional.empty(),
                        kind == RequestKind.PROPOSAL ? Optional.empty() : proposal,
                        rawBytes,
                        Precommits.NONE,
                        network);
        };
    }

    private LastAnswers failed(LinkId link, PrivvalRequest request, boolean refused, Reason why, Instant now) {
        RequestKind kind = RequestKind.of(request);
        Optional<String> otherChain = link.isForAnotherChain(request)
                ? Optional.of(((PrivvalRequest.OfChain) request).chainId())
                        .map(id -> id.length() > RequestLimits.MAX_CHAIN_ID_CHARS ? PrintableText.quote(id) : id)
                : Optional.empty();
        Failure failure = new Failure(now, refused, why, kind, 1, DecisionLog.position(request), otherChain);
        return switch (kind) {
            case RAW_BYTES ->
                new LastAnswers(signed, late, last, proposal, failure.after(rawBytes), precommits, network);
            case VOTE, PROPOSAL, PUBLIC_KEY ->
                new LastAnswers(
                        signed,
                        late,
                        failure.after(last),
                        kind == RequestKind.PROPOSAL ? failure.after(proposal) : proposal,
                        rawBytes,
                        refused ? precommits.after(request) : precommits,
                        network);
        };
    }
}
