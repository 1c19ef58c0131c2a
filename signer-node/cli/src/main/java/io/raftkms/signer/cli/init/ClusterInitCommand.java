package io.raftkms.signer.cli.init;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.NewClusterCommand;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.NewClusterReport;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code raftkms cluster init}. */
@Command(
        name = "init",
        description = {
            "Create a new cluster: its certificate authority (CA), and a home directory for each member. With --invite, each host creates its own home instead.",
            "The output directory must be new or empty. Nothing is overwritten."
        },
        exitCodeList = {
            ExitHelp.OK + "the home directories and the CA were created",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the number of members is even, and --allow-even was not given",
            ExitHelp.FILE + "the directory is not empty or cannot be written, or the key file cannot be read",
            ExitHelp.KEY + "the key file is damaged or of an unsupported type"
        })
public final class ClusterInitCommand extends NewClusterCommand {
    ClusterInitCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected boolean canBeginWithoutChain() {
        return true;
    }

    @Override
    public Integer call() {
        ClusterPlan plan = plan();
        NewClusterReport report = newCluster().write(plan, Optional.empty(), Map::of);
        result.print(report.json(), report::print);
        return ExitCode.OK.code();
    }
}
