package io.raftkms.signer.cli.chain;

import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.HorcruxDeparture;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain leave-horcrux}. */
@NullMarked
@Command(
        name = "leave-horcrux",
        description = {
            "Check that the Horcrux cosigner on this host can no longer sign for a chain, and tell the cluster.",
            "Run this on each cosigner's host, after you have moved the chain's shard out of the home of Horcrux and"
                    + " have restarted or stopped Horcrux. The takeover refuses until the remaining cosigners are fewer"
                    + " than their threshold. A check counts for one hour, or until you import a shard again."
        },
        exitCodeList = {
            ExitHelp.OK + "this cosigner has left",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the configuration of the member or of Horcrux has errors",
            ExitHelp.FILE + "the home of Horcrux cannot be read",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the cosigner may still have the shard, or the home belongs to another cosigner",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainLeaveHorcruxCommand extends ChangingCommand<HorcruxDeparture.Result> {
    @Parameters(index = "0", paramLabel = "ID", description = "The chain id.")
    private String id = "";

    @Parameters(
            index = "1",
            paramLabel = "HORCRUX_HOME",
            description = "The directory with the cosigner's config.yaml. Never give a copy.")
    private Path home = Path.of("");

    ChainLeaveHorcruxCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected HorcruxDeparture.Result run(ChainClient cluster) {
        return new HorcruxDeparture(with(cluster), id, environment.path(home)).record();
    }

    @Override
    protected void print(HorcruxDeparture.Result result, PrintWriter out) {
        out.println("This cosigner no longer has the shard of " + id + ".");
        HorcruxCosigners cosigners = result.cosigners();
        if (result.dryRun()) {
            out.println(ChainText.DRY_RUN);
        } else if (cosigners == null) {
            out.println("The cluster already uses the key.");
        } else if (cosigners.isBelowThreshold()) {
            out.println("Horcrux is below its threshold. Continue the takeover within an hour.");
        } else {
            out.println("The takeover needs " + cosigners.needed() + " cosigners without the shard, and knows of "
                    + cosigners.left().size() + ".");
            out.println(cosigners.howToLeave(id).sentence());
        }
    }
}
