package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ClusterReport.Member;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.SpareShares;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The next step of adding or replacing a member, from the status and the leader's verdict on the removal. Nothing is
/// stored between two runs, so an interrupted command is simply run again, on any member with keys. The first row that
/// matches decides.
///
/// The next step:
///
/// | if                                                          | step                     |
/// |-------------------------------------------------------------|--------------------------|
/// | the asked member is a witness or a listener                 | refuse                   |
/// | the new member is not in the cluster, and:                  |                          |
/// | - neither is the old one, or another member has the address | refuse                   |
/// | - its id is unknown                                         | find it                  |
/// | - the keys could not do without the old member              | wait                     |
/// | - otherwise                                                 | add it                   |
/// | its name belongs to a member with another address or role   | refuse                   |
/// | it does not answer, or hears no leader                      | wait                     |
/// | this run has not sent it the keys                           | send them                |
/// | it lacks a key or an empty share file, or the keys could    | wait                     |
/// |   not do without the old member                             |                          |
/// | the old member leads                                        | move leadership          |
/// | the old member is in the cluster                            | remove it                |
/// | the new member lacks a share                                | get the holders' consent |
/// | otherwise                                                   | done                     |
///
/// The new member is added first, so the cluster never has fewer voters than before. It gets its share last, so the key
/// never has more holders than before: a fifth holder would void the guarantee of 3 of 4.
final class JoinPlan {
    private final JoinGoal goal;
    private final ClusterReport report;
    private final Optional<Member> old;
    private final JoinShares shares;
    private final RemovalCheck leader;

    private JoinPlan(JoinGoal goal, ClusterReport report, RemovalCheck leader) {
        this.leader = leader;
        this.goal = goal;
        this.report = report;
        this.old = goal.old().flatMap(this::named);
        this.shares = new JoinShares(goal, report);
    }

    /**
     * @param found the id with which the new member has answered at its address in this run
     * @param keysSent whether this run has sent the keys
     */
    static JoinStep next(
            JoinGoal goal, ClusterReport report, RemovalCheck leader, Optional<MemberId> found, boolean keysSent) {
        JoinPlan plan = new JoinPlan(goal, report, leader);
        if (plan.named(report.self()).filter(Member::holdsKeys).isEmpty()) {
            return refuse(
                    report.self() + " is not a voter with keys",
                    Advice.of("Run this on a member that has the keys: ", goal.command()));
        }
        return plan.named(goal.name())
                .map(joined -> plan.afterAdding(joined, keysSent))
                .orElseGet(() -> plan.beforeAdding(found));
    }

    private JoinStep beforeAdding(Optional<MemberId> found) {
        Optional<Member> occupant =
                report.members().stream().filter(goal::isAddressOf).findFirst();
        if (goal.old().isPresent() && old.isEmpty()) {
            return refuse(
                    "no member is named " + goal.old().get() + "; nothing was changed",
                    Advice.of(
                            "Check the name in " + Remedy.named("cluster status")
                                    + ". If the member was already removed, run: ",
                            goal.replacing(Optional.empty()).command()));
        }
        if (occupant.filter(Member::reachable).isPresent()) {
            return refuse(
                    occupant.get().name() + " is running at " + occupant.get().address() + "; nothing was changed",
                    Advice.of("Check the new member's address. A new member can take over an address only after the"
                            + " old member has stopped."));
        }
        if (occupant.isPresent() && !occupant.equals(old)) {
            return refuse(
                    occupant.get().address() + " is the address of "
                            + occupant.get().name() + "; nothing was changed",
                    Advice.of(
                            "If that host was reinstalled, run: ",
                            goal.replacing(Optional.of(occupant.get().name())).command()));
        }
        if (found.isEmpty()) {
            return new JoinStep.Find();
        }
        return whyKeysForbid(!goal.listener() && !found.get().isWitness())
                .<JoinStep>map(JoinStep.Wait::new)
                .orElseGet(() -> new JoinStep.Add(found.get(), occupant.isPresent()));
    }

