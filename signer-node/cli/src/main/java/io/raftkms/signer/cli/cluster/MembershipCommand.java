package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.cluster.MembershipChange;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.NewClusterReport;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What the commands that change the membership share: how they reach the member, and what they print. */
@NullMarked
abstract class MembershipCommand extends BaseCommand {
    static final String DONE = ExitHelp.OK + "the change is complete, or was already made";
    static final String REFUSED =
            ExitHelp.REFUSED + "refused: invalid membership change, or too few voters would be up to date";
    static final String UNKNOWN =
            ExitHelp.NO_LEADER + "there was no answer, another change is in progress, or the outcome is unknown:"
                    + " run the command again";

    MembershipCommand(Environment environment) {
        super(environment);
    }

    final MemberConnection connect(Configuration configuration) {
        return new MemberConnection(configuration, environment.poller(), err());
    }

    final MembershipChange change(MemberConnection connection, ResultOption result) {
        return new MembershipChange(
                connection,
                outcome -> result.print(outcome.report(), out -> print(outcome, out)),
                result.asJson() ? err() : out(),
                err());
    }

    private static void print(MembershipChange.Outcome outcome, PrintWriter out) {
        GroupReport report = outcome.report();
        List<String> witnesses = report.witnesses() == null ? List.of() : report.witnesses();
        out.println((report.already() ? outcome.already() : outcome.done() + " in " + report.milliseconds() + " ms")
                + ". Voters: "
                + String.join(", ", report.voters())
                + (witnesses.isEmpty() ? "" : "; witnesses among them: " + String.join(", ", witnesses))
                + (report.listeners().isEmpty() ? "" : "; listeners: " + String.join(", ", report.listeners())));
        if (report.already()) {
            return;
        }
        if (!witnesses.isEmpty() && report.voters().size() - witnesses.size() == 1) {
            out.println(NewClusterReport.ONE_WITH_KEY);
        }
        if (report.voters().size() % 2 == 0) {
            out.println(NewClusterReport.evenNumber(report.voters().size())
                    + " Add or remove a member to reach an odd number.");
        }
        out.println("The members save the new membership, so you do not need to edit raftkms.toml. `cluster"
                + " status` warns if a member cannot save it.");
    }
}
