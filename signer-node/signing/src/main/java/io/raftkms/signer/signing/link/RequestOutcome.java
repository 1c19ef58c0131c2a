package io.raftkms.signer.signing.link;

/** How a request was answered. */
public enum RequestOutcome {
    SIGNED,
    /** A RemoteSignerError was sent; the link stays open, and the node does not ask again. */
    REFUSED,
    /** No answer was sent: the connection was reset, and the node asks again. */
    SILENT,
    /** There was an answer, but the connection of the request no longer exists. */
    DROPPED,
    PUBLIC_KEY,
    PONG
}
