package io.raftkms.signer.marks.plan;

import java.time.Instant;
import java.util.Optional;

/** The answer to one question about a chain: yes, no, or unreadable. An unreadable chain proves nothing. */
public sealed interface Evidence<T> {
    /** When the read began. */
    Instant readAt();

    record Found<T>(T value, Instant readAt) implements Evidence<T> {}

    /** The chain was read, and does not show what was asked for. */
    record Absent<T>(Instant readAt) implements Evidence<T> {}

    record Unreadable<T>(String why, Instant readAt) implements Evidence<T> {}

    /** The result of a read that has succeeded. */
    static <T> Evidence<T> of(Optional<T> value, Instant readAt) {
        return value.isPresent() ? new Found<>(value.get(), readAt) : new Absent<>(readAt);
    }

    default Optional<T> found() {
        return this instanceof Found<T> found ? Optional.of(found.value()) : Optional.empty();
    }

    /** Why the chain could not be read; empty if it was read. */
    default Optional<String> trouble() {
        return this instanceof Unreadable<T> unreadable ? Optional.of(unreadable.why()) : Optional.empty();
    }

    /** What this evidence says about a moment. A signature stays a signature, but its absence can be outdated. */
    default Evidence<T> asOf(Instant moment) {
        return this instanceof Absent && readAt().isBefore(moment)
                ? new Unreadable<>("the chain was read before the command was given", readAt())
                : this;
    }
}
