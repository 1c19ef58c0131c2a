package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import java.util.List;
import java.util.Optional;

/**
 * Whether the stored keys can do without a member for good. The first row that matches decides, for each key.
 *
 * <table>
 *   <caption>Removal of a member</caption>
 *   <tr><td>it is a witness or a listener, or is known to have no share that fits<td>allowed
 *   <tr><td>more than T fitting shares remain<td>allowed
 *   <tr><td>its share fits, and fewer than T remain<td>refused
 *   <tr><td>it is unreachable, and its successor's share fits<td>allowed
 *   <tr><td>otherwise<td>only with {@code --allow-no-spare}
 * </table>
 *
 * <p>A whole key keeps a member that has its last copy. A successor must also have the member's whole keys that no chain
 * uses.
 */
public final class SpareShares {
    private SpareShares() {}

    /** @throws CommandException {@code SHARES_TOO_FEW} or {@code KEY_NOT_STORED} if the member must stay */
    public static void require(ClusterReport report, RemoveMemberRequest request) {
        Tolerance tolerance = new Tolerance(report);
        for (ClusterReport.Member leaving : report.voters()) {
            if (leaving.name().equals(request.name()) && !leaving.witness()) {
                tolerance.shares().stream()
                        .filter(key -> !tolerance.lacksShare(leaving.name(), key) && mayHaveShare(leaving, key))
                        .forEach(key -> require(key, request));
                requireOpenShares(report, tolerance, leaving, request);
                requireWholeKeys(report, leaving, request);
            }
        }
    }

    /** A share that is stored but not open, for example without its passphrase, may be one that the key needs. */
    private static void requireOpenShares(
            ClusterReport report, Tolerance tolerance, ClusterReport.Member leaving, RemoveMemberRequest request) {
        for (StoredKeyHolders key : StoredKeyHolders.all(report)) {
            if (!key.shared() || (leaving.facts() != null && !key.holders().contains(leaving.name()))) {
                continue;
            }
            Optional<FittingShares> open = tolerance.shares().stream()
                    .filter(shares -> shares.address().equals(key.address()))
                    .findFirst();
            boolean counted = open.filter(shares -> mayHaveShare(leaving, shares) || shares.spare() > 0)
                    .isPresent();
            if (!counted && !request.allowNoSpare()) {
                throw new CommandException(
                        MessageCode.SHARES_TOO_FEW,
                        leaving.name() + " cannot be removed: the shares of key " + key.address()
                                + " are stored but not open, so it is unknown whether enough would remain",
                        "Fix the cause that `" + Remedy.named("status")
                                + "` shows, or delete the key on every member with `" + Remedy.named("key delete")
                                + "`. To accept the risk, repeat this command with --allow-no-spare.");
            }
        }
    }

    /** An older release reports no inventory, so nothing is known while such a member stays. */
    private static void requireWholeKeys(
            ClusterReport report, ClusterReport.Member leaving, RemoveMemberRequest request) {
        if (leaving.facts() == null
                || report.answering().stream()
                        .anyMatch(member -> !member.witness() && member.facts().stored() == null)) {
            return;
        }
        for (StoredKeyHolders key : StoredKeyHolders.all(report)) {
            boolean last = key.holders().equals(List.of(leaving.name()));
            boolean notHandedOver = !key.used()
                    && key.holders().contains(leaving.name())
                    && request.successor() != null
                    && key.lacking().contains(request.successor());
            if (!key.shared() && (last || notHandedOver)) {
                throw new CommandException(
                        MessageCode.KEY_NOT_STORED,
                        leaving.name() + " cannot be removed: it stores key " + key.address() + ", which "
                                + (last ? "no other reachable member has" : request.successor() + " lacks"),
                        Advice.of(
                                "If you no longer need the key, run " + Remedy.named("key delete") + " on "
                                        + leaving.name()
                                        + ". Otherwise send the key from there, and repeat this command: ",
                                Remedy.run("chain push").onMember(leaving.name())));
            }
        }
    }

    private static boolean mayHaveShare(ClusterReport.Member member, FittingShares key) {
        return member.facts() == null
                || member.facts()
                        .share(key.publicKey())
                        .filter(share -> share.index() > 0)
                        .isPresent();
    }

    private static void require(FittingShares key, RemoveMemberRequest request) {
        List<String> left = key.fitting().stream()
                .filter(name -> !name.equals(request.name()))
                .toList();
        if (left.size() > key.threshold()) {
            return;
        }
        boolean fits = key.fitting().contains(request.name());
        boolean tooFew = left.size() < key.threshold();
        String why = request.name() + " cannot be removed: a signature needs " + key.threshold() + " shares of key "
                + key.address() + ", and "
                + (left.isEmpty() ? "no other member" : "only " + String.join(", ", left))
                + " would remain available with a matching share";
        String first = "First start the members that are down, or give another member a share with `"
                + Remedy.named("cluster shares repair") + "`."
                + (key.chains().isEmpty()
                        ? " No chain uses this key. Run `" + Remedy.named("chain push")
                                + "` before the repair, or delete the key on every member with `"
                                + Remedy.named("key delete") + "`."
                        : "");
        if (fits && tooFew) {
            throw new CommandException(MessageCode.SHARES_TOO_FEW, why, first);
        }
        boolean replaced = !fits && request.successor() != null && left.contains(request.successor());
        if (!replaced && !request.allowNoSpare()) {
            throw new CommandException(
                    MessageCode.SHARES_TOO_FEW,
                    why
                            + (tooFew
                                    ? ". The key may be lost without the share of " + request.name()
                                    : ". Signing would stop if one more member failed. The key would be lost if one"
                                            + " more share were lost"),
                    first + " To accept the risk, repeat this command with --allow-no-spare.");
        }
    }
}
