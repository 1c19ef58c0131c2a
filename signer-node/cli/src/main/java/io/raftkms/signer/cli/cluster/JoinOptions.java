package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.options.ConfirmedReceivers;
import io.raftkms.signer.config.MemberHost;
import io.raftkms.signer.operator.cluster.JoinGoal;
import java.time.Duration;
import java.util.List;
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

    /** The form with an id neither waits nor sends keys, and must not seem to. */
    void requireAbsent(BaseCommand command) {
        command.require(
                seconds == null && receivers.to().isEmpty(), "--wait and --to need a MEMBER of the form NAME=HOST");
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

    Duration waiting() {
        return Duration.ofSeconds(seconds == null ? LONGEST_WAIT : seconds);
    }

    List<String> receivers() {
        return receivers.to();
    }
}
