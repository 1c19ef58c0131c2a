package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.cluster.JoinGoal;
import io.raftkms.signer.operator.cluster.MembershipChange;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.JoiningMember;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * What {@code cluster add} and {@code cluster replace} share. A member that is given without its id is left to {@link
 * MembershipChange#finish}, which finishes the job. With the member's id, the command only changes the membership, and
 * never asks or waits.
 */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
abstract class NewMemberCommand extends MembershipCommand {
    static final String NEW_MEMBER =
            "The new member, as in its invitation: NAME=HOST, or NAME=HOST:RAFT,PEER for other ports.";
    static final String WITH_ID = "For a MEMBER of the form " + JoiningMember.FORM
            + ", the command only changes the membership, and sends no keys.";

    @Option(
            names = "--listener",
            description = "Add the member as a listener. A listener only keeps a copy of the log: it does not"
                    + " vote in Raft, hold keys or connect to nodes.")
    protected boolean listener;

    @Mixin
    private JoinOptions joining;

    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    NewMemberCommand(Environment environment) {
        super(environment);
    }

    abstract JoinGoal goal();

    @Override
    public Integer call() {
        try {
            Configuration configuration = config.configuration();
            JoinGoal goal = goal();
            if (goal.argument().contains("#")) {
                joining.requireAbsent(this);
                JoiningMember joiner = JoiningMember.parse(goal.argument());
                try (MemberConnection connection = connect(configuration)) {
                    change(connection, result).admit(goal, joiner);
                }
            } else {
                joining.requireValid(goal, this);
                try (MemberConnection connection = connect(configuration)) {
                    KeyPush push = new KeyPush(connection, err(), false, joining.receivers(), environment.random());
                    change(connection, result).finish(goal, joining.waiting(), push, environment.clock());
                }
            }
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
        return ExitCode.OK.code();
    }
}
