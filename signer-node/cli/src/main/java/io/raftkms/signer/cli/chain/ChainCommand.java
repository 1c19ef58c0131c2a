package io.raftkms.signer.cli.chain;

import io.raftkms.signer.cli.console.CommandGroup;
import picocli.CommandLine.Command;

/** {@code raftkms chain}. */
@Command(
        name = "chain",
        description = "Add, change and remove the chains that the cluster signs for.",
        subcommands = {
            ChainPushCommand.class,
            ChainTakeOverCommand.class,
            ChainRenameCommand.class,
            ChainRemoveCommand.class
        })
public final class ChainCommand extends CommandGroup {}
