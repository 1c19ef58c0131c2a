package io.raftkms.protocol.privval;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import java.time.Instant;
import java.util.Optional;

/** A signer's reply, reduced to the fields that validator nodes read. */
public sealed interface PrivvalReply {
    record Pong() implements PrivvalReply {}

    /**
     * @param original field 1, up to v0.40; empty if absent, of a type unknown to raftkms, or of the wrong length
     * @param namedBytes field 3, v1; empty if absent
     * @param namedType field 4, v1; empty if absent
     */
    record PubKey(Optional<ConsensusPublicKey> original, ByteString namedBytes, String namedType)
            implements PrivvalReply {
        /** The key that a node of the dialect reads; empty where it would report "unsupported key". */
        public Optional<ConsensusPublicKey> readBy(Dialect dialect) {
            return dialect.readsKeyByName() ? named() : original;
        }

        private Optional<ConsensusPublicKey> named() {
            for (KeyType type : KeyType.values()) {
                if (type.wireName().equals(namedType)) {
                    return ReplyCodec.key(type, namedBytes);
                }
            }
            return Optional.empty();
        }
    }

    /**
     * @param timestamp the time that the signature covers; if it is absent on the wire, the node reads year 1 and
     *     the signature does not verify
     * @param extensionSignature empty if absent
     * @param secondExtensionSignature empty if absent
     */
    record SignedVote(
            ByteString signature,
            Instant timestamp,
            Optional<ByteString> extensionSignature,
            Optional<ByteString> secondExtensionSignature)
            implements PrivvalReply {
        public SignedVote(ByteString signature, Instant timestamp, Optional<ByteString> extensionSignature) {
            this(signature, timestamp, extensionSignature, Optional.empty());
        }

        /** Returns the reply as a node of this dialect reads it. v0.34 does not support extension signatures. */
        public SignedVote readBy(Dialect dialect) {
            return dialect.readsExtensionSignatures() ? this : new SignedVote(signature, timestamp, Optional.empty());
        }
    }

    /** @param timestamp ignored by upstream nodes: each keeps the timestamp of its request */
    record SignedProposal(ByteString signature, Instant timestamp) implements PrivvalReply {}

    record RawBytes(ByteString signature) implements PrivvalReply {}

    /** RemoteSignerError: a refusal, which the node does not retry. */
    record Error(Answered answered, int code, String description) implements PrivvalReply {}
}
