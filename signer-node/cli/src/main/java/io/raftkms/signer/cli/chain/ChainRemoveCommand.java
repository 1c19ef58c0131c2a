package io.raftkms.signer.cli.chain;

import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.service.admin.ChainChanges;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.KeyReport;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain remove}. */
@Command(
        name = "remove",
        description = {
            "Stop signing for a chain: seal its key, write its final state to a file, and remove the chain from the"
                    + " cluster.",
            "No key file is deleted. If the command is interrupted, run it again."
        },
        exitCodeList = {
            ExitHelp.OK + "the chain is removed",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.FILE + "the output file exists or cannot be written",
            ExitHelp.KEY + "the state file needs the key's last signature, but the key cannot sign now",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the cluster does not define the chain, or sealing the key was not confirmed",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainRemoveCommand extends ChangingCommand<ChainRemoval.Removed> {
    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    @Mixin
    private ChainRemoval removal;

    ChainRemoveCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        removal.check(this);
    }

    @Override
    protected ChainRemoval.Removed run(ChainClient cluster) {
        ChainDefinition chain = cluster.defined(id);
        ChainChanges.requireNoRotation(chain);
        cluster.check(chain, chain.withRemoved(true));
        Optional<KeyReport> key = KeyHolders.find(cluster.connection().ledger().keys(), chain.key());
        removal.confirm(environment, chain, key, dryRun());
        return removal.run(
                environment,
                cluster,
                chain,
                key,
                dryRun(),
                file -> "raftkms chain remove " + id + " -c " + file + removal.arguments(),
                this::say);
    }

    @Override
    protected void print(ChainRemoval.Removed removed, PrintWriter out) {
        removed.print(out);
    }
}
