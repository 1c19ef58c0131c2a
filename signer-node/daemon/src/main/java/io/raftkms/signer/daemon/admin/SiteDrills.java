package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.admin.api.LeaderReport;
import io.raftkms.signer.admin.api.SiteRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.SiteLoss;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.DrillReply;
import io.raftkms.signer.daemon.calls.PeerCalls.DrillStep;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.signing.peer.PeerService;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's part in {@code drill site}. The member that gets the command asks all members twice: first to keep
 * themselves free for this drill, then to begin. Each member takes part in one drill at a time, so two sites are never
 * away together. The members of the site go silent and come back by their own timer; the others only report the drill.
 * A member takes part only if a voter with keys asks, and if a majority with keys remains by its own log.
 */
public final class SiteDrills implements PeerService<DrillStep, DrillReply> {

    private static final Logger LOG = LoggerFactory.getLogger(SiteDrills.class);
    private static final Duration ANSWER = Duration.ofSeconds(2);

    /** How long a member keeps itself free for a drill that does not begin. */
    private static final Duration KEPT_FREE = Duration.ofSeconds(5);

    private final ClusterMember member;
    private final Silence silence;
    private final BiConsumer<MemberId, String> audit;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoTime;
    private volatile String site;

    /** The newest step that this member agreed to, and until when it binds this member; null before the first. */
    private DrillStep agreed;

    private long agreedUntil;

    /**
     * @param audit is told which member a drill came from, and the drill as a route with its arguments
     * @param timer begins the silence
     */
    public SiteDrills(
            ClusterMember member,
            Silence silence,
            BiConsumer<MemberId, String> audit,
            ScheduledExecutorService timer,
            LongSupplier nanoTime) {
        this.member = member;
        this.silence = silence;
        this.audit = audit;
        this.timer = timer;
        this.nanoTime = nanoTime;
    }

    /** This member's site; null if it has none. */
    public String site() {
        return site;
    }

    /** Takes the site from a configuration. True if it is another one than before. */
    public boolean useSite(Optional<ClusterSettings> cluster) {
        String before = site;
        site = cluster.flatMap(ClusterSettings::site).orElse(null);
        return !Objects.equals(before, site);
    }

    /** The drill that runs now; null if none does. */
    public synchronized MemberFacts.Drill running() {
        long left = agreedUntil - nanoTime.getAsLong();
        return agreed == null || !agreed.begin() || left <= 0
                ? null
                : new MemberFacts.Drill(agreed.site(), agreed.members(), TimeUnit.NANOSECONDS.toSeconds(left) + 1);
    }

    /** The routes, which need the view that in turn reports {@link #running}. */
    public RouteGroup routes(ClusterView view) {
        return router -> {
            AdminRoutes.post(
                    router, AdminRoute.DRILL_SITE, asked -> view.report().thenCompose(now -> begin(asked, now)));
            AdminRoutes.get(router, AdminRoute.DRILL_LEADER, () -> {
                Leadership now = member.leadership();
                String leader = view.leader()
                        .filter(id -> !id.isWitness())
                        .map(MemberId::name)
                        .orElse(null);
                return CompletableFuture.completedFuture(new LeaderReport(leader, now.term()));
            });
        };
    }

    CompletableFuture<MemberFacts.Drill> begin(SiteRequest asked, ClusterReport now) {
        List<String> away = SiteLoss.membersToTakeAway(now, String.valueOf(asked.site()));
        String drill = UUID.randomUUID().toString();
        return askAll(new DrillStep(drill, asked.site(), away, asked.seconds(), false))
                .thenCompose(refusals -> {
                    if (!refusals.isEmpty()) {
                        throw SiteLoss.refused(
                                refusals.getFirst(),
                                "no member was silenced; fix the cause, and try again in " + KEPT_FREE.toSeconds()
                                        + " s");
                    }
                    return askAll(new DrillStep(drill, asked.site(), away, asked.seconds(), true));
                })
                .thenApply(refusals -> {
                    // An answer may be lost in the silence itself. The command sees who has gone silent.
                    refusals.forEach(why -> LOG.warn("drill: {}", why));
                    return new MemberFacts.Drill(asked.site(), away, asked.seconds());
                });
    }

