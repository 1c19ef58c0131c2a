package io.raftkms.protocol.privval;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;

/** A validator node's request to a signer, decoded from the envelope's oneof but not yet checked. */
public sealed interface PrivvalRequest {
    /** A request that names its chain. */
    sealed interface OfChain extends PrivvalRequest {
        String chainId();
    }

    /** A request to sign a vote or proposal. */
    sealed interface Sign extends OfChain {}

    record PubKey(String chainId) implements OfChain {}

    record Ping() implements PrivvalRequest {}

    /** @param skipExtensionSigning v1 dialect; absent on the wire means false */
    record SignVote(String chainId, Vote vote, boolean skipExtensionSigning) implements Sign {}

    record SignProposal(String chainId, Proposal proposal) implements Sign {}

    /**
     * Tag 9, whose layout differs between CometBFT v1 and Celestia. The configuration selects the layout; it is never
     * guessed from the content.
     *
     * @param body the undecoded inner message
     */
    record RawBytes(ByteString body) implements PrivvalRequest {}

    /**
     * Tag 9 in Celestia's layout (CIP-40). {@link RequestCodec#celestia} reads it from {@link RawBytes}.
     *
     * @param uniqueId says what the bytes are; see {@link CelestiaPayload}
     */
    record SignRawBytes(String chainId, ByteString rawBytes, String uniqueId) implements OfChain {}
}
