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

    private volatile boolean wasMember;
    private int waits;

    RemovalWatch(RatisClusterMember member) {
        this.member = member;
        this.self = member.self();
        this.joins = member.store.identity().joins();
    }

    @Override
    public void run() {
        GroupConfiguration now = member.loggedGroup();
        if (now.index() < 0) {
            logWaiting();
        } else if (now.ids().contains(self)) {
            wasMember = true;
            if (leaderless()) {
                askOthers(now);
            }
        } else if (joins && !wasEverMember()) {
            logWaiting();
        } else if (now.settled()) {
            halt("This member's own log records the removal at entry " + now.index());
        } else if (leaderless()) {
            askOthers(now);
        }
    }

    /** Called when Ratis has shut itself down. It also does that on a member that was removed. */
    void closed(String how) {
        GroupConfiguration now = member.loggedGroup();
        boolean removed = now.index() >= 0 && !now.ids().contains(self);
        if (removed && (!joins || wasEverMember())) {
            halt(how);
        } else {
            member.failStop.halt(MessageCode.RAFT_CLOSED, how, null);
        }
    }

    private boolean wasEverMember() {
        return wasMember || member.isLeaving();
    }

    private boolean leaderless() {
        return member.isLeaderless();
    }

    private void askOthers(GroupConfiguration known) {
        for (MemberId other : known.ids()) {
            if (!other.equals(self)) {
                member.clients.status(other, new byte[0], ANSWER).whenComplete((facts, failure) -> {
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
