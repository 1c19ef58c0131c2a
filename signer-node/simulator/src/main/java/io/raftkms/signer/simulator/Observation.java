package io.raftkms.signer.simulator;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.HeightRoundStep;

/**
 * Something that a node requested or received.
 *
 * @param event what happened
 * @param validator name of the node
 * @param connection label of the connection; empty for requests and lost votes
 * @param kind what is signed
 * @param at zero for raw bytes
 * @param signBytes the requested bytes; for {@code SIGNATURE}, the signed bytes; for raw bytes, the body of the request
 * @param signature the signature, empty if there is none
 * @param publicKey the key that the signer gave when the node started
 * @param beginNanos when the request was first sent, in nanoseconds since the Unix epoch
 * @param endNanos when the result was known, in the same unit
 */
public record Observation(
        ObservedEvent event,
        String validator,
        String connection,
        Kind kind,
        String chainId,
        HeightRoundStep at,
        ByteString signBytes,
        ByteString signature,
        ByteString publicKey,
        long beginNanos,
        long endNanos) {
    static final JsonMapper JSON = new JsonMapper();

    /** What is signed. */
    public enum Kind {
        VOTE,
        PROPOSAL,
        EXTENSION,
        /** Raw bytes of Celestia. */
        RAW
    }
}
