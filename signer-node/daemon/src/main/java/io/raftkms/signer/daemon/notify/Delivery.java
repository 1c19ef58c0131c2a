package io.raftkms.signer.daemon.notify;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The result of one attempt to reach a target. A cause is meant to follow the target's name and a colon. It contains no
 * part of the target's address, no token, and no text of the answer.
 */
@NullMarked
public sealed interface Delivery {
    /**
     * The service has accepted the request.
     *
     * @param pause the least time before the next message to this target; at most one hour
     */
    record Sent(Duration pause) implements Delivery {}

    /**
     * The same request may succeed later. It may even have arrived, if only the answer was lost.
     *
     * @param retryAfter the wait that the service has asked for; at most one hour
     */
    record Later(String cause, Optional<Duration> retryAfter) implements Delivery {}

    /** The same request will fail again until someone changes the target or the service. */
    record Refused(String cause) implements Delivery {}
}
