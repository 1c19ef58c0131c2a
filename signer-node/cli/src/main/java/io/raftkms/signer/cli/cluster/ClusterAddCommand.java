package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.operator.cluster.JoinGoal;
import io.raftkms.signer.operator.host.Environment;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster add}. */
@Command(
        name = "add",
        description = {
            "Add a new member while signing continues. Run this command on a member, after `join` on the new"
                    + " host.",
            "The command waits for the new member, asks you to compare its host fingerprint, adds it, and sends"
                    + " it the keys. With threshold keys, it also names the holders that must consent to a new"
                    + " share, and waits for them. If the command is interrupted, run it again.",
            NewMemberCommand.WITH_ID
        },
        exitCodeList = {
            MembershipCommand.DONE,
            ExitHelp.WRONG_USAGE,
            "10-13:the configuration cannot be used, or keys or shares are still missing",
            ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
            MembershipCommand.REFUSED,
            MembershipCommand.UNKNOWN
        })
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ClusterAddCommand extends NewMemberCommand {
    @Parameters(paramLabel = "MEMBER", description = NEW_MEMBER)
    private String member;

    ClusterAddCommand(Environment environment) {
        super(environment);
    }

    @Override
    JoinGoal goal() {
        return new JoinGoal(member, Optional.empty(), listener, false);
    }
}
