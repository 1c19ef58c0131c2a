package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.DrainReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.Tolerance;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftkms cluster drain}. */
@Command(
        name = "drain",
        description = "Drain this member before maintenance on its host. The member gives up leadership, and no"
                + " longer tries to become the leader. It still takes part in signing and in Raft votes. The"
                + " member stays drained, even after a restart, until you run `cluster undrain`.")
@NullMarked
public final class ClusterDrainCommand extends DrainingCommand {
    @Option(
            names = "--allow-outage",
            description = "Drain this member even if the cluster cannot sign without this member's key share."
                    + " Signing then stops while the member is down.")
    private boolean allowOutage;

    ClusterDrainCommand(Environment environment) {
        super(environment, AdminRoute.DRAIN);
    }

    @Override
    protected DrainReport ask(MemberConnection connection) {
        ClusterReport status = connection.status();
        List<Tolerance.Need> unmet = status.assessment().tolerance().without(List.of(status.self()));
        String outage = "signing stops while " + status.self() + " is down: ";
        for (Tolerance.Need need : unmet) {
            if (need.ofShares() && !allowOutage) {
                throw new CommandException(
                        MessageCode.DRAIN_REFUSED,
                        outage + need.sentence(),
                        Advice.of(
                                (need.possible() > need.required()
                                                ? "First start or repair the other members. "
                                                : "No other member can hold a spare share. ")
                                        + "To accept the outage, run: ",
                                Remedy.run("cluster drain").with("--allow-outage")));
            }
        }
        DrainReport report = super.ask(connection);
        unmet.stream().findFirst().ifPresent(need -> say("WARNING: " + outage + need.sentence()));
        return report;
    }
}
