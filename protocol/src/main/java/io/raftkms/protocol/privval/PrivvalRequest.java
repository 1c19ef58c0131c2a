package io.raftkms.protocol.privval;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import java.time.Instant;

/** A validator node's request to a signer, decoded from the envelope's oneof but not yet checked. */
public sealed interface PrivvalRequest {
    /** A request that names its chain. */
    sealed interface OfChain extends PrivvalRequest {
        String chainId();
    }

    /** A request to sign a vote or proposal. */
    sealed interface Sign extends OfChain {
        /** False if the request has a form that only a fork signs. */
        default boolean isStock() {
            return switch (this) {
                case SignVote sign ->
                    sign.vote().dated() && sign.vote().secondExtension().isEmpty();
                case SignProposal sign -> sign.proposal().blobId().isNil();
            };
        }
    }

    record PubKey(String chainId) implements OfChain {}

    /** @param body empty, unless the node's network uses tag 7 for something else */
    record Ping(ByteString body) implements PrivvalRequest {
        public Ping() {
            this(ByteString.EMPTY);
        }
    }

    /** @param skipExtensionSigning v1 dialect; absent on the wire means false */
    record SignVote(String chainId, Vote vote, boolean skipExtensionSigning) implements Sign {
        public SignVote with(Vote other) {
            return new SignVote(chainId, other, skipExtensionSigning);
        }

        public SignVote withTimestamp(Instant other) {
            return with(vote.withTimestamp(other));
        }
    }

    record SignProposal(String chainId, Proposal proposal) implements Sign {}

    /**
     * Tag 9, whose layout differs between networks.
     *
     * @param body the undecoded inner message
     */
    record RawBytes(ByteString body) implements PrivvalRequest {}

    /**
     * A request to sign anything besides a vote or proposal. The chain's network reads it from {@link RawBytes} or {@link
     * Ping}, decides whether it is allowed, and builds the bytes to sign from it.
     *
     * @param uniqueId the kind of the bytes
     */
    record SignRawBytes(String chainId, ByteString rawBytes, String uniqueId) implements OfChain {}
}
