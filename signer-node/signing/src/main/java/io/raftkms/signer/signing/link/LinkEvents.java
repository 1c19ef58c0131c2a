package io.raftkms.signer.signing.link;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.Reason;
import java.time.Duration;
import java.util.Optional;

/** Receives the events of links, on their event loops: must not block. */
public interface LinkEvents extends PhaseTimes {
    default void stateChanged(LinkId link, LinkState from, LinkState to) {}

    /**
     * Called when there is a verified signature for a request. It is sent right after this call, unless
     * {@link #answered} reports it as dropped.
     *
     * @param key the key that signed
     * @param took time from the complete request to the signature
     */
    default void signed(LinkId link, KeyId key, PrivvalRequest request, Signed signature, Duration took) {}

    /**
     * A request was answered, or ended without an answer.
     *
     * @param why the reason for a refusal, an unanswered request or a dropped answer; otherwise empty
     * @param took time from the complete request to the answer
     */
    default void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {}

    /** Whether a link calls {@link #answered} for a signature only after it has sent it, so that the node need not wait. */
    default boolean followsSignature() {
        return false;
    }

    default void ended(LinkId link, CloseReason ending, Reason reason) {}

    @Override
    default void took(SigningPhase phase, long nanos) {}

    /**
     * Why a connection ended. Except for {@link #PEER_CLOSED} and {@link #CONNECTION_LOST}, this member ended it, by RST.
     */
    public enum CloseReason {
        PEER_CLOSED,
        /** The node reset the connection, or the operating system timed it out. */
        CONNECTION_LOST,
        /**
         * An admitted link received nothing within the read timeout. A node sends a request or a ping at least every
         * 3.4 s.
         */
        READ_TIMEOUT,
        /**
         * There is no leader. The node should try another member; this member connects again when it hears from a
         * leader.
         */
        LACK_OF_LEADER,
        /** The request could not be answered: the node will ask again, here or at another member. */
        SILENCE,
        /**
         * The node violated the protocol: a bad frame, a bad message, or a new request before the last one was answered.
         */
        VIOLATION,
        WRONG_NODE,
        /** In mode leader: this member no longer leads. */
        STEPPED_DOWN,
        /** Another member is closer to the node, and the node should use that member. */
        OTHER_IS_NEARER,
        /**
         * This link's key is not the enrolled key. If the node received it, the node would identify as a different
         * validator.
         */
        KEY_WITHHELD,
        /**
         * The node requested a chain that this link does not serve. Another member signs for that chain, so the node
         * should use that member.
         */
        CHAIN_OF_OTHERS,
        /** The member is shutting down normally, or the link was removed. */
        STOPPED,
        /** A bug in this program, logged with its stack trace. */
        DEFECT
    }
}
