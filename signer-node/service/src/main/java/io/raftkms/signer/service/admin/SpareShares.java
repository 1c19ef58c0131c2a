package io.raftkms.signer.service.admin;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.service.api.RemoveMemberRequest;
import io.raftkms.signer.service.report.ClusterReport;
import io.raftkms.signer.service.report.FittingShares;
import io.raftkms.signer.service.report.Tolerance;
import java.util.List;

/**
 * Whether the threshold keys can do without a member for good. The first row that matches decides, for each key.
 *
 * <table>
 *   <caption>Removal of a member</caption>
 *   <tr><td>it is a witness or a listener, or is known to have no share that fits<td>allowed
 *   <tr><td>more than T fitting shares remain<td>allowed
 *   <tr><td>its share fits, and fewer than T remain<td>refused
 *   <tr><td>it is unreachable, and its successor's share fits<td>allowed
 *   <tr><td>otherwise<td>only with {@code --allow-no-spare}
 * </table>
 */
public final class SpareShares {
    private SpareShares() {}

    /** @throws CommandException {@code SHARES_TOO_FEW} if the member must stay */
    public static void require(ClusterReport report, RemoveMemberRequest request) {
        Tolerance tolerance = new Tolerance(report);
        for (ClusterReport.Member leaving : report.voters()) {
            if (leaving.name().equals(request.name()) && !leaving.witness()) {
                tolerance.shares().stream()
                        .filter(key -> !tolerance.lacksShare(leaving.name(), key) && mayHaveShare(leaving, key))
                        .forEach(key -> require(key, request));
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
                + Remedy.named("cluster shares repair") + "`.";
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
