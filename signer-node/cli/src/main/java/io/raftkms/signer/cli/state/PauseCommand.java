package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.PauseReport;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftkms pause}. */
@Command(
        name = "pause",
        description = {
            "Pause signing on all members until you run `raftkms resume`. Use `pause` for an"
                    + " emergency stop. For a planned halt, add --at-height.",
            "If you pause a key twice, the stricter pause applies. For example, a pause at height 100 overrides a"
                    + " pause at height 200. An immediate pause overrides a pause at any height."
        },
        exitCodeList = {
            ExitHelp.OK + "the keys are paused",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
            ExitHelp.REFUSED + "no enrolled key matches",
            ExitHelp.NO_LEADER_IN_TIME
        })
public final class PauseCommand extends KeySelectionCommand {
    @Option(
            names = "--at-height",
            paramLabel = "H",
            description = "Stop signing at this height: H is the first height that is not signed. Default: stop"
                    + " immediately.")
    private Long atHeight;

    PauseCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected PauseReport ask(MemberConnection connection) {
        return connection.onLeader(
                AdminRoute.PAUSE,
                new PauseRequest(chainId, publicKey(), atHeight),
                withKeys(Remedy.run("pause")).withIf(atHeight != null, "--at-height", atHeight));
    }
}
