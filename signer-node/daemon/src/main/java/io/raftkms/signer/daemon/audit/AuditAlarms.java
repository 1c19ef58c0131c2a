package io.raftkms.signer.daemon.audit;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.daemon.audit.AuditEvents.Conflict;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The alarms of the audit: each is a WARN line, and a number in the metrics. */
public final class AuditAlarms {
    private final AtomicLong lost = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong conflicts = new AtomicLong();
    private final Map<String, String> logged = new ConcurrentHashMap<>();

    /** Events that are missing from the chain; a gap record in the chain says so. */
    public long lost() {
        return lost.get();
    }

    /** Failed writes and defects. */
    public long failures() {
        return failures.get();
    }

    public long conflicts() {
        return conflicts.get();
    }

    void lost(long events, String why) {
        lost.addAndGet(events);
        AuditLog.LOG.warn("audit: {} events are missing from the audit log ({}); signing is unaffected", events, why);
    }

    /**
     * An event did not fit into the queue. The thread that offers the event reports this, since the writing thread may
     * hang or have ended.
     *
     * @param first whether this is the first event lost since the queue last had room
     */
    void overflow(boolean first) {
        lost.incrementAndGet();
        if (first) {
            AuditLog.LOG.warn("audit: the queue is full, events are being lost; signing is unaffected");
        }
    }

    /** The queue has room again; the lost events were counted before. */
    void overflowed(long events) {
        AuditLog.LOG.warn(
                "audit: {} events are missing from the audit log (the queue was full); signing is unaffected", events);
    }

    /** A failed write is repeated every second, so a failure is logged only once until {@link #recovered}. */
    void failed(String what, Throwable cause) {
        failures.incrementAndGet();
        String reason = PlainCause.of(cause);
        if (!reason.equals(logged.put(what, reason))) {
            AuditLog.LOG.warn("audit: {}: {}; signing is unaffected", what, reason);
        }
    }

    /** Lines that had been written are gone, or may be. */
    void removed(long lines, Problem warning) {
        lost.addAndGet(lines);
        AuditLog.LOG.warn("audit: {}", warning);
    }

    /** The chain and the anchor were written. */
    void recovered() {
        logged.clear();
    }

    /** Counts lines that were skipped for lack of space. The log has already said that the audit has stopped. */
    void skipped(long lines) {
        lost.addAndGet(lines);
    }

    /** Counts every conflict. One between two declared nodes is normal, so there is no WARN line. */
    void conflict() {
        conflicts.incrementAndGet();
    }

    void contradiction(Conflict conflict) {
        AuditLog.LOG.warn("conflicting request: {}", conflict.sentence());
    }
}
