package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.cli.options.ExitOptions;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainRemoval;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code raftkms chain remove}. */
@Command(
        name = "remove",
        description = {
            "Stop signing for a chain: seal its key, write its final state to a file, and remove the chain from the"
                    + " cluster.",
            "Stop the chain's nodes first. A node without a signer hangs instead of stopping.",
            "If another signer takes the key, give its state file with --state. For a chain in raftkms.toml, the command names the tables to delete.",
            "No key file is deleted. You can repeat the command at any time, also to write the state file again."
        },
        exitCodeList = {
            ExitHelp.OK + "the chain is removed",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.FILE + "a state file cannot be read, or the output file exists or cannot be written",
            ExitHelp.KEY + "the state file needs the key's last signature, but the key cannot sign now",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED
                    + "the chain is unknown, its final state may be too low, or sealing the key was not confirmed",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainRemoveCommand extends ChangingCommand<ChainRemoval.Removed> {
    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    @Mixin
    private RemovalOptions removal;

    @Mixin
    private ExitOptions exit;

    @Option(
            names = "--retire",
            description =
                    "Confirm that no signer will use the key on this chain again. The command then needs neither the key nor a confirmed mark, and writes no state file.")
    private boolean retire;

    @Option(
            names = "--public-key",
            paramLabel = "KEY",
            description =
                    "If the chain has several keys, select one. Give its public key " + PublicKeyArgument.FORMS + ".")
    private String publicKey;

    @Spec
    private CommandSpec command;

    ChainRemoveCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        removal.check(this);
        require(
                !retire || !asksForFile(),
                "--retire writes no state file, so it cannot be used with --out, --state or --accept-unconfirmed");
    }

    private boolean asksForFile() {
        return removal.namesFile() || exit.hasFiles() || exit.acceptsUnconfirmed();
    }

    @Override
    protected ChainRemoval.Removed run(ChainClient cluster) {
        ChainRemoval chain = removal.removal(with(cluster), id, sameCommand());
        ChainRemoval.Request request = new ChainRemoval.Request(
                Optional.ofNullable(publicKey)
                        .map(text -> PublicKeyArgument.parse(command, text).hex()),
                retire ? ExitRequest.NOTHING : asksForFile() ? ExitRequest.SAFETY : null,
                (key, need) -> exit.request(environment, id, key, chain.format(), need),
                this::withOwnOptions);
        try {
            return chain.remove(request);
        } catch (CommandException failed) {
            Failure first = failed.failures().getFirst();
            if (first.code() != MessageCode.MARK_UNCONFIRMED) {
                throw failed;
            }
            throw new CommandException(
                    first.code(), first.detail(), first.advice().map(this::withOwnOptions));
        }
    }

    /** The member's advice lacks the options that only this command knows. */
    private Remedy withOwnOptions(Remedy advised) {
        if (!advised.command().equals(List.of("chain", "remove"))) {
            return advised;
        }
        Remedy chosen = advised.withIf(publicKey != null, "--public-key", publicKey);
        return advised.arguments().contains("--retire") ? chosen : removal.addFileTo(exit.addTo(chosen));
    }

    private Remedy sameCommand() {
        Remedy same = Remedy.run("chain remove")
                .with(id)
                .withIf(retire, "--retire")
                .withIf(publicKey != null, "--public-key", publicKey);
        return removal.addTo(exit.addTo(same));
    }

    @Override
    protected void print(ChainRemoval.Removed removed, PrintWriter out) {
        printRemoved(removed, out);
        if (removed.file() != null) {
            out.println(
                    "Give this file to the next signer before you give that signer the key. If that signer's own file is above "
                            + Text.mark(removed.state())
                            + ", do not replace it: repeat this command with --state and that file.");
        }
        removed.edits().forEach(out::println);
    }

    static void printRemoved(ChainRemoval.Removed removed, PrintWriter out) {
        if (removed.dryRun()) {
            out.println(
                    removed.already()
                            ? removed.chainId() + " is already removed"
                            : "would remove " + removed.chainId()
                                    + (removed.mark() == null ? "" : ", and seal its key"));
            if (removed.state() != null) {
                out.println("would write its final state, which is now at " + Text.mark(removed.state()));
            }
        } else {
            out.println((removed.already() ? "already removed: " : "removed ") + removed.chainId()
                    + "; no key file was deleted");
            if (removed.mark() != null) {
                out.println("the key is sealed at " + Text.mark(removed.mark()) + ": it can no longer sign on "
                        + removed.chainId() + " here");
            }
        }
        if (removed.file() != null) {
            out.println("final state: " + removed.file());
        }
    }
}
