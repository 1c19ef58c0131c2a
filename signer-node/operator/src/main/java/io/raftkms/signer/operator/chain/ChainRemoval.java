package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.state.ExportFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Removes a chain, for {@code chain remove} and {@code chain rename}: seals its key, writes the final state, and marks the
 * definition as removed. Each step can be repeated, and a chain is never removed while its key can sign.
 *
 * @param out the file for the final state; null for a default name in the current directory
 * @param command what to run on the leader if a call cannot be forwarded
 * @param confirmSeal fails unless the operator agrees that the key is sealed
 */
@NullMarked
public record ChainRemoval(
        CommandRun run, String id, @Nullable Path out, String format, Remedy command, Runnable confirmSeal) {
    /**
     * What {@code chain remove} asks for.
     *
     * @param publicKey in hex, if the operator has selected a key
     * @param need {@link ExitRequest#NOTHING} to retire the key, {@link ExitRequest#SAFETY} if the operator asks for a state
     *     file; else null
     * @param exit makes the request for a dry run from a key and a need, and reads the state files of other signers
     * @param withOwnOptions adds the operator's options to an advised command
     */
    public record Request(
            Optional<String> publicKey,
            @Nullable String need,
            BiFunction<@Nullable String, String, ExitRequest> exit,
            UnaryOperator<Remedy> withOwnOptions) {}

    /**
     * @param mark where the key is sealed; null if it was never enrolled
     * @param file has the final state; null in a dry run, and if there is no state that another signer may trust
     * @param already whether the chain was removed before
     * @param state the position in the file, which is above the mark if another signer's file was; null without a state
     * @param edits what is left to change in the members' configuration files
     */
    public record Removed(
            String chainId,
            LedgerReport.@Nullable Mark mark,
            @Nullable String file,
            boolean already,
            boolean dryRun,
            LedgerReport.@Nullable Mark state,
            List<String> edits) {
        Removed with(List<String> left) {
            return new Removed(chainId, mark, file, already, dryRun, state, left);
        }
    }

    /** Removes the chain for good. Fails with {@link CommandException}. */
    public Removed remove(Request request) {
        ChainClient cluster = run.cluster();
        MemberConnection connection = cluster.connection();
        Optional<Removed> abandoned = abandon(request);
        if (abandoned.isPresent()) {
            return abandoned.get();
        }
        List<KeyReport> enrolled = KeyHolders.onChain(connection, id);
        boolean inFile = connection.configuration().chain(id).isPresent();
        Optional<ChainDefinition> defined =
                inFile || !enrolled.isEmpty() ? cluster.definitions().chain(id) : Optional.of(cluster.defined(id));
        String key = meantKey(request.publicKey(), defined, enrolled);
        Optional<ChainDefinition> chain = defined.filter(one -> one.publicKey().equals(key));
        chain.ifPresent(one -> cluster.check(one, one.withRemoved(true)));
        boolean gone = chain.filter(ChainDefinition::removed).isPresent()
                && enrolled.stream().allMatch(KeyHolders::isSealed);
        ExitRequest exit = request.exit().apply(key, need(request, gone));
        ExitReport planned = send(exit);
        confirm(planned);
        Removed removed = carryOut(chain, exit);
        if (removed.mark() != null && removed.state() == null && !ExitRequest.NOTHING.equals(request.need())) {
            run.say("Another signer's own state file may not be safe alone. Before such a signer starts, run: "
                    + request.withOwnOptions()
                            .apply(Remedy.run("chain remove").with(id, "--state", Placeholder.STATE_FILE))
                            .at(connection.configuration().file()));
        }
        return inFile && !isReplaced(planned.publicKey())
                ? removed.with(List.of(tables(connection.configuration())))
                : removed;
    }

    /** Whether the chain's tables belong to other keys, as after the correction of a wrong key. */
    private boolean isReplaced(@Nullable String key) {
        KeyTable held = run.connection().status().assessment().keys();
        return key != null
                && !held.rows(id).isEmpty()
                && held.row(id, key).holders().isEmpty();
    }

    /** Present if the key is from a lost cluster, and neither the ledger nor a definition has it. */
    private Optional<Removed> abandon(Request request) {
        Configuration file = run.connection().configuration();
        return AbandonedKey.find(run.cluster(), id, request.publicKey()).map(key -> {
            // The member refuses unless the key is retired.
            send(request.exit().apply(key.publicKey(), need(request, false)));
            confirm(key.planned());
            if (!run.dryRun()) {
                key.seal(run.cluster());
            }
            return new Removed(
                    id,
                    key.planned().mark(),
                    null,
                    false,
                    run.dryRun(),
                    null,
                    file.chain(id).isPresent() ? List.of(tables(file)) : List.of());
        });
    }

    /** Null leaves the choice to the member. A removed definition does not hide a key that signs from the file. */
    private @Nullable String meantKey(
            Optional<String> selected, Optional<ChainDefinition> defined, List<KeyReport> enrolled) {
        if (selected.isPresent()) {
            String given = selected.get();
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
                                .allMatch(key -> KeyHolders.isSealed(key)
                                        || key.publicKey().equals(chain.publicKey())))
                .map(ChainDefinition::publicKey)
                .orElse(null);
    }

    /** @param gone whether an earlier command has finished. Repeating it fails only if the operator asks for a file */
    private String need(Request request, boolean gone) {
        if (gone && request.need() == null) {
            boolean canWrite = out != null || Files.isWritable(run.environment().path(Path.of(".")));
            return canWrite ? ExitRequest.RECORD : ExitRequest.NOTHING;
        }
        return Objects.requireNonNullElse(request.need(), ExitRequest.SAFETY);
    }

    private String tables(Configuration file) {
        if (ConfigurationLocation.isSharedWithTmkms(file.file())) {
            return "Keep " + file.file() + " unchanged while tmkms may use it again. Otherwise, delete the tables of "
                    + id + " there, and run: " + Remedy.run("reload").at(file.file());
        }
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

    /** Checks where the state will be written, and asks before a key that can sign is sealed. */
    void confirm(ExitReport planned) {
        if (planned.state() != null) {
            file(planned).check(planned.already() || out == null);
        } else if (out != null && planned.mark() != null && !planned.already()) {
            // A file from some earlier day must not pass for the result.
            file(planned).check(false);
        }
        if (planned.mark() != null && !planned.already() && !run.dryRun()) {
            confirmSeal.run();
        }
    }

    /**
     * @param chain empty for a chain in the members' files
     * @param planned the request for a dry run
     */
    Removed carryOut(Optional<ChainDefinition> chain, ExitRequest planned) {
        ChainClient cluster = run.cluster();
        chain.ifPresent(defined -> cluster.check(defined, defined.withRemoved(true)));
        ExitReport left = send(run.dryRun() ? planned : planned.forReal());
        left.warnings().forEach(warning -> run.say("warning: " + warning));
        String written = null;
        if (left.content() != null) {
            ExportFile file = file(left);
            file.write(left, run.environment().random());
            written = file.path().toString();
        }
        chain.filter(defined -> !defined.removed())
                .ifPresent(defined -> cluster.define(defined, defined.withRemoved(true)));
        boolean already = chain.map(defined -> defined.removed() && (left.already() || left.mark() == null))
                .orElse(left.already());
        return new Removed(id, left.mark(), written, already, run.dryRun(), left.state(), List.of());
    }

    ExitReport send(ExitRequest request) {
        return run.connection().onLeader(AdminRoute.EXIT, request, command);
    }

    private ExportFile file(ExitReport exit) {
        Path file = out != null
                ? out
                : Path.of(stateFileStem(id, exit.publicKey()) + "-height-"
                        + exit.state().height() + "-final-" + format + ".json");
        return new ExportFile(
                run.environment().path(file), ExportFormat.named(format).orElseThrow());
    }

    /** The beginning of the name of a key's state file. */
    static String stateFileStem(String chainId, String publicKey) {
        return chainId.replaceAll("[^A-Za-z0-9_.-]", "_") + "-" + publicKey.substring(0, 8);
    }
}
