package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ReportedIncident;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.NotifyTarget;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends to one target, at the pace that its service allows, and remembers whether it keeps failing. */
@NullMarked
final class Sender {
    /** Healthchecks.io allows five requests a minute, and Uptime Kuma expects one a minute by default. */
    static final Duration HEARTBEAT = Duration.ofSeconds(30);

    static final Duration FIRST_RETRY = Duration.ofSeconds(5);
    static final Duration LAST_RETRY = Duration.ofMinutes(1);
    static final int FAILURES_TO_WARN = 3;

    /** A member that no longer leads makes no attempt that could end its warning. */
    static final Duration WARNS_FOR = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(Sender.class);

    private final NotifyTarget target;
    private final Courier courier;
    private final IncidentBook book;
    private final Function<ReportedIncident, Notice> notices;
    private final LongSupplier nanoTime;

    /** A message that the service refuses must not hold up the others. */
    private final Map<String, Integer> attempts = new HashMap<>();

    private long nextNanos;
    private volatile Optional<Failing> failing = Optional.empty();

    private record Failing(int inRow, String cause, long untilNanos) {}

    Sender(
            NotifyTarget target,
            Courier courier,
            IncidentBook book,
            Function<ReportedIncident, Notice> notices,
            LongSupplier nanoTime) {
        this.target = target;
        this.courier = courier;
        this.book = book;
        this.notices = notices;
        this.nanoTime = nanoTime;
        this.nextNanos = nanoTime.getAsLong();
    }

    NotifyTarget target() {
        return target;
    }

    /** Makes at most one request. Called again and again by one thread. */
    void step(Situation now) throws InterruptedException {
        if (nanoTime.getAsLong() - nextNanos < 0) {
            return;
        }
        if (target instanceof NotifyTarget.Heartbeat heartbeat) {
            if (now.role() == Situation.Role.LEADER) {
                note(courier.beat(heartbeat), HEARTBEAT);
            }
            return;
        }
        List<ReportedIncident> pending = book.pending(target, now);
        attempts.keySet().retainAll(pending.stream().map(ReportedIncident::id).toList());
        Optional<ReportedIncident> next = pending.stream()
                .min(Comparator.comparing((ReportedIncident incident) -> attempts.getOrDefault(incident.id(), 0))
                        .thenComparing(ReportedIncident::severity, Comparator.reverseOrder()));
        if (next.isPresent()) {
            attempts.merge(next.get().id(), 1, Integer::sum);
            Delivery result = courier.send(target, notices.apply(next.get()));
            if (result instanceof Delivery.Sent) {
                book.accepted(next.get(), target);
                LOG.info("told {}: {}", target.name(), next.get().message().title());
            }
            note(result, Duration.ZERO);
        }
    }

    private void note(Delivery result, Duration afterSuccess) {
        Duration pause = switch (result) {
            case Delivery.Sent(Duration least) -> {
                worked();
                yield longer(least, afterSuccess);
            }
            case Delivery.Later(String cause, Optional<Duration> retryAfter) ->
                failed(cause, retryAfter.orElse(Duration.ZERO));
            case Delivery.Refused(String cause) -> failed(cause, Duration.ZERO);
        };
        nextNanos = nanoTime.getAsLong() + pause.toNanos();
    }

    /** Any thread may call this. */
    void worked() {
        failing = Optional.empty();
    }

    /** Returns the pause before the next attempt. */
    private Duration failed(String cause, Duration asked) {
        int inRow = failing.map(Failing::inRow).orElse(0) + 1;
        Duration own = FIRST_RETRY.multipliedBy(Math.min(inRow, LAST_RETRY.dividedBy(FIRST_RETRY)));
        Duration pause = longer(own, asked);
        if (failing.filter(last -> last.cause().equals(cause)).isEmpty()) {
            LOG.warn("cannot send to {}: {}", target.name(), cause);
        }
        failing = Optional.of(new Failing(
                inRow, cause, nanoTime.getAsLong() + pause.plus(WARNS_FOR).toNanos()));
        return pause;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    /** Any thread may call this. */
    Optional<Problem> warning() {
        return failing.filter(last -> last.inRow() >= FAILURES_TO_WARN && nanoTime.getAsLong() - last.untilNanos() < 0)
                .map(last -> ProblemKind.NOTIFICATION.seen(
                        "the target " + target.name() + " keeps failing: " + last.cause(),
                        "check the target in notify.toml, and the way to its service. To try it, run: ",
                        Remedy.run("notify test")));
    }
}
