package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.chain.ChainReaders;
import io.raftkms.signer.daemon.rotation.RotationEntries;
import io.raftkms.signer.daemon.rotation.RotationWatch;
import io.raftkms.signer.signing.leader.LinkKeys;
import io.raftkms.signer.signing.leader.RotationState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The public keys of this member's links and relays: those that may be shown, and the rotations that change them. */
record RotatingKeys(ShownKeys shown, RotationWatch rotations) implements LinkKeys {
    /** For one call of an RPC node. The validator node waits much less, but a late answer still completes the rotation. */
    private static final Duration RPC_LIMIT = Duration.ofSeconds(5);

    /** @param threads must not make one task wait for another */
    static RotatingKeys start(MemberKeys keys, ClusterParts cluster, ChainReaders readers, Executor threads) {
        ClusterMember member = cluster.member();
        RotationEntries entries = new RotationEntries(member, System::nanoTime);
        cluster.calls().serve(PeerCalls.ROTATE, entries);
        RotationWatch rotations = new RotationWatch(
                member,
                keys::rotating,
                chainId -> readers.ownNodeFirst(chainId, RPC_LIMIT),
                entries,
                (chainId, change) ->
                        cluster.definitions().changeChain(chainId, present -> change.apply(present.orElseThrow())),
                threads,
                System::nanoTime);
        PeriodicCheck.start(cluster.checks(), RotationWatch.CHECK_INTERVAL, "the key rotation check", rotations::check);
        return new RotatingKeys(new ShownKeys(member, keys::offer), rotations);
    }

    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return shown.of(chainId, validator);
    }

    @Override
    public Optional<ConsensusPublicKey> nextKey(String chainId) {
        return rotations.nextKey(chainId);
    }

    @Override
    public CompletableFuture<RotationState> followRotation(KeyId next) {
        return rotations.follow(next);
    }
}
