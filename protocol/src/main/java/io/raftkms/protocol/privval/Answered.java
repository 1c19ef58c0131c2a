package io.raftkms.protocol.privval;

/** The kind of request that a {@link PrivvalReply.Error} answers. */
public enum Answered {
    PUB_KEY,
    VOTE,
    PROPOSAL,
    RAW_BYTES
}
