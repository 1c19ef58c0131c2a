package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.cli.options.ExitOptions;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.AbandonedKey;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
    private ChainRemoval removal;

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
        try {
            return remove(cluster);
        } catch (CommandException failed) {
            Failure first = failed.failures().get(0);
            if (first.code() != MessageCode.MARK_UNCONFIRMED) {
                throw failed;
            }
            throw new CommandException(
                    first.code(), first.detail(), first.advice().map(this::withOwnOptions));
        }
    }

    private ChainRemoval.Removed remove(ChainClient cluster) {
        MemberConnection connection = cluster.connection();
        Optional<ChainRemoval.Removed> abandoned = abandon(cluster);
        if (abandoned.isPresent()) {
            return abandoned.get();
        }
        List<KeyReport> enrolled = connection.ledger().keys().stream()
                .filter(key -> key.chainId().equals(id))
                .toList();
        boolean inFile = connection.configuration().chain(id).isPresent();
        Optional<ChainDefinition> defined =
                inFile || !enrolled.isEmpty() ? cluster.definitions().chain(id) : Optional.of(cluster.defined(id));
        String key = meantKey(defined, enrolled);
        Optional<ChainDefinition> chain = defined.filter(one -> one.publicKey().equals(key));
        chain.ifPresent(one -> cluster.check(one, one.withRemoved(true)));
        boolean gone = chain.filter(ChainDefinition::removed).isPresent()
                && enrolled.stream().allMatch(ChainRemoveCommand::isSealed);
        ExitRequest request = exit.request(environment, id, key, removal.format(), need(gone));

        removal.confirm(environment, id, connection.onLeader(AdminRoute.EXIT, request, sameCommand()), dryRun());
        ChainRemoval.Removed removed = removal.run(
                environment, cluster, chain, dryRun() ? request : request.forReal(), sameCommand(), this::say);

        if (removed.mark() != null && removed.state() == null && !retire) {
            say("Another signer's own state file may not be safe alone. Before such a signer starts, run: "
                    + withOwnOptions(Remedy.run("chain remove").with(id, "--state", Placeholder.STATE_FILE))
                            .at(connection.configuration().file()));
        }
        return inFile ? removed.with(List.of(tables(connection.configuration()))) : removed;
    }

    /** Present if the key is from a lost cluster, and neither the ledger nor a definition has it. */
    private Optional<ChainRemoval.Removed> abandon(ChainClient cluster) {
        Configuration file = cluster.connection().configuration();
        Optional<String> selected = Optional.ofNullable(publicKey)
                .map(text -> PublicKeyArgument.parse(command, text).hex());
        return AbandonedKey.find(cluster, id, selected).map(key -> {
            ExitRequest request = exit.request(environment, id, key.publicKey(), removal.format(), need(false));
            // The member refuses unless the key is retired.
            cluster.connection().onLeader(AdminRoute.EXIT, request, sameCommand());
            removal.confirm(environment, id, key.planned(), dryRun());
            if (!dryRun()) {
                key.seal(cluster);
            }
            return new ChainRemoval.Removed(
                    id,
                    key.planned().mark(),
                    null,
                    false,
                    dryRun(),
                    null,
                    file.chain(id).isPresent() ? List.of(tables(file)) : List.of());
        });
    }

    /** Null leaves the choice to the member. A removed definition does not hide a key that signs from the file. */
    private String meantKey(Optional<ChainDefinition> defined, List<KeyReport> enrolled) {
        if (publicKey != null) {
            String given = PublicKeyArgument.parse(command, publicKey).hex();
            if (Stream.concat(
                            defined.map(ChainDefinition::publicKey).stream(),
                            enrolled.stream().map(KeyReport::publicKey))
                    .noneMatch(given::equals)) {
                throw new CommandException(
                        MessageCode.EXPORT_REFUSED, "the key " + given + " is not enrolled on chain " + id);
            }
            return given;
        }
        return defined.filter(chain -> !chain.removed()
                        || enrolled.stream()
                                .allMatch(
                                        key -> isSealed(key) || key.publicKey().equals(chain.publicKey())))
                .map(ChainDefinition::publicKey)
                .orElse(null);
    }

    private static boolean isSealed(KeyReport key) {
        return key.state().equals(KeyReport.SEALED);
    }

    /** @param gone whether an earlier command has finished. Repeating it fails only if the operator asks for a file */
    private String need(boolean gone) {
        if (gone && !retire && !asksForFile()) {
            return removal.canWrite(environment) ? ExitRequest.RECORD : ExitRequest.NOTHING;
        }
        return retire ? ExitRequest.NOTHING : ExitRequest.SAFETY;
    }

    private String tables(Configuration file) {
        String tables = file.keysOf(id).size() > 1
                ? "delete the [[validator]] tables of this key on " + id
                : "delete the [[chain]] table with id = \"" + id + "\" and the [[validator]] tables with that chain_id";
        String provider = file.keysOf(id).isEmpty()
                ? ""
                : " Take " + id
                        + " out of the key's chain_ids, and delete its [[providers]] table if no other chain uses the key.";
        return "In every member's raftkms.toml, " + tables + "." + provider + " Then run on every member: "
                + Remedy.run("reload").at(file.file());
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
        removed.print(out);
        if (removed.file() != null) {
            out.println(
                    "Give this file to the next signer before you give that signer the key. If that signer's own file is above "
                            + Text.mark(removed.state())
                            + ", do not replace it: repeat this command with --state and that file.");
        }
        removed.edits().forEach(out::println);
    }
}
