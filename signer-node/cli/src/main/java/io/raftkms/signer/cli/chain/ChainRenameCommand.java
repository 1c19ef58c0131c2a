package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainRenaming;
import io.raftkms.signer.operator.chain.CommandRun;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain rename}. */
@Command(
        name = "rename",
        description = {
            "Move a chain's key, nodes and settings to a new chain id. The command seals the key"
                    + " for the old chain id, and removes the old chain from the cluster.",
            "If the command is interrupted, run it again. To return to the old chain id, swap the two ids and add"
                    + " --has-signed."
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
final class ChainRenameCommand extends ChangingCommand<ChainRenaming.Result> {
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
    private RemovalOptions removal;

    /** Present if the key returns to an id under which it was sealed. */
    private Optional<Advice> sealed = Optional.empty();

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
    protected ChainRenaming.Result run(ChainClient cluster) {
        CommandRun run = with(cluster);
        return new ChainRenaming(run, removal.removal(run, oldId, sameCommand()), newId, newChain.first())
                .rename(newChain.given(), this::isNewChain, advice -> sealed = Optional.of(advice));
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
                .ask(SigningTwice.from(1) + "\nHas this key ever signed on " + newId
                        + ", with any signer? Type \"never\" if that chain starts at height 1 and the key has never"
                        + " signed on it. Type \"yes\" if the key has signed, or if you are not sure: ");
        if (!"never".equals(answer) && !"yes".equals(answer)) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the answer was neither \"never\" nor \"yes\"; nothing was changed",
                    "Run the command again, and type one of the two words. For a new chain that starts at another height, give --new-chain and --initial-height.");
        }
        return answer.equals("never");
    }

    private Remedy sameCommand() {
        Remedy same = Remedy.run("chain rename")
                .with(oldId, newId)
                .withIf(hasSigned, "--has-signed")
                .withIf(newChain.given(), "--new-chain", "--initial-height", newChain.first());
        return removal.addTo(same);
    }

    @Override
    protected void print(ChainRenaming.Result result, PrintWriter out) {
        ChainRemoveCommand.printRemoved(result.old(), out);
        if (result.mark() != null) {
            out.println((result.dryRun() ? "would enroll the key on " : "the key is enrolled on ") + newId
                    + ": nothing is signed at or below " + Text.mark(result.mark()));
        } else if (result.dryRun()) {
            out.println("would prepare " + newId + " for a takeover");
        } else if (sealed.isPresent()) {
            out.println(newId + " has its nodes and settings again, but its key is still sealed.");
            out.println(sealed.get().sentence());
            out.println("If another signer has used the key, run instead: " + result.next());
        } else {
            out.println(newId + " is prepared, and signs nothing yet. Next: " + result.next());
        }
        result.old().edits().forEach(out::println);
    }
}
