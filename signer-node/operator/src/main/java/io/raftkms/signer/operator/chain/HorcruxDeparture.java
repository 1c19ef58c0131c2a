package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.admin.api.HorcruxHistory;
import io.raftkms.signer.admin.api.HorcruxReport;
import io.raftkms.signer.admin.api.HorcruxRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the cosigner on this host can no longer sign for a chain, and tells the cluster. Failures are
 * {@link CommandException}s.
 *
 * @param home of Horcrux, absolute
 */
@NullMarked
public record HorcruxDeparture(CommandRun run, String chainId, Path home) {
    /**
     * @param cosigners null if no takeover waits for Horcrux. A dry run does not add this member
     */
    public record Result(String chainId, @Nullable HorcruxCosigners cosigners, boolean dryRun) {}

    public Result record() {
        CosignerHome cosigner = new CosignerHome(home, chainId);
        KeyId key = run.cluster().inUse(chainId).key();
        HorcruxReport known = run.connection().call(AdminRoute.HORCRUX, HorcruxRequest.asking(key));
        requireHomeOfChain(cosigner, known);

        Optional<CommandException> refusal = refusal(cosigner.examine());
        HorcruxHistory.Check check = new HorcruxHistory.Check(refusal.isEmpty(), cosigner.id(), cosigner.needed());
        if (!run.dryRun()) {
            // A failed check replaces an earlier one that passed.
            known = run.connection().call(AdminRoute.HORCRUX, HorcruxRequest.of(key, check));
        }
        if (refusal.isPresent()) {
            throw refusal.get();
        }
        return new Result(chainId, known.cosigners(), run.dryRun());
    }

    /** The home of any other Horcrux lacks the shard too. */
    private void requireHomeOfChain(CosignerHome cosigner, HorcruxReport known) {
        Optional<HorcruxHistory.Import> own =
                known.history().importOf(known.member()).filter(imported -> imported.keyFile() != null);
        if (own.isPresent() && !cosigner.isSourceOf(own.get())) {
            throw wrongHome(
                    "this member imported " + chainId + " from " + own.get().keyFile() + ", and not from " + home,
                    Advice.of(
                            "Give the home of that cosigner: ",
                            Remedy.run("chain leave-horcrux")
                                    .with(chainId, own.get().likelyHome().orElseThrow())));
        }
        if (own.isPresent()) {
            return;
        }
        Advice rightHome = Advice.of("Give the home of the cosigner that has signed for " + chainId + ".");
        if (!cosigner.knowsChain()) {
            throw wrongHome(home.resolve("state") + " has no state file of " + chainId, rightHome);
        }
        for (HorcruxHistory.Entry<HorcruxHistory.Import> entry : known.history().imports()) {
            int threshold = entry.seen().threshold();
            if (threshold != 0 && threshold != cosigner.threshold()) {
                throw wrongHome(
                        "the shards of " + chainId + " have the threshold " + threshold + ", but the Horcrux in " + home
                                + " does not",
                        rightHome);
            }
        }
        cosigner.requireKeyDirectory();
    }

    private static CommandException wrongHome(String why, Advice toDo) {
        return new CommandException(MessageCode.OLD_SIGNER_HAS_KEY, why, toDo);
    }

    private Optional<CommandException> refusal(CosignerHome.Finding finding) {
        return switch (finding) {
            case CosignerHome.Left _ -> Optional.empty();
            case CosignerHome.KeyOnDisk(Path file) ->
                Optional.of(new CommandException(
                        MessageCode.OLD_SIGNER_HAS_KEY,
                        "Horcrux can still sign for " + chainId + " with " + file,
                        "Move that file out of the home of Horcrux, and restart or stop Horcrux. Then repeat the"
                                + " command."));
            case CosignerHome.NotRestarted(Path pidFile, Path changed) ->
                Optional.of(new CommandException(
                        MessageCode.OLD_SIGNER_HAS_KEY,
                        "Horcrux started before the last change of " + changed + ", so it may still have the shard of "
                                + chainId + " in memory",
                        "Restart or stop Horcrux, and repeat the command. If Horcrux was killed and no longer runs,"
                                + " delete " + pidFile + " instead."));
        };
    }
}