    private JoinStep afterAdding(Member joined, boolean keysSent) {
        if (!goal.isAddressOf(joined) || joined.listener() != goal.listener()) {
            return refuse(
                    joined.name() + " is already the name of the " + (joined.listener() ? "listener" : "voter") + " at "
                            + joined.address() + "; nothing was changed",
                    Advice.of("Check the address. A new member needs a name that no other member has."));
        }
        if (joined.facts() == null || "".equals(joined.facts().follows())) {
            return new JoinStep.Wait(Failure.of(
                    MessageCode.GROUP_NO_ANSWER,
                    joined.name() + " is in the cluster, but does not answer or hears no leader",
                    Advice.of(
                            "Start it, check the firewalls, and repeat this command. To give up on it, run: ",
                            Remedy.run("cluster remove").with(joined.name()))));
        }
        boolean signs = joined.holdsKeys();
        if (signs && !keysSent && !joined.name().equals(report.self())) {
            return new JoinStep.SendKeys();
        }
        Optional<Failure> obstacle =
                whyKeysForbid(signs).or(() -> signs ? new JoinKeys(goal, report, joined).missing() : Optional.empty());
        if (obstacle.isPresent()) {
            return new JoinStep.Wait(obstacle.get());
        }
        Optional<JoinStep.Consent> consent = signs ? shares.consent() : Optional.empty();
        if (old.isEmpty()) {
            return consent.<JoinStep>map(step -> step)
                    .orElseGet(() -> new JoinStep.Done(new MemberId(joined.name(), joined.nonce())));
        }
        if (old.get().name().equals(report.leader())) {
            return new JoinStep.MoveLeadership(nextLeader(old.get()));
        }
        RemoveMemberRequest request = consent.isPresent()
                ? new RemoveMemberRequest(old.get().name(), null, goal.allowNoSpare(), joined.name())
                : new RemoveMemberRequest(old.get().name(), signs ? joined.name() : null, goal.allowNoSpare());
        return new JoinStep.Remove(request, consent);
    }

    /** @param signs whether the new member is to hold keys */
    private Optional<Failure> whyKeysForbid(boolean signs) {
        String newcomer = signs ? goal.name() : null;
        try {
            if (old.isPresent()) {
                leader.askLeader(new RemoveMemberRequest(old.get().name(), null, goal.allowNoSpare(), newcomer));
            }
            if (signs) {
                // The consents are planned from this member's view, so that view must show the dealers too.
                SpareShares.requireDealers(report, goal.old().filter(_ -> old.isPresent()), newcomer);
            }
            return signs ? shares.obstacle() : Optional.empty();
        } catch (CommandException refused) {
            return Optional.of(refused.failures().getFirst());
        }
    }

    /** Prefers a member that has been running for a while: its connections to nodes and relays are open. */
    private Optional<String> nextLeader(Member leader) {
        List<MemberFacts.Key> keys = leader.facts() == null
                ? List.of()
                : leader.facts().keys().stream().filter(MemberFacts.Key::usable).toList();
        return report.answering().stream()
                .filter(one ->
                        one.holdsKeys() && !one.equals(leader) && !one.name().equals(goal.name()))
                .filter(one -> one.facts().place() != null && one.facts().keys().containsAll(keys))
                .filter(one -> !one.facts().keptFromLeading() && !one.facts().isFull())
                .max(Comparator.comparingLong(one -> one.facts().place().appliedIndex()))
                .map(Member::name);
    }

    private Optional<Member> named(String name) {
        return report.members().stream().filter(one -> one.name().equals(name)).findFirst();
    }

    private static JoinStep refuse(String why, Advice advice) {
        return new JoinStep.Refuse(Failure.of(MessageCode.GROUP_CHANGE_FAILED, why, advice));
    }
}
