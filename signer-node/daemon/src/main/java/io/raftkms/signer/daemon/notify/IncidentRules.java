package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.ReportedIncident;
import io.raftkms.signer.admin.api.ReportedIncident.Message;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.Concern;
import io.raftkms.signer.config.NotifyTarget;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when the operator gets a message. Not thread-safe.
 *
 * <table>
 *   <caption>What causes a message</caption>
 *   <tr><td>a problem of no open incident has outlasted its {@link Concern#patience}<td>a new incident. It includes the
 *       other new problems of that concern, and those of that severity that began at about the same time
 *   <tr><td>a chain of a {@code DOWN} incident comes near jail<td>a further message, once for each chain, and at most
 *       one in {@link #BATCH}
 *   <tr><td>a {@code DOWN} incident has had no message for {@link #REPEAT}<td>a reminder
 *   <tr><td>the leader has seen none of an incident's problems for {@link TroubleAges#QUIET}<td>the resolution
 * </table>
 *
 * <p>A problem that is over leaves its incident at once, so that its return is a new incident.
 */
@NullMarked
final class IncidentRules {
    static final Duration REPEAT = Duration.ofHours(1);

    /** Forty chains behind one dead relay come near jail one after another. */
    static final Duration BATCH = Duration.ofMinutes(2);

    /** Nothing is lost yet, and a certificate expires days after its first message. */
    private static final Duration REPEAT_EXPIRING = Duration.ofHours(12);

    /** Only the chain's record in x/slashing can show that these are over. */
    private static final List<Concern> OF_THE_RECORD =
            List.of(Concern.TOMBSTONED, Concern.JAILED, Concern.JAIL_AHEAD, Concern.LOW_ALLOWANCE);

    private final IncidentBook book;
    private final InstantSource clock;
    private final Function<Map<String, Long>, String> cost;
    private final TroubleAges ages = new TroubleAges();

    /** For how long this member, as the leader, has not seen each subject of an open incident. */
    private final Map<String, Duration> absent = new HashMap<>();

    /** @param cost says how many blocks some chains have missed, each from a height on; may block */
    IncidentRules(IncidentBook book, InstantSource clock, Function<Map<String, Long>, String> cost) {
        this.book = book;
        this.clock = clock;
        this.cost = cost;
    }

    /** @param elapsed the time since the last call */
    void observe(Situation now, Duration elapsed, List<NotifyTarget> targets) {
        if (now.role() != Situation.Role.LEADER) {
            absent.clear();
        }
        if (now.role() == Situation.Role.UNINFORMED) {
            return;
        }
        ages.observe(now, elapsed, clock.millis());
        for (ReportedIncident incident : book.all()) {
            if (!incident.hasEnded() && now.reports(incident.concern())) {
                follow(incident, now, elapsed);
            }
        }
        openDue(now, targets);
        if (now.role() == Situation.Role.LEADER) {
            UpgradeNotices.due(now, book.all(), clock.millis()).forEach(notice -> open(notice, targets));
        }
    }

    private void openDue(Situation now, List<NotifyTarget> targets) {
        Set<String> reported = book.all().stream()
                .flatMap(incident -> incident.open().keySet().stream())
                .collect(Collectors.toCollection(HashSet::new));
        List<Trouble> own = now.troubles().stream()
                .filter(trouble -> now.reports(trouble.concern().word()))
                .toList();
        for (Trouble first : own) {
            Duration patience = first.concern().patience().plus(now.turn());
            if (!reported.contains(first.subject()) && ages.of(first).present().compareTo(patience) >= 0) {
                List<Trouble> together = own.stream()
                        .filter(other -> !reported.contains(other.subject()) && belongsTo(other, first))
                        .toList();
                open(begin(together), targets);
                together.forEach(trouble -> reported.add(trouble.subject()));
            }
        }
    }

    private boolean belongsTo(Trouble other, Trouble first) {
        Duration apart =
                ages.of(other).present().minus(ages.of(first).present()).abs();
        return other.concern() == first.concern()
                || (other.severity() == first.severity() && apart.compareTo(TroubleAges.QUIET) < 0);
    }

    private ReportedIncident begin(List<Trouble> troubles) {
        Map<String, String> subjects = new HashMap<>();
        Map<String, Long> heights = new HashMap<>();
        long beganMs = clock.millis();
        for (Trouble trouble : troubles) {
            subjects.put(trouble.subject(), trouble.chain());
            ages.of(trouble).marks().forEach((chain, height) -> heights.merge(chain, height, Math::min));
            beganMs = Math.min(beganMs, ages.of(trouble).sinceMs());
        }
        Concern concern = troubles.getFirst().concern();
        return new ReportedIncident(
                UUID.randomUUID().toString(),
                0,
                concern.severity(),
                concern.word(),
                beganMs,
                subjects,
                concerns(troubles),
                heights,
                IncidentText.first(troubles, clock.millis()),
                Map.of());
    }

    /** A target that has failed during the whole incident still gets the resolution. */
    private void open(ReportedIncident incident, List<NotifyTarget> targets) {
        Map<String, Long> owed = new HashMap<>();
        targets.forEach(target -> owed.put(target.fingerprint(), 0L));
        book.merge(incident.withDeliveries(owed));
    }

    private void follow(ReportedIncident incident, Situation now, Duration elapsed) {
        // Later than the last message, even if the clock of its sender is ahead.
        long timeMs = Math.max(clock.millis(), incident.message().timeMs() + 1);
        if (incident.concern().equals(UpgradeNotices.CONCERN)) {
            UpgradeNotices.ended(incident, now, timeMs).ifPresent(book::merge);
            return;
        }
        List<Trouble> present = now.troubles().stream()
                .filter(trouble -> incident.open().containsKey(trouble.subject()))
                .toList();
        Map<String, String> open = stillOpen(incident, present, now, elapsed);
        Set<String> told = new HashSet<>(incident.told());
        Message message = incident.message();
        if (open.isEmpty()) {
            String lost = incident.severity() == Verdict.DOWN ? cost.apply(incident.heights()) : "";
            message = IncidentText.resolution(incident, now, lost, timeMs);
        } else if (isNearerToJail(incident, present, timeMs) || isReminderDue(incident, present, now)) {
            told.addAll(concerns(present));
            message = IncidentText.further(incident, present, timeMs);
        }
        if (!open.equals(incident.open()) || !message.equals(incident.message())) {
            book.merge(incident.revised(open, told, message));
        }
    }

    private Map<String, String> stillOpen(
            ReportedIncident incident, List<Trouble> present, Situation now, Duration elapsed) {
        Set<String> seen = present.stream().map(Trouble::subject).collect(Collectors.toSet());
        Map<String, String> open = new HashMap<>(incident.open());
        incident.open().forEach((subject, chain) -> {
            if (seen.contains(subject) || isUnknown(incident, chain, now)) {
                absent.remove(subject);
            } else if (absent.merge(subject, elapsed, Duration::plus).compareTo(TroubleAges.QUIET) >= 0) {
                absent.remove(subject);
                open.remove(subject);
            }
        });
        return open;
    }

    /** The status leaves out what follows from a worse problem, and a new leader has not read every chain yet. */
    private static boolean isUnknown(ReportedIncident incident, String chainId, Situation now) {
        if (now.role() != Situation.Role.LEADER) {
            return true;
        }
        ChainStatus chain = now.chains().get(chainId);
        if (chain == null) {
            return false;
        }
        Predicate<Concern> wasTold = concern -> incident.told().contains(told(concern, chainId));
        if (OF_THE_RECORD.stream().anyMatch(wasTold)) {
            return chain.slashing() == null || chain.slashing().estimated() || now.isDown(chainId);
        }
        boolean unseenBlocks =
                wasTold.test(Concern.MISSING_BLOCKS) && !now.judged().contains(chainId);
        boolean stillPaused = wasTold.test(Concern.OVERDUE) && chain.chainState() == ChainState.PAUSED;
        return now.isDown(chainId) || unseenBlocks || stillPaused;
    }

    private static boolean isNearerToJail(ReportedIncident incident, List<Trouble> present, long timeMs) {
        return timeMs - incident.message().timeMs() >= BATCH.toMillis()
                && present.stream()
                        .anyMatch(trouble -> trouble.concern() == Concern.NEAR_JAIL
                                && !incident.told().contains(told(trouble.concern(), trouble.chain())));
    }

    private boolean isReminderDue(ReportedIncident incident, List<Trouble> present, Situation now) {
        boolean onlyExpiring = present.stream().allMatch(trouble -> trouble.concern() == Concern.EXPIRING);
        return incident.severity() == Verdict.DOWN
                && !present.isEmpty()
                && clock.millis() - incident.message().timeMs()
                        >= (onlyExpiring ? REPEAT_EXPIRING : REPEAT)
                                .plus(now.turn())
                                .toMillis();
    }

    private static Set<String> concerns(List<Trouble> troubles) {
        return troubles.stream()
                .map(trouble -> told(trouble.concern(), trouble.chain()))
                .collect(Collectors.toSet());
    }

    private static String told(Concern concern, String chain) {
        return concern.word() + " " + chain;
    }
}
