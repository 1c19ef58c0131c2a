package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.MemberId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** Counts the requests that the leader received from each member's links during the last minute. Thread-safe. */
public final class RequestOrigins {
    static final Duration WINDOW = Duration.ofMinutes(1);

    /** Far more than any chain needs in a minute; only a test load fills it. */
    private static final int MOST = 4096;

    private record Request(MemberId by, long atNanos) {}

    private final LongSupplier nanoTime;
    private final Deque<Request> requests = new ArrayDeque<>();
    private final List<Runnable> afterPrecommit = new CopyOnWriteArrayList<>();

    /** @param nanoTime a monotonic clock */
    public RequestOrigins(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Adds a listener that is called after each answered precommit, when the node asks for nothing until the next
     * height. The listener must return immediately.
     */
    public void onPrecommitAnswered(Runnable listener) {
        afterPrecommit.add(listener);
    }

    /** Records a request from a link of the given member. */
    public synchronized void asked(MemberId by) {
        requests.addLast(new Request(by, nanoTime.getAsLong()));
        if (requests.size() > MOST) {
            requests.removeFirst();
        }
    }

    /** A precommit was answered. */
    public void answeredPrecommit() {
        afterPrecommit.forEach(Runnable::run);
    }

    /** Number of requests by member; members without requests are left out. */
    public synchronized Map<MemberId, Integer> lastMinute() {
        long now = nanoTime.getAsLong();
        while (!requests.isEmpty() && now - requests.getFirst().atNanos() > WINDOW.toNanos()) {
            requests.removeFirst();
        }
        Map<MemberId, Integer> counts = new HashMap<>();
        requests.forEach(request -> counts.merge(request.by(), 1, Integer::sum));
        return counts;
    }

    /** Resets the counts, because requests from before another member's leadership are no longer relevant. */
    public synchronized void forget() {
        requests.clear();
    }
}
