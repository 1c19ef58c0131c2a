package io.raftkms.signer.cli.status;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdminRequest;
import io.raftkms.signer.admin.api.NotifyTestReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** {@code raftkms notify …}. */
@NullMarked
@Command(
        name = "notify",
        description = "Test the messages that the cluster sends to you.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = NotifyCommand.NotifyTestCommand.class)
public final class NotifyCommand extends CommandGroup {

    /** {@code raftkms notify test}. */
    @Command(
            name = "test",
            description = {
                "Send a test message through every member, to every target in that member's notify.toml.",
                "Any member can lead, so each must reach the targets. PagerDuty and webhooks get an alert that is"
                        + " resolved at once. Heartbeat URLs get one request."
            },
            exitCodeList = {
                ExitHelp.OK + "every target has accepted the message of every member",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.NOT_RUNNING,
                ExitHelp.FOUND + "a member has no target, does not answer, or cannot send to a target"
            })
    static final class NotifyTestCommand extends MemberCommand<NotifyTestReport> {
        /** Longer than the members wait for each other. */
        private static final Duration LIMIT = Duration.ofSeconds(50);

        NotifyTestCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected NotifyTestReport ask(MemberConnection connection) {
            return connection.call(AdminRoute.NOTIFY_TEST, new AdminRequest(), LIMIT);
        }

        @Override
        protected void print(NotifyTestReport report, PrintWriter out) {
            for (NotifyTestReport.Result result : report.results()) {
                out.println("member " + result.member() + (result.target() == null ? "" : ", " + result.target()) + ": "
                        + (result.failure() == null ? "sent" : "FAILED: " + result.failure()));
            }
        }

        @Override
        protected void finish(NotifyTestReport report) {
            if (!report.passed()) {
                throw new CommandException(MessageCode.NOTIFY_TEST_FAILED, "not every test message was sent");
            }
        }
    }
}
