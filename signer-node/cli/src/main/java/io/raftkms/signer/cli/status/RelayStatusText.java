package io.raftkms.signer.cli.status;

import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.operator.relay.Dialing;
import io.raftkms.signer.operator.relay.RelayStatus;
import io.raftkms.signer.operator.relay.RelayStatus.Chain;
import io.raftkms.signer.operator.text.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The text of {@code status} on a relay's host. Problems with the same advice share it. */
@NullMarked
final class RelayStatusText {
    private RelayStatusText() {}

    static List<String> lines(RelayStatus status) {
        List<String> lines = new ArrayList<>(List.of(status.headline()));
        if (!status.members().isEmpty()) {
            lines.add(members(status));
        }
        Map<String, List<ProblemReport>> byAdvice = status.problems().stream()
                .collect(Collectors.groupingBy(ProblemReport::next, LinkedHashMap::new, Collectors.toList()));
        byAdvice.forEach((next, problems) -> {
            lines.add("");
            problems.forEach(problem ->
                    lines.add((problem.chainId() == null ? "" : problem.chainId() + ": ") + problem.cause()));
            lines.add("  to do: " + next);
        });
        if (!status.chains().isEmpty()) {
            Table table = new Table("%-12s  %-12s  %s", "CHAIN", "SIGNER PORT", "NODE");
            status.chains().forEach(chain -> table.row(chain.chainId(), chain.address(), node(chain)));
            lines.add("");
            lines.addAll(table.lines());
        }
        // Members and nodes have supplied parts of the text.
        return lines.stream().map(line -> line.replaceAll("\\p{C}", "?")).toList();
    }

    private static String members(RelayStatus status) {
        List<String> answering = status.members().stream()
                .filter(member -> member.name() != null)
                .map(member -> member.name() + " at " + member.address())
                .toList();
        long refusing = status.members().stream().filter(RelayStatus::refuses).count();
        Boolean admitted = status.admitted();
        return (admitted == null ? "" : admitted ? "admitted, " : "not admitted, ")
                + (answering.size() + refusing) + " of " + status.members().size() + " members answer"
                + (refusing == 0 ? "" : ", but " + refusing + (refusing == 1 ? " refuses" : " refuse") + " the relay")
                + (answering.isEmpty()
                        ? ""
                        : (refusing == 0 ? ": " : "; connected to ") + String.join(", ", answering));
    }

    private static String node(Chain chain) {
        if (chain.dialing() == Dialing.INACTIVE) {
            return "not dialed: the chain is prepared, or has left the cluster";
        }
        return (chain.connected() ? "connected" : "not connected") + " (" + chain.state() + ")";
    }
}
