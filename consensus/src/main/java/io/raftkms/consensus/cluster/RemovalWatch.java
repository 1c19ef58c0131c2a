package io.raftkms.consensus.cluster;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.peer.PeerCallException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this member was removed from the cluster, and terminates the process. The member's own log may record
 * the removal. More often it does not, because the leader stops sending entries to a member as soon as the removal is
 * committed. While this member does not hear from a leader, it therefore asks the other members. If one of them knows a
 * newer membership without this member, the process exits.
 *
 * <p>A new leader may discard the entry that begins the addition of a member. That is no removal, and the member can be
 * added again. A joining member therefore draws no conclusion until its log proves that it was added. If the cluster
 * adds and removes the member before that, the other members refuse its next hello, and it exits in the same way.
 */
final class RemovalWatch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalWatch.class);
    private static final Duration ANSWER = Duration.ofSeconds(1);
    private static final int LOG_EVERY = 30;
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final RatisClusterMember member;
    private final MemberId self;
    /** Whether this member joins a running cluster and may still be waiting to be added. */
    private final boolean joins;

    private volatile boolean wasAdded;
    private int waits;

    RemovalWatch(RatisClusterMember member) {
        this.member = member;
        this.self = member.self();
        this.joins = member.store.identity().joins();
    }

    @Override
    public void run() {
        boolean wasMember = wasEverMember();
        GroupConfiguration now = member.loggedGroup();
        if (now.index() < 0 || !wasMember) {
            logWaiting();
        } else if (!now.ids().contains(self) && now.settled() && member.isNewest(now.index())) {
            halt("This member's own log records the removal at entry " + now.index());
        } else if (leaderless()) {
            askOthers(now);
        }
    }

    /** Called when Ratis has shut itself down. It also does that on a member that was removed. */
    void closed(String how) {
        boolean wasMember = wasEverMember();
        GroupConfiguration now = member.loggedGroup();
        if (!wasMember) {
            member.failStop.halt(MessageCode.RAFT_CLOSED, "The addition of this member is not complete. " + how, null);
        } else if (now.index() >= 0 && !now.ids().contains(self)) {
            halt(how);
        } else {
            member.failStop.halt(MessageCode.RAFT_CLOSED, how, null);
        }
    }

    /** Call this before reading the membership, which could otherwise be from before the addition. */
    private boolean wasEverMember() {
        if (member.raft().filter(running -> running.view.provesAddition()).isPresent()) {
            wasAdded = true;
        }
        return !joins || wasAdded;
    }

    private boolean leaderless() {
        return member.isLeaderless();
    }

    private void askOthers(GroupConfiguration known) {
        for (MemberId other : known.ids()) {
            if (!other.equals(self)) {
                member.clients.status(other, new byte[0], ANSWER).whenComplete((_, failure) -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    if (cause instanceof PeerCallException refused
                            && refused.excludingMembershipIndex().orElse(-1) > known.index()) {
                        halt(other + " reports the membership from log entry "
                                + refused.excludingMembershipIndex().getAsLong()
                                + ", which does not include this member");
                    }
                });
            }
        }
    }

    private void halt(String how) {
        member.failStop.halt(
                MessageCode.MEMBER_REMOVED,
                "The cluster has removed member " + self + " and continues without it. " + how,
                null);
    }

    private void logWaiting() {
        if (joins && waits++ % LOG_EVERY == 0) {
            LOG.info("waiting to be added to the cluster: run `" + Remedy.named("cluster add")
                    + "` on an existing member");
        }
    }
}
