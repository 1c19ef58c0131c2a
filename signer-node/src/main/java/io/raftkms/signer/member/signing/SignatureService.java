package io.raftkms.signer.member.signing;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.common.message.Reason;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What links ask for: signatures of the cluster, and the public keys that go with them. */
public interface SignatureService {
    /**
     * Answers a request for a signature that the link has checked: on this member if it leads, else through the
     * leader. During elections and after unknown outcomes, the request is held until its hold time is over.
     *
     * @param validator the link of the request, for logs and metrics
     * @param connection identifies the node's connection, for marks that the chain has not confirmed yet; not 0
     * @param key the key of the validator's chain, as {@link #publicKey} gave it
     * @param request {@code SignVote}, {@code SignProposal} or {@code SignRawBytes}
     * @param receivedNanos {@link System#nanoTime()} at which the complete request had arrived
     * @return never fails, and always completes within 4.5 s after receipt
     */
    CompletableFuture<SignatureResult> sign(
            String validator, long connection, ConsensusPublicKey key, PrivvalRequest request, long receivedNanos);

    /**
     * The public key that a validator node gets for a chain, from memory.
     *
     * @param validator the link, as in {@link #sign}
     * @return empty as long as there is no key that the node may see
     */
    Optional<ConsensusPublicKey> publicKey(String chainId, String validator);

    /** The outcome of a request for a signature, all the way from the leader to the link. */
    sealed interface SignatureResult {
        /**
         * The signature is verified and, if it is over a vote or proposal, reserved.
         *
         * @param timestamp the signed timestamp; for a reused vote, the stored one; without meaning for raw bytes
         * @param extensionSignature present exactly for a precommit for a block, unless the node skips extensions, or
         *     the extension is empty and the key signs none
         */
        record Signed(ByteString signature, Instant timestamp, Optional<ByteString> extensionSignature)
                implements SignatureResult {}

        /**
         * A definite refusal. The node gets the reason as a RemoteSignerError, and the link stays.
         *
         * @param byLedger false if it follows from the configuration or the key of one member, so that another member
         *     may answer differently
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
         * There is no outcome, or none that may be reported. The leader is asked again with the same bytes, until the
         * hold ends; then the link is closed by RST, and the node retries with another member.
         */
        record Unanswered(Reason reason) implements SignatureResult {}
    }
}
