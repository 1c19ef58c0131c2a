package io.raftkms.signer.cli.status;

import io.raftkms.consensus.message.DurationText;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.operator.text.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The table of chains in {@code cluster status} and {@code top}. The web UI has the same columns. */
final class ChainTable {
    private ChainTable() {}

    /** One row for each chain. Below a chain that does not sign are its cause and what to do. */
    static List<String> lines(List<ChainStatus> chains) {
        return lines(chains, chain -> List.of("  " + chain.cause(), "  to do: " + chain.next()));
    }

    /** @param details the lines below the row of a chain that does not sign */
    static List<String> lines(List<ChainStatus> chains, Function<ChainStatus, List<String>> details) {
        Table table =
                new Table("%-12s %-9s %-7s %-7s %-9s %s", "CHAIN", "STATE", "SIGNED", "MISSED", "POSITION", "NODE");
        for (ChainStatus chain : chains) {
            table.row(
                    chain.chainId(),
                    chain.label(),
                    chain.lastSignedMs() == null ? null : DurationText.ofMillis(chain.lastSignedMs()) + " ago",
                    chain.missedBlocks() == null ? null : chain.missedBlocks() + "/" + chain.checkedBlocks(),
                    chain.position(),
                    chain.nodes().isEmpty() ? null : String.join(",", chain.nodes()));
        }
        List<String> rows = table.lines();
        List<String> lines = new ArrayList<>(List.of(rows.getFirst()));
        for (int i = 0; i < chains.size(); i++) {
            ChainStatus chain = chains.get(i);
            lines.add(rows.get(i + 1));
            if (chain.nextKey() != null) {
                lines.add("  " + rotation(chain.nextKey()));
            }
            if (chain.signs() && chain.atRisk()) {
                lines.add("  at risk: "
                        + (chain.slashing() == null
                                ? "it has missed many blocks"
                                : chain.slashing().sentence()));
            }
            if (chain.upgrade() != null) {
                lines.add("  " + chain.upgrade().sentence());
            }
            // Without a leader all chains have the cause that stands above the table.
            if (!chain.signs() && chain.chainState() != ChainState.NO_LEADER) {
                lines.addAll(details.apply(chain));
            }
        }
        return lines;
    }

    private static String rotation(String nextKey) {
        return "rotation pending: the cluster switches to key " + nextKey + " when the chain does";
    }
}
