package io.raftkms.signer.cli.status;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ConfigurationPaths;
import io.raftkms.signer.admin.report.Overview;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.connection.StartWait;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.relay.RelayStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkms status}. */
@Command(
        name = "status",
        description = {
            "Show whether every chain signs, and what needs attention. Run this command on any running member.",
            "The first word is OK, DEGRADED or DOWN. Below it are only the problems, each with what to do. Similar"
                    + " problems are grouped, so that the output fits on one screen. With --json, every problem is"
                    + " listed.",
            "If the member or relay is still starting, the command says so and waits for it.",
            "On a relay's host, the command shows the relay, the members that it reaches, and its chains. On a host with"
                    + " both a member and a relay, name the relay's relay.toml with -c."
        },
        exitCodeList = {
            ExitHelp.OK + "OK: every chain that should sign is signing, and nothing needs attention",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.NOT_RUNNING,
            ExitHelp.FOUND + "DOWN: stake is being lost or soon will be, as when a chain loses votes or is jailed",
            ExitHelp.DEGRADED + "DEGRADED: something needs attention, such as an unreachable member or a paused chain"
        })
public final class StatusCommand extends BaseCommand {
    /** A terminal of 24 rows, without the command and the next prompt. */
    private static final int ROWS = 22;
    /** Enough for a member that has just started to reach a Raft port, or to be refused there twice. */
    private static final Duration FIRST_PROBES = Duration.ofSeconds(8);

    /** Enough for the hello, the start of Raft, and the replay of the log. */
    private static final Duration FIRST_LEADER = Duration.ofSeconds(20);

    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    StatusCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws MemberFaultException {
        Optional<RelayConfiguration> relay = RelayFiles.meantBy(config.given(), environment);
        if (relay.isPresent()) {
            RelayStatus status = status(relay.get());
            result.print(status, out -> RelayStatusText.lines(status).forEach(out::println));
            return status.exitCode().code();
        }
        Configuration configuration = config.configuration();
        ClusterReport report = report(configuration);
        Overview overview = report.overview();
        String file = configuration.file().toString();
        result.print(
                overview,
                out -> lines(report, overview).forEach(line -> out.println(ConfigurationPaths.fill(line, file))));
        ExitCode exit = switch (overview.severity()) {
            case OK -> ExitCode.OK;
            case DEGRADED -> ExitCode.DEGRADED;
            case DOWN -> ExitCode.FOUND;
        };
        return exit.code();
    }

    private RelayStatus status(RelayConfiguration relay) throws MemberFaultException {
        StartWait start = StartWait.of(relay, environment.poller(), err());
        start.awaitSocket();
        // A relay answers before it has reached the members and its nodes.
        Poller.Wait wait = environment.poller().start(FIRST_PROBES);
        RelayStatus status;
        do {
            status = RelayStatus.of(relay);
        } while (status.running()
                && !status.problems().isEmpty()
                && StartWait.writerYoungerThan(start.file(), FIRST_PROBES).isPresent()
                && wait.again());
        return status;
    }

    private ClusterReport report(Configuration configuration) {
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err())) {
            ClusterReport report = connection.status();
            if (isJoining(report)) {
                err().println("member " + report.self() + " has just started; waiting up to " + FIRST_LEADER.toSeconds()
                        + " s for it to join the others");
                err().flush();
            }
            Poller.Wait joining = environment.poller().start(FIRST_LEADER);
            while (isJoining(report) && joining.again()) {
                report = connection.status();
            }
            Poller.Wait probes = environment.poller().start(FIRST_PROBES);
            while (report.assessment().awaitsFirstProbes() && probes.again()) {
                report = connection.status();
            }
            return report;
        }
    }

    private static boolean isJoining(ClusterReport report) {
        return (report.leader() == null || report.appliedIndex() < report.commitIndex())
                && report.assessment().connections().awaitsLeader();
    }

    static List<String> lines(ClusterReport report, Overview overview) {
        OverviewText text = new OverviewText(report, overview);
        List<String> lines = new ArrayList<>(text.head());
        lines.addAll(text.problems(ROWS - lines.size()));
        return lines;
    }
}
