package io.raftkms.signer.cli.init;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code raftkms cluster init}. */
@Command(
        name = "init",
        description = {
            "Create a new cluster: a complete home for each member, and the CA with its key.",
            "Nothing is overwritten: the directory must be absent or empty."
        },
        exitCodeList = {
            ExitHelp.OK + "the directory is complete",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "an even number of members without --allow-even",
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
        NewClusterReport report = write(plan(), Optional.empty());
        result.print(report.json(), report::print);
        return ExitCode.OK.code();
    }
}
