package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.admin.api.ReportedIncident;
import io.raftkms.signer.admin.api.ReportedIncident.Message;
import io.raftkms.signer.admin.report.ChainStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Announces a chain's upgrade a day and an hour ahead. Each announcement is an incident that stays open until the upgrade's
 * height, so that neither a new leader nor a change of the chain's pace repeats it.
 */
@NullMarked
final class UpgradeNotices {
    static final String CONCERN = "upgrade";

    private static final List<Duration> AHEAD = List.of(Duration.ofHours(1), Duration.ofDays(1));

    private UpgradeNotices() {}

    static List<ReportedIncident> due(Situation now, List<ReportedIncident> known, long nowMs) {
        Set<String> announced = known.stream()
                .flatMap(incident -> incident.open().keySet().stream())
                .collect(Collectors.toSet());
        List<ReportedIncident> due = new ArrayList<>();
        for (ChainStatus chain : now.chains().values()) {
            ChainUpgrade upgrade = chain.upgrade();
            Long inMs = upgrade == null ? null : upgrade.inMs();
            if (upgrade == null || inMs == null) {
                continue;
            }
            // The first of the times that is reached or announced. No earlier announcement follows a later one.
            for (Duration ahead : AHEAD) {
                String subject = CONCERN + " " + chain.chainId() + " " + upgrade.height() + " " + ahead;
                if (announced.contains(subject)) {
                    break;
                }
                if (inMs <= ahead.toMillis()) {
                    due.add(announcement(subject, chain.chainId(), upgrade, nowMs));
                    break;
                }
            }
        }
        return due;
    }

    private static ReportedIncident announcement(String subject, String chain, ChainUpgrade upgrade, long nowMs) {
        String text = "The node stops at that height, and misses blocks until it runs the new binary.\n"
                + "To do: have the binary of this upgrade ready on every node of the chain.";
        return new ReportedIncident(
                UUID.randomUUID().toString(),
                0,
                Verdict.DEGRADED,
                CONCERN,
                nowMs,
                Map.of(subject, chain),
                Set.of(CONCERN),
                Map.of(chain, upgrade.height()),
                new Message(
                        nowMs,
                        chain + ": " + upgrade.title(),
                        "UPGRADE: " + chain + ": " + upgrade.sentence(),
                        text,
                        List.of(chain)),
                Map.of());
    }

    /** Present once the chain has reached the height, or has left the cluster. */
    static Optional<ReportedIncident> ended(ReportedIncident notice, Situation now, long timeMs) {
        boolean reached = notice.heights().entrySet().stream().allMatch(upgrade -> {
            ChainStatus chain = now.chains().get(upgrade.getKey());
            return chain == null || (chain.newestBlock() != null && chain.newestBlock() >= upgrade.getValue());
        });
        Message last = notice.message();
        Message end = new Message(
                timeMs, last.headline(), "RESOLVED: " + last.headline(), "It no longer lies ahead.", last.chains());
        return Optional.of(notice.revised(Map.of(), notice.told(), end)).filter(_ -> reached);
    }
}
