package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RenameReport;
import io.raftkms.signer.admin.api.RenameRequest;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Moves a chain to a new id. The steps are in an order that lets a repeated command recognize its own work:
 *
 * <ol>
 *   <li>Define the new id without nodes, because a node belongs to one chain only.
 *   <li>Seal and remove the old id.
 *   <li>Give the nodes to the new id.
 *   <li>Enrol the key there. Until then, the new id has no mark.
 * </ol>
 *
 * @param removal of the old id
 * @param first the height of the first block, if the chain is new
 */
@NullMarked
public record ChainRenaming(CommandRun run, ChainRemoval removal, String newId, long first) {
    /**
     * @param mark of the key on the new chain; null if that is only prepared
     * @param next the command that lets a prepared chain sign; else null
     */
    public record Result(
            String chainId,
            ChainRemoval.Removed old,
            LedgerReport.@Nullable Mark mark,
            @Nullable String next,
            boolean dryRun) {}

    /**
     * @param declaredNew whether the command line says that the key has never signed under the new id
     * @param isNewChain decides that, and may ask the operator. It is called only if the key can be enrolled
     * @param sealed gets the advice for a key that returns to an id under which it was sealed
     */
    public Result rename(boolean declaredNew, BooleanSupplier isNewChain, Consumer<Advice> sealed) {
        ChainClient cluster = run.cluster();
        String oldId = removal.id();
        MemberConnection connection = cluster.connection();
        String publicKey = cluster.defined(oldId).publicKey();
        boolean isNew = plan(false).mayEnrol() ? isNewChain.getAsBoolean() : declaredNew;
        RenameReport plan = plan(isNew);
        boolean enrols = isNew && plan.mayEnrol();
        String need = plan.old().removed() ? ExitRequest.NOTHING : ExitRequest.RECORD;
        ExitRequest exit = planned(publicKey, need);
        ExitReport planned = removal.send(exit);
        if (enrols && !planned.already()) {
            KeyHolders.require(connection, plan.old(), run::say);
        }
        removal.confirm(planned);

        ChainRemoval.Removed removed = removeOld(plan(isNew), exit).with(edits());
        plan = plan(isNew);
        ChainDefinition wanted = plan.wanted();
        if (!run.dryRun()) {
            cluster.define(plan.present(), wanted);
        }
        if (wanted.maxHeight() != null) {
            run.say("warning: " + newId + " keeps max_height " + wanted.maxHeight()
                    + ", and signs nothing above that height");
        }
        if (plan.raises() || (enrols && plan.mark() == null)) {
            run.say("warning: " + word());
        }
        LedgerReport.Mark mark = plan.raises() ? raise(publicKey) : plan.mark();
        if (mark == null && enrols) {
            if (!run.dryRun()) {
                // The members open the key for the new id a moment after they have accepted its definition.
                KeyHolders.require(connection, wanted, _ -> {});
            }
            mark = enrol(wanted.key());
        }
        if (mark == null) {
            KeyHolders.find(connection.ledger().keys(), wanted.key())
                    .filter(KeyHolders::isSealed)
                    .ifPresent(key -> sealed.accept(
                            wayBack(key).at(connection.configuration().file())));
        }
        Remedy next = Remedy.run("chain take-over")
                .with(newId)
                .at(connection.configuration().file());
        return new Result(newId, removed, mark, mark == null ? next.toString() : null, run.dryRun());
    }

    /** A takeover needs new blocks or a file above the seal, and a chain that waits for this validator gives neither. */
    private Advice wayBack(KeyReport key) {
        String file = ChainRemoval.stateFileStem(newId, key.publicKey()) + "-height-"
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

    private ExitRequest planned(String publicKey, String need) {
        return new ExitRequest(removal.id(), publicKey, removal.format(), need, List.of(), false, true);
    }

    private RenameReport plan(boolean isNew) {
        return run.connection()
                .call(
                        AdminRoute.PLAN_RENAME,
                        new RenameRequest(removal.id(), newId, isNew ? Long.valueOf(first) : null));
    }

    /** Reserves the new id, and gives it up again if the removal is refused before the seal. */
    private ChainRemoval.Removed removeOld(RenameReport plan, ExitRequest exit) {
        ChainDefinition reservation = plan.reservation();
        if (reservation != null) {
            run.cluster().define(plan.present(), reservation);
        }
        try {
            return removal.carryOut(Optional.of(plan.old()), exit);
        } catch (CommandException failed) {
            boolean refused = failed.exitCode() == ExitCode.REFUSED || failed.exitCode() == ExitCode.KEY;
            ExitRequest look = planned(exit.publicKey(), ExitRequest.NOTHING);
            if (refused
                    && reservation != null
                    && !run.dryRun()
                    && !removal.send(look).already()) {
                run.cluster().define(reservation, reservation.withRemoved(true));
            }
            throw failed;
        }
    }

    private String word() {
        return "the key may sign from height " + first
                + " because of an override, which states that it has never signed on " + newId
                + ". That was not checked";
    }

    private LedgerReport.Mark raise(String publicKey) {
        HeightRoundStep mark = HeightRoundStep.endOf(first - 1);
        if (!run.dryRun()) {
            Claim.NewMark claim = new Claim.HigherMark(Optional.of(mark));
            run.connection()
                    .submit(
                            SubmitRequest.of(newId, publicKey, claim, Statement.CHAIN_WAITS, Statement.IGNORE_RPC),
                            removal.command());
        }
        return LedgerReport.Mark.of(mark);
    }

    /** A definition cannot name a Unix socket or an RPC address with a path, so those stay in a member's own file. */
    private List<String> edits() {
        return run.connection().get(AdminRoute.FILE_CHAINS).members().stream()
                .filter(member -> member.chains() != null
                        && member.chains().stream().anyMatch(chain -> chain.id().equals(removal.id())))
                .map(member -> "On member " + member.name() + ", change " + removal.id() + " to " + newId
                        + " in [[chain]], [[validator]] and chain_ids of raftkms.toml, and reload the member. Until then, "
                        + newId + " lacks that file's Unix sockets, identity key and RPC addresses with a path.")
                .toList();
    }

    private LedgerReport.Mark enrol(KeyId key) {
        if (run.dryRun()) {
            return LedgerReport.Mark.of(HeightRoundStep.endOf(first - 1));
        }
        EnrolmentReport report = run.connection()
                .submit(SubmitRequest.newChain(key.chainId(), key.publicKey().hex(), first), removal.command());
        Optional.ofNullable(report.note()).ifPresent(note -> run.say("note: " + note));
        return report.mark();
    }
}
