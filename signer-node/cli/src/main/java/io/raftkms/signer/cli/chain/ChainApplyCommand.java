package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainsRequest;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.ChainsFile;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.home.definitions.ChainChanges;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.KnownChains;
import io.raftkms.signer.operator.chain.NodeSuccession;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain apply}. It checks the whole file before it changes the first chain. */
@Command(
        name = "apply",
        description = {
            "Apply the chain definitions in a file written by `chain export`. The command shows"
                    + " the changes and asks for confirmation.",
            "The command never removes a chain, and never brings back a removed chain. It never changes or enrolls a"
                    + " key."
        },
        exitCodeList = {
            ExitHelp.OK + "the chains are defined as in the file",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the file or the configuration has errors",
            ExitHelp.FILE + "the file cannot be read",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "a change is not allowed, or was not confirmed",
            ExitHelp.NO_LEADER_IN_TIME
        })
public final class ChainApplyCommand extends ChangingCommand<ChainApplyCommand.Result> {
    @Parameters(paramLabel = "FILE", description = "The TOML file with the chain definitions.")
    private Path file;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    private List<ChainDefinition> wanted;

    /**
     * What {@code --json} prints.
     *
     * @param notInFile the defined chains that the file lacks; they stay
     * @param removed the chains of the file that were removed; they stay removed
     */
    public record Result(boolean dryRun, List<Change> changes, List<String> notInFile, List<String> removed) {}

    /** @param before null for a new chain */
    public record Change(ChainDefinition before, ChainDefinition chain, List<String> warnings) {}

    ChainApplyCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        Path path = environment.path(file);
        List<Problem> problems = new ArrayList<>();
        wanted = new ArrayList<>();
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
    }

    @Override
    protected Result run(ChainClient cluster) {
        Result plan = plan(new KnownChains(cluster, List.of()));
        if (plan.changes().isEmpty()) {
            return plan;
        }
        Change first = plan.changes().get(0);
        cluster.check(first.before(), first.chain());
        List<DefineChainsRequest.Change> changes = plan.changes().stream()
                .map(change -> new DefineChainsRequest.Change(change.before(), change.chain()))
                .toList();
        new NodeSuccession(cluster.connection()).warningAbout(changes).ifPresent(this::say);
        if (dryRun()) {
            return plan;
        }
        printDifference(plan, err());
        err().flush();
        if (!yes) {
            new TerminalQuestion(MessageCode.CHANGE_NOT_CONFIRMED, "--yes")
                    .require("yes", "Type yes to apply these changes: ", "yes");
        }
        cluster.upgradeIfDue();
        cluster.defineAll(changes);
        return plan;
    }

    @Override
    protected void print(Result result, PrintWriter out) {
        if (dryRun()) {
            printDifference(result, out);
        }
        if (!result.notInFile().isEmpty()) {
            out.println("Not in the file, and kept: " + String.join(", ", result.notInFile()));
        }
        if (!result.removed().isEmpty()) {
            out.println("Removed earlier, and skipped: " + String.join(", ", result.removed()));
        }
        if (result.changes().isEmpty()) {
            out.println("There is nothing to change.");
        } else {
            out.println(
                    dryRun()
                            ? ChainText.DRY_RUN
                            : "Changed " + Text.counted(result.changes().size(), "chain") + ".");
        }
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
        return new Result(dryRun(), ordered(pending, known), notInFile, removed);
    }

    /** A file may have the present threshold, or the one with which the chain was added. It changes neither. */
    private ChainDefinition keepingThreshold(ChainDefinition stored, ChainDefinition inFile, KnownChains known) {
        if (stored.threshold() == null
                || inFile.threshold() == null
                || !stored.publicKey().equals(inFile.publicKey())) {
            return inFile;
        }
        Integer present = known.shares().applyTo(stored).threshold();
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
            say("warning: " + differs + "; export the file again");
        }
        return new ChainDraft(inFile)
                .key(stored.publicKey(), stored.threshold())
                .definition();
    }

    /** The file does not name a pending rotation. A chain with another key is left as it is, and refused later. */
    private static ChainDefinition keepingRotation(ChainDefinition present, ChainDefinition inFile) {
        if (present.next() == null || !ChainChanges.hasSameKey(present, inFile)) {
            return inFile;
        }
        try {
            return new ChainDraft(inFile).next(present.next()).definition();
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

    private static void printDifference(Result plan, PrintWriter out) {
        for (Change change : plan.changes()) {
            out.println(change.chain().id() + (change.before() == null ? " (new)" : ""));
            ChainText.difference(change.before(), change.chain()).forEach(line -> out.println("  " + line));
            change.warnings().forEach(warning -> out.println("  " + warning));
        }
    }

    private static ChainDefinition definition(ChainsFile.Chain chain) {
        return new ChainDraft(chain.id(), chain.publicKey(), chain.threshold().orElse(null))
                .validators(chain.validators())
                .relays(chain.relays().stream().map(ChainOptions::relayNode).toList())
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
