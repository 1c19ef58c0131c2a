package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.ChainView;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftkms chain list}. */
@Command(
        name = "list",
        description = "List the chains: their state, their nodes, and the members that have their key.",
        exitCodeList = {
            ExitHelp.OK + "the chains are listed",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.NOT_RUNNING
        })
public final class ChainListCommand extends MemberCommand<ChainListCommand.Result> {
    @Option(names = "--all", description = "Also list the removed chains, with the members that still have their key.")
    private boolean all;

    /** What {@code --json} prints. */
    public record Result(List<ChainView> chains) {}

    ChainListCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected Result ask(MemberConnection connection) {
        return new Result(ChainView.list(connection, all));
    }

    @Override
    protected void print(Result result, PrintWriter out) {
        if (result.chains().isEmpty()) {
            out.println("The cluster has no chain. `"
                    + Remedy.local("chain add").with("--help") + "` shows how to add one.");
            return;
        }
        boolean anyAddress =
                result.chains().stream().anyMatch(chain -> !addresses(chain).isEmpty());
        Table table = new Table(
                "%-5s  %-5s  %-10s  %-6s  %-5s  %s",
                "CHAIN", "STATE", "DEFINED IN", "KEY ON", "NODES", anyAddress ? "ADDRESS" : "");
        for (ChainView chain : result.chains()) {
            table.row(
                    chain.chainId(),
                    chain.label(),
                    chain.definedIn(),
                    cell(chain.withKey()),
                    cell(nodes(chain)),
                    anyAddress ? cell(addresses(chain)) : "");
        }
        table.print(out);
        result.chains().stream()
                .filter(chain -> chain.status() != null && chain.status().nextKey() != null)
                .forEach(chain -> out.println("A rotation of " + chain.chainId() + " to key "
                        + chain.status().nextKey() + " is pending."));
        result.chains().stream()
                .flatMap(chain -> chain.unreachable().stream())
                .distinct()
                .forEach(member -> out.println("Member " + member + " does not answer, so its keys are unknown."));
    }

    private static List<String> addresses(ChainView chain) {
        return chain.status() == null ? List.of() : chain.status().bech32Addresses();
    }

    /** A chain can have nodes that only the files of members and relays name. */
    private static List<String> nodes(ChainView chain) {
        List<String> defined = chain.definition() == null
                ? List.of()
                : Stream.concat(ChainText.relays(chain.definition()).stream(), chain.definition().validators().stream())
                        .toList();
        return defined.isEmpty() && chain.status() != null
                ? chain.status().links().stream()
                        .map(ChainStatus.Link::validator)
                        .distinct()
                        .toList()
                : defined;
    }

    private static String cell(List<String> values) {
        return values.isEmpty() ? null : String.join(",", values);
    }
}
