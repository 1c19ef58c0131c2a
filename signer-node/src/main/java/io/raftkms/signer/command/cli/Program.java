package io.raftkms.signer.command.cli;

import io.raftkms.signer.command.cli.ClusterStatus.TopCommand;
import io.raftkms.signer.command.cli.PauseCommands.PauseCommand;
import io.raftkms.signer.command.cli.PauseCommands.ResumeCommand;
import io.raftkms.signer.command.cli.RelayCommands.RelayCommand;
import io.raftkms.signer.command.cli.StartCommand.ReloadCommand;
import io.raftkms.signer.command.cli.keys.LedgerCommand;
import io.raftkms.signer.command.cli.keys.SoftsignCommand;
import io.raftkms.signer.command.cli.keys.YubiHsmCommand;
import io.raftkms.signer.common.OwnProgram;
import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.ExitCode;
import io.raftkms.signer.common.message.FailureText;
import io.raftkms.signer.common.message.MessageCode;
import java.io.PrintWriter;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The commands of raftkms. */
public final class Program {
    /** In the order of the help text. */
    private static final List<Class<?>> COMMANDS = List.of(
            DemoCommand.class,
            InitCommand.class,
            SoftsignCommand.class,
            YubiHsmCommand.class,
            LedgerCommand.class,
            DoctorCommand.class,
            StartCommand.class,
            ReloadCommand.class,
            RelayCommand.class,
            TopCommand.class,
            StateCommand.class,
            PauseCommand.class,
            ResumeCommand.class,
            ClusterCommand.class,
            ConfigCommand.class,
            AuditCommand.class,
            LogCommand.class,
            BenchCommand.class,
            ConformanceCommand.class,
            DrillCommand.class,
            VersionCommand.class);

    private Program() {}

    /** The command line, ready to {@code execute} these arguments. */
    public static CommandLine commandLine(Environment environment, String... arguments) {
        return new CommandTree(COMMANDS).commandLine(environment, arguments);
    }

    /** The root command. Its subcommands are not in the annotation, since a process creates only the one it needs. */
    @Command(
            name = "raftkms",
            description = "A remote signer for CometBFT validators that runs as a cluster instead of a single process.",
            versionProvider = VersionCommand.Provider.class,
            synopsisSubcommandLabel = "COMMAND")
    static final class RaftkmsCommand implements Runnable {
        @Spec
        private CommandSpec spec;

        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                scope = ScopeType.INHERIT,
                description = "Show this help and exit.")
        private boolean help;

        @Option(names = "--version", versionHelp = true, description = "Show the version and exit.")
        private boolean version;

        @Option(
                names = {"-v", "--verbose"},
                scope = ScopeType.INHERIT,
                description = "Log more; show the stack trace of a failure.")
        private boolean verbose;

        boolean verbose() {
            return verbose;
        }

        @Override
        public void run() {
            throw new ParameterException(spec.commandLine(), "a command is missing");
        }
    }

    /** {@code raftkms version}. */
    @Command(name = "version", description = "Show the version.")
    static final class VersionCommand implements Callable<Integer> {
        @Mixin
        private ResultOption result;

        /** What {@code version --json} prints. */
        record Version(String version, String java) {}

        /** For {@code --version}. */
        static final class Provider implements IVersionProvider {
            @Override
            public String[] getVersion() {
                return new String[] {"raftkms " + number()};
            }
        }

        static String number() {
            return Optional.ofNullable(VersionCommand.class.getPackage().getImplementationVersion())
                    .orElse("development");
        }

        @Override
        public Integer call() {
            Version version = new Version(number(), Runtime.version().toString());
            result.print(
                    version, out -> out.println("raftkms " + version.version() + " (" + OwnProgram.runtime() + ")"));
            return ExitCode.OK.code();
        }
    }
}
