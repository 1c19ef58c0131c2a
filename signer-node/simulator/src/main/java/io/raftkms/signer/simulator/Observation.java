package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import tools.jackson.databind.json.JsonMapper;

/**
 * Something that a node requested or received.
 *
 * @param event what happened
 * @param validator name of the node
 * @param connection label of the connection; empty for requests and lost votes
 * @param kind what is signed
 * @param at zero for raw bytes
 * @param signBytes the requested bytes; for {@code SIGNATURE}, the signed bytes; for raw bytes, the request in Celestia's
 *     layout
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
        ConsensusPublicKey publicKey,
        long beginNanos,
        long endNanos) {
    static final JsonMapper JSON = new JsonMapper();

    /** What is signed. */
    public enum Kind {
        VOTE,
        PROPOSAL,
        /** A vote extension; some forks have two for each precommit. */
        EXTENSION,
        /** What a fork signs besides votes and proposals, such as Celestia's raw bytes. */
        RAW
    }
}
