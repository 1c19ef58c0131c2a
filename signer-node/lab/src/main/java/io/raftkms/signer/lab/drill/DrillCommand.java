package io.raftkms.signer.lab.drill;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.SiteLoss;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.lab.bench.NodeCommand;
import io.raftkms.signer.lab.bench.ThrowAwayKeyOption;
import io.raftkms.signer.lab.drill.DrillCommand.DrillFailoverCommand;
import io.raftkms.signer.lab.drill.DrillCommand.DrillSiteCommand;
import io.raftkms.signer.lab.drill.FailoverDrill.FailoverKind;
import io.raftkms.signer.lab.drill.SiteDrill.Outage;
import io.raftkms.signer.lab.drill.SiteDrill.SiteReport;
import io.raftkms.signer.operator.connection.StartWait;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.text.Table;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.simulator.ChainDriver;
import io.raftkms.signer.simulator.ChainReport;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms drill}. */
@Command(
        name = "drill",
        description = "Rehearse failures on a live cluster.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {DrillFailoverCommand.class, DrillSiteCommand.class})
public final class DrillCommand extends CommandGroup {
    /** What drills share: their options, the check that there is something to measure, and the report file. */
    abstract static class LiveDrill extends NodeCommand {
        private static final long MOST_RECOVER_SECONDS = 1_000_000;
        private static final Duration LOAD_START = Duration.ofSeconds(30);
        private static final int LOAD_SIGNED = 20;
        private static final DateTimeFormatter IN_NAME =
                DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

        @Mixin
        ConfigurationOption config;

        @Option(
                names = "--recover-within",
                paramLabel = "SECONDS",
                description = "Wait this long after a failure for every member to become ready (default: 120).")
        long recoverSeconds = 120;

        @Option(
                names = "--late",
                paramLabel = "MS",
                description = "Count a response as late if it takes longer than this (default: 1000).")
        long lateMillis = 1000;

        @Option(
                names = "--load",
                paramLabel = "ADDRESS",
                description = "Simulate a node that requests 20 signatures per second. The simulated node listens on"
                        + " ADDRESS. Take this address from a [[validator]] table in raftkms.toml. Use this only if"
                        + " no validator uses the cluster yet. Requires --chain-id.")
        String address;

        @Option(
                names = "--chain-id",
                paramLabel = "ID",
                description = "Set the chain for which --load requests signatures.")
        String chainId;

        @Mixin
        ThrowAwayKeyOption throwAway;

        @Option(names = "--yes", description = "Start without asking for confirmation.")
        boolean yes;

        @Option(
                names = "--report",
                paramLabel = "FILE",
                description =
                        "Write the JSON report to this file (default: raftkms-drill-TIME.json in the current directory).")
        Path reportFile;

        @Mixin
        ResultOption result;

        LiveDrill(Environment environment) {
            super(environment);
        }

        /** Checks the shared options, and returns the file for the report. */
        final Path prepare(Instant now) {
            require(
                    recoverSeconds >= 1 && recoverSeconds <= MOST_RECOVER_SECONDS,
                    "--recover-within must be from 1 to " + MOST_RECOVER_SECONDS);
            require(lateMillis >= 1, "--late must be at least 1");
            Path file = environment.path(
                    reportFile == null ? Path.of("raftkms-drill-" + IN_NAME.format(now) + ".json") : reportFile);
            requireWritable(file);
            return file;
        }

        /** Checked before the drill, so that its report is not lost afterwards. */
        private static void requireWritable(Path file) {
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new CommandException(MessageCode.FILE_EXISTS, "the report file " + file + " already exists.");
            }
            Path directory = file.getParent();
            if (!Files.isWritable(directory)) {
                throw new CommandException(
                        MessageCode.FILE_NOT_WRITTEN,
                        "cannot write the report " + file + ": " + directory + " is not writable");
            }
        }

        /** The validator node of {@code --load}; null if the cluster has one. */
        SimulatedValidator node() {
            if (address == null) {
                return null;
            }
            require(chainId != null, "--load needs --chain-id");
            throwAway.requireGivenOrTerminal();
            NodeSettings settings = NodeSettings.defaults("drill", listenAddress("--load", address), chainId);
            return new SimulatedValidator(settings, Observer.none(), environment.random(), environment.clock());
        }

        final LocalMembers localMembers(Configuration configuration) {
            return StartWait.of(configuration, environment.poller(), err()).call(() -> new LocalMembers(configuration));
        }

        final FailoverDrill drill(LocalMembers members, FailoverKind kind) {
            return new FailoverDrill(
                    members,
                    new FailoverDrill.Settings(kind, Duration.ofSeconds(recoverSeconds), Duration.ofMillis(lateMillis)),
                    environment.poller(),
                    err());
        }

        /** @param load null if the cluster has a validator node */
        static void requireVotes(DrillLoad load, FailoverDrill drill) {
            if (load == null && drill.signedLastMinute() == 0) {
                throw new CommandException(
                        MessageCode.DRILL_REFUSED,
                        "no vote was signed in the last minute, so the drill has nothing to measure",
                        "Start the validator node. With a throw-away key, you can simulate a node"
                                + " instead: add --load and --chain-id.");
            }
        }

        /** Says what will happen, and asks for confirmation unless an option gives it. */
        final void confirm(ClusterReport before, LocalMembers members, String... plan) {
            say("Cluster " + before.clusterId() + " has " + before.members().size() + " members, and " + before.leader()
                    + " is the leader. Members on this host: " + String.join(", ", members.names()) + ".");
            List.of(plan).forEach(this::say);
            if (!yes) {
                new TerminalQuestion(MessageCode.DRILL_NOT_CONFIRMED, "--yes")
                        .require("drill", "Type \"drill\" to begin: ", "\"drill\"");
            }
        }

        /** Starts the drill's own validator node, if it has one. */
        final void begin(DrillLoad load, LocalMembers members, FailoverDrill drill)
                throws IOException, InterruptedException {
            if (load == null) {
                return;
            }
            awaitSigners(List.of(load.node), List.of(address));
            byte[] publicKey = load.node.publicKey().bytes().toByteArray();
            throwAway.confirm(
                    "The drill requests signatures on chain " + chainId
                            + " for consecutive heights above the high-water mark.",
                    publicKey);
            long height = members.ledger().map(LedgerReport::keys).orElse(List.of()).stream()
                    .filter(one -> one.chainId().equals(chainId))
                    .mapToLong(one -> one.mark().height() + 1)
                    .max()
                    .orElseThrow(() ->
                            new CommandException(MessageCode.DRILL_REFUSED, "no key is enrolled on chain " + chainId));
            load.start(height);
            if (!drill.awaitSigned(LOAD_SIGNED, LOAD_START)) {
                throw new CommandException(
                        MessageCode.DRILL_REFUSED,
                        "the simulated node received fewer than " + LOAD_SIGNED + " signatures within "
                                + LOAD_START.toSeconds() + " s");
            }
        }

        static void write(Path file, Object report) {
            try {
                Files.write(file, AdminJson.bytes(report), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            } catch (IOException e) {
                throw new CommandException(
                        MessageCode.FILE_NOT_WRITTEN,
                        "cannot write the report " + file + ": " + Text.reason(e) + "\n" + AdminJson.text(report),
                        e);
            }
        }
    }

    /** {@code raftkms drill failover}. */
    @Command(
            name = "failover",
            description = {
                "Force a failover and measure the effect on validator nodes.",
                "The drill shows its plan and asks for confirmation. Before each failover, every member must be"
                        + " running and ready. The drill stops if the cluster does not recover from a failover.",
                "The drill cannot kill a leader on another host. Instead, it prints a command, and"
                        + " waits until you run that command on the leader's host.",
                "In the table, PAUSE MS is the longest time that a node waited for a signature."
                        + " GAP MS is the longest time between two signatures during a round, and USUAL MS the"
                        + " longest under one leader in the minute before it."
                        + " ANSWER MS is the longest time from a request to its"
                        + " signature. READY MS is the time until all members were ready and the new leader had signed."
                        + " If a killed member had the node's connection, PAUSE MS is estimated from the gap.",
                "For each chain with RPC, the drill also counts the missed blocks."
            },
            exitCodeList = {
                ExitHelp.OK + "the cluster recovered from every round, and no vote was late",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "the report file already exists, or cannot be written",
                ExitHelp.NOT_RUNNING,
                ExitHelp.REFUSED
                        + "a member is down or not ready, no node is requesting votes, or the drill was not confirmed",
                ExitHelp.FOUND + "the cluster recovered from every round, but votes were late, unanswered or lost",
                ExitHelp.NO_LEADER
                        + "the cluster did not recover, or the printed command was not run on the leader's host"
            })
    static final class DrillFailoverCommand extends LiveDrill {
        private static final int MOST_ROUNDS = 1000;

        @Option(
                names = "--kind",
                paramLabel = "KIND",
                description = "Choose the kind of failover: transfer (hand over leadership), step-down (force an"
                        + " election) or kill (send SIGKILL to the leader). Default: transfer. After a kill, the"
                        + " service manager must restart the member.")
        private String kindWord = FailoverKind.TRANSFER.toString();

        @Option(names = "--rounds", paramLabel = "N", description = "Force this many failovers (default: 3).")
        private int rounds = 3;

        DrillFailoverCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws IOException, InterruptedException {
            require(rounds >= 1 && rounds <= MOST_ROUNDS, "--rounds must be from 1 to " + MOST_ROUNDS);
            FailoverKind kind = FailoverKind.named(kindWord)
                    .orElseThrow(() -> usage("--kind must be one of " + FailoverKind.words() + ", not " + kindWord));
            Instant now = environment.clock().instant();
            Path file = prepare(now);
            Configuration configuration = config.configuration();
            SimulatedValidator node = node();
            try (LocalMembers members = localMembers(configuration);
                    DrillLoad load = node == null ? null : new DrillLoad(node, chainId, environment.clock())) {
                FailoverDrill drill = drill(members, kind);
                ClusterReport before = drill.requireReady();
                requireVotes(load, drill);
                confirm(
                        before,
                        members,
                        "Rounds: " + rounds + ". In each round, the drill will " + kind.meaning() + ".",
                        "After each round, the drill waits up to " + recoverSeconds
                                + " s for all members to be ready. The report is written to " + file + ".");
                begin(load, members, drill);
                DrillReport report = drill.run(before, rounds, now, load);
                write(file, report);
                result.print(report, out -> {
                    report.print(out);
                    out.println("report: " + file);
                });
                return exitCode(report);
            }
        }

        private int exitCode(DrillReport report) {
            if (report.verdict().equals(DrillReport.NOT_RECOVERED)) {
                throw new CommandException(
                        MessageCode.DRILL_NOT_RECOVERED,
                        "the cluster did not recover within " + recoverSeconds + " s after round "
                                + report.rounds().size() + " of " + rounds,
                        report.toDo());
            }
            return (report.verdict().equals(DrillReport.HELD) ? ExitCode.OK : ExitCode.FOUND).code();
        }
    }

    /** {@code raftkms drill site}. */
    @Command(
            name = "site",
            description = {
                "Disconnect a site and measure the effect on validator nodes.",
                "The members of the site stop responding, as if their network had failed. They reconnect"
                        + " automatically when the time is up, even if this command exits.",
                "Run this command on a member in one of the sites that stay connected. That member"
                        + " must hold the key. The drill shows its plan and asks for confirmation. Every member"
                        + " must be running and ready. The members that stay connected must form a majority."
                        + " They must also hold the key or enough key shares.",
                "In the table, PAUSE MS is the longest time that a node waited for a signature. For each chain with RPC,"
                        + " the drill also counts the missed blocks."
            },
            exitCodeList = {
                ExitHelp.OK + "votes were signed while the site was disconnected, and none was late",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "the report file already exists, or cannot be written",
                ExitHelp.NOT_RUNNING,
                ExitHelp.REFUSED
                        + "a member is down or not ready, the remaining members could not sign, another"
                        + " drill is running, no node is requesting votes, or the drill was not confirmed",
                ExitHelp.FOUND + "the site is back, but votes were late or were not signed during the drill",
                ExitHelp.NO_LEADER + "the cluster did not fully recover in time"
            })
    static final class DrillSiteCommand extends LiveDrill {
        @Parameters(paramLabel = "SITE", description = "The name of the site, as set in [[cluster.member]].")
        private String site;

        @Option(
                names = "--for",
                required = true,
                paramLabel = "SECONDS",
                description = "Disconnect the site for this many seconds, from 5 to 600.")
        private long seconds;

        DrillSiteCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws IOException, InterruptedException {
            require(
                    seconds >= SiteLoss.FEWEST_SECONDS && seconds <= SiteLoss.MOST_SECONDS,
                    "--for must be from " + SiteLoss.FEWEST_SECONDS + " to " + SiteLoss.MOST_SECONDS);
            Instant now = environment.clock().instant();
            Path file = prepare(now);
            Configuration configuration = config.configuration();
            SimulatedValidator node = node();
            try (LocalMembers members = localMembers(configuration);
                    DrillLoad load = node == null ? null : new DrillLoad(node, chainId, environment.clock())) {
                ClusterReport before = members.status()
                        .orElseThrow(() ->
                                new CommandException(MessageCode.DRILL_REFUSED, "no member is reachable anymore"));
                SiteDrill drill = new SiteDrill(members, before, site, environment.poller(), this::say);
                FailoverDrill checks = drill(members, FailoverKind.TRANSFER);
                checks.requireEveryMemberReady();
                requireVotes(load, checks);
                confirm(
                        before,
                        members,
                        "The drill will disconnect site " + site + " for " + seconds + " s. Its members are: "
                                + String.join(", ", drill.away())
                                + ". If another member fails during that time, signing may stop until the"
                                + " site is back.",
                        "Afterward, the drill waits up to " + recoverSeconds
                                + " s for all members to be ready. The report is written to " + file + ".");
                begin(load, members, checks);
                DrillBlocks blocks = DrillBlocks.begin(members, load);
                Outage outage = drill.run(
                        Duration.ofSeconds(seconds), Duration.ofSeconds(recoverSeconds), Duration.ofMillis(lateMillis));
                DrillReport.Load seen = load == null ? null : load.stop();
                String verdict = outage.verdict(lateMillis);
                boolean loadWasLate = seen != null && (seen.lost() > 0 || seen.longestMs() > lateMillis);
                SiteReport report = new SiteReport(
                        "raftkms-drill-site/1",
                        now.toString(),
                        before.clusterId(),
                        site,
                        drill.away(),
                        seconds,
                        lateMillis,
                        outage,
                        blocks.count(environment.poller(), this::say),
                        seen,
                        loadWasLate && verdict.equals(DrillReport.HELD) ? DrillReport.LATE : verdict,
                        switch (verdict) {
                            case DrillReport.NOT_RECOVERED -> checks.advice();
                            case SiteReport.STOPPED ->
                                "check that the members in the other sites can reach the validator node."
                                        + " If the node sends few requests or has a long signer timeout, use a"
                                        + " longer --for";
                            default -> null;
                        });
                write(file, report);
                result.print(report, out -> {
                    report.print(out);
                    out.println("report: " + file);
                });
                if (verdict.equals(DrillReport.NOT_RECOVERED)) {
                    throw new CommandException(
                            MessageCode.DRILL_NOT_RECOVERED,
                            recoverSeconds + " s after the drill on site " + site
                                    + " ended, the cluster had still not recovered",
                            report.toDo());
                }
                return (report.verdict().equals(DrillReport.HELD) ? ExitCode.OK : ExitCode.FOUND).code();
            }
        }
    }

    /** Requests signatures as a validator node, for drills on clusters that no validator uses yet. */
    static final class DrillLoad implements AutoCloseable {
        private static final double SIGNATURES_PER_SECOND = 20;

        private final SimulatedValidator node;
        private final ChainDriver driver;
        private final String chainId;
        private final CompletableFuture<ChainReport> report = new CompletableFuture<>();
        private long firstHeight;

        DrillLoad(SimulatedValidator node, String chainId, Clock clock) {
            this.node = node;
            this.chainId = chainId;
            this.driver =
                    new ChainDriver(node, ChainDriver.Pace.perSecond(SIGNATURES_PER_SECOND), ByteString.EMPTY, clock);
        }

        String chainId() {
            return chainId;
        }

        /** Asks for signatures from this height on, until stopped. */
        void start(long height) {
            firstHeight = height;
            DaemonThreads.start("drill load", this::run);
        }

        private void run() {
            try {
                report.complete(driver.run(firstHeight, Long.MAX_VALUE - firstHeight, _ -> {}));
            } catch (InterruptedException | RuntimeException failed) {
                report.completeExceptionally(failed);
            }
        }

        /** Stops after the current height. */
        DrillReport.Load stop() throws InterruptedException {
            driver.stop();
            try {
                ChainReport run = report.get();
                return new DrillReport.Load(
                        chainId,
                        firstHeight,
                        run.signed(),
                        run.lost().size(),
                        run.latency(1).toMillis());
            } catch (ExecutionException defect) {
                throw new IllegalStateException(defect.getCause());
            }
        }

        @Override
        public void close() throws IOException {
            driver.stop();
            node.close();
        }
    }

    /**
     * The result of a drill. The JSON form is stable: fields may be added, but never changed or removed.
     *
     * @param schema always {@code raftkms-drill/1}
     * @param startedAt RFC 3339
     * @param kind transfer, step-down or kill
     * @param lateMs answers that took longer than this count as late
     * @param load what the drill's own validator node measured; null if the operator's validator nodes were the load
     * @param verdict {@code held}, {@code late} (votes were late, unanswered or lost) or {@code not recovered}
     * @param toDo what the operator should do now, null if nothing
     */
    public record DrillReport(
            String schema,
            String startedAt,
            String clusterId,
            List<String> members,
            String kind,
            int roundsAsked,
            long lateMs,
            List<Round> rounds,
            List<DrillBlocks.Count> blocks,
            Load load,
            String verdict,
            String toDo) {
        static final String HELD = "held";
        static final String LATE = "late";
        static final String NOT_RECOVERED = "not recovered";

        /**
         * One round.
         *
         * @param from the leader before the round
         * @param to the leader after the round, null if none was seen
         * @param byHand whether a person took leadership away, because the leader was on another host
         * @param leaderAfterMs time until another member heard a new leader; null if that was not seen
         * @param pauseMs longest time that a node waited for a signature; null if that was not seen
         * @param gapMs longest time without a signature during the round
         * @param usualPauseMs longest time without a signature in the minute before; {@code gapMs} includes such pauses of
         *     the chain
         * @param longestAnswerMs longest time from a complete request to its signature during the round
         * @param late number of answers that took longer than the limit
         * @param unanswered number of requests that got no answer on their link; the node asks again
         * @param recoveredMs time until every member was ready and a vote was signed; null if that took longer than allowed
         */
        public record Round(
                int round,
                String from,
                String to,
                boolean byHand,
                Long leaderAfterMs,
                Long pauseMs,
                long gapMs,
                long usualPauseMs,
                long longestAnswerMs,
                long late,
                long unanswered,
                Long recoveredMs) {
            /** Whether no vote was late, unanswered or lost. */
            boolean passed() {
                return recoveredMs != null && late == 0 && unanswered == 0;
            }
        }

        /**
         * What the drill's own validator node measured.
         *
         * @param lost requests without a signature after all tries of the node
         * @param longestMs longest time from a request's first try to its signature
         */
        public record Load(String chainId, long firstHeight, int signed, int lost, long longestMs) {
            String line() {
                return "simulated node: " + signed + " signed, " + lost + " lost, longest " + longestMs + " ms";
            }
        }

        void print(PrintWriter out) {
            Table table = new Table(
                    "%5s  %-20s %9s %8s %7s %8s %10s %5s %10s %10s",
                    "ROUND",
                    "LEADER",
                    "LEADER MS",
                    "PAUSE MS",
                    "GAP MS",
                    "USUAL MS",
                    "ANSWER MS",
                    "LATE",
                    "UNANSWERED",
                    "READY MS");
            for (Round round : rounds) {
                table.row(
                        round.round(),
                        round.from() + " -> " + (round.to() == null ? "?" : round.to()),
                        round.leaderAfterMs(),
                        round.pauseMs(),
                        round.gapMs(),
                        round.usualPauseMs(),
                        round.longestAnswerMs(),
                        round.late(),
                        round.unanswered(),
                        round.recoveredMs());
            }
            table.print(out);
            blocks.forEach(count -> out.println(count.line()));
            if (load != null) {
                out.println(load.line());
            }
            out.println(
                    switch (verdict) {
                        case HELD -> "HELD: the cluster recovered from every round, and no vote was late.";
                        case LATE ->
                            "LATE: the cluster recovered from every round, but votes took longer than " + lateMs
                                    + " ms or needed a retry.";
                        default -> "NOT RECOVERED: the drill stopped after this round.";
                    });
            if (toDo != null) {
                out.println("To do: " + toDo);
            }
        }
    }
}
