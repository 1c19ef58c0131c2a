package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The members, as the relay knows them now. All methods may be called from any thread and never block. */
public interface RelayTargets {
    /** All members, in the order in which they are asked for a signature with this key. */
    List<RelayTarget> inOrder(KeyId key);

    /** The number of voters that make a majority. */
    int majority();

    /** See {@link LinkKeys#publicKey}. */
    Optional<ConsensusPublicKey> publicKey(String chainId, String validator);

    /** See {@link LinkKeys#keysChecked}. */
    default CompletableFuture<Void> keysChecked() {
        return CompletableFuture.completedFuture(null);
    }

    /** The key in a chain's definition, then the new key of a pending rotation; empty if the chain is not defined. */
    default List<ConsensusPublicKey> definedKeys(String chainId) {
        return List.of();
    }

    /**
     * Reports that the signature did not come from the member that was called first, so the leader may have changed.
     */
    void overtaken(RelayTarget first);
}
