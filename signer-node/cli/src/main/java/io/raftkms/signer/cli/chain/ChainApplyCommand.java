package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainApplication;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain apply}. */
@Command(
        name = "apply",
        description = {
            "Apply the chain definitions in a file written by `chain export`. The command shows"
                    + " the changes and asks for confirmation.",
            "The command never removes a chain, and never brings back a removed chain. It never changes or enrolls a"
                    + " key."
        },
        exitCodeList = {
            ExitHelp.OK + "the chains are defined as in the file",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the file or the configuration has errors",
            ExitHelp.FILE + "the file cannot be read",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "a change is not allowed, or was not confirmed",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainApplyCommand extends ChangingCommand<ChainApplication.Result> {
    @Parameters(paramLabel = "FILE", description = "The TOML file with the chain definitions.")
    private Path file;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    private List<ChainDefinition> wanted;

    ChainApplyCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        wanted = ChainApplication.read(environment.path(file));
    }

    @Override
    protected ChainApplication.Result run(ChainClient cluster) {
        return new ChainApplication(with(cluster), wanted).apply(plan -> {
            printDifference(plan, err());
            err().flush();
            if (!yes) {
                new TerminalQuestion(MessageCode.CHANGE_NOT_CONFIRMED, "--yes")
                        .require("yes", "Type yes to apply these changes: ", "yes");
            }
        });
    }

    @Override
    protected void print(ChainApplication.Result result, PrintWriter out) {
        if (dryRun()) {
            printDifference(result, out);
        }
        if (!result.notInFile().isEmpty()) {
            out.println("Not in the file, and kept: " + String.join(", ", result.notInFile()));
        }
        if (!result.removed().isEmpty()) {
            out.println("Removed earlier, and skipped: " + String.join(", ", result.removed()));
        }
        out.println(ChainText.summary(result.changes().size(), dryRun()));
    }

    private static void printDifference(ChainApplication.Result plan, PrintWriter out) {
        for (ChainApplication.Change change : plan.changes()) {
            out.println(change.chain().id() + (change.before() == null ? " (new)" : ""));
            ChainText.difference(change.before(), change.chain()).forEach(line -> out.println("  " + line));
            change.warnings().forEach(warning -> out.println("  " + warning));
        }
    }
}
