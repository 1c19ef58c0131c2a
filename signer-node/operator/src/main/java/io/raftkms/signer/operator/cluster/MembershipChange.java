package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MembersReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.init.JoiningMember;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Adds, replaces or removes a member through the member of this host, and then says what that means for monitoring and the shares. Every
 * method may be repeated, and fails with {@link CommandException}.
 */
@NullMarked
public final class MembershipChange {
    /**
     * A change that the leader has made.
     *
     * @param done what the change did
     * @param already what to say instead if there was nothing left to do
     */
    public record Outcome(GroupReport report, String done, String already) {}

    /** A member that has just caught up can be slow to answer. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(3);

    private final MemberConnection connection;
    private final Consumer<Outcome> changed;
    private final PrintWriter advice;
    private final PrintWriter err;
    private final SeenMembers seen = new SeenMembers();

    /**
     * @param changed is told at once, before the wait for the shares
     * @param advice for the scrape targets and the {@link ShareOutlook}
     */
    public MembershipChange(
            MemberConnection connection, Consumer<Outcome> changed, PrintWriter advice, PrintWriter err) {
        this.connection = connection;
        this.changed = changed;
        this.advice = advice;
        this.err = err;
    }

    /** Takes all steps of a {@link JoinRun} that are left. */
    public void finish(JoinGoal goal, Duration wait, KeyPush push, Clock clock) {
        ShareFollowUp shares = begin();
        GroupReport report =
                new JoinRun(goal, new JoinCalls(goal, connection, push, clock, err, seen), wait, this::say).run();
        changed.accept(new Outcome(
                report,
                goal.name() + goal.old().map(old -> " has replaced " + old).orElse(" was added"),
                goal.name() + " is fully set up"
                        + goal.old()
                                .map(old -> ", and no member is named " + old)
                                .orElse("")));
        printTargets(goal.old(), goal.name());
        goal.old()
                .ifPresentOrElse(
                        old -> shares.afterRemoving(old, report), () -> shares.afterAdding(goal.name(), report));
    }

    /** For a member that is given with its id: changes only the membership, and asks nothing. */
    public void admit(JoinGoal goal, JoiningMember joiner) {
        goal.old().ifPresentOrElse(old -> replace(goal, old, joiner), () -> add(goal, joiner));
    }

    public void remove(String name, boolean allowNoSpare) {
        ShareFollowUp shares = begin();
        GroupReport report = connection.onLeader(
                AdminRoute.REMOVE_MEMBER,
                new RemoveMemberRequest(name, null, allowNoSpare),
                AdminRoute.GROUP_CHANGE_LIMIT,
                Remedy.run("cluster remove").with(name).withIf(allowNoSpare, "--allow-no-spare"));
        changed.accept(
                new Outcome(report, name + " was removed", "no member is named " + name + ": nothing to remove"));
        if (!report.already()) {
            seen.targets(Optional.of(name), Optional.empty()).print(advice);
        }
        shares.afterRemoving(name, report);
    }

    private void add(JoinGoal goal, JoiningMember joiner) {
        ShareFollowUp shares = begin();
        GroupReport report = onLeader(goal, AdminRoute.ADD_MEMBER, joiner.request(goal.listener()));
        String name = joiner.id().name();
        changed.accept(new Outcome(report, name + " was added", name + " is already a member"));
        printTargets(Optional.empty(), name);
        sayPushStep(goal, joiner);
        if (!goal.listener()) {
            shares.afterAdding(name, report);
        }
    }

    private void replace(JoinGoal goal, String old, JoiningMember joiner) {
        ClusterReport before = connection.awaitLeader();
        seen.note(before.members());
        if (old.equals(before.leader())) {
            throw new CommandException(MessageCode.GROUP_LEADER_STAYS, old + " is the leader; nothing was changed");
        }
        requireOneOfBoth(goal, old, before, joiner);
        String name = joiner.id().name();
        RemoveMemberRequest removal =
                new RemoveMemberRequest(old, signs(goal, joiner) ? name : null, goal.allowNoSpare());
        if (!signs(goal, joiner)) {
            // A refusal of the removal itself would come only after the new member was added.
            onLeader(goal, AdminRoute.CHECK_REMOVAL, removal);
        }
        GroupReport added = onLeader(goal, AdminRoute.ADD_MEMBER, joiner.request(goal.listener()));
        GroupReport report = removeOld(goal, removal, joiner).after(added);
        changed.accept(new Outcome(
                report,
                name + " has replaced " + old,
                name + " is already a member, and no member is named " + old + ": nothing to replace"));
        printTargets(Optional.of(old), name);
        if (!added.already()) {
            sayPushStep(goal, joiner);
        }
        new ShareFollowUp(connection, before, advice).afterRemoving(old, report);
    }

