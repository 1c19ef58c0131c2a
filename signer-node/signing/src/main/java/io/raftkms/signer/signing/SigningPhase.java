package io.raftkms.signer.signing;

import java.util.Locale;

/**
 * The phases of one signature, in order. If the member that holds the link is the leader, the phases add up to the
 * total duration, except that {@link #FSYNC} is a part of {@link #REPLICATE}.
 */
public enum SigningPhase {
    /** From the arrival of a request's last bytes until it is decoded. */
    DECODE,
    /** From the decoded request to its entry in the leader's log. */
    SUBMIT,
    /** From then until a majority has made the entry durable, and the leader knows it. */
    REPLICATE,
    /** One fsync of this member's log; also measured on followers. */
    FSYNC,
    /** The double-sign rule decides, and the request gets the decision. */
    APPLY,
    /** The key signs. */
    SIGN,
    /** The signature is verified before it is released. */
    VERIFY,
    /** From the finished signature until it is written to the socket. */
    WRITE,
    /** The entire call to the leader, measured on a member that is not the leader. */
    FORWARD;

    /** The name in reports and metrics. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
