package io.raftkms.signer.lab.drill;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AnswersReport;
import io.raftkms.signer.admin.api.SiteRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.SiteLoss;
import io.raftkms.signer.lab.drill.DrillCommand.DrillReport;
import io.raftkms.signer.operator.text.Table;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Takes a site away once, and measures that by the answers that members gave to validator nodes. It only begins the
 * drill and watches: the members of the site come back by their own timer, whatever becomes of this process.
 */
final class SiteDrill {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);
    private static final Duration USUAL = Duration.ofMinutes(1);

    /** While members are silent each report takes up to a second, so the leader is watched alone for this long. */
    private static final Duration ELECTION = Duration.ofSeconds(3);

    /** A member keeps only its latest answers, so they are collected this often. */
    private static final Duration COLLECT_INTERVAL = Duration.ofMillis(500);

    private final LocalMembers members;
    private final String site;
    private final List<String> away;
    private final AdminClient asked;
    private final Poller poller;
    private final Consumer<String> say;
    private final AnswerLog log = new AnswerLog();
    private final Set<String> told = new HashSet<>();

    /**
     * The result of a site drill. The JSON form is stable: fields may be added, but never changed or removed.
     *
     * @param schema always {@code raftkms-drill-site/1}
     * @param startedAt RFC 3339
     * @param silentMembers the members of the site
     * @param lateMs an answer that took longer counts as late, and so does a gap this much longer than the usual pause
     * @param load what the drill's own validator node measured; null if the operator's validator nodes were the load
     * @param verdict {@code held}, {@code late}, {@code stopped} (nothing was signed while the site was away) or
     *     {@code not recovered}
     * @param toDo what the operator should do now, null if nothing
     */
    record SiteReport(
            String schema,
            String startedAt,
            String clusterId,
            String site,
            List<String> silentMembers,
            long seconds,
            long lateMs,
            Outage outage,
            List<DrillBlocks.Count> blocks,
            DrillReport.Load load,
            String verdict,
            String toDo) {
        static final String STOPPED = "stopped";

        void print(PrintWriter out) {
            Table table = new Table(
                    "%-12s %-20s %9s %8s %7s %8s %10s %6s %5s %10s %10s",
                    "SITE",
                    "LEADER",
                    "LEADER MS",
                    "PAUSE MS",
                    "GAP MS",
                    "USUAL MS",
                    "ANSWER MS",
                    "SIGNED",
                    "LATE",
                    "UNANSWERED",
                    "READY MS");
            table.row(
                    site,
                    outage.from() + " -> " + (outage.to() == null ? "?" : outage.to()),
                    outage.leaderAfterMs(),
                    outage.pauseMs(),
                    outage.gapMs(),
                    outage.usualPauseMs(),
                    outage.longestAnswerMs(),
                    outage.signedWhileAway(),
                    outage.late(),
                    outage.unanswered(),
                    outage.recoveredMs());
            table.print(out);
            blocks.forEach(count -> out.println(count.line()));
            if (load != null) {
                out.println(load.line());
            }
            out.println(
                    switch (verdict) {
                        case DrillReport.HELD ->
                            "HELD: votes were signed without site " + site + ", and none was late.";
                        case DrillReport.LATE ->
                            "LATE: votes were signed without site " + site + ", but the node waited more than " + lateMs
                                    + " ms or had to retry.";
                        case STOPPED -> "STOPPED: nothing was signed while site " + site + " was disconnected.";
                        default -> "NOT RECOVERED: the drill is over, but the cluster has not fully recovered.";
                    });
            if (toDo != null) {
                out.println("To do: " + toDo);
            }
        }
    }

    /**
     * What was measured from the beginning of the silence until the cluster was whole again.
     *
     * @param from the leader before
     * @param to the leader without the site; null if there was none
     * @param leaderAfterMs time until a member outside the site led; null if the leader was outside, or none was seen
     * @param pauseMs longest time that a node waited for a signature; null if that was not seen
     * @param gapMs longest time without a signature
     * @param usualPauseMs the same in the minute before
     * @param longestAnswerMs longest time from a complete request to its signature
     * @param signedWhileAway signatures that the other sites handed out during the silence
     * @param late number of answers that took longer than the limit
     * @param unanswered number of requests that got no answer on their link, without those that the silence swallowed
     * @param recoveredMs time from the end of the silence until every member was ready and a vote was signed; null if
     *     that took longer than allowed
     */
    record Outage(
            String from,
            String to,
            Long leaderAfterMs,
            Long pauseMs,
            long gapMs,
            long usualPauseMs,
            long longestAnswerMs,
            long signedWhileAway,
            long late,
            long unanswered,
            Long recoveredMs) {
        /** No member sees a request that goes to a silent one, so the gap counts, too. */
        String verdict(long lateMs) {
            if (recoveredMs == null) {
                return DrillReport.NOT_RECOVERED;
            }
            if (signedWhileAway == 0) {
                return SiteReport.STOPPED;
            }
            return late == 0 && unanswered == 0 && gapMs - usualPauseMs <= lateMs ? DrillReport.HELD : DrillReport.LATE;
        }
    }

    /**
     * Chooses the member that begins and watches the drill.
     *
     * @param say tells the operator what happens
     * @throws CommandException {@code DRILL_REFUSED}
     */
    SiteDrill(LocalMembers members, ClusterReport before, String site, Poller poller, Consumer<String> say) {
        this.poller = poller;
        this.members = members;
        this.site = site;
        this.say = say;
        this.away = SiteLoss.membersToTakeAway(before, site);
        List<String> outside = before.members().stream()
                .filter(one -> !away.contains(one.name())
                        && !one.witness()
                        && !one.role().equals("listener"))
                .map(ClusterReport.Member::name)
                .toList();
        this.asked = outside.stream()
                .flatMap(name -> members.client(name).stream())
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        MessageCode.DRILL_REFUSED,
                        "the drill must run on a member that holds the key and is outside site " + site
                                + "; this host has no such member",
                        "Run the drill on " + String.join(" or ", outside)));
    }

    /** The names of the members of the site. */
    List<String> away() {
        return away;
    }

    /**
     * Begins the silence and watches until the cluster is whole again.
     *
     * @param recover how long that may take after the silence
     * @param late answers that take longer count as late
     * @throws CommandException {@code DRILL_REFUSED} if a member does not take part
     */
    Outage run(Duration length, Duration recover, Duration late) {
        collect();
        long now = now();
        Duration usual = log.usualGap(now - USUAL.toNanos(), now);
        String from = leader().orElse(null);

        long asking = now();
        asked.call(AdminRoute.DRILL_SITE, new SiteRequest(site, length.toSeconds()));
        long began = now() + SiteLoss.LEAD.toNanos();
        // The members began at some moment during the call: until here they are certainly silent.
        Poller.Wait silence = new Poller.Wait(poller, asking, SiteLoss.LEAD.plus(length), CHECK_INTERVAL);
        long ends = asking + silence.limit().toNanos();
        say.accept("site " + site + " is disconnected for " + length.toSeconds()
                + " s, and reconnects even if this command exits. To reconnect a member earlier, restart that"
                + " member");

        String to = null;
        Long leaderAfter = null;
        Set<String> seenSilent = new HashSet<>();
        do {
            Optional<String> leader = leader().filter(name -> !away.contains(name));
            if (to == null && leader.isPresent() && !leader.get().equals(from)) {
                leaderAfter = Math.max(0, millisSince(began));
                say.accept(leader.get() + " became the leader after " + leaderAfter + " ms");
            }
            to = leader.orElse(to);
            if (to == null && now() - began < ELECTION.toNanos()) {
                poller.pause(CHECK_INTERVAL);
            } else {
                poller.pause(to == null ? CHECK_INTERVAL : COLLECT_INTERVAL);
                List<String> silent = collect();
                if (!silence.isOver()) {
                    tellChanges(silent, seenSilent);
                }
                seenSilent.addAll(silent);
            }
        } while (!silence.isOver());
        seenSilent.addAll(collect());
        List<String> answered =
                away.stream().filter(name -> !seenSilent.contains(name)).toList();
        if (!answered.isEmpty()) {
            throw new CommandException(
                    MessageCode.DRILL_REFUSED,
                    "member " + String.join(", ", answered) + " did not disconnect, so the drill is not valid",
                    "Check the log of the member on this host, and start the drill again.");
        }
        // Counted before the silent members report again: what they answered did not reach the node.
        long signedWhileAway = log.signedSince(began + SiteLoss.LEAD.toNanos()) - log.signedSince(ends);

        say.accept("the time is up; waiting for " + String.join(", ", away));
        Long recovered = awaitRecovery(ends, recover);
        List<AnswerLog.Seen> since = log.since(asking);
        List<Duration> signed = since.stream()
                .filter(AnswerLog.Seen::signed)
                .map(AnswerLog.Seen::took)
                .toList();
        return new Outage(
                from,
                to,
                leaderAfter,
                log.pauseMs(asking, usual),
                log.longestGap(asking, now()).toMillis(),
                usual.toMillis(),
                signed.stream().mapToLong(Duration::toMillis).max().orElse(0),
                signedWhileAway,
                signed.stream().filter(took -> took.compareTo(late) > 0).count(),
                since.size() - signed.size(),
                recovered);
    }

    /** Says once for each member that it has failed meanwhile, or has come back early. */
    private void tellChanges(List<String> silent, Set<String> seenSilent) {
        for (String name : silent) {
            if (!away.contains(name) && told.add(name)) {
                say.accept(
                        "member " + name + " is also unreachable; if signing has stopped, end the drill by restarting "
                                + String.join(", ", away));
            }
        }
        for (String name : away) {
            if (seenSilent.contains(name) && !silent.contains(name) && told.add(name)) {
                say.accept("member " + name + " reconnected early; this happens when a member restarts");
            }
        }
    }

    /** Milliseconds from the end of the silence until the cluster was whole; null if it was not within the limit. */
    private Long awaitRecovery(long ended, Duration limit) {
        Poller.Wait wait = new Poller.Wait(poller, ended, limit, CHECK_INTERVAL);
        do {
            collect();
            if (log.signedSince(ended) > 0 && members.notReady().isEmpty()) {
                long took = millisSince(ended);
                collect();
                return took;
            }
        } while (wait.again());
        return null;
    }

    private Optional<String> leader() {
        return Optional.ofNullable(asked.get(AdminRoute.DRILL_LEADER).leader());
    }

    /** Adds the latest answers to the log; returns the members that did not report. */
    private List<String> collect() {
        AnswersReport report = asked.get(AdminRoute.ANSWERS);
        log.add(report, now());
        return report.members().stream()
                .filter(one -> one.start() == null)
                .map(AnswersReport.Member::name)
                .toList();
    }

    private long millisSince(long began) {
        return Duration.ofNanos(now() - began).toMillis();
    }

    private long now() {
        return poller.nanoTime().getAsLong();
    }
}
