package io.raftkms.signer.cli;

import io.raftkms.signer.cli.certificate.CertificateCommand;
import io.raftkms.signer.cli.cluster.ClusterAddCommand;
import io.raftkms.signer.cli.cluster.ClusterDrainCommand;
import io.raftkms.signer.cli.cluster.ClusterFinalizeUpgradeCommand;
import io.raftkms.signer.cli.cluster.ClusterRemoveCommand;
import io.raftkms.signer.cli.cluster.ClusterReplaceCommand;
import io.raftkms.signer.cli.cluster.ClusterRunCommand;
import io.raftkms.signer.cli.cluster.ClusterTransferCommand;
import io.raftkms.signer.cli.cluster.ClusterUndrainCommand;
import io.raftkms.signer.cli.cluster.SharesCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.init.ClusterInitCommand;
import io.raftkms.signer.cli.join.ClusterInviteCommand;
import io.raftkms.signer.cli.recovery.ClusterRecoverCommand;
import io.raftkms.signer.cli.relay.ClusterRelayCommand;
import io.raftkms.signer.cli.status.ClusterStatusCommand;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** {@code raftkms cluster …}. */
@Command(
        name = "cluster",
        description = "Create and manage a cluster.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ClusterInitCommand.class,
            ClusterInviteCommand.class,
            ClusterRecoverCommand.class,
            ClusterRunCommand.class,
            ClusterStatusCommand.class,
            ClusterTransferCommand.class,
            ClusterDrainCommand.class,
            ClusterUndrainCommand.class,
            ClusterAddCommand.class,
            ClusterRemoveCommand.class,
            ClusterReplaceCommand.class,
            CertificateCommand.class,
            ClusterRelayCommand.class,
            SharesCommand.class,
            ClusterFinalizeUpgradeCommand.class,
        })
@NullMarked
public final class ClusterCommand extends CommandGroup {}
