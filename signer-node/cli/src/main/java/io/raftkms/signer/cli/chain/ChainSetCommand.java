package io.raftkms.signer.cli.chain;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainsRequest.Change;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.GivenKey;
import io.raftkms.signer.operator.chain.KeyConversion;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.chain.KnownChains;
import io.raftkms.signer.operator.chain.NodeSteps;
import io.raftkms.signer.operator.chain.NodeSuccession;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain set}. */
@Command(
        name = "set",
        description = {
            "Change a chain's settings on all members and relays, without a restart.",
            "Settings that you omit stay as they are. If you give --relay, your list replaces the"
                    + " chain's whole list of relays. The same applies to --validator and --rpc.",
            "--threshold turns the chain's whole key into shares while it signs, and --whole turns it back. All"
                    + " chains with that key change, and every member with keys must be running. Without --key, the"
                    + " command uses this member's copy of the whole key. Afterward, run `raftkms key delete` on"
                    + " each member to delete the old form."
        },
        exitCodeList = {
            ExitHelp.OK + "the chain has these settings",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.KEY + "you did not confirm, or a key or share could not be stored",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the cluster does not define the chain, or another chain uses the node",
            ExitHelp.NO_LEADER_IN_TIME
        })
public final class ChainSetCommand extends ChangingCommand<ChainSetCommand.Result> {
    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    @Mixin
    private ChainOptions settings;

    @Mixin
    private KeyOptions key;

    @Option(names = "--whole", description = "Sign with the whole key instead of shares.")
    private boolean whole;

    /**
     * What {@code --json} prints.
     *
     * @param nodes the lines for the nodes that the change adds
     * @param conversion null without {@code --threshold} and {@code --whole}
     */
    public record Result(
            boolean dryRun,
            boolean changed,
            ChainDefinition before,
            ChainDefinition chain,
            List<NodeSteps.NodeLine> nodes,
            List<String> warnings,
            KeyConversion.Result conversion) {}

    ChainSetCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        settings.check(this);
        key.checkThreshold();
        require(!whole || key.threshold() == null, "give --whole or --threshold, not both");
        require(converts() || !key.isGiven(), "--key and --public-key need --threshold or --whole");
        require(converts() || settings.isAnyGiven(), "give at least one setting to change");
        require(
                !converts() || !settings.isAnyGiven(),
                "change other settings in a separate command, without --threshold or --whole");
    }

    private boolean converts() {
        return whole || key.threshold() != null;
    }

    private Result convert(ChainClient cluster, ChainDefinition before) {
        try (GivenKey given = key.isGiven() ? key.read(environment) : null) {
            KeyConversion.Result done = new KeyConversion(cluster, before, key.threshold())
                    .run(
                            Optional.ofNullable(given),
                            new KeyPush(cluster.connection(), err(), key.yes(), key.to(), environment.random()),
                            dryRun());
            ChainDefinition after = new ChainDraft(before)
                    .key(before.publicKey(), key.threshold())
                    .definition();
            boolean changed = !done.chains().isEmpty();
            return new Result(dryRun(), changed, changed ? before : after, after, List.of(), List.of(), done);
        }
    }

    @Override
    protected Result run(ChainClient cluster) {
        ChainDefinition before = cluster.inUse(id);
        if (converts()) {
            return convert(cluster, before);
        }
        KnownChains known = new KnownChains(cluster, List.of(id));
        ChainDefinition wanted;
        try {
            wanted = settings.applyTo(before, known.defaultPorts(id));
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
        known.requireAllowed(wanted);
        new NodeSuccession(cluster.connection())
                .warningAbout(List.of(new Change(before, wanted)))
                .ifPresent(this::say);
        boolean changed = cluster.define(before, wanted);
        List<NodeSteps.NodeLine> added = new ArrayList<>(known.nodeLines(wanted));
        added.removeAll(known.nodeLines(before));
        return new Result(
                dryRun(),
                changed,
                known.shares().applyTo(before),
                known.shares().applyTo(wanted),
                added,
                known.warnings(wanted),
                null);
    }

    @Override
    protected void print(Result result, PrintWriter out) {
        if (result.conversion() != null) {
            result.conversion().print(out, dryRun());
            return;
        }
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
