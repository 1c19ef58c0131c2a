package io.raftkms.signer.daemon.notify;

import io.raftkms.signer.admin.api.ReportedIncident;
import io.raftkms.signer.config.NotifyTarget;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The incidents that this member knows, which are also its queue of messages: each incident waits with its newest message
 * until every target has accepted that. Members merge their books, so a new leader sends what its predecessor could not.
 * Thread-safe.
 */
@NullMarked
final class IncidentBook {
    static final int MAX_INCIDENTS = 100;

    /** An incident is kept for this long after its end, for targets that fail and for members that missed the end. */
    static final Duration KEPT = Duration.ofHours(6);

    private final InstantSource clock;
    private final Map<String, ReportedIncident> incidents = new LinkedHashMap<>();
    private long version;

    IncidentBook(InstantSource clock) {
        this.clock = clock;
    }

    synchronized List<ReportedIncident> all() {
        incidents.values().removeIf(this::hasExpired);
        return List.copyOf(incidents.values());
    }

    /** Rises with every change. */
    synchronized long version() {
        return version;
    }

    synchronized void merge(Collection<ReportedIncident> others) {
        others.forEach(this::merge);
    }

    synchronized void merge(ReportedIncident other) {
        ReportedIncident known = incidents.get(other.id());
        ReportedIncident merged = known == null ? other : known.merge(other);
        if (merged.equals(known) || (known == null && hasExpired(other))) {
            return;
        }
        incidents.put(other.id(), merged);
        version++;
        if (incidents.size() > MAX_INCIDENTS) {
            incidents.values().stream()
                    .min(Comparator.comparing((ReportedIncident incident) -> !incident.hasEnded())
                            .thenComparing(ReportedIncident::severity)
                            .thenComparingLong(ReportedIncident::beganMs))
                    .ifPresent(leastUrgent -> incidents.remove(leastUrgent.id()));
        }
    }

    private boolean hasExpired(ReportedIncident incident) {
        return incident.hasEnded() && clock.millis() - incident.message().timeMs() > KEPT.toMillis();
    }

    /** The incidents whose newest message the target has not accepted, and that this member is to send now. */
    List<ReportedIncident> pending(NotifyTarget target, Situation now) {
        long latestMs = now.turn().isZero()
                ? Long.MAX_VALUE
                : clock.millis() - now.turn().toMillis();
        return all().stream()
                .filter(incident -> now.reports(incident.concern()) && isOwed(incident, target))
                .filter(incident -> incident.message().timeMs() <= latestMs)
                .toList();
    }

    private static boolean isOwed(ReportedIncident incident, NotifyTarget target) {
        Long accepted = incident.delivered().get(target.fingerprint());
        if (!target.wants(incident.severity())) {
            return false;
        }
        if (!incident.hasEnded()) {
            return accepted == null || accepted < incident.message().timeMs();
        }
        // That an announced upgrade has come is news only to a service that keeps alerts open.
        boolean wantsEnd = !incident.concern().equals(UpgradeNotices.CONCERN) || target.keepsAlertsOpen();
        return wantsEnd && accepted != null && accepted < incident.message().timeMs();
    }

    void accepted(ReportedIncident incident, NotifyTarget target) {
        merge(incident.withDeliveries(
                Map.of(target.fingerprint(), incident.message().timeMs())));
    }
}
