package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ClusterReport.Member;
import io.raftkms.signer.admin.report.FittingShares;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.admin.report.Quorum;
import io.raftkms.signer.admin.report.SpareShares;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of {@link JoinPlan} about threshold keys: how the holders that stay can give the new member a share, and
 * what they must consent to. A replacement keeps the threshold. An additional holder raises it if the key would
 * otherwise lose its protection against a compromised leader, so 3 of 4 becomes 4 of 5.
 */
final class JoinShares {
    private final JoinGoal goal;
    private final ClusterReport report;
    private final KeyTable table;

    /** The keys of which the new member has no fitting share. */
    private final List<FittingShares> waiting;

    JoinShares(JoinGoal goal, ClusterReport report) {
        this.goal = goal;
        this.report = report;
        this.table = report.assessment().keys();
        this.waiting = table.shares().stream()
                .filter(key -> !key.fitting().contains(goal.name()))
                .toList();
    }

    /** Why the new member could not get its shares, although {@link SpareShares} finds enough holders. */
    Optional<Failure> obstacle() {
        return waiting.stream().flatMap(key -> weakened(key).stream()).findFirst();
    }

    private Optional<Failure> weakened(FittingShares key) {
        if (higherThreshold(key).isEmpty()) {
            return Optional.empty();
        }
        String why = "with one more holder, key " + key.address()
                + " needs a higher threshold to stay protected against a compromised leader";
        if (goal.old().isPresent()) {
            String old = goal.old().get();
            boolean isMember = report.members().stream().anyMatch(one -> goal.replaces(one.name()));
            boolean hadShare = isMember
                    ? holders(key).contains(old)
                    : table.recipients(key).contains(old);
            return hadShare
                    ? Optional.empty()
                    : Optional.of(Failure.of(
                            MessageCode.GROUP_CHANGE_FAILED,
                            "no holder knows of a share of " + old + ", and " + why,
                            Advice.of(
                                    "Add the new member with this command"
                                            + (isMember ? ", and remove " + old + " afterward: " : ": "),
                                    goal.replacing(Optional.empty()).command())));
        }
        return holders(key).stream()
                .filter(name -> !key.fitting().contains(name))
                .findFirst()
                .map(silent -> Failure.of(
                        MessageCode.GROUP_NO_ANSWER,
                        why + ". All holders must take part in that, but " + silent + " does not answer",
                        Advice.of(
                                "Start " + silent + ", and repeat this command. If " + silent + " is lost, run: ",
                                goal.replacing(Optional.of(silent)).command())));
    }

    /** The next consent; empty if the new member has all its shares. Higher thresholds come before repairs. */
    Optional<JoinStep.Consent> consent() {
        for (FittingShares key : goal.old().isPresent() ? List.<FittingShares>of() : waiting) {
            Optional<Integer> threshold = higherThreshold(key);
            if (threshold.isEmpty()) {
                continue;
            }
            List<String> receivers = withNewMember(holders(key));
            boolean suitsAll = table.shares().stream()
                    .allMatch(other -> withNewMember(holders(other)).equals(receivers)
                            && threshold.equals(
                                    waiting.contains(other) ? higherThreshold(other) : Optional.of(other.threshold())));
            // A key that no chain uses cannot be selected. It signs nothing, so a repair is enough.
            Optional<String> chain =
                    suitsAll ? Optional.empty() : key.chains().stream().findFirst();
            if (suitsAll || chain.isPresent()) {
                return Optional.of(consent(
                        suitsAll ? waiting : List.of(key),
                        Optional.of(new JoinStep.Raise(threshold.get(), receivers, chain))));
            }
        }
        return waiting.isEmpty() ? Optional.empty() : Optional.of(consent(waiting, Optional.empty()));
    }

    private JoinStep.Consent consent(List<FittingShares> keys, Optional<JoinStep.Raise> raise) {
        return new JoinStep.Consent(
                keys.stream().mapToInt(FittingShares::threshold).max().orElseThrow(),
                keys.stream()
                        .flatMap(key -> staying(key).stream())
                        .distinct()
                        .sorted()
                        .toList(),
                raise,
                keys.stream().collect(Collectors.toMap(FittingShares::address, FittingShares::generation)));
    }

    /** The threshold that keeps the key's protection with one more holder, if the present one does not. */
    private Optional<Integer> higherThreshold(FittingShares key) {
        int now = holders(key).size();
        int needed = Quorum.thresholdAgainstIntruder(now + 1);
        boolean protectedNow = key.threshold() >= Quorum.thresholdAgainstIntruder(now);
        boolean leavesSpare = needed <= now;
        return Optional.of(needed).filter(_ -> protectedNow && needed > key.threshold() && leavesSpare);
    }

    /** The other members that have a share, or that got one and do not answer. Without records, the careful guess counts. */
    private List<String> holders(FittingShares key) {
        List<String> recipients = table.recipients(key);
        return report.members().stream()
                .filter(Member::holdsKeys)
                .map(Member::name)
                .filter(name -> !name.equals(goal.name()) && !table.lacksShare(name, key))
                .filter(name -> key.fitting().contains(name)
                        || recipients.contains(name)
                        || (recipients.isEmpty() && !goal.replaces(name)))
                .toList();
    }

    private List<String> withNewMember(List<String> holders) {
        return Stream.concat(holders.stream(), Stream.of(goal.name())).sorted().toList();
    }

    private List<String> staying(FittingShares key) {
        return key.fitting().stream().filter(name -> !goal.replaces(name)).toList();
    }
}
