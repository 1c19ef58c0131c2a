package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.KnownChains;
import io.raftkms.signer.operator.chain.NodeSteps;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Table;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain show}. */
@Command(
        name = "show",
        description = "Show a chain: its state, the members that have its key, and its definition.",
        exitCodeList = {
            ExitHelp.OK + "the chain is shown, whatever its state",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.NOT_RUNNING
        })
public final class ChainShowCommand extends MemberCommand<ChainShowCommand.Result> {
    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    /**
     * What {@code --json} prints.
     *
     * @param thresholds for each threshold key of the chain, its threshold and whether the members have verified it
     */
    public record Result(
            ChainView chain, List<NodeSteps.NodeLine> nodes, List<String> warnings, List<String> thresholds) {}

    ChainShowCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected Result ask(MemberConnection connection) {
        ClusterReport status = connection.status();
        KnownChains known = new KnownChains(new ChainClient(connection, true), status);
        List<ChainView> all = ChainView.all(known, status);
        ChainView chain = all.stream()
                .filter(one -> one.chainId().equals(id))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        MessageCode.CONFIGURATION_UNKNOWN_CHAIN,
                        "the cluster has no chain " + id
                                + Text.meant(
                                        id, all.stream().map(ChainView::chainId).toList()),
                        Advice.of(
                                "To see the chains, run: ",
                                Remedy.run("chain list").asOptional())));
        ChainDefinition definition = chain.definition();
        List<String> thresholds = known.keys(id).values().stream()
                .flatMap(List::stream)
                .map(MemberFacts.Key::publicKey)
                .distinct()
                .filter(key -> definition == null || key.equals(definition.publicKey()))
                .flatMap(key -> known.shares().verdict(key).stream())
                .toList();
        return definition == null || definition.removed()
                ? new Result(
                        chain,
                        new NodeSteps(ResolvedChain.of(connection.configuration(), id, Optional.ofNullable(definition)))
                                .lines(),
                        List.of(),
                        thresholds)
                : new Result(chain, known.nodeLines(definition), known.warnings(definition), thresholds);
    }

    @Override
    protected void print(Result result, PrintWriter out) {
        ChainView chain = result.chain();
        out.println(chain.chainId() + ": " + chain.label());
        Table table = new Table("  %-7s  %s");
        if (chain.status() != null) {
            for (ChainStatus.Address address : chain.status().addresses()) {
                addRow(table, "address", address.hex() + (address.bech32() == null ? "" : ", " + address.bech32()));
            }
            addRow(table, "network", chain.status().network());
            addRow(table, "position", chain.status().position());
            addRow(table, "cause", chain.status().cause());
            addRow(table, "to do", chain.status().next());
            addRow(table, "rotates to", chain.status().nextKey());
        }
        addRow(table, "key on", String.join(", ", chain.withKey()));
        result.thresholds().forEach(verdict -> addRow(table, "threshold", verdict));
        addRow(table, "unusable on", String.join(", ", chain.unusable()));
        addRow(table, "no key on", String.join(", ", chain.withoutKey()));
        addRow(table, "unreachable", String.join(", ", chain.unreachable()));
        table.print(out);
        result.nodes().forEach(node -> node.print(out));
        result.warnings().forEach(warning -> out.println("  " + warning));
        out.println();
        if (chain.definition() == null) {
            out.println("The cluster does not define this chain. Its settings are in each member's raftkms.toml.");
        } else {
            out.println("[[chain]]");
            ChainText.toml(chain.definition()).forEach(out::println);
        }
    }

    private static void addRow(Table table, String name, String value) {
        if (value != null && !value.isEmpty()) {
            table.row(name, value);
        }
    }
}
