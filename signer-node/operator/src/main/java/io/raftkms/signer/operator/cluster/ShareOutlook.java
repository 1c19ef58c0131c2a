package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.FittingShares;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.admin.report.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * What a change of membership means for the threshold keys: what they tolerate now, how a new member should get its share,
 * and whether a removed member's share still fits. Says nothing about a cluster with whole keys.
 */
final class ShareOutlook {
    private final ClusterReport report;
    private final KeyTable table;
    private final String file;

    /** The voters that are no witnesses. */
    private final List<ClusterReport.Member> signers;

    /** @param file the configuration file for the commands that are advised */
    ShareOutlook(ClusterReport report, String file) {
        this.report = report;
        this.table = report.assessment().keys();
        this.file = file;
        this.signers = report.voters().stream().filter(one -> !one.witness()).toList();
    }

    /** What the keys tolerate, and what to do about members without a share. */
    List<String> guarantees() {
        return forEachKey(this::guarantees);
    }

    private List<String> guarantees(FittingShares key, List<String> options) {
        if (key.spare() < 0) {
            return List.of("Fewer than " + key.threshold() + " reachable members have a matching share. See: "
                    + Remedy.run("cluster status").at(file));
        }
        List<String> lacking = names(one -> table.lacksShare(one.name(), key));
        List<String> unseen = unseen(key);
        Quorum now = quorum(key.threshold(), signers.size() - lacking.size());
        List<String> lines = new ArrayList<>(List.of(now.sentences()));
        if (!unseen.isEmpty()) {
            lines.add("This assumes a share on " + String.join(", ", unseen) + " (unreachable). For now, "
                    + report.tolerance().sentence() + ".");
        }
        Quorum repaired = quorum(key.threshold(), signers.size());
        Quorum raised = quorum(Quorum.thresholdAgainstIntruder(signers.size()), signers.size());
        String raise = "  " + reshare(raised.threshold(), names(_ -> true)).with(options);
        String when = unseen.isEmpty() ? "" : "when all members answer, ";
        boolean canRaise = !repaired.stopsLeadingIntruder() && raised.mayFail() > 0;
        boolean weakens = canRaise && now.stopsLeadingIntruder();
        if (!lacking.isEmpty()) {
            String who = String.join(", ", lacking);
            if (weakens) {
                lines.add("WARNING: repairing the share of " + who + " would result in " + key.threshold() + " of "
                        + signers.size()
                        + " shares. That threshold does not protect against a compromised leader. To keep that"
                        + " protection (" + raised + "), " + when + runOn(key));
                lines.add(raise);
            }
            lines.add((weakens
                            ? "If you are replacing a member, repair the share instead. Only in that case, "
                            : "To give " + who + " a share (" + repaired + "), ")
                    + runOn(key));
            lacking.forEach(name -> lines.add("  "
                    + Remedy.run("cluster shares repair").with(name, options).at(file)));
        }
        if (canRaise && !weakens && unseen.isEmpty()) {
            lines.add((lacking.isEmpty() ? "To" : "Or, to") + " also protect against a compromised leader (" + raised
                    + "), " + runOn(key));
            lines.add(raise);
        }
        return lines;
    }

    /** Whether it is known for each of these members if it has shares that fit. */
    boolean knowsSharesOf(List<String> members) {
        return table.shares().stream().flatMap(key -> unseen(key).stream()).noneMatch(members::contains);
    }

    /** Whether waiting cannot change what {@link #removedShare} says. */
    boolean isSettled(String removed, KeyTable before) {
        return table.shares().stream().allMatch(key -> isUseless(removed, key, before) || hasNoSpare(key));
    }

    /**
     * Whether a removed member's share still fits, and what to do then.
     *
     * @param before the shares before the removal
     */
    List<String> removedShare(String removed, KeyTable before) {
        return forEachKey((key, options) -> isUseless(removed, key, before)
                ? List.of("Any share that " + removed
                        + " had is now useless on its own: no member keeps a matching share."
                        + " Enough old shares together, as in a backup, still reveal the key.")
                : stillFits(removed, key, options));
    }

    private List<String> stillFits(String removed, FittingShares key, List<String> options) {
        String warning = "WARNING: the share of " + removed
                + (key.formerHolders().contains(removed) ? " is still valid. " : " may still be valid. ");
        String refresh =
                "  " + Remedy.run("cluster shares refresh").with(options).at(file);
        if (hasNoSpare(key)) {
            String why = warning + "With only " + key.threshold()
                    + " holders, the members do not refresh their shares automatically. ";
            return signers.size() > key.threshold()
                    ? List.of(why + "Give another member a share as shown above. That step replaces all shares.")
                    : List.of(
                            why + "To replace the shares, " + runOn(key),
                            "  " + reshare(key.threshold(), key.fitting()).with("--allow-no-spare", options));
        }
        List<String> silent = names(one -> one.facts() == null);
        return silent.isEmpty()
                ? List.of(
                        warning
                                + "The members have not finished their refresh. To finish the refresh, or to see"
                                + " why it fails, run:",
                        refresh)
                : List.of(warning + "The members refresh their shares automatically once all holders are reachable."
                        + " Start or replace " + String.join(", ", silent) + ".");
    }

    /** Every member must have said so itself, since any of them could keep an old share. */
    private boolean isUseless(String removed, FittingShares key, KeyTable before) {
        boolean unchanged = before.shares(key.publicKey())
                .filter(old -> old.fitting().contains(removed) && old.generation() >= key.generation())
                .isPresent();
        return !unchanged
                && key.unfinished().isEmpty()
                && !key.formerHolders().contains(removed)
                && names(one -> one.facts() == null || one.name().equals(removed))
                        .isEmpty();
    }

    private boolean hasNoSpare(FittingShares key) {
        return key.spare() == 0 && unseen(key).isEmpty() && key.unfinished().isEmpty();
    }

    /** The members that may or may not have a share. */
    private List<String> unseen(FittingShares key) {
        return names(one -> !key.fitting().contains(one.name()) && !table.lacksShare(one.name(), key));
    }

    /** Says it once if it is the same for all keys. The text is given the options that select its keys. */
    private List<String> forEachKey(BiFunction<FittingShares, List<String>, List<String>> text) {
        List<List<String>> different = table.shares().stream()
                .map(key -> text.apply(key, List.of()))
                .distinct()
                .toList();
        if (different.size() == 1) {
            return different.getFirst();
        }
        List<String> lines = new ArrayList<>();
        for (FittingShares key : table.shares()) {
            List<String> chain = key.chains().stream()
                    .findFirst()
                    .map(id -> List.of("--chain-id", id))
                    .orElse(List.of());
            lines.add("Key " + key.address() + " (" + String.join(", ", key.chains()) + "):");
            text.apply(key, chain).forEach(line -> lines.add("  " + line));
        }
        return lines;
    }

    private Quorum quorum(int threshold, int holders) {
        return new Quorum(threshold, holders, report.voters().size());
    }

    private List<String> names(Predicate<ClusterReport.Member> which) {
        return signers.stream()
                .filter(which)
                .map(ClusterReport.Member::name)
                .sorted()
                .toList();
    }

    private static String runOn(FittingShares key) {
        return "run on " + (key.spare() == 0 ? "each" : key.threshold()) + " of " + String.join(", ", key.fitting())
                + ":";
    }

    private Remedy reshare(int threshold, List<String> holders) {
        return Remedy.run("cluster shares reshare")
                .with("--threshold", threshold, "--holders", String.join(",", holders))
                .at(file);
    }
}
