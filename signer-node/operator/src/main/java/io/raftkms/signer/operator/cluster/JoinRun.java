package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ConfigurationPaths;
import io.raftkms.signer.operator.cluster.JoinStep.Consent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Carries out the steps of a {@link JoinPlan} until it is done: reads the status, takes one step, and reads the status
 * again. Every step may be repeated, so this class only decides how long to keep trying.
 */
final class JoinRun {
    /** What the steps do. Every method fails with {@link CommandException}. */
    interface Cluster extends RemovalCheck {
        /** The status, once there is a leader. */
        ClusterReport status();

        MemberId find();

        /** Has the operator compare the new member with its host, and checks that it can be given the keys. */
        void compare(MemberId id);

        /** Has no effect if the member was already added. */
        GroupReport add(MemberId id);

        void sendKeys();

        void moveLeadership(Optional<String> to);

        GroupReport remove(RemoveMemberRequest request);

        /** Consents on the asked member. The last consent also creates the shares. */
        Consents consent(Consent to);

        /** Waits a moment, and returns how long the run has lasted. */
        Duration pause();
    }

    /** @param missing how many more holders must consent; 0 if the shares were created */
    record Consents(List<String> given, int missing) {}

    /** For what the members do by themselves: an election, opening new keys, a refresh of shares. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    /** The status is inconsistent while another holder's command creates the shares, and must not provoke a second one. */
    private static final Duration STEADY = Duration.ofSeconds(5);

    /** Shorter waits are not worth a line. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    private static final Set<MessageCode> PASSING = EnumSet.of(
            MessageCode.GROUP_CONFLICT,
            MessageCode.GROUP_NO_ANSWER,
            MessageCode.GROUP_QUORUM,
            MessageCode.GROUP_LEADER_STAYS,
            MessageCode.TRANSFER_FAILED,
            MessageCode.SUCCESSOR_LACKS_KEYS,
            MessageCode.SHARES_NOT_RENEWED);

    private final JoinGoal goal;
    private final Cluster cluster;
    private final Duration wait;
    private final Consumer<String> progress;
    private final Set<String> said = new HashSet<>();
    private final Map<Object, Duration> waitingSince = new HashMap<>();

    private Duration now = Duration.ZERO;
    private Optional<MemberId> found = Optional.empty();
    private boolean compared;
    private boolean keysSent;
    private Optional<GroupReport> changes = Optional.empty();
    private Optional<Consent> consented = Optional.empty();
    private Consents consents;

    /** @param wait the limit for what needs the operator: the start of the new member, and the consents */
    JoinRun(JoinGoal goal, Cluster cluster, Duration wait, Consumer<String> progress) {
        this.goal = goal;
        this.cluster = cluster;
        this.wait = wait;
        this.progress = progress;
    }

    /** Returns the new membership. */
    GroupReport run() {
        while (true) {
            ClusterReport report = cluster.status();
            JoinStep step = JoinPlan.next(goal, report, cluster, found, keysSent);
            switch (step) {
                case JoinStep.Refuse(Failure reason) -> throw new CommandException(List.of(withPaths(reason, report)));
                case JoinStep.Done done -> {
                    return changes.orElseGet(() -> cluster.add(done.id()));
                }
                case JoinStep.Wait(Failure obstacle) -> endure(obstacle.code(), PATIENCE, withPaths(obstacle, report));
                case JoinStep.Find _ -> find();
                case JoinStep.Add add -> add(add);
                case JoinStep.SendKeys _ -> attempt(step, this::sendKeys);
                case JoinStep.MoveLeadership move -> moveLeadership(move);
                case JoinStep.Remove remove -> {
                    if (remove(remove) && goal.replaces(report.self())) {
                        return leave(remove, report);
                    }
                }
                case Consent consent -> awaitConsents(consent, report);
            }
            now = cluster.pause();
        }
    }

    private void find() {
        try {
            found = Optional.of(cluster.find());
        } catch (CommandException failed) {
            if (first(failed).code() != MessageCode.GROUP_NO_ANSWER) {
                throw failed;
            }
            endure(JoinStep.Find.class, wait, first(failed));
        }
    }

    /** A voter can lead and ask for signatures, so the comparison comes first. */
    private void add(JoinStep.Add add) {
        if (!compared) {
            cluster.compare(add.id());
            compared = true;
            now = cluster.pause();
        }
        try {
            attempt(add, () -> {
                changed(cluster.add(add.id()));
                say(goal.name() + " was added, and has copied the log.");
            });
        } catch (CommandException failed) {
            // A new leader needs a moment to see that the old member is silent.
            if (!add.reusesAddress() || first(failed).code() != MessageCode.GROUP_CHANGE_FAILED) {
                throw failed;
            }
            endure(JoinStep.Add.class, PATIENCE, first(failed));
        }
        requireProgress(add, "the status of this member does not show " + goal.name() + " yet");
    }

    private void sendKeys() {
        try {
            cluster.sendKeys();
            keysSent = true;
        } catch (CommandException failed) {
            if (first(failed).code() != MessageCode.KEY_NOT_STORED) {
                throw failed;
            }
            // The plan knows what to do about a key that cannot be sent.
            List<Failure> failures = new ArrayList<>(failed.failures());
            ClusterReport report = cluster.status();
            if (JoinPlan.next(goal, report, cluster, found, true) instanceof JoinStep.Wait until) {
                failures.add(withPaths(until.obstacle(), report));
            }
            throw new CommandException(failures);
        }
    }