    private ShareFollowUp begin() {
        ClusterReport before = connection.status();
        seen.note(before.members());
        return new ShareFollowUp(connection, before, advice);
    }

    /** Also for a repeated command, because the first run may have been interrupted before it printed the targets. */
    private void printTargets(Optional<String> old, String added) {
        if (!seen.knowsHttpOf(added)) {
            try {
                connection.poller().start(FIRST_ANSWER).until(() -> {
                    MembersReport now = connection.members(List.of());
                    seen.note(now.members());
                    return now.answering().stream().anyMatch(one -> one.name().equals(added));
                });
            } catch (CommandException _) {
                // The member of this host may be the one that was replaced. The change is made, so this is no failure.
            }
        }
        seen.targets(old, Optional.of(added)).print(advice);
    }

    private GroupReport removeOld(JoinGoal goal, RemoveMemberRequest removal, JoiningMember joiner) {
        try {
            return onLeader(goal, AdminRoute.REMOVE_MEMBER, removal);
        } catch (CommandException refused) {
            CommandException.Failure first = refused.failures().getFirst();
            Optional<Remedy> push = pushStep(goal, joiner);
            if (first.code() != MessageCode.SUCCESSOR_LACKS_KEYS || push.isEmpty()) {
                throw refused;
            }
            throw new CommandException(
                    first.code(),
                    first.detail(),
                    Advice.of(
                            "Give " + removal.successor()
                                    + " the keys, and then repeat this command. For chains in raftkms.toml,"
                                    + " import the keys on the new member. For chains defined in the cluster,"
                                    + " run this on a member that has their keys: ",
                            push.get()));
        }
    }

    /** Without this, a mistyped name would add the new member and remove nobody. */
    private static void requireOneOfBoth(JoinGoal goal, String old, ClusterReport now, JoiningMember joiner) {
        boolean either = now.members().stream()
                .anyMatch(
                        one -> one.name().equals(old) || joiner.id().toString().equals(one.name() + "#" + one.nonce()));
        if (!either) {
            throw new CommandException(
                    MessageCode.GROUP_CHANGE_FAILED,
                    "no member is named " + old + "; nothing was changed",
                    Advice.of(
                            "check the name in " + Remedy.named("cluster status") + ". If " + old
                                    + " was already removed, run: ",
                            goal.replacing(Optional.empty()).command()));
        }
    }

    private <Q> GroupReport onLeader(JoinGoal goal, AdminRoute<Q, GroupReport> route, Q request) {
        return connection.onLeader(route, request, AdminRoute.GROUP_CHANGE_LIMIT, goal.command());
    }

    private static boolean signs(JoinGoal goal, JoiningMember joiner) {
        return !goal.listener() && !joiner.id().isWitness();
    }

    /** The command that gives a new member the keys that raftkms.toml does not name; empty if it needs none. */
    private Optional<Remedy> pushStep(JoinGoal goal, JoiningMember joiner) {
        Configuration own = connection.configuration();
        boolean needed = signs(goal, joiner)
                && (AcceptedDefinitions.read(new DataDirectory(own.dataDirectory())).chains().values().stream()
                                .anyMatch(chain -> !chain.removed())
                        || KeyInventory.read(own, SecretFile.ofThisProcess()).files().stream()
                                .anyMatch(file -> !file.isConfigured()));
        String file =
                own.isKeyless() ? HomeLayout.ANY_CONFIGURATION : own.file().toString();
        return Optional.of(Remedy.run("chain push").at(file)).filter(_ -> needed);
    }

    private void sayPushStep(JoinGoal goal, JoiningMember joiner) {
        pushStep(goal, joiner)
                .ifPresent(push -> say("Now give " + joiner.id().name()
                        + " the keys of the cluster's chains. On a member that has the keys, run: " + push));
    }

    private void say(String line) {
        err.println(line);
        err.flush();
    }
}
