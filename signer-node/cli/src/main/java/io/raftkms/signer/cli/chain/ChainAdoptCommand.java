package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainAdoption;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.RefusedChains;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain adopt}. */
@Command(
        name = "adopt",
        description = {
            "Move the chain settings from this member's raftkms.toml into the cluster, without"
                    + " interrupting signing.",
            "The command does not edit any file. It lists the sections of raftkms.toml that you can delete"
                    + " afterwards."
        },
        exitCodeList = {
            ExitHelp.OK + "the cluster defines the chains",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "a chain cannot be moved; the other chains were moved",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainAdoptCommand extends ChangingCommand<ChainAdoption.Result> {
    @Parameters(
            paramLabel = "ID",
            arity = "0..*",
            description = "The chains to move into the cluster. Default: all chains in this member's raftkms.toml.")
    private List<String> ids = List.of();

    @Option(
            names = "--yes",
            description = "Continue without asking, even if the command cannot check another member's raftkms.toml.")
    private boolean yes;

    private final RefusedChains refused = new RefusedChains();

    ChainAdoptCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration file) {
        List<String> known = file.chains().stream().map(ChainSettings::id).toList();
        for (String id : ids) {
            if (!known.contains(id)) {
                throw new CommandException(
                        MessageCode.CONFIGURATION_UNKNOWN_CHAIN,
                        file.file() + " has no chain " + id + Text.meant(id, known));
            }
        }
    }

    @Override
    protected ChainAdoption.Result run(ChainClient cluster) {
        return new ChainAdoption(with(cluster), ids, () -> {
                    if (!yes) {
                        new TerminalQuestion(MessageCode.CHANGE_NOT_CONFIRMED, "--yes")
                                .require("yes", "Type yes to continue: ", "yes");
                    }
                })
                .adopt(refused);
    }

    @Override
    protected void print(ChainAdoption.Result result, PrintWriter out) {
        if (result.chains().isEmpty() && result.refused().isEmpty()) {
            out.println("The file has no chain to move.");
        }
        for (ChainAdoption.Adopted one : result.chains()) {
            String id = one.chain().id();
            if (one.already()) {
                out.println(id
                        + (one.chain().removed() ? " was removed from the cluster." : " is already in the cluster."));
            } else {
                out.println(id + (dryRun() ? " would move into the cluster." : " is now in the cluster."));
            }
            if (one.tablesCanGo()) {
                out.println(
                        "  " + (dryRun() ? "Afterwards you" : "You")
                                + " can delete its [[chain]] and [[validator]] tables, and its id in chain_ids, unless tmkms may use the file again.");
            }
            one.keep().forEach(line -> out.println("  " + line));
        }
        if (dryRun()) {
            out.println(ChainText.DRY_RUN);
        } else if (!result.chains().isEmpty()) {
            out.println("The cluster's definitions now override the files. The advice above applies only to"
                    + " this member's file. Run this command on each of the other members before you edit"
                    + " that member's file.");
        }
    }

    @Override
    protected void finish(ChainAdoption.Result result) {
        refused.requireNone();
    }
}
