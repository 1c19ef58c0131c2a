package io.raftkms.signer.cli.chain;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition.NextKey;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.Standing;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.ChainView;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Table;
import java.io.PrintWriter;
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
public final class ChainShowCommand extends MemberCommand<ChainView.Details> {
    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    ChainShowCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected ChainView.Details ask(MemberConnection connection) {
        return ChainView.show(connection, id);
    }

    @Override
    protected void print(ChainView.Details result, PrintWriter out) {
        ChainView chain = result.chain();
        out.println(chain.chainId() + ": " + chain.label());
        Table table = new Table("  %-7s  %s");
        if (chain.status() != null) {
            for (ChainStatus.Address address : chain.status().addresses()) {
                addRow(table, "address", address.hex() + (address.bech32() == null ? "" : ", " + address.bech32()));
            }
            addRow(table, "network", chain.status().network());
            addRow(table, "position", chain.status().position());
            addRow(table, "slashing", slashing(chain.status().slashing()));
            ChainUpgrade upgrade = chain.status().upgrade();
            addRow(table, "next", upgrade == null ? null : upgrade.sentence());
            addRow(table, "cause", chain.status().cause());
            addRow(table, "to do", chain.status().next());
            addRow(table, "rotates to", chain.status().nextKey());
        }
        if (chain.definition() != null) {
            for (NextKey key : chain.definition().cancelled()) {
                addRow(
                        table,
                        "canceled",
                        "the rotation to "
                                + ConsensusAddress.of(ConsensusPublicKey.ofHex(key.publicKey()))
                                        .hex() + "; the cluster switches to this key if the chain does");
            }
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

    private static String slashing(JailDistance jail) {
        if (jail == null || !jail.inSet()) {
            return jail == null ? null : jail.sentence();
        }
        return jail.sentence()
                + (jail.is(Standing.MISSING) && jail.jailBlock() != null && !jail.firstWindow()
                        ? ", at block " + jail.jailBlock()
                        : "")
                + " (a window of " + jail.window() + " blocks, read at block " + jail.height() + ")";
    }

    private static void addRow(Table table, String name, String value) {
        if (value != null && !value.isEmpty()) {
            table.row(name, value);
        }
    }
}
