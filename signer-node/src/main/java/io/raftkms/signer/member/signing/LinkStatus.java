package io.raftkms.signer.member.signing;

import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.secretconnection.IdentityKey.NodeId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.common.config.ClusterSettings.LinkMode;
import io.raftkms.signer.common.config.ValidatorSettings.ValidatorAddress;
import io.raftkms.signer.member.signing.LinkEvents.Outcome;
import io.raftkms.signer.member.signing.LinkSettings.LinkId;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * The status of a link at one moment.
 *
 * @param since when the link entered its state
 * @param peer node id that the connected node proved; empty on unix sockets and before the handshake
 * @param requests number of requests since the member started
 * @param lastAsked position of the latest request for a vote or proposal, if any
 * @param roundTrip round trip time to the node, measured at the last connect; empty before the first, and if the system
 *     does not provide it
 * @param lastError why the last connection or dial attempt ended; empty once the node is connected again
 * @param answers what became of the last votes and proposals
 */
public record LinkStatus(
        LinkId id,
        ValidatorAddress address,
        LinkMode mode,
        LinkState state,
        Instant since,
        Optional<NodeId> peer,
        long requests,
        Optional<HeightRoundStep> lastAsked,
        Optional<Duration> roundTrip,
        Optional<String> lastError,
        LastAnswers answers) {
    /** The state of a link; the table at {@link Link} shows the transitions. Reports show {@link #text()}. */
    public enum LinkState {
        /** There is no connection: the link is dialing, or will dial after the redial pause. */
        DIALING,
        /** The node has accepted the connection from its queue; the handshake is not complete yet. */
        HANDSHAKE,
        /**
         * Connected and silent: the connection is in the node's accept queue, or the node keeps it in reserve. This is
         * healthy for any length of time.
         */
        PARKED,
        /** The node has sent a request on this connection, and this member answers it. */
        ADMITTED,
        /**
         * There is no connection, and the link does not dial before a leader is heard (in mode leader: before this member
         * leads).
         */
        WAITING_FOR_LEADER,
        /**
         * There is no connection, and the link does not dial: this link's key is not, or not yet, known to be the right one
         * to show.
         */
        WAITING_FOR_KEY,
        /** Ended by {@link ValidatorLinks#close()}. */
        CLOSED;

        /** The name of the state in reports, in text and in JSON: {@code waiting-for-leader}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * What became of the last requests for votes and proposals on a link. A refused request for the public key counts, too:
     * after it, a node does not even begin to vote.
     *
     * @param signed when the last signature was sent, if any
     * @param late how many signatures in a row, up to the last one, took longer than {@link #LATE}
     * @param failures how many requests have got no signature since then
     * @param last the latest of these
     */
    public record LastAnswers(Optional<Instant> signed, long late, long failures, Optional<Failure> last) {
        /** A vote that is signed later may miss its block. */
        static final Duration LATE = Duration.ofSeconds(1);

        public static final LastAnswers NONE = new LastAnswers(Optional.empty(), 0, 0, Optional.empty());

        /**
         * A request without a signature.
         *
         * @param refused false if there was no answer at all, and the node asks again
         */
        public record Failure(Instant at, boolean refused, String reason) {}

        LastAnswers withAnswer(PrivvalRequest request, Outcome outcome, String detail, Duration took, Instant now) {
            boolean vote = request instanceof PrivvalRequest.Sign;
            return switch (outcome) {
                case SIGNED -> vote ? signed(took, now) : this;
                case REFUSED ->
                    vote || request instanceof PrivvalRequest.PubKey ? failed(new Failure(now, true, detail)) : this;
                case SILENT -> vote ? failed(new Failure(now, false, detail)) : this;
                case DROPPED, PUBLIC_KEY, PONG -> this;
            };
        }

        private LastAnswers signed(Duration took, Instant now) {
            return new LastAnswers(Optional.of(now), took.compareTo(LATE) > 0 ? late + 1 : 0, 0, Optional.empty());
        }

        private LastAnswers failed(Failure failure) {
            return new LastAnswers(signed, late, failures + 1, Optional.of(failure));
        }
    }
}
