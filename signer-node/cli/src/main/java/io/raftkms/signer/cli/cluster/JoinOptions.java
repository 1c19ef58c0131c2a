package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.options.ConfirmedReceivers;
import io.raftkms.signer.config.MemberHost;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.cluster.JoinCalls;
import io.raftkms.signer.operator.cluster.JoinGoal;
import io.raftkms.signer.operator.cluster.JoinRun;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code cluster add} and {@code cluster replace} for a member that is given without its id. */
final class JoinOptions {
    /** A consent expires after this time. */
    private static final int LONGEST_WAIT = 900;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to this many seconds for the new member to start, and again for the consent of"
                    + " the share holders. Default and maximum: " + LONGEST_WAIT + ".")
    private Integer seconds;

    @Mixin
    private ConfirmedReceivers receivers;

    /** The other forms neither wait nor send keys, and must not seem to. */
    void requireAbsent(BaseCommand command) {
        command.require(
                seconds == null && receivers.to().isEmpty(),
                "--wait and --to need a MEMBER of the form NAME=HOST, without --out");
    }

    /** @throws IllegalArgumentException if the new member's address is malformed */
    void requireValid(JoinGoal goal, BaseCommand command) {
        command.require(
                seconds == null || (seconds >= 0 && seconds <= LONGEST_WAIT), "--wait must be 0 to " + LONGEST_WAIT);
        command.require(!goal.replaces(goal.name()), "the new member needs a new name, not " + goal.name());
        MemberHost.fault(goal.address().host()).ifPresent(why -> {
            throw command.usage(why);
        });
    }

    /** Takes all steps that are left, and returns the new membership. */
    GroupReport finish(JoinGoal goal, MemberConnection connection, Environment environment, PrintWriter err) {
        int wait = seconds == null ? LONGEST_WAIT : seconds;
        KeyPush push = new KeyPush(connection, err, false, receivers.to(), environment.random());
        JoinCalls calls = new JoinCalls(goal, connection, push, environment.clock(), err);
        return new JoinRun(goal, calls, Duration.ofSeconds(wait), line -> {
                    err.println(line);
                    err.flush();
                })
                .run();
    }
}
