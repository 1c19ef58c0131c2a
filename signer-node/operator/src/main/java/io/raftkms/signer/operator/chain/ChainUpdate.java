package io.raftkms.signer.operator.chain;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainsRequest.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A change of one defined chain, as {@code chain set --json} prints it. The factories carry the change out, and fail with
 * {@code CommandException}.
 *
 * @param nodes the lines for the nodes that the change adds
 * @param conversion null unless the form of the key was to change
 */
@NullMarked
public record ChainUpdate(
        boolean dryRun,
        boolean changed,
        ChainDefinition before,
        ChainDefinition chain,
        List<NodeSteps.NodeLine> nodes,
        List<String> warnings,
        KeyConversion.@Nullable Result conversion) {
    public static ChainUpdate applySettings(CommandRun run, String id, GivenSettings settings) {
        ChainDefinition before = run.cluster().inUse(id);
        KnownChains known = new KnownChains(run.cluster(), List.of(id));
        ChainDefinition wanted;
        try {
            wanted = settings.applyTo(before, known.defaultPorts(id));
        } catch (IllegalArgumentException e) {
            throw run.usage(String.valueOf(e.getMessage()));
        }
        known.requireAllowed(wanted);
        new NodeSuccession(run.connection())
                .requireWorkingLinks(
                        List.of(new Change(before, wanted)), run.cluster().definitions());
        boolean changed = run.cluster().define(before, wanted);
        List<String> warnings = new ArrayList<>(known.warnings(wanted));
        new NodeCheck(run, known)
                .afterPortChange(before, wanted)
                .ifPresent(advice -> warnings.add(advice.at(known.file()).sentence()));
        return new ChainUpdate(
                run.dryRun(),
                changed,
                known.keys().applyTo(before),
                known.keys().applyTo(wanted),
                known.addedNodeLines(before, wanted),
                warnings,
                null);
    }

    /** Turns the key into shares or, without a threshold, into the whole key. */
    public static ChainUpdate convertKey(CommandRun run, String id, KeySource key) {
        ChainDefinition before = run.cluster().inUse(id);
        try (GivenKey given = key.isGiven() ? key.read(run.environment(), key.threshold()) : null) {
            KeyConversion.Result done = new KeyConversion(run.cluster(), before, key.threshold())
                    .run(Optional.ofNullable(given), key.push(run), run.dryRun());
            ChainDefinition after = new ChainDraft(before)
                    .key(before.publicKey(), key.threshold())
                    .definition();
            boolean changed = !done.chains().isEmpty();
            return new ChainUpdate(run.dryRun(), changed, changed ? before : after, after, List.of(), List.of(), done);
        }
    }
}
