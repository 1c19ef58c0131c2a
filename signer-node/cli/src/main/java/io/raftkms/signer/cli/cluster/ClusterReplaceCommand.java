package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.operator.cluster.JoinGoal;
import io.raftkms.signer.operator.host.Environment;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster replace}. */
@Command(
        name = "replace",
        description = {
            "Replace a member while signing continues. Run this command on a member, after `join` on the new"
                    + " host.",
            "The command waits for the new member, asks you to compare its host fingerprint, adds it, and sends"
                    + " it the keys. It then moves leadership away from the old member, and removes that member."
                    + " With threshold keys, it finally names the holders that must consent to a new share, and"
                    + " waits for them. If the command is interrupted, run it again.",
            NewMemberCommand.WITH_ID + " The old member must then not be the leader."
        },
        exitCodeList = {
            MembershipCommand.DONE,
            ExitHelp.WRONG_USAGE,
            "10-13:the configuration cannot be used, too few shares would be left, or keys or"
                    + " shares are still missing",
            ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
            MembershipCommand.REFUSED,
            MembershipCommand.UNKNOWN
        })
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ClusterReplaceCommand extends NewMemberCommand {
    @Parameters(index = "0", paramLabel = "OLD", description = "The name of the member to replace.")
    private String old;

    @Parameters(index = "1", paramLabel = "MEMBER", description = NEW_MEMBER)
    private String member;

    @Mixin
    private NoSpareOption noSpare;

    ClusterReplaceCommand(Environment environment) {
        super(environment);
    }

    @Override
    JoinGoal goal() {
        return new JoinGoal(member, Optional.of(old), listener, noSpare.allowed());
    }
}
