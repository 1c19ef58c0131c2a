package io.raftkms.signer.program;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.SerialFilter;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.RaftkmsCommand;
import io.raftkms.signer.cli.console.VersionCommand;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.Systemd;
import io.raftkms.signer.daemon.member.RunningMember;
import io.raftkms.signer.daemon.member.SpaceWait;
import io.raftkms.signer.home.HomePath;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.operator.config.ConfigurationCheck;
import io.raftkms.signer.operator.config.ConfiguredFiles;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;
import sun.misc.Signal;

/** {@code raftkms start}. */
@Command(
        name = "start",
        description = {
            "Run a member until it receives SIGTERM or SIGINT. SIGHUP reloads its configuration,"
                    + " like `raftkms reload`.",
            "You can also run a single member from a tmkms.toml that has no [cluster] table. First run `raftkms"
                    + " init` on the directory that contains the file."
        },
        exitCodeList = {
            ExitHelp.OK + "shut down normally",
            ExitHelp.WRONG_USAGE,
            "10-19:fix the configuration, files or environment first; after 14, a restart can help",
            "20-29:the member refused to run for safety, or the disk failed: do not restart it" + " automatically",
            "30-39:the member stopped itself: restart it"
        })
public final class StartCommand extends BaseCommand {
    private static final Logger LOG = LoggerFactory.getLogger(StartCommand.class);

    @ParentCommand
    private RaftkmsCommand root;

    @Mixin
    private ConfigurationOption config;

    StartCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws Exception {
        return ProcessFailStop.restartable(this::serve);
    }

    private int serve() throws MemberFaultException, KeyFaultException, InterruptedException {
        MissingVolume.requireHome(config.file());
        ConfigurationReading.Valid read = config.load();
        Configuration configuration = read.configuration();
        HomePath.requireUsable(configuration.home());
        if (!new ConfiguredFiles(configuration, environment.clock()).awaitsInit()) {
            MissingVolume.requireData(new DataDirectory(configuration.dataDirectory()));
        }
        LogSetup.apply(configuration.log(), root.verbose());
        ConfigurationCheck.notices(read, environment)
                .forEach(notice -> LOG.info(ConfigurationCheck.note(configuration.file(), notice)));
        SerialFilter.installUnlessSet();
        LOG.info(
                "raftkms {} ({}) is starting with {}",
                VersionCommand.number(),
                OwnProgram.runtime(),
                configuration.file());
        ProcessFailStop failStop = ProcessFailStop.install(err());
        AtomicReference<RunningMember> running = new AtomicReference<>();
        // Java offers no other way to receive a signal than this class, which every JDK since 9 exports for that
        // purpose.
        Signal.handle(new Signal("HUP"), _ -> reload(running.get()));
        SpaceWait.await(configuration);
        RunningMember node = started(configuration, failStop);
        running.set(node);
        return runUntilStopped(node::close);
    }

    /** Waits for SIGTERM or SIGINT, then closes and ends the process. */
    public static int runUntilStopped(Runnable close) throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(close), "stop"));
        Systemd.ready();
        OpenJars.hold(StartCommand.class.getClassLoader());
        new CountDownLatch(1).await();
        return ExitCode.OK.code();
    }

    private RunningMember started(Configuration configuration, ProcessFailStop failStop)
            throws MemberFaultException, KeyFaultException {
        boolean started = false;
        try {
            RunningMember node = RunningMember.start(
                    configuration,
                    VersionCommand.number(),
                    failStop,
                    environment.clock(),
                    environment.random(),
                    log -> LogSetup.level(log, root.verbose()));
            started = true;
            return node;
        } catch (MemberFaultException e) {
            if (e.fault() == MessageCode.IDENTITY_MISSING
                    && configuration.cluster().isEmpty()) {
                throw new CommandException(
                        List.of(new ConfiguredFiles(configuration, environment.clock()).withoutIdentity()));
            }
            throw e;
        } catch (KeyFaultException e) {
            if (e.fault() == MessageCode.KEY_MISSING || e.fault() == MessageCode.KEY_PASSPHRASE_MISSING) {
                MissingVolume.requireKeyFiles(configuration);
            }
            throw e;
        } finally {
            if (!started) {
                LogSetup.flush();
            }
        }
    }

    /** The log says what the reload changed, or why it changed nothing. */
    private static void reload(RunningMember node) {
        try {
            if (node == null) {
                throw new CommandException(MessageCode.RELOAD_NOT_NOW, "the member is starting");
            }
            node.reload();
        } catch (CommandException refused) {
            refused.failures().forEach(failure -> LOG.error("{} {}", failure.code(), failure.detail()));
        } catch (RuntimeException defect) {
            LOG.error("the reload failed", defect);
        }
    }

    /** An orderly stop ends with exit code 0, not with the code of the signal. */
    private static void stop(Runnable close) {
        try {
            close.run();
            LOG.info("stopped");
            LogSetup.flush();
        } finally {
            Runtime.getRuntime().halt(ExitCode.OK.code());
        }
    }
}
