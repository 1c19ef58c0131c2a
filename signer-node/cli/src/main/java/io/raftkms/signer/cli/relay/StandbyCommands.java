package io.raftkms.signer.cli.relay;

import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.NodeHosts;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change the nodes of all chains on one host. */
final class StandbyCommands {
    private StandbyCommands() {}

    /** {@code raftkms cluster relay standby}. */
    @Command(
            name = "standby",
            description = {
                "Add an admitted relay to all chains of another relay, so that each chain has a second node.",
                "Each new node gets the signer port and the RPC port of the chain's node on the other host. Chains that"
                        + " already use both relays stay as they are."
            },
            exitCodeList = {
                ExitHelp.OK + "every chain of the other relay also uses this relay",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.NOT_RUNNING,
                ExitHelp.REFUSED + "the relay is not admitted, or no chain uses the other relay",
                ExitHelp.NO_LEADER_IN_TIME
            })
    static final class RelayStandbyCommand extends ChangingCommand<NodeHosts.Result> {
        @Parameters(paramLabel = "NAME", description = "The relay on the standby host.")
        private String name;

        @Option(
                names = "--for",
                required = true,
                paramLabel = "NAME",
                description = "Add the standby to the chains of this relay.")
        private String first;

        RelayStandbyCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected void check(Configuration configuration) {
            name = RelayCommands.nameOf(this, name);
            first = RelayCommands.nameOf(this, first);
            require(!name.equals(first), "a relay cannot be its own standby; give another relay with --for");
        }

        @Override
        protected NodeHosts.Result run(ChainClient cluster) {
            return new NodeHosts(cluster).addStandby(name, first);
        }

        @Override
        protected void print(NodeHosts.Result result, PrintWriter out) {
            printChanges(result, out);
        }
    }

    /** {@code raftkms cluster relay retire}. */
    @Command(
            name = "retire",
            description = {
                "Remove a relay from all chains. The nodes on its host then get no more signatures.",
                "The command changes nothing if a chain would lose its last node, or the only node that keeps up."
                        + " The relay stays admitted."
            },
            exitCodeList = {
                ExitHelp.OK + "no chain uses the relay",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.NOT_RUNNING,
                ExitHelp.REFUSED + "the relay is unknown, or a chain needs it",
                ExitHelp.NO_LEADER_IN_TIME
            })
    static final class RelayRetireCommand extends ChangingCommand<NodeHosts.Result> {
        @Parameters(paramLabel = "NAME", description = "The relay's name.")
        private String name;

        RelayRetireCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected void check(Configuration configuration) {
            name = RelayCommands.nameOf(this, name);
        }

        @Override
        protected NodeHosts.Result run(ChainClient cluster) {
            return new NodeHosts(cluster).retire(name);
        }

        @Override
        protected void print(NodeHosts.Result result, PrintWriter out) {
            printChanges(result, out);
        }
    }

    private static void printChanges(NodeHosts.Result result, PrintWriter out) {
        for (NodeHosts.Change change : result.changes()) {
            out.println(change.chain().id());
            ChainText.difference(change.before(), change.chain()).forEach(line -> out.println("  " + line));
            change.nodes().forEach(node -> node.print(out));
        }
        if (result.changes().stream()
                .anyMatch(
                        change -> change.chain().sharedKey() && !change.before().sharedKey())) {
            out.println("shared_key lets several nodes request the same validator's votes. No node gets the key.");
        }
        if (!result.inFiles().isEmpty()) {
            out.println("Configured in the relay's relay.toml, and skipped: " + String.join(", ", result.inFiles()));
        }
        out.println(ChainText.summary(result.changes().size(), result.dryRun()));
    }
}
