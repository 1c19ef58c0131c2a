package io.raftkms.signer.lab.drill;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.AdminRequest;
import io.raftkms.signer.admin.api.ProcessReport;
import io.raftkms.signer.admin.api.TransferRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.Tolerance;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.lab.drill.DrillCommand.DrillLoad;
import io.raftkms.signer.lab.drill.DrillCommand.DrillReport;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Takes leadership away in rounds, and measures each round by the answers that members gave to validator nodes. */
final class FailoverDrill {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /** A member that has just started needs a moment for its first Raft calls. */
    private static final Duration FIRST_CALLS = Duration.ofSeconds(8);

    private static final Duration BY_HAND = Duration.ofMinutes(5);
    private static final Duration USUAL = Duration.ofMinutes(1);
    /**
     * After a recovery, a round goes on until this many votes are signed, so that the requests that waited longest are
     * answered, too.
     */
    private static final int SETTLED = 3;

    private static final Duration SETTLING = Duration.ofSeconds(2);

    private final LocalMembers members;
    private final Settings settings;
    private final Poller poller;
    private final PrintWriter err;
    private final AnswerLog log = new AnswerLog();

    /** The usual gap before the first round. Later rounds may have seen no whole block under one leader. */
    private Duration undisturbed = Duration.ZERO;

    /**
     * @param recover how long a round may take until every member is ready and a vote was signed
     * @param late answers that take longer than this count as late
     */
    record Settings(FailoverKind kind, Duration recover, Duration late) {}

    FailoverDrill(LocalMembers members, Settings settings, Poller poller, PrintWriter err) {
        this.poller = poller;
        this.members = members;
        this.settings = settings;
        this.err = err;
    }

    /**
     * Makes sure that every member is ready and that there are enough members; returns the state of the cluster.
     *
     * @throws CommandException {@code DRILL_REFUSED}
     */
    ClusterReport requireReady() {
        requireEveryMemberReady();
        ClusterReport report = members.status()
                .orElseThrow(() -> new CommandException(MessageCode.DRILL_REFUSED, "no member is reachable anymore"));
        long needed = settings.kind() == FailoverKind.KILL ? 3 : 2;
        if (report.voters().size() < needed) {
            throw new CommandException(
                    MessageCode.DRILL_REFUSED,
                    "a cluster of " + report.voters().size() + " is too small to elect a different leader after a "
                            + settings.kind(),
                    "Run the drill on a cluster of three or more members.");
        }
        if (report.members().stream().filter(ClusterReport.Member::witness).count() + 1
                >= report.voters().size()) {
            throw new CommandException(
                    MessageCode.DRILL_REFUSED,
                    "only one voting member holds the key, so no other member could take over signing",
                    "Add a second member that holds the key: " + Remedy.named("cluster add"));
        }
        Tolerance tolerance = report.assessment().tolerance();
        if (settings.kind() == FailoverKind.KILL
                && !report.tolerance().neededAlways().isEmpty()) {
            throw new CommandException(
                    MessageCode.DRILL_REFUSED,
                    "signing would stop while the leader is down: "
                            + tolerance.tightest().sentence(),
                    "Give another member a key share, or use --kind transfer.");
        }
        return report;
    }

    /** @throws CommandException {@code DRILL_REFUSED} */
    void requireEveryMemberReady() {
        poller.start(FIRST_CALLS, CHECK_INTERVAL)
                .until(() -> members.status()
                        .flatMap(now -> now.assessment().connections().unproven())
                        .isEmpty());
        Optional<String> lacking = members.notReady();
        if (lacking.isPresent()) {
            throw new CommandException(MessageCode.DRILL_REFUSED, lacking.get());
        }
    }

    /** How many votes and proposals were signed in the last minute. */
    long signedLastMinute() {
        check();
        return log.signedSince(now() - USUAL.toNanos());
    }

    /** Waits until this many votes have been signed from now on. */
    boolean awaitSigned(long count, Duration limit) {
        return awaitSigned(now(), count, limit);
    }

    private boolean awaitSigned(long since, long count, Duration limit) {
        Poller.Wait wait = poller.start(limit, CHECK_INTERVAL);
        while (log.signedSince(since) < count && wait.again()) {
            check();
        }
        return log.signedSince(since) >= count;
    }

    /** Waits for the members between rounds, when one may be busy for a moment. */
    private ClusterReport awaitReady() {
        poller.start(settings.recover(), CHECK_INTERVAL)
                .until(() -> members.notReady().isEmpty());
        return requireReady();
    }

