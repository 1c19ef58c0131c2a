package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Cause;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Decision;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Event;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Facts;
import io.raftkms.signer.daemon.status.Successors;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the facts, asks {@link LeadershipPolicy}, and does what it decides. Nothing else in a running member chooses a
 * successor without an operator.
 *
 * <p>An answer of the other members is handled on the thread that brings it, so that a move never waits for the next
 * tick. The lock guards only what this class remembers; questions and transfers start outside of it.
 */
public final class LeadershipLoop {
    static final Duration TICK = Duration.ofMillis(250);
    static final int TICKS_PER_SECOND = 4;
    static final int TICKS_PER_COUNT = 5 * TICKS_PER_SECOND;

    private static final Logger LOG = LoggerFactory.getLogger(LeadershipLoop.class);

    private final ClusterMember member;
    private final Candidacy candidacy;
    private final PeerPortWatch peerPort;
    private final LeaderPlacement placement;
    private final Successors successors;
    private final TransferAttempts transfers;
    private final LongSupplier nanoTime;
    private final LeadershipHistory history;

    private final Map<Cause, Long> askedNanos = new EnumMap<>(Cause.class);
    /** The successor in the last answer for {@link Cause#UNFIT}, if it was up to date. */
    private Optional<MemberId> lastFound = Optional.empty();

    private volatile Optional<MemberId> awaited = Optional.empty();
    private long ticks;

    public LeadershipLoop(
            ClusterMember member,
            Candidacy candidacy,
            PeerPortWatch peerPort,
            LeaderPlacement placement,
            Successors successors,
            TransferAttempts transfers,
            LongSupplier nanoTime) {
        this.member = member;
        this.candidacy = candidacy;
        this.peerPort = peerPort;
        this.placement = placement;
        this.successors = successors;
        this.transfers = transfers;
        this.nanoTime = nanoTime;
        this.history = new LeadershipHistory(nanoTime);
    }

    /** @param scheduler has one thread */
    public void start(ScheduledExecutorService scheduler) {
        member.onLeadership(this::observe);
        observe(member.leadership());
        placement.onPrecommitAnswered(() -> {
            if (awaited.isPresent()) {
                scheduler.execute(() -> handle(new Event.Precommit()));
            }
        });
        PeriodicCheck.start(scheduler, TICK, "the leadership check", this::tick);
    }

    /** Another member signs with more of the enrolled keys than this one. */
    public void foundMoreKeys(MemberId better, Supplier<KeyConditions> own) {
        long term = member.leadership().term();
        if (handle(new Event.MoreKeys(better, own.get(), Optional.empty())) instanceof Decision.AskWhoSigns) {
            CompletableFuture<Void> unused = successors.keysOnlyOnOthers().thenAccept(elsewhere -> {
                if (member.leadership().term() == term) {
                    handle(new Event.MoreKeys(better, own.get(), Optional.of(elsewhere)));
                }
            });
        }
    }

    private synchronized void observe(Leadership now) {
        history.observe(now);
    }

    private void tick() {
        ticks++;
        if (ticks % TICKS_PER_SECOND == 0) {
            peerPort.check();
            placement.checkNodes();
        }
        candidacy.check();
        if (candidacy.hasNoReason() || member.leadership().role() != RaftRole.LEADER) {
            remember(Optional.empty());
        }
        // Asking ends a row's wait, so each decision finds the next row that is due.
        for (int rows = Cause.values().length; rows > 0; rows--) {
            if (!(handle(new Event.Tick()) instanceof Decision.Ask)) {
                break;
            }
        }
        if (ticks % TICKS_PER_COUNT == 0) {
            placement.countRequests().ifPresentOrElse(this::handle, () -> awaited = Optional.empty());
        }
    }

    private Decision handle(Event event) {
        Decision decision = decide(event);
        switch (decision) {
            case Decision.Ask ask -> ask(ask);
            case Decision.Move move -> move(move);
            case Decision.Stay _, Decision.AwaitPrecommit _, Decision.AskWhoSigns _ -> {}
        }
        return decision;
    }

