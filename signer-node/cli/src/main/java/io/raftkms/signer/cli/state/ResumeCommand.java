package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.PauseReport;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import picocli.CommandLine.Command;

/** {@code raftkms resume}. */
@Command(
        name = "resume",
        description = {"Resume signing with paused keys on all members.", "Sealed keys stay sealed."},
        exitCodeList = {
            ExitHelp.OK + "the keys are no longer paused",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
            ExitHelp.REFUSED + "no enrolled key matches",
            ExitHelp.NO_LEADER_IN_TIME
        })
public final class ResumeCommand extends KeySelectionCommand {
    ResumeCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected PauseReport ask(MemberConnection connection) {
        return connection.onLeader(
                AdminRoute.RESUME, new ResumeRequest(chainId, publicKey()), withKeys(Remedy.run("resume")));
    }
}
