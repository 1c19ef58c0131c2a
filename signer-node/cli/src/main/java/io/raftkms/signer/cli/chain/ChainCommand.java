package io.raftkms.signer.cli.chain;

import io.raftkms.signer.cli.console.CommandGroup;
import picocli.CommandLine.Command;

/** {@code raftkms chain}. */
@Command(
        name = "chain",
        description = "Add, change and remove the chains that the cluster signs for.",
        subcommands = {
            ChainAddCommand.class,
            ChainTakeOverCommand.class,
            ChainLeaveHorcruxCommand.class,
            ChainListCommand.class,
            ChainShowCommand.class,
            ChainMissedCommand.class,
            ChainSetCommand.class,
            ChainRenameCommand.class,
            ChainRotateCommand.class,
            ChainRemoveCommand.class,
            ChainPushCommand.class,
            ChainExportCommand.class,
            ChainApplyCommand.class,
            ChainAdoptCommand.class
        })
public final class ChainCommand extends CommandGroup {}
