package io.raftkms.signer.admin.report;

import io.raftkms.signer.admin.api.KeyReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/// How many members may fail now, and which may not. The status, the metrics, and every command or script that takes a
/// member away use this one computation.
///
/// What signing needs:
///
/// | when                  | signing needs                                                                    |
/// |-----------------------|----------------------------------------------------------------------------------|
/// | always                | a majority of the voters, and one voter that is no witness                       |
/// | for a whole key       | one member on which the key works                                                |
/// | for a threshold key   | as many fitting shares as the threshold                                          |
/// | for all keys together | one member on which all of them work, because only the leader signs              |
/// | after a failure       | all of this among members that can call each other over Raft, in both directions |
///
/// A key counts while it is enrolled and not sealed. A whole key that works on no member has nothing to lose, and does
/// not count.
public final class Tolerance {

    /**
     * Signing needs some of these members.
     *
     * @param able the members that count now
     * @param possible how many would count if every member were in order
     * @param reason the need in words
     */
    public record Need(int required, List<String> able, int possible, String reason, boolean ofShares) {
        Need(int required, List<String> able, int possible, String reason) {
            this(required, able, possible, reason, false);
        }

        int spare() {
            return able.size() - required;
        }

        boolean failsWithout(Collection<String> away) {
            long lost = able.stream().filter(away::contains).count();
            return lost > 0 && lost > spare();
        }

        /** The need, and the members that meet it. */
        public String sentence() {
            return reason + " (available: " + (able.isEmpty() ? "none" : String.join(", ", able)) + ")";
        }
    }

    /**
     * The result for the status. The JSON form is stable: fields may be added, but never changed or removed.
     *
     * @param mayFail how many members may fail, whichever they are; negative if too few are left already
     * @param neededNow members that signing needs until another member is back or repaired
     * @param neededAlways members that signing needs even when every member is in order
     * @param neededSites sites that signing needs now
     * @param shares all threshold keys, also those that are not enrolled
     */
    public record Summary(
            int mayFail,
            String sentence,
            List<String> neededNow,
            List<String> neededAlways,
            List<String> neededSites,
            List<FittingShares> shares) {}

    private final List<ClusterReport.Member> live;
    private final KeyTable keys;
    private final Connections connections;
    private final Need majority;
    private final Need allKeys;
    private final List<Need> needs = new ArrayList<>();

    Tolerance(ClusterReport report, KeyTable keys, Connections connections) {
        this.keys = keys;
        this.connections = connections;
        List<ClusterReport.Member> voters = report.voters();
        live = voters.stream().filter(one -> keys.isLive(one.name())).toList();
        int required = voters.size() / 2 + 1;
        majority = new Need(
                required,
                liveNames(_ -> true),
                voters.size(),
                "a majority is " + required + " of " + voters.size() + " voters");
        int possible = (int) voters.stream().filter(one -> !one.witness()).count();
        needs.add(majority);
        needs.add(
                new Need(1, liveNames(one -> !one.witness()), possible, "signing needs a voter that is not a witness"));
        List<String> complete = new ArrayList<>(liveNames(one -> !one.witness()));
        for (KeyReport key : report.keys()) {
            if (!key.sealed()) {
                needOf(key, possible).ifPresent(need -> {
                    needs.add(need);
                    // A fitting share helps the leader, but its holder can lead only if the key works there.
                    List<String> signers = new ArrayList<>(keys.signers(key));
                    signers.retainAll(need.able());
                    if (!signers.isEmpty()) {
                        complete.retainAll(signers);
                    }
                });
            }
        }
        allKeys = new Need(1, List.copyOf(complete), possible, "signing needs a leader with the keys of all chains");
        needs.add(allKeys);
        if (complete.isEmpty()) {
            // Some chains are down already. Another leader may lack the keys of those that still sign.
            needs.add(new Need(
                    1,
                    liveNames(one -> !one.witness() && one.name().equals(report.leader())),
                    possible,
                    "no member has the keys of all chains, so the chains that sign need the present leader"));
        }
    }

