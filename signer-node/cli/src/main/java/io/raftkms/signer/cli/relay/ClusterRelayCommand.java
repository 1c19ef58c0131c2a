package io.raftkms.signer.cli.relay;

import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.relay.AdmissionCommands.RelayAdmitCommand;
import io.raftkms.signer.cli.relay.AdmissionCommands.RelayInviteCommand;
import io.raftkms.signer.cli.relay.RelayCommands.RelayAddCommand;
import io.raftkms.signer.cli.relay.RelayCommands.RelayRenewCommand;
import io.raftkms.signer.cli.relay.RelayCommands.RelayRevokeCommand;
import picocli.CommandLine.Command;

/** {@code raftkms cluster relay …}. */
@Command(
        name = "relay",
        description = "Admit, renew and revoke relays. A relay runs on a validator node's host.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            RelayInviteCommand.class,
            RelayAdmitCommand.class,
            RelayAddCommand.class,
            RelayRenewCommand.class,
            RelayRevokeCommand.class
        })
public final class ClusterRelayCommand extends CommandGroup {}