    /** One sentence for each member that does not agree. */
    private CompletableFuture<List<String>> askAll(DrillStep step) {
        List<CompletableFuture<Optional<String>>> asked =
                member.group().ids().stream().map(id -> ask(id, step)).toList();
        return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> asked.stream()
                        .flatMap(one -> one.join().stream())
                        .sorted()
                        .toList());
    }

    private CompletableFuture<Optional<String>> ask(MemberId id, DrillStep step) {
        CompletableFuture<DrillReply> reply = id.equals(member.self())
                ? PeerCalls.DRILL.askSelf(member, step, this)
                : PeerCalls.DRILL.ask(member, id, step, ANSWER);
        return reply.exceptionally(_ -> new DrillReply(false, "it does not answer"))
                .thenApply(said -> said.agreed()
                        ? Optional.empty()
                        : Optional.of("member " + id.name() + " cannot take part: "
                                + Objects.requireNonNullElse(said.refusal(), "it is starting")));
    }

    @Override
    public CompletableFuture<DrillReply> answer(MemberId caller, DrillStep step) {
        Optional<String> refusal = take(caller, step);
        return CompletableFuture.completedFuture(new DrillReply(refusal.isEmpty(), refusal.orElse(null)));
    }

    /** Carries a step out; returns why not. */
    private synchronized Optional<String> take(MemberId caller, DrillStep step) {
        Optional<String> refusal = whyNot(step);
        if (refusal.isPresent()) {
            return refusal;
        }
        long now = nanoTime.getAsLong();
        boolean bound = agreed != null && agreedUntil - now > 0;
        boolean keptFree =
                bound && agreed.equals(new DrillStep(step.drill(), step.site(), step.members(), step.seconds(), false));
        if (silence.isOn() || bound && !keptFree) {
            return Optional.of("another drill is running or about to start");
        }
        if (step.begin() && !keptFree) {
            return Optional.of("it is not reserved for this drill");
        }
        Duration length = Duration.ofSeconds(step.seconds());
        agreed = step;
        agreedUntil = now + (step.begin() ? SiteLoss.LEAD.plus(length) : KEPT_FREE).toNanos();
        if (step.begin()) {
            LOG.warn(
                    "drill started by {}: site {} goes silent for {} s: {}",
                    caller.name(),
                    step.site(),
                    step.seconds(),
                    step.members());
            audit.accept(caller, AdminRoute.DRILL_SITE.path() + "?site=" + step.site() + "&seconds=" + step.seconds());
            if (step.members().contains(member.self().name())) {
                timer.schedule(() -> goSilent(length), SiteLoss.LEAD.toNanos(), TimeUnit.NANOSECONDS);
            }
        }
        return Optional.empty();
    }

    private Optional<String> whyNot(DrillStep step) {
        GroupConfiguration group = member.group();
        if (step == null
                || step.site() == null
                || !step.site().matches(ClusterSettings.SITE_FORM)
                || step.members() == null
                || !step.members().stream()
                        .allMatch(name -> name != null && group.named(name).isPresent())) {
            return Optional.of("the request does not name a site and members of this cluster");
        }
        if (step.seconds() < SiteLoss.FEWEST_SECONDS || step.seconds() > SiteLoss.MOST_SECONDS) {
            return Optional.of("a drill must last " + SiteLoss.FEWEST_SECONDS + " to " + SiteLoss.MOST_SECONDS + " s");
        }
        if (step.members().contains(member.self().name()) != step.site().equals(site)) {
            return Optional.of("its site has changed since the drill was requested");
        }
        if (!group.settled()) {
            return Optional.of("the membership is changing");
        }
        List<MemberId> left = group.voters().stream()
                .filter(id -> !step.members().contains(id.name()))
                .toList();
        return left.size() > group.voters().size() / 2 && !left.stream().allMatch(MemberId::isWitness)
                ? Optional.empty()
                : Optional.of("the remaining members would lack a majority or a key");
    }

    private void goSilent(Duration length) {
        silence.begin(length);
        silence.afterwards(() -> LOG.warn("drill: this member is no longer silent"));
    }
}
