package io.raftkms.signer.cli.relay;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RelayUpdateReport;
import io.raftkms.signer.admin.api.RelayUpdateRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.RelayRoute;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.home.relay.UpdateFile;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.connection.StartWait;
import io.raftkms.signer.operator.host.Environment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftkms relay update}. */
@NullMarked
@Command(
        name = "update",
        description = {
            "Replace the running relay with a new process, without a gap in signing.",
            "The new process runs this release of raftkms on the installed Java, and reads relay.toml again. When it is"
                    + " warm and connected, the old process answers its last requests and exits. If the new process"
                    + " fails, the old process keeps serving.",
            "If you started the relay from a shell, the new process runs in the background until it receives SIGTERM. In a container, or under a service"
                    + " manager other than systemd, restart the relay instead."
        },
        exitCodeList = {
            ExitHelp.OK + "the new process has taken over",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.FILE + "the configuration is missing or unreadable",
            ExitHelp.WRONG_PLACE + "the relay is not running or can only be restarted, or the new process failed",
            ExitHelp.NO_LEADER + "the outcome is unknown"
        })
public final class RelayUpdateCommand extends BaseCommand {
    private static final Duration READY = Duration.ofMinutes(4);
    private static final Duration HANDOVER = Duration.ofSeconds(30);

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Use this relay configuration file. Default: relay.toml in the current directory, or else in"
                    + " /var/lib/raftkms-relay.")
    private @Nullable Path given;

    RelayUpdateCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        Path named = given == null ? RelayFiles.defaultHome(environment) : environment.path(given);
        RelayConfiguration relay = RelayFiles.meantBy(Optional.of(named), environment)
                .orElseThrow(() -> new CommandException(
                        MessageCode.CONFIGURATION_MISSING,
                        "cannot read a relay's configuration at " + named,
                        "Run the command with sudo on the relay's host, or name its relay.toml with -c."));
        try (AdminClient client = new AdminClient(relay.socket())) {
            RelayUpdateReport report = ask(client, relay);
            if (!environment.poller().start(HANDOVER).until(() -> Files.notExists(UpdateFile.in(relay.home())))) {
                throw new CommandException(
                        MessageCode.OUTCOME_UNKNOWN,
                        "process " + report.newProcess() + " was ready, but has not confirmed that it took over",
                        Advice.of("Check the relay: ", Remedy.local("status").at(relay.file())));
            }
            out().println("updated: process " + report.newProcess() + " has taken over from process "
                    + report.oldProcess());
        }
        return ExitCode.OK.code();
    }

    private RelayUpdateReport ask(AdminClient client, RelayConfiguration relay) {
        try {
            StartWait.of(relay, environment.poller(), err()).call(() -> client.get(RelayRoute.STATE));
            err().println("Starting a new process beside the running relay.");
            return client.call(RelayRoute.UPDATE, new RelayUpdateRequest(OwnProgram.launcher()), READY);
        } catch (CommandException failed) {
            throw failed.failures().getFirst().code() == MessageCode.MEMBER_NOT_RUNNING
                    ? RelayFiles.notRunning(relay)
                    : failed;
        }
    }
}
