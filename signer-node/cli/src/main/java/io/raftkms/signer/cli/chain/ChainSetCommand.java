package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.ChainUpdate;
import io.raftkms.signer.operator.chain.KeyConversion;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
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
            "To change a node's signer address, stop that node first. The command refuses to drop the only working link.",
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
            ExitHelp.REFUSED + "the chain is not defined, another chain uses the node, or the chain needs the link",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainSetCommand extends ChangingCommand<ChainUpdate> {
    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    @Mixin
    private ChainOptions settings;

    @Mixin
    private KeyOptions key;

    @Option(names = "--whole", description = "Sign with the whole key instead of shares.")
    private boolean whole;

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

    @Override
    protected ChainUpdate run(ChainClient cluster) {
        return converts()
                ? ChainUpdate.convertKey(with(cluster), id, key)
                : ChainUpdate.applySettings(with(cluster), id, settings);
    }

    @Override
    protected void print(ChainUpdate result, PrintWriter out) {
        if (result.conversion() != null) {
            printConversion(result.conversion(), out);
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

    private void printConversion(KeyConversion.Result done, PrintWriter out) {
        if (done.push() != null) {
            done.push().print(out);
        }
        String form = done.threshold() == null ? "the whole key" : "shares, with threshold " + done.threshold();
        out.println(
                done.chains().isEmpty()
                        ? "The cluster already signs with " + form + "."
                        : "The cluster " + (dryRun() ? "would sign" : "now signs") + " for "
                                + String.join(", ", done.chains()) + " with " + form + ".");
        if (dryRun()) {
            out.println(ChainText.DRY_RUN);
        } else if (!done.oldFormOn().isEmpty()) {
            out.println((done.threshold() == null ? "The shares are still on " : "The whole key is still on ")
                    + String.join(", ", done.oldFormOn())
                    + ". Check your offline backup of the key, and run on each of these members:");
            out.println("  " + Remedy.local("key delete").with(done.address(), "--backup-exists"));
        }
    }
}
