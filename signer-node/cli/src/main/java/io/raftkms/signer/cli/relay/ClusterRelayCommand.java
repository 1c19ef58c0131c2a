package io.raftkms.signer.cli.relay;

import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.relay.AdmissionCommands.RelayAdmitCommand;
import io.raftkms.signer.cli.relay.AdmissionCommands.RelayInviteCommand;
import io.raftkms.signer.cli.relay.RelayCommands.RelayAddCommand;
import io.raftkms.signer.cli.relay.RelayCommands.RelayRevokeCommand;
import io.raftkms.signer.cli.relay.StandbyCommands.RelayRetireCommand;
import io.raftkms.signer.cli.relay.StandbyCommands.RelayStandbyCommand;
import picocli.CommandLine.Command;

/** {@code raftkms cluster relay …}. */
@Command(
        name = "relay",
        description =
                "Admit, retire and revoke relays, and add standby hosts. A relay runs on a validator node's host.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            RelayInviteCommand.class,
            RelayAdmitCommand.class,
            RelayStandbyCommand.class,
            RelayRetireCommand.class,
            RelayAddCommand.class,
            RelayRevokeCommand.class
        })
public final class ClusterRelayCommand extends CommandGroup {}
