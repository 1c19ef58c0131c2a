package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code raftkms chain export}. */
@Command(
        name = "export",
        description = {
            "Print the definitions of all chains as TOML, for `chain apply`.",
            "The output contains no secrets and no high-water marks. It is not a backup of the keys."
        },
        exitCodeList = {
            ExitHelp.OK + "the definitions are printed",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.NOT_RUNNING
        })
public final class ChainExportCommand extends MemberCommand<ChainExportCommand.Result> {
    /** What {@code --json} prints. */
    public record Result(List<ChainDefinition> chains) {}

    ChainExportCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected Result ask(MemberConnection connection) {
        return new Result(new ChainClient(connection, true).export(this::say));
    }

    @Override
    protected void print(Result result, PrintWriter out) {
        out.println("# The chains of a raftkms cluster. `" + Remedy.named("chain apply") + "` reads this file; see"
                + " docs/chains.md#keep-the-chains-in-git.");
        if (result.chains().isEmpty()) {
            out.println("chain = []");
        }
        for (ChainDefinition chain : result.chains()) {
            out.println();
            out.println("[[chain]]");
            ChainText.toml(chain).forEach(out::println);
            if (chain.next() != null) {
                out.println("# A rotation is pending. Export again when the chain has changed its key.");
            }
        }
    }
}
