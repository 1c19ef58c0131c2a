package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RaiseRequest;
import io.raftkms.signer.admin.api.RenameReport;
import io.raftkms.signer.admin.api.RenameRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.HandedOverMarks;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.KeyHolders;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.text.Text;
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

    /** Present if the key returns to an id under which it was sealed. */
    private Optional<Advice> sealed = Optional.empty();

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
        String publicKey = cluster.defined(oldId).publicKey();
        boolean isNew = plan(connection, false).mayEnrol() ? isNewChain() : newChain.given();
        RenameReport plan = plan(connection, isNew);
        boolean enrols = isNew && plan.mayEnrol();
        String need = plan.old().removed() ? ExitRequest.NOTHING : ExitRequest.RECORD;
        ExitRequest exit = new ExitRequest(oldId, publicKey, removal.format(), need, List.of(), false, true);
        ExitReport planned = connection.onLeader(AdminRoute.EXIT, exit, sameCommand());
        if (enrols && !planned.already()) {
            KeyHolders.require(connection, plan.old(), this::say);
        }
        removal.confirm(environment, oldId, planned, dryRun());

        ChainRemoval.Removed removed =
                removeOld(cluster, plan(connection, isNew), exit).with(edits(connection));
        plan = plan(connection, isNew);
        ChainDefinition wanted = plan.wanted();
        if (!dryRun()) {
            cluster.define(plan.present(), wanted);
        }
        if (wanted.maxHeight() != null) {
            say("warning: " + newId + " keeps max_height " + wanted.maxHeight()
                    + ", and signs nothing above that height");
        }
        LedgerReport.Mark mark = plan.raises() ? raise(connection, publicKey) : plan.mark();
        if (mark == null && enrols) {
            if (!dryRun()) {
                // The members open the key for the new id a moment after they have accepted its definition.
                KeyHolders.require(connection, wanted, alreadySaid -> {});
            }
            mark = newChain.enrol(connection, wanted.key(), dryRun(), sameCommand(), this::say);
        }
        if (mark == null) {
            sealed = KeyHolders.find(connection.ledger().keys(), wanted.key())
                    .filter(KeyHolders::isSealed)
                    .map(key -> wayBack(key).at(connection.configuration().file()));
        }
        Remedy next = Remedy.run("chain take-over")
                .with(newId)
                .at(connection.configuration().file());
        return new Result(newId, removed, mark, mark == null ? next.toString() : null, dryRun());
    }

    /** A takeover needs new blocks or a file above the seal, and a chain that waits for this validator gives neither. */
    private Advice wayBack(KeyReport key) {
        String file = HandedOverMarks.stateFile(newId, key.publicKey().substring(0, 8)) + "-height-"
                + key.mark().height() + "-sealed.json";
        return Advice.of(
                "If no other signer has used the key on " + newId
                        + " since then, run these commands on the leader:\n  ",
                Remedy.run("state export").chain(newId).with("--final", "--yes", "--out", file),
                "\n  ",
                Remedy.run("state import").chain(newId).with("--never-used-elsewhere", "--old-signer-stopped", file),
                "\nIf the chain is halted and waits for this validator, add --chain-waits to the import, and then restart"
                        + " the node.");
    }

    private RenameReport plan(MemberConnection connection, boolean isNew) {
        return connection.call(
                AdminRoute.PLAN_RENAME, new RenameRequest(oldId, newId, isNew ? Long.valueOf(newChain.first()) : null));
    }

    /** Reserves the new id, and gives it up again if the removal is refused before the seal. */
    private ChainRemoval.Removed removeOld(ChainClient cluster, RenameReport plan, ExitRequest exit) {
        ChainDefinition reservation = plan.reservation();
        if (reservation != null) {
            cluster.define(plan.present(), reservation);
        }
        try {
            return removal.run(
                    environment,
                    cluster,
                    Optional.of(plan.old()),
                    dryRun() ? exit : exit.forReal(),
                    sameCommand(),
                    this::say);
        } catch (CommandException failed) {
            boolean refused = failed.exitCode() == ExitCode.REFUSED || failed.exitCode() == ExitCode.KEY;
            ExitRequest look = new ExitRequest(
                    oldId, exit.publicKey(), exit.format(), ExitRequest.NOTHING, List.of(), false, true);
            if (refused
                    && reservation != null
                    && !dryRun()
                    && !cluster.connection()
                            .onLeader(AdminRoute.EXIT, look, sameCommand())
                            .already()) {
                cluster.define(reservation, reservation.withRemoved(true));
            }
            throw failed;
        }
    }

    private LedgerReport.Mark raise(MemberConnection connection, String publicKey) {
        HeightRoundStep mark = HeightRoundStep.endOf(newChain.first() - 1);
        if (!dryRun()) {
            connection.onLeader(AdminRoute.RAISE, RaiseRequest.of(newId, publicKey, mark, true), sameCommand());
        }
        return LedgerReport.Mark.of(mark);
    }

    /** A definition cannot name a Unix socket or an RPC address with a path, so those stay in a member's own file. */
    private List<String> edits(MemberConnection connection) {
        return connection.get(AdminRoute.FILE_CHAINS).members().stream()
                .filter(member -> member.chains() != null
                        && member.chains().stream().anyMatch(chain -> chain.id().equals(oldId)))
                .map(member -> "On member " + member.name() + ", change " + oldId + " to " + newId
                        + " in [[chain]], [[validator]] and chain_ids of raftkms.toml, and reload the member. Until then, "
                        + newId + " lacks that file's Unix sockets, identity key and RPC addresses with a path.")
                .toList();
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

    private Remedy sameCommand() {
        Remedy same = Remedy.run("chain rename")
                .with(oldId, newId)
                .withIf(hasSigned, "--has-signed")
                .withIf(newChain.given(), "--new-chain", "--initial-height", newChain.first());
        return removal.addTo(same);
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
