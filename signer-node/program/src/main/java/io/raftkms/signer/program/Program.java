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
    /** {@link CommandIndex} arranges them for the help text. */
    private static final List<Class<?>> COMMANDS = List.of(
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
            AuditCommand.class,
            LogCommand.class,
            BenchCommand.class,
            ConformanceCommand.class,
            DrillCommand.class,
            VersionCommand.class);

    private Program() {}

    /** The command line, ready to {@code execute} these arguments. */
    public static CommandLine commandLine(Environment environment, String... arguments) {
        CommandLine commandLine = new CommandTree(COMMANDS).commandLine(environment, arguments);
        CommandIndex.addTo(commandLine);
        return commandLine;
    }
}
