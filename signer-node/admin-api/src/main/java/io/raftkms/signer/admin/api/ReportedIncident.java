package io.raftkms.signer.admin.api;

import io.raftkms.consensus.message.Verdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * An incident of which the operator is told, with its newest message. Members exchange the JSON form, so that any of them can
 * go on with it: fields may be added, but never changed or removed. Times are milliseconds since 1970.
 *
 * @param revision rises with every change but a delivery
 * @param concern the word of the concern with which the incident began, or {@code upgrade}
 * @param open the subjects that still have their problem, each with its chain or an empty text; the incident is over if
 *     there are none
 * @param told the concerns that a message has named, each with its chain
 * @param heights for each affected chain, the height from which its misses count, or the height of its upgrade
 * @param delivered for the fingerprint of each target that is to be told, the time of the last message that it has accepted;
 *     0 before the first
 */
@NullMarked
public record ReportedIncident(
        String id,
        long revision,
        Verdict severity,
        String concern,
        long beganMs,
        Map<String, String> open,
        Set<String> told,
        Map<String, Long> heights,
        Message message,
        Map<String, Long> delivered) {

    /** @param headline what is wrong, as the first message has said it */
    public record Message(long timeMs, String headline, String title, String text, List<String> chains) {
        public Message {
            Objects.requireNonNull(headline);
            Objects.requireNonNull(title);
            Objects.requireNonNull(text);
            chains = List.copyOf(chains);
        }
    }

    public ReportedIncident {
        Objects.requireNonNull(id);
        Objects.requireNonNull(severity);
        Objects.requireNonNull(concern);
        Objects.requireNonNull(message);
        open = Map.copyOf(open);
        told = Set.copyOf(told);
        heights = Map.copyOf(heights);
        delivered = Map.copyOf(delivered);
    }

    public boolean hasEnded() {
        return open.isEmpty();
    }

    /** The next revision. */
    public ReportedIncident revised(Map<String, String> stillOpen, Set<String> nowTold, Message newest) {
        return new ReportedIncident(
                id, revision + 1, severity, concern, beganMs, stillOpen, nowTold, heights, newest, delivered);
    }

    /** The same revision, with these deliveries too. */
    public ReportedIncident withDeliveries(Map<String, Long> more) {
        Map<String, Long> all = new HashMap<>(delivered);
        more.forEach((target, timeMs) -> all.merge(target, timeMs, Math::max));
        return new ReportedIncident(id, revision, severity, concern, beganMs, open, told, heights, message, all);
    }

    /** What two members know together. An incident that has ended never opens again. */
    public ReportedIncident merge(ReportedIncident other) {
        boolean newer = hasEnded() == other.hasEnded() ? other.revision > revision : other.hasEnded();
        return newer ? other.withDeliveries(delivered) : withDeliveries(other.delivered);
    }
}