    /**
     * Stops after a round from which the cluster does not recover.
     *
     * @param load null if the cluster has a validator node
     */
    DrillReport run(ClusterReport before, int rounds, Instant now, DrillLoad load) throws InterruptedException {
        long lateMillis = settings.late().toMillis();
        DrillBlocks blocks = DrillBlocks.begin(members, load);
        List<DrillReport.Round> done = new ArrayList<>();
        String toDo = null;
        for (int number = 1; number <= rounds && toDo == null; number++) {
            try {
                DrillReport.Round round = round(number);
                done.add(round);
                toDo = round.recoveredMs() == null ? advice() : null;
            } catch (CommandException failed) {
                if (done.isEmpty()) {
                    throw failed;
                }
                toDo = failed.failures().getFirst().detail();
            }
        }
        DrillReport.Load seen = load == null ? null : load.stop();
        boolean good = done.stream().allMatch(DrillReport.Round::passed)
                && (seen == null || seen.lost() == 0 && seen.longestMs() <= lateMillis);
        return new DrillReport(
                "raftkms-drill/1",
                now.toString(),
                before.clusterId(),
                before.members().stream().map(ClusterReport.Member::name).toList(),
                settings.kind().toString(),
                rounds,
                lateMillis,
                done,
                blocks.count(poller, this::say),
                seen,
                toDo != null ? DrillReport.NOT_RECOVERED : good ? DrillReport.HELD : DrillReport.LATE,
                toDo);
    }

    DrillReport.Round round(int number) {
        ClusterReport before = number == 1 ? requireReady() : awaitReady();
        check();
        long now = now();
        Duration usual = log.usualGap(now - USUAL.toNanos(), now);
        if (number == 1) {
            undisturbed = usual;
        }
        say("round " + number + ": " + settings.kind() + " of " + before.leader());
        long began = now();
        boolean byHand = !trigger(before);
        return watch(number, before, byHand ? awaitByHand(before) : began, usual, byHand);
    }

    /**
     * Takes leadership away. If the leader is on another host, a member here passes the command on.
     *
     * @return false if only a person on the leader's host can do it
     */
    private boolean trigger(ClusterReport before) {
        Optional<AdminClient> leader = members.client(before.leader());
        if (leader.isEmpty() && settings.kind() == FailoverKind.KILL) {
            return false;
        }
        AdminClient asked = leader.or(() -> members.client(before.self())).orElseThrow();
        try {
            switch (settings.kind()) {
                case TRANSFER -> asked.call(AdminRoute.TRANSFER, new TransferRequest(null));
                case STEP_DOWN -> asked.call(AdminRoute.STEP_DOWN, new AdminRequest());
                case KILL -> kill(asked.get(AdminRoute.PROCESS));
            }
            return true;
        } catch (CommandException failed) {
            if (leader.isEmpty() && failed.failures().getFirst().code() == MessageCode.NOT_THE_LEADER) {
                return false;
            }
            throw failed;
        }
    }

    /**
     * Kills only the process that the member reported. The member may run in a container with process ids of its own,
     * so its id can belong to another process here.
     */
    private static void kill(ProcessReport named) {
        ProcessHandle process = OwnProgram.startOf(named.pid())
                .filter(start -> start.equals(named.start()))
                .flatMap(_ -> ProcessHandle.of(named.pid()))
                .orElseThrow(() -> new CommandException(
                        MessageCode.DRILL_REFUSED,
                        "member " + named.member() + " is not visible as process " + named.pid()
                                + " on this host; it runs in a container or as a different user",
                        "Run the drill in the member's container or as the member's user, or use --kind step-down."));
        if (process.pid() == ProcessHandle.current().pid()) {
            throw new CommandException(
                    MessageCode.DRILL_REFUSED, "member " + named.member() + " runs in the same process as the drill");
        }
        if (!process.destroyForcibly()) {
            throw new CommandException(
                    MessageCode.DRILL_REFUSED,
                    "process " + named.pid() + " of member " + named.member() + " cannot be killed by this user",
                    "Run the drill as the member's user or as root.");
        }
    }

    /** Waits until a person has taken leadership away; returns when the leader was last seen leading. */
    private long awaitByHand(ClusterReport before) {
        say(before.leader() + " is the leader and runs on another host. Run this command on that host within "
                + BY_HAND.toMinutes() + " minutes:");
        say("  " + settings.kind().commandFor("raftkms.toml"));
        Poller.Wait wait = poller.start(BY_HAND, CHECK_INTERVAL);
        long seen = now();
        do {
            long asked = now();
            check();
            Optional<ClusterReport> report = members.status();
            if (report.isEmpty()
                    || report.get().leader() == null
                    || report.get().term() != before.term()) {
                return seen;
            }
            seen = asked;
        } while (wait.again());
        throw new CommandException(
                MessageCode.DRILL_NOT_DONE,
                before.leader() + " is still the leader after " + BY_HAND.toMinutes() + " minutes");
    }

