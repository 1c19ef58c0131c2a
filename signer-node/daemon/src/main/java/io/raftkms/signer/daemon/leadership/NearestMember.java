package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Leaves a validator node to the member that is nearest to it. A node takes its signatures from the member that
 * connected first. This member makes way if another one waits at the node whose round trip takes less than half as long
 * and is shorter by at least {@value #LEAST_MILLIS} ms.
 *
 * <p>The node then turns to the next member in its queue, which may be far away too. So a far member that waits watches for
 * the same condition, and passes the node on at its first request. It does not leave the queue before that, since a dead
 * connection there costs a node with the old accept loop 3 s.
 */
public final class NearestMember {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
    /** A link that made way does not do so again for this long: the nearer member may be unable to reach the leader. */
    static final Duration CALM = Duration.ofMinutes(1);
    /** A shorter round trip means that the node is in the same site. Then no other member is asked. */
    static final int LEAST_MILLIS = 5;

    private static final Duration ANSWER = Duration.ofSeconds(1);
    /** A member that has waited this long was seen by every other member that waits. */
    private static final Duration KNOWN_TO_ALL = CHECK_INTERVAL.plus(ANSWER);

    private static final double NANOS_PER_MILLI = 1e6;

    private final ClusterMember member;
    private final Supplier<List<LinkStatus>> links;
    private final BiConsumer<LinkId, String> makeWay;
    private final Map<LinkId, Instant> madeWay = new ConcurrentHashMap<>();

    public NearestMember(ClusterMember member, Supplier<List<LinkStatus>> links, BiConsumer<LinkId, String> makeWay) {
        this.member = member;
        this.links = links;
        this.makeWay = makeWay;
    }

    public void start(ScheduledExecutorService scheduler) {
        PeriodicCheck.start(scheduler, CHECK_INTERVAL, "the check for nearer members", () -> check(Instant.now()));
    }

    void check(Instant now) {
        List<LinkStatus> own = links.get();
        for (LinkStatus link : own) {
            double millis = link.roundTrip().orElse(Duration.ZERO).toNanos() / NANOS_PER_MILLI;
            Instant before = madeWay.getOrDefault(link.id(), Instant.EPOCH);
            boolean mayLeave = link.state() == LinkState.ADMITTED
                    && Duration.between(link.since(), now).compareTo(CHECK_INTERVAL) >= 0
                    && Duration.between(before, now).compareTo(CALM) >= 0;
            if (millis < LEAST_MILLIS || !(mayLeave || link.state() == LinkState.PARKED)) {
                continue;
            }
            boolean only = isOnly(
                    own.stream().map(one -> one.id().chainId()), link.id().chainId());
            CompletableFuture<Void> unused = askOthers(link.id(), only).thenAccept(others -> {
                Optional<Rival> nearest = others.stream()
                        .filter(other -> other.is(LinkState.PARKED) && other.isNearerThan(millis))
                        .filter(other -> mayLeave
                                ? other.link().sinceSeconds() >= KNOWN_TO_ALL.toSeconds()
                                : others.stream()
                                        .anyMatch(holder ->
                                                holder.is(LinkState.ADMITTED) && other.isNearerThan(holder.millis())))
                        .min(Comparator.comparingDouble(Rival::millis));
                nearest.ifPresent(other -> {
                    if (mayLeave) {
                        madeWay.put(link.id(), now);
                    }
                    makeWay.accept(link.id(), reason(other.member(), other.millis(), millis));
                });
            });
        }
    }

    private static boolean isOnly(Stream<String> chains, String chain) {
        return chains.filter(chain::equals).count() == 1;
    }

    /** The links to the same node of those other voters that answer in time. */
    private CompletableFuture<List<Rival>> askOthers(LinkId link, boolean only) {
        return member.status().members().stream()
                .filter(one -> one.role() != RaftRole.LISTENER)
                .map(GroupStatus.Member::id)
                .filter(id -> !id.equals(member.self()))
                .map(id -> PeerCalls.FACTS
                        .ask(member, id, Nothing.NOTHING, ANSWER)
                        .thenApply(facts -> atSameNode(facts, link, only).map(theirs -> new Rival(id, theirs)))
                        .exceptionally(_ -> Stream.empty()))
                .reduce(
                        CompletableFuture.completedFuture(Stream.empty()),
                        (some, more) -> some.thenCombine(more, Stream::concat))
                .thenApply(Stream::toList);
    }

    private static String reason(MemberId nearer, double theirs, double millis) {
        return String.format(
                Locale.ROOT,
                "member %s is nearer to the validator node (%.1f ms, compared with %.1f ms from here)",
                nearer.name(),
                theirs,
                millis);
    }

    /**
     * Sites may reach a node under different addresses. So if both members have only one link for the chain, it counts as
     * the same node.
     */
    private static Stream<LinkFacts> atSameNode(MemberFacts facts, LinkId link, boolean only) {
        boolean theirOnly = only && isOnly(facts.links().stream().map(LinkFacts::chainId), link.chainId());
        return facts.links().stream()
                .filter(theirs -> theirs.chainId().equals(link.chainId()) && theirs.roundTripMs() != null)
                .filter(theirs -> theirOnly || theirs.validator().equals(link.validator()));
    }

    /** The link of another member to the same node. */
    private record Rival(MemberId member, LinkFacts link) {
        boolean is(LinkState state) {
            return link.state().equals(state.text());
        }

        double millis() {
            return link.roundTripMs();
        }

        boolean isNearerThan(double otherMillis) {
            return 2 * millis() < otherMillis && otherMillis - millis() >= LEAST_MILLIS;
        }
    }
}
