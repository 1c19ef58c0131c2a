package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.NotifyTestReport.Result;
import io.raftkms.signer.config.NotifyTarget;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** One member's part in {@code raftkms notify test}. */
@NullMarked
record TestMessages(Courier courier, String cluster, String member, Clock clock) {
    /** All members send at once, so a service may ask some of them to wait. */
    private static final Duration RETRIES = Duration.ofSeconds(8);

    /** The retries, and two requests. */
    static final Duration LIMIT = Duration.ofSeconds(40);

    /** Blocks until the target has answered. */
    Result send(NotifyTarget target) {
        try {
            Instant began = clock.instant();
            String incident = UUID.randomUUID().toString();
            Optional<String> failure = attempt(target, notice(incident, began, Optional.empty()));
            if (failure.isEmpty() && target.keepsAlertsOpen()) {
                failure = attempt(target, notice(incident, began, Optional.of(clock.instant())));
            }
            return new Result(member, target.name(), failure.orElse(null));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result(member, target.name(), "the member is stopping");
        }
    }

    private Optional<String> attempt(NotifyTarget target, Notice notice) throws InterruptedException {
        long lastNanos = System.nanoTime() + RETRIES.toNanos();
        while (true) {
            Delivery result = target instanceof NotifyTarget.Heartbeat heartbeat
                    ? courier.beat(heartbeat)
                    : courier.send(target, notice);
            switch (result) {
                case Delivery.Sent _ -> {
                    return Optional.empty();
                }
                case Delivery.Refused(String cause) -> {
                    return Optional.of(cause);
                }
                case Delivery.Later(String cause, Optional<Duration> retryAfter) -> {
                    if (retryAfter.isEmpty() || retryAfter.get().toNanos() > lastNanos - System.nanoTime()) {
                        return Optional.of(cause);
                    }
                    Thread.sleep(retryAfter.get().plusMillis(100));
                }
            }
        }
    }

    private Notice notice(String incident, Instant began, Optional<Instant> ended) {
        return new Notice(
                incident,
                Verdict.DOWN,
                "test",
                cluster,
                member,
                List.of(),
                (ended.isPresent() ? "RESOLVED" : "TEST") + ": a test message from member " + member,
                "This member can reach you. There is nothing to do.",
                began,
                ended);
    }
}
