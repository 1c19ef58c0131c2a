package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import java.util.List;
import java.util.Optional;

/// Whether the stored keys can do without a member for good. The first row that matches decides, for each key.
///
/// Removal of a member:
///
/// | if                                                                    | the removal is                        |
/// |-----------------------------------------------------------------------|---------------------------------------|
/// | a newcomer is to get a share afterward                                | allowed if T fitting shares remain to |
/// |                                                                       |   create it, else refused             |
/// | it is a witness or a listener, or is known to have no share that fits | allowed                               |
/// | more than T fitting shares remain                                     | allowed                               |
/// | its share fits, and fewer than T remain                               | refused                               |
/// | it is unreachable, and its successor's share fits                     | allowed                               |
/// | otherwise                                                             | only with `--allow-no-spare`          |
///
/// A whole key keeps a member that has its last copy. A successor must also have the member's whole keys that no chain
/// uses.
public final class SpareShares {
    private SpareShares() {}

    /**
     * Checks a removal that may still have to be prepared: a newcomer need not be in the cluster or have any key yet.
     *
     * @throws CommandException as {@link #require}
     */
    public static void requireInAdvance(ClusterReport report, RemoveMemberRequest request) {
        if (request.newcomer() == null) {
            require(report, request);
        } else {
            requireDealers(report, Optional.ofNullable(request.name()), request.newcomer());
        }
    }

    /** @throws CommandException {@code SHARES_TOO_FEW} or {@code KEY_NOT_STORED} if the member must stay */
    public static void require(ClusterReport report, RemoveMemberRequest request) {
        String newcomer = request.newcomer();
        if (newcomer == null) {
            requireKeys(report, request, List.of());
            return;
        }
        if (report.voters().stream()
                .noneMatch(one -> one.name().equals(newcomer) && !one.witness() && one.facts() != null)) {
            throw new CommandException(MessageCode.GROUP_NO_ANSWER, "no voter with keys answers as " + newcomer);
        }
        List<String> awaited = requireDealers(report, Optional.of(request.name()), newcomer);
        requireKeys(report, new RemoveMemberRequest(request.name(), newcomer, request.allowNoSpare()), awaited);
    }

    /**
     * Checks that the holders that stay can create the shares that a new member lacks.
     *
     * @return the addresses of the keys of which it lacks a share
     * @throws CommandException {@code SHARES_TOO_FEW} if they cannot
     */
    public static List<String> requireDealers(ClusterReport report, Optional<String> leaving, String newcomer) {
        List<FittingShares> open = report.assessment().keys().shares();
        List<FittingShares> awaited =
                open.stream().filter(key -> !key.fitting().contains(newcomer)).toList();
        for (FittingShares key : awaited) {
            List<String> left = leaving.map(key::without).orElse(key.fitting());
            if (left.size() < key.threshold()) {
                throw new CommandException(
                        MessageCode.SHARES_TOO_FEW,
                        "a new share of key " + key.address() + " needs " + key.threshold() + " holders that stay, and "
                                + (left.isEmpty() ? "none" : "only " + String.join(", ", left)) + " can take part",
                        "Start the members that are down, or give another member a share with `"
                                + Remedy.named("cluster shares repair") + "`. Then repeat this command.");
            }
        }
        // Nothing says how many shares fit while no member has opened its own, for example without the passphrase.
        for (StoredKeyHolders key : StoredKeyHolders.all(report)) {
            if (key.shared()
                    && open.stream().noneMatch(shares -> shares.address().equals(key.address()))) {
                throw new CommandException(
                        MessageCode.SHARES_TOO_FEW,
                        "the shares of key " + key.address() + " are stored but not open, so " + newcomer
                                + " cannot get one",
                        howToOpen() + " Then repeat this command.");
            }
        }
        return awaited.stream().map(FittingShares::address).toList();
    }

    private static String howToOpen() {
        return "Fix the cause that `" + Remedy.named("status") + "` shows, or delete the key on every member with `"
                + Remedy.named("key delete") + "`.";
    }

    /** @param awaited addresses of the keys that need no spare share, because the successor's share will follow */
    private static void requireKeys(ClusterReport report, RemoveMemberRequest request, List<String> awaited) {
        KeyTable keys = report.assessment().keys();
        for (ClusterReport.Member leaving : report.voters()) {
            if (leaving.name().equals(request.name()) && !leaving.witness()) {
                keys.shares().stream()
                        .filter(key -> !awaited.contains(key.address()))
                        .filter(key -> !keys.lacksShare(leaving.name(), key) && mayHaveShare(keys, leaving, key))
                        .forEach(key -> require(key, request));
                StoredKeyHolders.all(report).stream()
                        .filter(key -> key.shared() && !awaited.contains(key.address()))
                        .filter(key -> leaving.facts() == null || key.holders().contains(leaving.name()))
                        .forEach(key -> requireOpenShares(key, keys, leaving, request));
                requireWholeKeys(report, leaving, request);
            }
        }
    }

    /** A share that is stored but not open, for example without its passphrase, may be one that the key needs. */
    private static void requireOpenShares(
            StoredKeyHolders key, KeyTable keys, ClusterReport.Member leaving, RemoveMemberRequest request) {
        boolean counted = keys.shares().stream()
                .filter(shares -> shares.address().equals(key.address()))
                .anyMatch(shares -> mayHaveShare(keys, leaving, shares) || shares.spare() > 0);
        if (!counted && !request.allowNoSpare()) {
            throw new CommandException(
                    MessageCode.SHARES_TOO_FEW,
                    leaving.name() + " cannot be removed: the shares of key " + key.address()
                            + " are stored but not open, so it is unknown whether enough would remain",
                    howToOpen() + " To accept the risk, repeat this command with --allow-no-spare.");
        }
    }

    private static void requireWholeKeys(
            ClusterReport report, ClusterReport.Member leaving, RemoveMemberRequest request) {
        if (leaving.facts() == null) {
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

    private static boolean mayHaveShare(KeyTable keys, ClusterReport.Member member, FittingShares key) {
        return member.facts() == null || keys.hasShare(member.name(), key.publicKey());
    }

    private static void require(FittingShares key, RemoveMemberRequest request) {
        List<String> left = key.without(request.name());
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
