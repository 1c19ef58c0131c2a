package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Event.Counted;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.WithoutNode;
import io.raftkms.signer.signing.leader.RequestOrigins;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reports where the validator nodes are, for rows 5 and 6 of {@link LeadershipPolicy}: how long this leader has reached no
 * node, and whose links bring the requests. It also tells operators why this member leads.
 */
public final class LeaderPlacement {
    private final ClusterMember member;
    private final Supplier<List<LinkStatus>> links;
    private final RequestOrigins origins;
    private final LongSupplier nanoTime;

    private boolean leads;
    private boolean movedBefore;
    private long leadsSinceNanos;
    private volatile String why;

    // Only the thread of the loop's ticks writes these two.
    private long inVainSinceNanos;
    private volatile WithoutNode withoutNode = new WithoutNode(Duration.ZERO, 0);

    public LeaderPlacement(
            ClusterMember member, Supplier<List<LinkStatus>> links, RequestOrigins origins, LongSupplier nanoTime) {
        this.member = member;
        this.links = links;
        this.origins = origins;
        this.nanoTime = nanoTime;
        this.inVainSinceNanos = nanoTime.getAsLong();
    }

    /** See {@link RequestOrigins#onPrecommitAnswered}. */
    void onPrecommitAnswered(Runnable listener) {
        origins.onPrecommitAnswered(listener);
    }

    /** Why this member leads, for operators; null if it does not. */
    public String whyThisMemberLeads() {
        return why;
    }

    /** Counts the requests of the last minute; empty unless this member is a ready leader. */
    synchronized Optional<Counted> countRequests() {
        if (!member.leadership().ready()) {
            origins.forget();
            leads = false;
            why = null;
            return Optional.empty();
        }
        if (!leads) {
            leads = true;
            leadsSinceNanos = nanoTime.getAsLong();
        }
        Map<MemberId, Integer> counts = origins.lastMinute();
        Map.Entry<MemberId, Integer> busiest =
                counts.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(Map.entry(member.self(), 0));
        Counted counted = new Counted(
                busiest.getKey(),
                busiest.getValue(),
                counts.values().stream().mapToInt(Integer::intValue).sum(),
                Duration.ofNanos(nanoTime.getAsLong() - leadsSinceNanos),
                movedBefore);
        why = explain(counted);
        return Optional.of(counted);
    }

    private String explain(Counted counted) {
        if (!counted.isEnough()) {
            return "it was elected; there were few or no requests in the last minute";
        }
        String share = counted.count() + " of the last minute's " + counted.all() + " requests";
        if (counted.busiest().equals(member.self())) {
            return "its own links received " + share
                    + (counted.count() < counted.all() ? ", and other members received the rest" : "");
        }
        return counted.hasThreeQuarters()
                ? "it was elected; leadership will move to " + counted.busiest().name() + ", whose links received "
                        + share
                : "it was elected, and no member's links receive three quarters of the requests";
    }

    /** The member with most requests has not answered, or should not lead. */
    void cannotLead(MemberId busiest) {
        why = "it was elected; the links of " + busiest.name()
                + " receive most requests, but that member cannot lead now";
    }

    /** Nothing is signed during a transfer. So that a failed one is not repeated soon, the time begins again. */
    synchronized void followsRequests() {
        movedBefore = true;
        leadsSinceNanos = nanoTime.getAsLong();
    }

    /** Looks at the links. Dialing is in vain only with {@code links = "leader"}: otherwise other members dial too. */
    void checkNodes() {
        List<LinkStatus> now = links.get();
        boolean connected =
                now.stream().anyMatch(link -> link.state() == LinkState.PARKED || link.state() == LinkState.ADMITTED);
        boolean inVain = !connected
                && !now.isEmpty()
                && now.stream().allMatch(link -> link.mode() == LinkMode.LEADER)
                && member.leadership().ready();
        long nanos = nanoTime.getAsLong();
        if (!inVain) {
            inVainSinceNanos = nanos;
        }
        withoutNode = new WithoutNode(Duration.ofNanos(nanos - inVainSinceNanos), connected ? 0 : withoutNode.turns());
    }

    /** The result of the last {@link #checkNodes}. */
    WithoutNode withoutNode() {
        return withoutNode;
    }

    /** This member's turn is over, whether or not another member takes over. */
    void endTurn() {
        inVainSinceNanos = nanoTime.getAsLong();
        withoutNode = new WithoutNode(Duration.ZERO, withoutNode.turns() + 1);
    }
}
