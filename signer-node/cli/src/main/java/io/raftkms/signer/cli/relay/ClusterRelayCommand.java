package io.raftkms.signer.cli.relay;

import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.relay.RelayCommands.RelayAddCommand;
import io.raftkms.signer.cli.relay.RelayCommands.RelayRenewCommand;
import io.raftkms.signer.cli.relay.RelayCommands.RelayRevokeCommand;
import picocli.CommandLine.Command;

/** {@code raftkms cluster relay …}. */
@Command(
        name = "relay",
        description = "Make, renew and revoke relays, which run on the hosts of validator nodes.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {RelayAddCommand.class, RelayRenewCommand.class, RelayRevokeCommand.class})
public final class ClusterRelayCommand extends CommandGroup {}
