package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.GrowthRequest;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.report.NextStep;
import java.util.List;
import java.util.Optional;

/**
 * Decides what happens to a key when a cluster of one grows. The new cluster enrols the key with an unconfirmed mark.
 *
 * <table>
 * <caption>The first row that matches</caption>
 * <tr><td>sealed, and not in the new homes<td>done: it stays sealed
 * <tr><td>not in the new homes<td>refuse
 * <tr><td>paused<td>refuse: it would not stay paused
 * <tr><td>sealed, not by this growth, and the operator does not vouch for it<td>refuse: another signer may have it
 * <tr><td>cannot sign now<td>refuse
 * <tr><td>unconfirmed, and the import would give the mark more trust<td>refuse
 * <tr><td>sealed by this growth, with a mark that allowed signing<td>seal: the new cluster does not take the mark as confirmed
 * <tr><td>{@link ExitRule} would write no state file<td>refuse
 * <tr><td>otherwise<td>seal
 * </table>
 */
public final class GrowthRule {
    private GrowthRule() {}

    /** @param usable whether the member can sign with the key now */
    public static Plan plan(KeyState key, ExitRule.Home home, boolean usable, GrowthRequest growth) {
        String chain = key.key().chainId();
        String subject = "the key of chain " + chain;
        Optional<GrowthRequest.Key> inHomes = growth.keys().stream()
                .filter(one -> one.chainId().equals(chain)
                        && one.publicKey().equals(key.key().publicKey().hex()))
                .findFirst();
        if (inHomes.isEmpty()) {
            return key.sealed()
                    ? new Plan.Done()
                    : new Plan.Refuse(
                            MessageCode.GROWTH_REFUSED,
                            subject
                                    + " is enrolled, but is missing from the new home directories. Add the key to raftkms.toml,"
                                    + " and reload the member. Then run the command with a different --out");
        }
        if (!key.sealed() && key.pause().isPresent()) {
            Advice resume =
                    Advice.of("Resume signing first: ", Remedy.run("resume").chain(chain));
            return new Plan.Refuse(
                    MessageCode.GROWTH_REFUSED,
                    subject + " is paused, but would not stay paused in the new cluster",
                    key.pausedForSecondSigner() ? NextStep.afterSecondSigner(chain) : resume);
        }
        boolean sealedByGrowth = key.sealed() && inHomes.get().begun();
        if (key.sealed() && !sealedByGrowth && !growth.neverUsedElsewhere()) {
            return new Plan.Refuse(
                    MessageCode.GROWTH_SEALED_BEFORE,
                    "the key " + ConsensusAddress.of(key.key().publicKey()).hex() + " of chain " + chain
                            + " was sealed before this command");
        }
        if (!usable) {
            return new Plan.Refuse(MessageCode.GROWTH_REFUSED, subject + " cannot sign now");
        }
        if (key.doubt().filter(doubt -> wouldGainTrust(key, doubt)).isPresent()) {
            return new Plan.Refuse(
                    MessageCode.MARK_UNCONFIRMED,
                    "chain " + chain + " has not confirmed the high-water mark "
                            + key.mark().asMark()
                            + ", and the new cluster would sign more above it than this member does",
                    confirmation(key));
        }
        // The key may have signed its first vote between the plan and the seal. A sealed mark is never confirmed.
        boolean passedOn = sealedByGrowth
                && key.doubt().filter(doubt -> doubt.trust().allowsSigning()).isPresent();
        Plan exit = new ExitRule(key, home, ExitRequest.FILE, List.of(), passedOn).plan();
        return exit instanceof Plan.Refuse refused
                ? new Plan.Refuse(refused.code(), refused.failure().detail(), confirmation(key))
                : exit;
    }

    /** A state file carries no trust. Its import gives {@code NEXT_BLOCK}, or {@code WAITING_CHAIN} at height 0. */
    private static boolean wouldGainTrust(KeyState key, Doubt doubt) {
        boolean beforeFirstBlock = key.closed().mark().height() == 0;
        return switch (doubt.trust()) {
            case NONE, WITHOUT_FILE -> true;
            case NEXT_VOTE -> beforeFirstBlock || doubt.votedHeight() == 0;
            case NEXT_BLOCK -> beforeFirstBlock;
            case WAITING_CHAIN -> false;
        };
    }

    /** The mark of a sealed key cannot be confirmed, so such a key has to come back first. */
    private static Advice confirmation(KeyState key) {
        String chain = key.key().chainId();
        return Advice.of(
                "Let the chain confirm the mark, then repeat this command: ",
                key.sealed()
                        ? Remedy.run("chain take-over").with(chain)
                        : Remedy.run("state confirm").chain(chain).with("--rpc", Placeholder.URL),
                "\n  If the chain is halted, first take the steps that the status shows: ",
                Remedy.run("status").asOptional());
    }

    /** Without its seal, a removed chain could be added to the new cluster as if its key had never signed. */
    public static RecoverRequest.Key inheritedSeal(KeyState key) {
        ConsensusPublicKey publicKey = key.key().publicKey();
        return new RecoverRequest.Key(
                key.key().chainId(),
                publicKey.type().wireName(),
                publicKey.hex(),
                Math.max(1, key.mark().height()),
                true,
                null,
                key.lacksStateFile());
    }
}