    private Optional<Need> needOf(KeyReport key, int possible) {
        List<String> signers = keys.signers(key);
        List<String> whole = liveNames(one -> signers.contains(one.name())
                && one.facts().share(key.publicKey()).isEmpty());
        String chain = "chain " + key.chainId() + " needs ";
        // While a cluster changes to shares, the whole keys sign until enough shares fit.
        return keys.shares(key.publicKey())
                .filter(holders -> holders.spare() >= 0 || whole.isEmpty())
                .map(holders -> new Need(
                        holders.threshold(),
                        holders.fitting(),
                        possible,
                        chain + holders.threshold() + " matching shares",
                        true))
                .or(() -> whole.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new Need(1, whole, possible, chain + "a member with its key")));
    }

    private List<String> liveNames(Predicate<ClusterReport.Member> which) {
        return live.stream()
                .filter(which)
                .map(ClusterReport.Member::name)
                .sorted()
                .toList();
    }

    /** How many members may fail, whichever they are; negative if too few are left already. */
    public int mayFail() {
        // The present leader may sign without the connections that the next leader would need.
        return Math.min(tightestOf(needs).spare(), Math.max(0, tightest().spare()));
    }

    /** The same for one threshold key. A leader that is chosen for its other keys may lack this one. */
    public int mayFail(FittingShares key) {
        int leaders = Math.min(
                allKeys.spare(), amongConnected(List.of()).map(Need::spare).orElse(Integer.MAX_VALUE));
        return Math.min(Math.min(key.spare(), majority.spare()), Math.max(0, leaders));
    }

    /** The need with the fewest members to spare. */
    public Need tightest() {
        Need tightest = tightestOf(needs);
        return amongConnected(List.of())
                .filter(need -> Math.max(0, need.spare()) < tightest.spare())
                .orElse(tightest);
    }

    private static Need tightestOf(List<Need> needs) {
        return Collections.min(needs, Comparator.comparingInt(Need::spare));
    }

    /** The tightest need in the best set of remaining members that can call each other; empty if all of them can. */
    private Optional<Need> amongConnected(Collection<String> away) {
        List<String> remaining = liveNames(one -> !away.contains(one.name()));
        return connections.raftGroups(remaining).stream()
                .filter(group -> !group.equals(remaining))
                .flatMap(group -> needs.stream()
                        .filter(need -> need.spare() >= 0)
                        .map(need -> new Need(
                                need.required(),
                                need.able().stream().filter(group::contains).toList(),
                                majority.possible(),
                                need.reason() + ", counting only members that can call each other over Raft"))
                        .min(Comparator.comparingInt(Need::spare))
                        .stream())
                .max(Comparator.comparingInt(Need::spare));
    }

    /** What signing would lack without these members, the majority first; empty if they may stop together. */
    public List<Need> without(Collection<String> away) {
        List<Need> unmet =
                needs.stream().filter(need -> need.failsWithout(away)).toList();
        return unmet.isEmpty() && !Collections.disjoint(away, majority.able())
                ? amongConnected(away).filter(need -> need.spare() < 0).stream().toList()
                : unmet;
    }

    Summary summary() {
        int spare = mayFail();
        String sentence = spare > 0
                ? spare + (spare == 1 ? " member" : " members") + " may fail"
                : (spare == 0 ? "no member may fail: " : "too few members: ")
                        + tightest().sentence();
        List<String> sites = live.stream()
                .map(one -> one.facts().site())
                .filter(Objects::nonNull)
                .distinct()
                .filter(site -> !without(
                                liveNames(one -> site.equals(one.facts().site())))
                        .isEmpty())
                .sorted()
                .toList();
        return new Summary(
                spare,
                sentence,
                neededFor(need -> need.able().size() < need.possible()),
                neededFor(need -> need.possible() <= need.required()),
                sites,
                keys.shares());
    }

    private List<String> neededFor(Predicate<Need> which) {
        return liveNames(one -> without(List.of(one.name())).stream().anyMatch(which));
    }
}
