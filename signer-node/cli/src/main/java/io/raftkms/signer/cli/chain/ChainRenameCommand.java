package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.TerminalQuestion;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.service.admin.ChainChanges;
import io.raftkms.signer.service.admin.LedgerCommands;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.ChainDraft;
import io.raftkms.signer.service.api.KeyReport;
import io.raftkms.signer.service.api.LedgerReport;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code raftkms chain rename}. Its steps are in an order that lets a repeated command recognize its own work:
 *
 * <ol>
 *   <li>Define the new id without nodes, because a node belongs to one chain only.
 *   <li>Seal and remove the old id.
 *   <li>Give the nodes to the new id.
 *   <li>Enrol the key there. Until then, the new id has no mark.
 * </ol>
 */
@Command(
        name = "rename",
        description = {
            "Move a chain's key, nodes and settings to a new chain id. The command seals the key"
                    + " for the old chain id, and removes the old chain from the cluster.",
            "If the command is interrupted, run it again."
        },
        exitCodeList = {
            ExitHelp.OK + "the chain has the new id",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.FILE + "the output file exists or cannot be written",
            ExitHelp.KEY + "the state file needs the key's last signature, but the key cannot sign now",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the new chain id is in use or already has a high-water mark, or you did not answer a"
                    + " prompt",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainRenameCommand extends ChangingCommand<ChainRenameCommand.Result> {
    @Parameters(index = "0", paramLabel = "OLD", description = "The current chain id.")
    private String oldId;

    @Parameters(index = "1", paramLabel = "NEW", description = "The new chain id.")
    private String newId;

    @Mixin
    private NewChainOption newChain;

    @Option(
            names = "--has-signed",
            description = "Declare that the key may already have signed under the new chain id. The command then"
                    + " prepares the new chain, but the key does not sign there until you run `chain take-over`.")
    private boolean hasSigned;

    @Mixin
    private ChainRemoval removal;

    /**
     * @param mark of the key on the new chain; null if that is only prepared
     * @param next the command that lets a prepared chain sign; else null
     */
    record Result(String chainId, ChainRemoval.Removed old, LedgerReport.Mark mark, String next, boolean dryRun) {}

    ChainRenameCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        require(!oldId.equals(newId), "OLD and NEW are the same id");
        require(!hasSigned || !newChain.given(), "give --new-chain or --has-signed, not both");
        newChain.check(this);
        removal.check(this);
    }

    @Override
    protected Result run(ChainClient cluster) {
        MemberConnection connection = cluster.connection();
        ChainDefinition old = cluster.defined(oldId);
        ChainChanges.requireNoRotation(old);
        ChainDefinition wanted = LedgerCommands.usage(() -> old.withId(newId).withRemoved(false));
        ChainDefinition present = cluster.definitions().chain(newId).orElse(null);
        List<KeyReport> ledger = connection.ledger().keys();
        Optional<KeyReport> oldKey = KeyHolders.find(ledger, old.key());
        boolean moved = old.removed() && wanted.equals(present);
        Optional<KeyReport> enrolled =
                KeyHolders.find(ledger, wanted.key()).filter(key -> moved && !KeyHolders.isSealed(key));
        if (enrolled.isPresent()) {
            return new Result(
                    newId, remove(cluster, old, oldKey), enrolled.get().mark(), null, dryRun());
        }
        requireNoMark(ledger);
        boolean begun = moved || withoutNodes(wanted).equals(present);
        if (!begun) {
            requireFree(cluster, present);
            requireInUse(cluster, oldKey);
        }
        // The old signer of a chain that was only prepared may still run, and may follow the chain to its new id.
        boolean enrols = oldKey.isPresent() && isNewChain();
        if (enrols && oldKey.filter(KeyHolders::isPaused).isPresent()) {
            throw refused(
                    oldId + " is paused, and renaming it to " + newId + " would end the pause",
                    "Resume signing first, or add --has-signed and take " + newId + " over afterwards.");
        }
        removal.confirm(environment, old, oldKey, dryRun());
        if (!begun) {
            cluster.define(present, withoutNodes(wanted));
            present = withoutNodes(wanted);
        }
        if (enrols && !dryRun()) {
            KeyHolders.require(connection, wanted, this::say);
        }
        ChainRemoval.Removed removed = remove(cluster, old, oldKey);
        if (!dryRun()) {
            cluster.define(present, wanted);
        }
        if (wanted.maxHeight() != null) {
            say("warning: " + newId + " keeps max_height " + wanted.maxHeight()
                    + ", and signs nothing above that height");
        }
        if (!enrols) {
            String next = "raftkms chain take-over " + newId + " -c "
                    + Text.shellWord(connection.configuration().file());
            return new Result(newId, removed, null, next, dryRun());
        }
        return new Result(
                newId,
                removed,
                newChain.enrol(connection, wanted.key(), dryRun(), this::line, this::say),
                null,
                dryRun());
    }

    private ChainRemoval.Removed remove(ChainClient cluster, ChainDefinition old, Optional<KeyReport> key) {
        return removal.run(environment, cluster, old, key, dryRun(), this::line, this::say);
    }

    private void requireNoMark(List<KeyReport> ledger) {
        ledger.stream().filter(key -> key.chainId().equals(newId)).findFirst().ifPresent(key -> {
            throw refused(
                    newId + " already has a mark, at " + Text.mark(key.mark()) + "; nothing was changed",
                    "To sign on that chain again, use `raftkms chain add` and `raftkms chain" + " take-over`.");
        });
    }

    private void requireFree(ChainClient cluster, ChainDefinition present) {
        Configuration own = cluster.connection().configuration();
        if (present == null ? own.chain(newId).isPresent() : !present.removed()) {
            throw refused("chain " + newId + " already exists", "Remove that chain first, or choose another id.");
        }
    }

    /** A key that this command has not sealed may be with another signer, which would sign on the new id too. */
    private void requireInUse(ChainClient cluster, Optional<KeyReport> oldKey) {
        cluster.inUse(oldId);
        if (oldKey.filter(KeyHolders::isSealed).isPresent()) {
            throw refused(
                    "the key of " + oldId + " is sealed, so another signer may have it",
                    "Remove " + oldId + ", add " + newId + " with `raftkms chain add`, and take it over.");
        }
    }

    private boolean isNewChain() {
        if (newChain.given() || hasSigned) {
            return newChain.given();
        }
        if (dryRun()) {
            say("note: without --new-chain or --has-signed, the command asks whether the key has signed on " + newId);
            return false;
        }
        String answer = new TerminalQuestion(MessageCode.DEFINITION_REFUSED, "--new-chain or --has-signed")
                .ask("Has this key ever signed on " + newId
                        + ", with any signer? Type \"never\" if that chain starts at height 1 and the key has never"
                        + " signed on it. Type \"yes\" if the key has signed, or if you are not sure: ");
        if (!"never".equals(answer) && !"yes".equals(answer)) {
            throw refused(
                    "the answer was neither \"never\" nor \"yes\"; nothing was changed",
                    "Run the command again, and type one of the two words. For a new chain that starts at another height, give --new-chain and --initial-height.");
        }
        return answer.equals("never");
    }

    private static ChainDefinition withoutNodes(ChainDefinition chain) {
        return new ChainDraft(chain)
                .validators(List.of())
                .relays(List.of())
                .removed(false)
                .definition();
    }

    private String line(String configuration) {
        return "raftkms chain rename " + oldId + " " + newId + " -c " + configuration + newChain.arguments()
                + (hasSigned ? " --has-signed" : "") + removal.arguments();
    }

    private static CommandException refused(String why, String next) {
        return new CommandException(MessageCode.DEFINITION_REFUSED, why, next);
    }

    @Override
    protected void print(Result result, PrintWriter out) {
        result.old().print(out);
        if (result.mark() != null) {
            out.println((result.dryRun() ? "would enroll the key on " : "the key is enrolled on ") + newId
                    + ": nothing is signed at or below " + Text.mark(result.mark()));
        } else if (result.dryRun()) {
            out.println("would prepare " + newId + " for a takeover");
        } else {
            out.println(newId + " is prepared, and signs nothing yet. Next: " + result.next());
        }
    }
}
