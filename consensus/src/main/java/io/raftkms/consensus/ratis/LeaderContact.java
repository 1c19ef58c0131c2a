package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberId;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;

/**
 * Records when a leader last showed that it is alive. Ratis's own timer is reset by every unsuccessful election, so
 * this class keeps the time of the latest contact. {@link #observe} must be called at least once per election timeout.
 */
public final class LeaderContact {
    private final LongSupplier nanoTime;
    private final AtomicLong lastProof;
    private final CompletableFuture<Void> firstCommit = new CompletableFuture<>();

    public LeaderContact(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lastProof = new AtomicLong(nanoTime.getAsLong());
    }

    /** The time since the latest contact, or since construction if there was none yet. */
    public Duration since() {
        return Duration.ofNanos(Math.max(0, nanoTime.getAsLong() - lastProof.get()));
    }

    /**
     * Completes when a leader has committed an entry for the first time since this member's start. Until then a leader
     * may lose its followers at any moment.
     */
    public CompletableFuture<Void> firstCommit() {
        return firstCommit;
    }

    /**
     * Evaluates the applied index. It increases only after a leader has reported a committed entry.
     *
     * @param index the index of the last applied entry
     * @param atStart the applied index at startup: the snapshot's index, or -1
     */
    public void applied(long index, long atStart) {
        if (index > atStart) {
            firstCommit.complete(null);
        }
    }

    /**
     * Evaluates when Ratis last heard from the leader or the followers.
     *
     * @param voters the ids of all voters, including this member
     */
    public void observe(RoleInfoProto role, Set<MemberId> voters) {
        OptionalLong elapsed = elapsedMillis(role, voters);
        if (elapsed.isPresent()) {
            long proof = nanoTime.getAsLong() - TimeUnit.MILLISECONDS.toNanos(elapsed.getAsLong());
            lastProof.accumulateAndGet(proof, (one, other) -> one - other > 0 ? one : other);
        }
    }

    private static OptionalLong elapsedMillis(RoleInfoProto role, Set<MemberId> voters) {
        if (role.hasLeaderInfo()) {
            int othersNeeded = voters.size() / 2;
            if (othersNeeded == 0) {
                return OptionalLong.of(0);
            }
            return role.getLeaderInfo().getFollowerInfoList().stream()
                    .filter(other -> voters.contains(GroupLayout.memberId(other)))
                    .mapToLong(ServerRpcProto::getLastRpcElapsedTimeMs)
                    .sorted()
                    .skip(othersNeeded - 1L)
                    .findFirst();
        }
        if (role.hasFollowerInfo()) {
            ServerRpcProto leader = role.getFollowerInfo().getLeaderInfo();
            boolean known = leader.hasId() && !leader.getId().getId().isEmpty();
            return known ? OptionalLong.of(leader.getLastRpcElapsedTimeMs()) : OptionalLong.empty();
        }
        return OptionalLong.empty();
    }
}
