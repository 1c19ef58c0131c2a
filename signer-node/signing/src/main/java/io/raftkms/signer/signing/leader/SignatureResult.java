package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import io.raftkms.signer.signing.reason.Reason;
import java.time.Instant;
import java.util.Optional;

/** The outcome of a request for a signature, all the way from the leader to the link. */
public sealed interface SignatureResult {
    /**
     * The signature is verified and, if it is over a vote or proposal, reserved.
     *
     * @param timestamp the signed timestamp; for a reused vote, the stored one; meaningless for raw bytes
     * @param extensionSignature absent if this is not a precommit for a block, if the node skips extensions, or if the
     *     extension is empty and the key cannot sign extensions; otherwise present
     * @param secondExtensionSignature present if and only if the vote has a second extension
     */
    record Signed(
            ByteString signature,
            Instant timestamp,
            Optional<ByteString> extensionSignature,
            Optional<ByteString> secondExtensionSignature)
            implements SignatureResult {
        public Signed(ByteString signature, Instant timestamp, Optional<ByteString> extensionSignature) {
            this(signature, timestamp, extensionSignature, Optional.empty());
        }

        Signed withSecondExtension(ByteString second) {
            return new Signed(signature, timestamp, extensionSignature, Optional.of(second));
        }
    }

    /**
     * A definite refusal. The node gets the reason as a RemoteSignerError, and the link stays open.
     *
     * @param byLedger false if the refusal is caused by the configuration or the key of one member, so that another
     *     member may answer differently
     */
    record Refused(Reason reason, boolean byLedger) implements SignatureResult {
        /** A refusal by the ledger. */
        public Refused(Reason reason) {
            this(reason, true);
        }

        public static Refused byMember(Reason reason) {
            return new Refused(reason, false);
        }
    }

    /**
     * There is no outcome, or none that may be reported. The leader is asked again with the same bytes, until the hold
     * time expires. Then the link is closed by RST, and the node retries with another member.
     */
    record Unanswered(Reason reason) implements SignatureResult {}
}
