package io.raftkms.signer.cli.chain;

import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.service.api.ChainDefinition;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain set}. */
@Command(
        name = "set",
        description = {
            "Change a chain's settings on all members and relays, without a restart.",
            "Settings that you omit stay as they are. If you give --relay, your list replaces the"
                    + " chain's whole list of relays. The same applies to --validator and --rpc."
        },
        exitCodeList = {
            ExitHelp.OK + "the chain has these settings",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the cluster does not define the chain, or another chain uses the node",
            ExitHelp.NO_LEADER_IN_TIME
        })
public final class ChainSetCommand extends ChangingCommand<ChainSetCommand.Result> {
    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    @Mixin
    private ChainOptions settings;

    /**
     * What {@code --json} prints.
     *
     * @param nodes the lines for the nodes that the change adds
     */
    public record Result(
            boolean dryRun,
            boolean changed,
            ChainDefinition before,
            ChainDefinition chain,
            List<NodeSteps.NodeLine> nodes,
            List<String> warnings) {}

    ChainSetCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        settings.check(this);
        require(settings.isAnyGiven(), "give at least one setting to change");
    }

    @Override
    protected Result run(ChainClient cluster) {
        ChainDefinition before = cluster.inUse(id);
        KnownChains known = new KnownChains(cluster, List.of(id));
        ChainDefinition wanted;
        try {
            wanted = settings.applyTo(before, known.defaultPorts(id));
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
        known.requireAllowed(wanted);
        boolean changed = cluster.define(before, wanted);
        List<NodeSteps.NodeLine> added = new ArrayList<>(known.nodeLines(wanted));
        added.removeAll(known.nodeLines(before));
        return new Result(
                dryRun(),
                changed,
                known.shares().applyTo(before),
                known.shares().applyTo(wanted),
                added,
                known.warnings(wanted));
    }

    @Override
    protected void print(Result result, PrintWriter out) {
        if (!result.changed()) {
            out.println(id + " already has these settings.");
            return;
        }
        out.println(id + (dryRun() ? " would change:" : " was changed:"));
        ChainText.difference(result.before(), result.chain()).forEach(line -> out.println("  " + line));
        result.nodes().forEach(node -> node.print(out));
        result.warnings().forEach(warning -> out.println("  " + warning));
        if (dryRun()) {
            out.println(ChainText.DRY_RUN);
        }
    }
}