    private synchronized Decision decide(Event event) {
        long now = nanoTime.getAsLong();
        Map<Cause, Duration> sinceAsked = new EnumMap<>(Cause.class);
        // A tick can come a little early, and must not leave the question to the next one.
        Duration slack = TICK.dividedBy(2);
        askedNanos.forEach((cause, nanos) -> sinceAsked.put(cause, slack.plusNanos(now - nanos)));
        Leadership leadership = member.leadership();
        history.observe(leadership);
        if (event instanceof Event.MoreKeys more) {
            history.observe(more.own());
        }
        Facts facts = new Facts(
                member.self(),
                leadership,
                candidacy.against(),
                sinceAsked,
                placement.withoutNode(),
                awaited,
                history.tenure());
        Decision decision = LeadershipPolicy.decide(facts, event);
        if (decision instanceof Decision.Move
                && event instanceof Event.MoreKeys more
                && !more.own().failing().isEmpty()) {
            history.handsOver();
        }
        if (decision instanceof Decision.Ask ask) {
            askedNanos.put(ask.cause(), now);
        }
        switch (event) {
            case Event.Counted _, Event.Precommit _ ->
                awaited = decision instanceof Decision.AwaitPrecommit await
                        ? Optional.of(await.busiest())
                        : Optional.empty();
            case Event.Tick _, Event.Found _, Event.MoreKeys _ -> {}
        }
        return decision;
    }

    private void ask(Decision.Ask ask) {
        CompletableFuture<Optional<MemberId>> answer = switch (ask.cause()) {
            case KEYS -> successors.withMoreKeys();
            case WITNESS -> successors.ofWitness();
            case UNFIT, NOT_CALLED -> successors.withAsManyKeys();
            case NO_NODE -> {
                placement.endTurn();
                yield successors.nextInTurn();
            }
            case REQUESTS -> ifItCanLead(ask.only().orElseThrow());
        };
        CompletableFuture<Void> unused = answer.thenAccept(found -> answered(ask.cause(), found));
    }

    /** A member that lags would not be chosen, so it is not asked. */
    private CompletableFuture<Optional<MemberId>> ifItCanLead(MemberId busiest) {
        if (!successors.isUpToDate(busiest)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return successors
                .canLead(busiest, LeadershipPolicy.leastWarmth(candidacy.sinceRaftStarted()))
                .thenApply(fits -> {
                    if (!fits) {
                        placement.cannotLead(busiest);
                    }
                    return fits ? Optional.of(busiest) : Optional.empty();
                });
    }

    private void answered(Cause cause, Optional<MemberId> found) {
        Optional<MemberId> upToDate = found.filter(successors::isUpToDate);
        boolean repeated = cause == Cause.UNFIT && remember(upToDate).equals(found);
        if (cause == Cause.UNFIT || cause == Cause.WITNESS) {
            candidacy.explainLeading(found);
        }
        found.ifPresent(successor -> handle(new Event.Found(cause, successor, upToDate.isPresent(), repeated)));
    }

    /** Returns the successor that was remembered before. */
    private synchronized Optional<MemberId> remember(Optional<MemberId> successor) {
        Optional<MemberId> before = lastFound;
        lastFound = successor;
        return before;
    }

    private void move(Decision.Move move) {
        switch (move.cause()) {
            case NO_NODE ->
                LOG.warn(
                        "the leader cannot reach any validator node; transferring leadership to {}",
                        move.to().name());
            case REQUESTS -> {
                LOG.info(
                        "most requests arrive on the links of {}; transferring leadership to it",
                        move.to().name());
                placement.followsRequests();
            }
            case KEYS, WITNESS, UNFIT, NOT_CALLED -> {}
        }
        transfers.to(move.to(), () -> successors.didNotTakeOver(move.to()));
    }
}
