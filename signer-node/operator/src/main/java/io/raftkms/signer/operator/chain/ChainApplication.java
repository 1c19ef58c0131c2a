package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainsRequest;
import io.raftkms.signer.config.ChainsFile;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.home.definitions.ChainChanges;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Applies the definitions of a file. It checks all of them before it changes the first chain. Every method fails with
 * {@link CommandException}.
 */
@NullMarked
public record ChainApplication(CommandRun run, List<ChainDefinition> wanted) {
    /**
     * What {@code --json} prints.
     *
     * @param notInFile the defined chains that the file lacks; they stay
     * @param removed the chains of the file that were removed; they stay removed
     */
    public record Result(boolean dryRun, List<Change> changes, List<String> notInFile, List<String> removed) {}

    /** @param before null for a new chain */
    public record Change(@Nullable ChainDefinition before, ChainDefinition chain, List<String> warnings) {}

    /** Reads the definitions in a file that {@code chain export} has written. */
    public static List<ChainDefinition> read(Path path) {
        List<Problem> problems = new ArrayList<>();
        List<ChainDefinition> wanted = new ArrayList<>();
        for (ChainsFile.Chain chain : ChainsFile.read(path)) {
            try {
                wanted.add(definition(chain));
            } catch (IllegalArgumentException e) {
                problems.add(new Problem(
                        chain.spot(), MessageCode.CONFIGURATION_BAD_VALUE, chain.id() + ": " + e.getMessage()));
            }
        }
        if (!problems.isEmpty()) {
            throw new CommandException(Problem.failures(path, problems));
        }
        return wanted;
    }

    /** @param confirm gets the plan before the first change, and fails unless the operator accepts it */
    public Result apply(Consumer<Result> confirm) {
        ChainClient cluster = run.cluster();
        Result plan = plan(new KnownChains(cluster, List.of()));
        if (plan.changes().isEmpty()) {
            return plan;
        }
        Change first = plan.changes().getFirst();
        cluster.check(first.before(), first.chain());
        List<DefineChainsRequest.Change> changes = plan.changes().stream()
                .map(change -> new DefineChainsRequest.Change(change.before(), change.chain()))
                .toList();
        new NodeSuccession(cluster.connection()).requireWorkingLinks(changes, cluster.definitions());
        if (!run.dryRun()) {
            confirm.accept(plan);
        }
        cluster.defineAll(changes);
        return plan;
    }

    private Result plan(KnownChains known) {
        Set<String> inFile = wanted.stream().map(ChainDefinition::id).collect(Collectors.toSet());
        List<String> notInFile = known.definitions().stream()
                .filter(chain -> !chain.removed() && !inFile.contains(chain.id()))
                .map(ChainDefinition::id)
                .toList();
        List<String> removed = new ArrayList<>();
        List<ChainDefinition> pending = new ArrayList<>();
        for (ChainDefinition chain : wanted) {
            Optional<ChainDefinition> present = known.definition(chain.id());
            if (present.filter(ChainDefinition::removed).isPresent()) {
                removed.add(chain.id());
                continue;
            }
            ChainDefinition next = present.map(
                            before -> keepingRotation(before, keepingThreshold(before, chain, known)))
                    .orElse(chain);
            if (!present.equals(Optional.of(next))) {
                pending.add(next);
            }
        }
        return new Result(run.dryRun(), ordered(pending, known), notInFile, removed);
    }

    /** A file may have the present threshold, or the one with which the chain was added. It changes neither. */
    private ChainDefinition keepingThreshold(ChainDefinition stored, ChainDefinition inFile, KnownChains known) {
        if (stored.threshold() == null
                || inFile.threshold() == null
                || !stored.publicKey().equals(inFile.publicKey())) {
            return inFile;
        }
        Integer present = known.keys().applyTo(stored).threshold();
        if (!inFile.threshold().equals(present)) {
            String differs = "the shares of " + stored.id() + " have threshold " + present + ", but the file says "
                    + inFile.threshold();
            if (!inFile.threshold().equals(stored.threshold())) {
                throw new CommandException(
                        MessageCode.DEFINITION_REFUSED,
                        differs,
                        Advice.of(
                                "Correct the file. To change the threshold, see: ",
                                Remedy.local("cluster shares reshare")
                                        .with("--help")
                                        .asOptional()));
            }
            run.say("warning: " + differs + "; export the file again");
        }
        return new ChainDraft(inFile)
                .key(stored.publicKey(), stored.threshold())
                .definition();
    }

    /** The file does not name a pending or cancelled rotation. A chain with another key is left as it is, and refused later. */
    private static ChainDefinition keepingRotation(ChainDefinition present, ChainDefinition inFile) {
        if (present.successors().isEmpty() || !ChainChanges.hasSameKey(present, inFile)) {
            return inFile;
        }
        try {
            return new ChainDraft(inFile)
                    .next(present.next())
                    .cancelled(present.cancelled())
                    .definition();
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the settings of " + inFile.id() + " do not match the key of its pending rotation: "
                            + e.getMessage(),
                    "Correct the file, and run this command again.");
        }
    }

    /** A chain that takes over the node of another chain comes after the change that frees the node. */
    private List<Change> ordered(List<ChainDefinition> chains, KnownChains known) {
        List<Change> changes = new ArrayList<>();
        List<ChainDefinition> pending = chains;
        while (!pending.isEmpty()) {
            List<ChainDefinition> refused = new ArrayList<>();
            List<Failure> failures = new ArrayList<>();
            for (ChainDefinition chain : pending) {
                try {
                    changes.add(change(chain, known));
                } catch (CommandException e) {
                    refused.add(chain);
                    failures.addAll(e.failures());
                }
            }
            if (refused.size() == pending.size()) {
                throw new CommandException(failures);
            }
            pending = refused;
        }
        return changes;
    }

    private Change change(ChainDefinition chain, KnownChains known) {
        known.requireNotInFiles(chain.id());
        ChainDefinition before = known.definition(chain.id()).orElse(null);
        known.plan(chain);
        List<String> warnings = new ArrayList<>(known.warnings(chain));
        if (before == null) {
            warnings.add("The file contains only the public key. If the members do not have the private key"
                    + " yet, send it: "
                    + Remedy.run("chain add")
                            .with(chain.id(), "--key", Placeholder.KEY_FILE)
                            .withIf(chain.threshold() != null, "--threshold", chain.threshold())
                            .at(known.file()));
        }
        return new Change(before, chain, warnings);
    }

    private static ChainDefinition definition(ChainsFile.Chain chain) {
        return new ChainDraft(chain.id(), chain.publicKey(), chain.threshold().orElse(null))
                .validators(chain.validators())
                .relays(chain.relays().stream().map(GivenRelays::parse).toList())
                .rpc(chain.rpc())
                .rpcCa(chain.rpcCa().orElse(null))
                .maxHeight(chain.maxHeight().orElse(null))
                .sharedKey(chain.sharedKey())
                .network(chain.network())
                .addressPrefix(chain.addressPrefix().orElse(null))
                .guessVotes(chain.guessVotes())
                .stopOnForeignSignature(chain.stopOnForeignSignature())
                .definition();
    }
}
