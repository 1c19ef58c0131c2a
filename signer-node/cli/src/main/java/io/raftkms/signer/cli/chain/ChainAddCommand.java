package io.raftkms.signer.cli.chain;

import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.AddedChains;
import io.raftkms.signer.operator.chain.ChainAddition;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.RefusedChains;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain add}. */
@Command(
        name = "add",
        description = {
            "Prepare a chain: send its key to the members, and define the chain in the cluster.",
            "Your old signer can keep running. Until you run `chain take-over`, the cluster does"
                    + " not sign for the chain or connect to its nodes. You can repeat `chain add`, for"
                    + " example to send the key to a member that was down."
        },
        exitCodeList = {
            ExitHelp.OK + "the chain is prepared",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the member's or the old signer's configuration has errors",
            ExitHelp.FILE + "a file cannot be read",
            ExitHelp.KEY + "the key is damaged or of an unsupported type",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED
                    + "the chain already exists with different settings, another chain uses its node, or the"
                    + " key could not be sent",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainAddCommand extends ChangingCommand<ChainAddition.Result> {
    @Parameters(
            paramLabel = "ID",
            arity = "0..*",
            description = "The chain id, exactly as in the genesis file. With --from, list the ids of the chains to"
                    + " import (default: all).")
    private List<String> ids = List.of();

    @Option(
            names = "--from",
            paramLabel = "PATH",
            description =
                    "Import chains, keys and nodes from a tmkms.toml, or from the home of a single member or of a Horcrux cosigner.")
    private Path from;

    @Mixin
    private KeyOptions key;

    @Mixin
    private ChainOptions settings;

    private final RefusedChains refused = new RefusedChains();

    ChainAddCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        settings.check(this);
        require(from != null || ids.size() == 1, "give one chain id, or --from");
        require(from != null || key.isGiven(), "give --key or --public-key");
        require(key.threshold() == null || key.threshold() >= 2, "--threshold must be at least 2");
        require(!key.isGiven() || ids.size() == 1, "with --from, --key and --public-key need one chain id");
    }

    @Override
    protected ChainAddition.Result run(ChainClient cluster) {
        return new ChainAddition(with(cluster), ids, from, key, settings, this::commandLine).prepare(refused);
    }

    @Override
    protected void print(ChainAddition.Result result, PrintWriter out) {
        if (result.keys() != null) {
            result.keys().print(out);
        }
        new AddedChains(result.chains(), dryRun()).print(out);
        if (dryRun()) {
            out.println(ChainText.DRY_RUN);
        }
    }

    @Override
    protected void finish(ChainAddition.Result result) {
        refused.requireNone();
    }
}
