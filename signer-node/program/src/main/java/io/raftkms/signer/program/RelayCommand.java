package io.raftkms.signer.program;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.ProcessFile;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.RaftkmsCommand;
import io.raftkms.signer.cli.console.VersionCommand;
import io.raftkms.signer.cli.relay.RelayInitCommand;
import io.raftkms.signer.cli.relay.RelayUpdateCommand;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.daemon.relay.RelayProcess;
import io.raftkms.signer.daemon.relay.Successor;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.home.relay.RelayStart;
import io.raftkms.signer.operator.config.ConfigurationCheck;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.relay.RelayMove;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import sun.misc.Signal;

/** {@code raftkms relay}. */
@Command(
        name = "relay",
        description = {
            "Run a relay on the host of a validator node. SIGTERM or SIGINT stops the relay.",
            "A relay holds no consensus key. It acts as the node's signer, and gets each signature from an available"
                    + " member. Create the relay's home with `raftkms relay init`. SIGHUP reloads the relay's"
                    + " configuration."
        },
        subcommands = {RelayInitCommand.class, RelayUpdateCommand.class},
        exitCodeList = {
            ExitHelp.OK + "shut down normally",
            ExitHelp.WRONG_USAGE,
            "10-19:fix the configuration, files or environment first",
            "30-39:the relay stopped itself: restart it"
        })
public final class RelayCommand extends BaseCommand {
    private static final Logger LOG = LoggerFactory.getLogger(RelayProcess.class);

    private static final Duration MOVE_CHECK = Duration.ofSeconds(1);

    @ParentCommand
    private RaftkmsCommand root;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            defaultValue = RelayConfiguration.FILE_NAME,
            description = "Use this relay configuration file. Default: ${DEFAULT-VALUE} in the current directory.")
    private Path given;

    RelayCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws Exception {
        Optional<Successor> successor = Successor.ofProcess(environment.variables());
        try {
            return ProcessFailStop.restartable(() -> serve(successor));
        } catch (Exception | Error failure) {
            if (successor.isPresent()) {
                successor.get().report(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
            }
            throw failure;
        }
    }

    private int serve(Optional<Successor> successor)
            throws MemberFaultException, KeyFaultException, IOException, InterruptedException {
        ConfigurationReading.OfRelay read = read();
        RelayConfiguration configuration = read.configuration();
        LogSetup.apply(configuration.log(), root.verbose());
        read.notices().forEach(notice -> LOG.info(ConfigurationCheck.note(configuration.file(), notice)));
        LOG.info(
                "raftkms {} ({}) is starting with {}",
                VersionCommand.number(),
                OwnProgram.runtime(),
                configuration.file());
        ProcessFailStop.install(err());
        announce(configuration.process());
        // Before the start: a closed terminal must not take the node's signer away.
        AtomicReference<RelayProcess> running = new AtomicReference<>();
        Signal.handle(new Signal("HUP"), _ -> reload(running.get()));
        Optional<List<String>> cluster = clusterOf(configuration.home());
        running.set(successor.isPresent() ? succeed(successor.get(), configuration) : start(configuration));
        DaemonThreads.named("relay-move")
                .newThread(() -> followMoves(configuration.home(), cluster, running))
                .start();
        return StartCommand.runUntilStopped(() -> running.get().close());
    }

    /** Lets commands wait for the socket. A relay must also start on a full disk. */
    private static void announce(ProcessFile file) {
        try {
            // An earlier start may have had another user.
            Files.deleteIfExists(file.path());
            Files.write(file.path(), ProcessFile.ofThisProcess(), StandardOpenOption.CREATE_NEW);
        } catch (IOException e) {
            LOG.debug("cannot write {}", file.path(), e);
        }
    }

    private RelayProcess start(RelayConfiguration configuration) throws MemberFaultException, KeyFaultException {
        RelayProcess relay =
                RelayProcess.start(configuration, VersionCommand.number(), environment.clock(), environment.random());
        relay.onReplaced(RelayCommand::exit);
        return relay;
    }

    private RelayProcess succeed(Successor successor, RelayConfiguration configuration)
            throws MemberFaultException, KeyFaultException, IOException {
        RelayProcess relay = RelayProcess.startBeside(
                successor.inheritedPort(),
                configuration,
                VersionCommand.number(),
                environment.clock(),
                environment.random());
        relay.onReplaced(RelayCommand::exit);
        successor.takeOver(relay, configuration.socket());
        return relay;
    }

    /** The shutdown hook closes the relay. */
    private static void exit() {
        Runtime.getRuntime().exit(ExitCode.OK.code());
    }

    /** Starts the relay again whenever a {@link RelayMove} has given its home to another cluster. */
    private void followMoves(Path home, Optional<List<String>> first, AtomicReference<RelayProcess> running) {
        Optional<List<String>> served = first;
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(MOVE_CHECK.toMillis());
                Optional<List<String>> now = clusterOf(home);
                Optional<RelayConfiguration> moved = now.isEmpty() || now.equals(served) ? Optional.empty() : usable();
                if (moved.isPresent()) {
                    LOG.info("this relay has moved to cluster {}", String.join(", ", now.orElseThrow()));
                    running.get().close();
                    running.set(start(moved.get()));
                    served = now;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (MemberFaultException | KeyFaultException e) {
            throw new IllegalStateException("the relay cannot start in its new cluster: " + e.getMessage(), e);
        }
    }

    /** Files that are only partly replaced must not end a relay that works. */
    private Optional<RelayConfiguration> usable() {
        try {
            RelayConfiguration configuration = read().configuration();
            RelayStart.loadTls(configuration, environment.clock());
            return Optional.of(configuration);
        } catch (CommandException | MemberFaultException | KeyFaultException e) {
            LOG.debug("the relay cannot move yet: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private static Optional<List<String>> clusterOf(Path home) {
        try {
            return Optional.of(
                    CertificateSubject.of(RelayMove.certificateIn(home)).organizations());
        } catch (MemberFaultException _) {
            return Optional.empty();
        }
    }

    /** The log says what the reload changed, or why it changed nothing. */
    private static void reload(RelayProcess relay) {
        try {
            if (relay == null) {
                throw new CommandException(MessageCode.RELOAD_NOT_NOW, "the relay is starting");
            }
            LOG.info(
                    "reloaded; links that changed: {}", relay.reload().changed().size());
        } catch (CommandException refused) {
            refused.failures().forEach(failure -> LOG.error("{} {}", failure.code(), failure.detail()));
        } catch (RuntimeException defect) {
            LOG.error("the reload failed", defect);
        }
    }

    private ConfigurationReading.OfRelay read() {
        Path named = environment.path(given);
        Path file = Files.isDirectory(named) ? named.resolve(RelayConfiguration.FILE_NAME) : named;
        if (Files.notExists(file)) {
            throw new CommandException(
                    MessageCode.CONFIGURATION_MISSING,
                    file + " does not exist",
                    "if the relay's home is on a volume that is not mounted, mount the volume. Otherwise, specify the"
                            + " relay's configuration file with -c. To create a relay's home, use `"
                            + Remedy.named("relay init") + "` or `" + Remedy.named("cluster relay add") + "`");
        }
        return ConfigurationFile.readRelay(file)
                .requireRelay(problems -> new CommandException(Problem.failures(file, problems)));
    }
}
