package io.raftkms.signer.command.cli;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.ratis.SerialFilter;
import io.raftkms.signer.command.cli.Program.RaftkmsCommand;
import io.raftkms.signer.command.cli.Program.VersionCommand;
import io.raftkms.signer.common.OwnProgram;
import io.raftkms.signer.common.config.Configuration;
import io.raftkms.signer.common.config.ConfigurationReading;
import io.raftkms.signer.common.key.KeyFaultException;
import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.ExitCode;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.member.admin.AdminApi.ReloadReport;
import io.raftkms.signer.member.node.SignerNode;
import java.io.PrintWriter;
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
            "Run one member until it is told to stop (SIGTERM, SIGINT). SIGHUP reloads, as `raftkms reload` does.",
            "A tmkms.toml without [cluster] runs as a cluster of one, once `raftkms init HOME` has added identity and data."
        },
        exitCodeList = {
            ExitHelp.OK + "shut down normally",
            ExitHelp.WRONG_USAGE,
            "10-19:fix the configuration, files or environment first",
            "20-29:refused for safety, or the disk failed: do not restart by itself",
            "30-39:stopped by itself; restart it"
        })
final class StartCommand extends BaseCommand {
    private static final Logger LOG = LoggerFactory.getLogger(StartCommand.class);

    @ParentCommand
    private RaftkmsCommand root;

    @Mixin
    private ConfigurationOption config;

    StartCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws MemberFaultException, KeyFaultException, InterruptedException {
        ConfigurationReading.Valid read = config.load();
        Configuration configuration = read.configuration();
        LogSetup.apply(configuration.log(), root.verbose());
        ConfigurationOption.notices(read, environment)
                .forEach(notice -> LOG.info(ConfigurationOption.text(configuration.file(), notice)));
        SerialFilter.installUnlessSet();
        LOG.info(
                "raftkms {} ({}) is starting with {}",
                VersionCommand.number(),
                OwnProgram.runtime(),
                configuration.file());
        ProcessFailStop failStop = new ProcessFailStop(err());
        Thread.setDefaultUncaughtExceptionHandler(failStop::uncaught);
        AtomicReference<SignerNode> running = new AtomicReference<>();
        // Java offers no other way to receive a signal than this class, which every JDK since 9 exports for that
        // purpose.
        Signal.handle(new Signal("HUP"), signal -> reload(running.get()));
        SignerNode node = started(configuration, failStop);
        running.set(node);
        return runUntilStopped(node::close);
    }

    /** Waits for SIGTERM or SIGINT, then closes and ends the process. */
    static int runUntilStopped(Runnable close) throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(close), "stop"));
        new CountDownLatch(1).await();
        return ExitCode.OK.code();
    }

    private SignerNode started(Configuration configuration, ProcessFailStop failStop)
            throws MemberFaultException, KeyFaultException {
        boolean started = false;
        try {
            SignerNode node = SignerNode.start(
                    configuration,
                    VersionCommand.number(),
                    failStop,
                    environment.clock(),
                    environment.random(),
                    log -> LogSetup.level(log, root.verbose()));
            started = true;
            return node;
        } finally {
            if (!started) {
                LogSetup.flush();
            }
        }
    }

    /** The log says what the reload changed, or why it changed nothing. */
    private static void reload(SignerNode node) {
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

    /** {@code raftkms reload}. */
    @Command(
            name = "reload",
            description = {
                "Reload a running member's configuration, keys and TLS files, as SIGHUP does.",
                "Everything is checked first; if anything is wrong, nothing changes. Unchanged links stay connected."
            },
            exitCodeList = {
                ExitHelp.OK + "reloaded, except for settings that are shown as needing a restart",
                ExitHelp.WRONG_USAGE,
                ExitHelp.CONFIGURATION + "the configuration has errors: nothing has changed",
                ExitHelp.FILE + "the configuration is missing or unreadable: nothing has changed",
                ExitHelp.KEY + "a key cannot be used: nothing has changed",
                ExitHelp.TLS + "TLS material cannot be used: nothing has changed",
                ExitHelp.WRONG_PLACE + "the member is not running, or is starting or stopping"
            })
    static final class ReloadCommand extends MemberCommand<ReloadReport> {
        ReloadCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected ReloadReport ask(MemberConnection connection) {
            return connection.reload();
        }

        @Override
        protected void print(ReloadReport report, PrintWriter out) {
            if (report.changed().isEmpty()) {
                out.println("nothing has changed");
            }
            report.changed().forEach(change -> out.println("in use: " + change));
            report.needsRestart().forEach(setting -> out.println("needs a restart: " + setting));
        }
    }
}
