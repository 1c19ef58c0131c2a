package io.raftkms.signer.program;

import io.raftkms.signer.cli.ClusterCommand;
import io.raftkms.signer.cli.CommandIndex;
import io.raftkms.signer.cli.audit.AuditCommand;
import io.raftkms.signer.cli.chain.ChainCommand;
import io.raftkms.signer.cli.config.ConfigCommand;
import io.raftkms.signer.cli.config.ReloadCommand;
import io.raftkms.signer.cli.console.CommandTree;
import io.raftkms.signer.cli.console.VersionCommand;
import io.raftkms.signer.cli.doctor.DoctorCommand;
import io.raftkms.signer.cli.init.InitCommand;
import io.raftkms.signer.cli.join.JoinCommand;
import io.raftkms.signer.cli.keys.KeyCommand;
import io.raftkms.signer.cli.keys.LedgerDeviceCommand;
import io.raftkms.signer.cli.keys.SoftsignCommand;
import io.raftkms.signer.cli.keys.YubiHsmCommand;
import io.raftkms.signer.cli.log.LogCommand;
import io.raftkms.signer.cli.state.PauseCommand;
import io.raftkms.signer.cli.state.ResumeCommand;
import io.raftkms.signer.cli.state.StateCommand;
import io.raftkms.signer.cli.status.NotifyCommand;
import io.raftkms.signer.cli.status.StatusCommand;
import io.raftkms.signer.cli.status.TopCommand;
import io.raftkms.signer.lab.bench.BenchCommand;
import io.raftkms.signer.lab.bench.ConformanceCommand;
import io.raftkms.signer.lab.bench.DemoCommand;
import io.raftkms.signer.lab.drill.DrillCommand;
import io.raftkms.signer.operator.host.Environment;
import java.util.List;
import picocli.CommandLine;

/** The commands of raftkms. */
public final class Program {
    private Program() {}

    /** {@link CommandIndex} arranges them for the help text. */
    private static List<Class<?>> commands() {
        return List.of(
                DemoCommand.class,
                InitCommand.class,
                JoinCommand.class,
                KeyCommand.class,
                SoftsignCommand.class,
                YubiHsmCommand.class,
                LedgerDeviceCommand.class,
                DoctorCommand.class,
                StartCommand.class,
                ReloadCommand.class,
                RelayCommand.class,
                StatusCommand.class,
                TopCommand.class,
                ChainCommand.class,
                StateCommand.class,
                PauseCommand.class,
                ResumeCommand.class,
                ClusterCommand.class,
                ConfigCommand.class,
                NotifyCommand.class,
                AuditCommand.class,
                LogCommand.class,
                BenchCommand.class,
                ConformanceCommand.class,
                DrillCommand.class,
                VersionCommand.class);
    }

    /** Whether these arguments only ask for the version or the list of commands. */
    static boolean onlyDescribesItself(String... arguments) {
        return arguments.length == 1
                && List.of("-h", "--help", "--version", "version").contains(arguments[0]);
    }

    /** The command line, ready to {@code execute} these arguments. */
    public static CommandLine commandLine(Environment environment, String... arguments) {
        // The root's help takes its list from the index, and needs just one command for the word COMMAND in its
        // synopsis.
        List<Class<?>> commands = onlyDescribesItself(arguments) ? List.of(VersionCommand.class) : commands();
        CommandLine commandLine = new CommandTree(commands).commandLine(environment, arguments);
        CommandIndex.addTo(commandLine);
        return commandLine;
    }
}
