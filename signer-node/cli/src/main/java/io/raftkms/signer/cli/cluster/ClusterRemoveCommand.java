package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster remove}. */
@Command(
        name = "remove",
        description = {
            "Permanently remove a member from a running cluster.",
            "The removed member exits, and must not be started again. Signing continues."
        },
        exitCodeList = {
            MembershipCommand.DONE,
            ExitHelp.WRONG_USAGE,
            "10-11:the configuration, CA or directory cannot be used",
            ExitHelp.KEY + "too few shares would be left",
            ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
            MembershipCommand.REFUSED,
            MembershipCommand.UNKNOWN
        })
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ClusterRemoveCommand extends MembershipCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the member to remove.")
    private String name;

    @Mixin
    private NoSpareOption noSpare;

    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    ClusterRemoveCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        try (MemberConnection connection = connect(config.configuration())) {
            change(connection, result).remove(name, noSpare.allowed());
        }
        return ExitCode.OK.code();
    }
}
