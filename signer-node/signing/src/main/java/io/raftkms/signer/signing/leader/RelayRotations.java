package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The public keys of a relay's links. The relay learns keys from the members once a second, which is too slow to catch
 * the block at which a chain changes keys. So while a rotation is pending, it asks a member before each answer to its
 * node.
 */
final class RelayRotations implements LinkKeys {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final RelayTargets members;
    private final LongSupplier nanoTime;
    /** The new key of each chain whose rotation a member has reported as done. */
    private final Map<String, ConsensusPublicKey> done = new ConcurrentHashMap<>();

    RelayRotations(RelayTargets members, LongSupplier nanoTime) {
        this.members = members;
        this.nanoTime = nanoTime;
    }

    /** A reported rotation applies only as long as the chain's definition names that key. */
    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return Optional.ofNullable(done.get(chainId))
                .filter(key -> members.definedKeys(chainId).contains(key))
                .or(() -> members.publicKey(chainId, validator));
    }

    @Override
    public Optional<ConsensusPublicKey> nextKey(String chainId) {
        return members.definedKeys(chainId).stream()
                .skip(1)
                .filter(key -> !key.equals(done.get(chainId)))
                .findFirst();
    }

    @Override
    public CompletableFuture<RotationState> followRotation(KeyId next) {
        Iterator<RelayTarget> answering = members.inOrder(next).stream()
                .filter(RelayTarget::answers)
                .toList()
                .iterator();
        return ask(answering, next, nanoTime.getAsLong() + LIMIT.toNanos()).thenApply(state -> {
            if (state == RotationState.DONE) {
                done.put(next.chainId(), next.publicKey());
            }
            return state;
        });
    }

    /** If no member responds, the node receives the last known key, just as when no rotation is pending. */
    private CompletableFuture<RotationState> ask(Iterator<RelayTarget> others, KeyId next, long deadline) {
        long left = deadline - nanoTime.getAsLong();
        if (!others.hasNext() || left <= 0) {
            return CompletableFuture.completedFuture(RotationState.NOT_DUE);
        }
        return others.next()
                .sign(ForwardCodec.encodeRotationQuestion(next), Duration.ofNanos(left))
                .thenApply(ForwardCodec::decodeRotation)
                .exceptionally(_ -> Optional.empty())
                .thenCompose(state ->
                        state.map(CompletableFuture::completedFuture).orElseGet(() -> ask(others, next, deadline)));
    }
}