    private void moveLeadership(JoinStep.MoveLeadership move) {
        attempt(move, () -> {
            cluster.moveLeadership(move.to());
            say(goal.old().orElseThrow() + " has handed over leadership.");
        });
        requireProgress(move, "leadership keeps returning to " + goal.old().orElseThrow());
    }

    private boolean remove(JoinStep.Remove remove) {
        String old = remove.request().name();
        boolean removed = attempt(remove, () -> {
            changed(cluster.remove(remove.request()));
            say(old + " was removed.");
        });
        requireProgress(remove, "the status of this member still shows " + old);
        return removed;
    }

    /** The asked member has just been removed, so it can neither consent nor see the rest. */
    private GroupReport leave(JoinStep.Remove remove, ClusterReport before) {
        if (remove.then().isPresent()) {
            Consent consent = remove.then().get();
            throw new CommandException(List.of(missing(consent, new Consents(List.of(), consent.needed()), before)));
        }
        return changes.orElseThrow();
    }

    private void awaitConsents(Consent consent, ClusterReport report) {
        boolean outdated = consented.filter(consent::outdates).isPresent();
        if (consented.isEmpty() || (outdated && waited(consent).compareTo(STEADY) >= 0)) {
            if (!attempt(consent, () -> consentHere(consent, report))) {
                return;
            }
        } else if (outdated) {
            return;
        }
        if (consents.missing() == 0) {
            requireProgress(consent, "the status does not show the new shares of " + goal.name() + " yet");
        } else if (waited(Consents.class).compareTo(wait) >= 0) {
            throw new CommandException(List.of(missing(consent, consents, report)));
        }
    }

    private void consentHere(Consent consent, ClusterReport report) {
        consents = consent.holders().contains(report.self())
                ? cluster.consent(consent)
                : new Consents(List.of(), consent.needed());
        if (consented.isPresent()
                && consents.missing() > 0
                && consent.raise().equals(consented.get().raise())) {
            progress.accept("The members have refreshed their shares, so earlier consents have expired.");
        }
        consented = Optional.of(consent);
        waitingSince.clear();
        if (consents.missing() > 0 && !wait.isZero()) {
            Failure missing = missing(consent, consents, report);
            progress.accept(missing.detail() + ". " + missing.advice().sentence());
            progress.accept("Waiting for the consent. The shares are created even if you interrupt this command.");
        }
    }

    private Failure missing(Consent consent, Consents so, ClusterReport report) {
        List<Object> advice = new ArrayList<>();
        List<String> asked = consent.holders().stream()
                .filter(name -> !so.given().contains(name))
                .toList();
        advice.add("Within 15 minutes, run "
                + (asked.size() == 1
                        ? "this command:"
                        : (so.missing() < asked.size() ? so.missing() + " of " : "") + "these commands:"));
        for (String holder : asked) {
            advice.add("\n  on " + holder + ": ");
            advice.add(consent.command(goal.name()).onMember(holder));
        }
        return Failure.of(
                MessageCode.SHARES_NOT_RENEWED,
                goal.name() + " gets its key shares when " + so.missing()
                        + (so.given().isEmpty() ? "" : " more")
                        + (so.missing() == 1 ? " holder consents" : " holders consent")
                        + consent.raise()
                                .map(to -> ". The threshold rises to " + to.threshold() + " of "
                                        + to.holders().size() + ", to keep the protection against a compromised"
                                        + " leader")
                                .orElse(""),
                ConfigurationPaths.complete(report, Advice.of(advice.toArray())));
    }

    private static Failure withPaths(Failure failure, ClusterReport report) {
        return new Failure(failure.code(), failure.detail(), ConfigurationPaths.complete(report, failure.advice()));
    }

    /** Returns false if the step has met an obstacle that may pass. */
    private boolean attempt(JoinStep step, Runnable action) {
        try {
            action.run();
            return true;
        } catch (CommandException failed) {
            MessageCode code = first(failed).code();
            // The connection has already waited for a handover, so this leader takes the command only on its own host.
            if (code == MessageCode.NOT_THE_LEADER || !(Poller.isLeaderChange(failed) || PASSING.contains(code))) {
                throw failed;
            }
            endure(step.getClass(), PATIENCE, first(failed));
            return false;
        }
    }

    /** Ends a run whose step succeeds again and again without an effect. */
    private void requireProgress(JoinStep step, String otherwise) {
        if (waited(step.getClass()).compareTo(PATIENCE) > 0) {
            throw new CommandException(
                    MessageCode.GROUP_CONFLICT,
                    otherwise,
                    "Check `" + Remedy.named("cluster status") + "`, and repeat this command on another member.");
        }
    }

    private void endure(Object cause, Duration limit, Failure obstacle) {
        Duration waited = waited(cause);
        if (waited.compareTo(limit) >= 0) {
            throw new CommandException(List.of(obstacle));
        }
        if (waited.compareTo(QUIET) >= 0) {
            say("Waiting: " + obstacle.detail());
        }
    }

    private Duration waited(Object cause) {
        return now.minus(waitingSince.computeIfAbsent(cause, _ -> now));
    }

    private void changed(GroupReport change) {
        changes = Optional.of(changes.map(change::after).orElse(change));
        // An obstacle of the previous membership may come again, and then deserves its full time.
        if (!change.already()) {
            waitingSince.clear();
        }
    }

    private void say(String line) {
        if (said.add(line)) {
            progress.accept(line);
        }
    }

    private static Failure first(CommandException failed) {
        return failed.failures().getFirst();
    }
}