    private DrillReport.Round watch(int number, ClusterReport before, long began, Duration usual, boolean byHand) {
        boolean watched = true;
        Long recovered = null;
        String leader = null;
        long ledSince = began;
        Poller.Wait wait = new Poller.Wait(poller, began, settings.recover(), CHECK_INTERVAL);
        while (recovered == null && !wait.isOver()) {
            check();
            Optional<ClusterReport> status = members.status();
            watched &= leader != null || status.isPresent();
            Optional<ClusterReport> report =
                    status.filter(seen -> seen.leader() != null && seen.term() != before.term());
            if (leader == null && report.isPresent()) {
                leader = report.get().leader();
                ledSince = now();
                say(leader + " is the leader; waiting for all members to be ready");
            }
            if (leader != null
                    && log.signedSince(ledSince) > 0
                    && members.notReady().isEmpty()) {
                recovered = wait.elapsed().toMillis();
                leader = report.map(ClusterReport::leader).orElse(leader);
            } else {
                poller.pause(CHECK_INTERVAL);
            }
        }
        awaitSigned(ledSince, SETTLED, SETTLING);
        // While no member on this host runs, only the other members see the election.
        Optional<Long> polled = watched && leader != null ? Optional.of(ledSince) : Optional.empty();
        Long leaderAfter = log.leaderAfter(before.leader(), before.term())
                .or(() -> polled)
                .map(nanos -> Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - began)))
                .orElse(null);
        return result(number, before.leader(), leader, byHand, leaderAfter, recovered, usual, began);
    }

    private DrillReport.Round result(
            int number,
            String from,
            String to,
            boolean byHand,
            Long leaderAfter,
            Long recovered,
            Duration usual,
            long began) {
        List<AnswerLog.Seen> since = log.since(began);
        return new DrillReport.Round(
                number,
                from,
                to,
                byHand,
                leaderAfter,
                log.pauseMs(began, undisturbed),
                log.longestGap(began, now()).toMillis(),
                usual.toMillis(),
                since.stream()
                        .filter(AnswerLog.Seen::signed)
                        .mapToLong(one -> one.took().toMillis())
                        .max()
                        .orElse(0),
                since.stream()
                        .filter(one -> one.signed() && one.took().compareTo(settings.late()) > 0)
                        .count(),
                since.stream().filter(one -> !one.signed()).count(),
                recovered);
    }

    /** Why the cluster has not recovered, and what to do about it. */
    String advice() {
        return members.notReady()
                .map(lacking -> lacking
                        + (settings.kind() == FailoverKind.KILL
                                ? "; the service manager should have restarted the killed member. Check"
                                        + " that member's host, and start the member with systemctl start raftkms or "
                                        + Remedy.named("start")
                                : "; check the members' logs and " + Remedy.named("status")))
                .orElse("all members are ready now; check that the validator node is requesting votes");
    }

    private void check() {
        members.answers().ifPresent(report -> log.add(report, now()));
    }

    private long now() {
        return poller.nanoTime().getAsLong();
    }

    private void say(String line) {
        err.println(line);
        err.flush();
    }

    /** How a drill takes leadership away. */
    enum FailoverKind {
        /** Leadership is handed to another member while the leader goes on serving. */
        TRANSFER("transfer", "transfer leadership to another member, as in planned maintenance"),
        /** The leader steps down without naming a successor, so there is an election. */
        STEP_DOWN("step-down", "make the leader step down, which triggers an election while all members keep running"),
        /** The leader's process is killed. */
        KILL("kill", "kill the leader with SIGKILL; the service manager must restart it");

        private final String word;
        private final String meaning;

        FailoverKind(String word, String meaning) {
            this.word = word;
            this.meaning = meaning;
        }

        static Optional<FailoverKind> named(String word) {
            return Arrays.stream(values())
                    .filter(kind -> kind.word.equals(word))
                    .findFirst();
        }

        static String words() {
            return Arrays.stream(values()).map(FailoverKind::toString).collect(Collectors.joining(", "));
        }

        /** What the drill does, phrased as an instruction to a person. */
        String meaning() {
            return meaning;
        }

        /** The command that does the same on the leader's own host. */
        String commandFor(String configuration) {
            return switch (this) {
                case TRANSFER ->
                    Remedy.run("cluster transfer").at(configuration).toString();
                case STEP_DOWN ->
                    Remedy.run("drill failover")
                            .with("--kind", "step-down", "--rounds", 1)
                            .at(configuration)
                            .toString();
                case KILL -> "systemctl kill --signal=KILL raftkms      (or kill -9 the member's process)";
            };
        }

        @Override
        public String toString() {
            return word;
        }
    }
}
