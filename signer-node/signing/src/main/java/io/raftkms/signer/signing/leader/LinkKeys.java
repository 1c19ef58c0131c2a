package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Provides the public keys that are sent to validator nodes. The default methods suit keys that never rotate. No method
 * blocks.
 */
public interface LinkKeys {
    /**
     * The public key that a validator node gets for a chain, from memory.
     *
     * @param validator the name of the link
     * @return empty as long as there is no key that the node may see
     */
    Optional<ConsensusPublicKey> publicKey(String chainId, String validator);

    /**
     * Completes when a node may be told its key. A relay that has just started may have missed a rotation.
     *
     * @return completes within 4 s
     */
    default CompletableFuture<Void> keysChecked() {
        return CompletableFuture.completedFuture(null);
    }

    /** The new key of a chain while its rotation is pending. */
    default Optional<ConsensusPublicKey> nextKey(String chainId) {
        return Optional.empty();
    }

    /**
     * Switches to a new key if the chain's next block needs it. A node asks for its public key after every block, so
     * this is called before each of those answers while a rotation is pending.
     *
     * @return never fails, and completes within 3 s
     */
    default CompletableFuture<RotationState> followRotation(KeyId next) {
        return CompletableFuture.completedFuture(RotationState.NOT_DUE);
    }
}
