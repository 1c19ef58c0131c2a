package io.raftkms.consensus;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a step that is retried log each reason for its failure once, until the step has worked again. Thread-safe.
 *
 * <p>A subject tells apart the steps that share one instance, for example by their chain.
 */
@NullMarked
public final class RepeatedFailures {
    /** A reason may contain a number that changes with every attempt. */
    static final int MAX_REASONS = 8;

    private final Map<Object, Set<String>> reasons = new HashMap<>();

    /** Records a failure, and returns whether to log it. */
    public synchronized boolean isNew(Object subject, String reason) {
        Set<String> logged = reasons.computeIfAbsent(subject, _ -> new HashSet<>());
        return logged.size() < MAX_REASONS && logged.add(reason);
    }

    /** Whether the last attempt has failed. */
    public synchronized boolean isFailing(Object subject) {
        return reasons.containsKey(subject);
    }

    /** Records a success, and returns whether it ends a series of failures. */
    public synchronized boolean end(Object subject) {
        return reasons.remove(subject) != null;
    }
}
