package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.signer.admin.api.UpgradeReport;
import io.raftkms.signer.admin.api.UpgradeRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.peer.UnreadableException;
import io.vertx.ext.web.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * Completes an upgrade, on the leader: {@link AdminRoute#FINALIZE_UPGRADE} of {@link UpgradeRequest} to
 * {@link UpgradeReport}. New entries get the newest version once every member of the cluster, listeners included, runs a
 * program that knows this version. If no program knows a newer version, there is nothing to do.
 */
public final class UpgradeCommands implements RouteGroup {
    private final ClusterMember member;
    private final LedgerCommands ledger;
    private final int newest;
    private final IntFunction<Command> upgrade;

    /** @param newest latest version of entries that this program knows */
    public UpgradeCommands(ClusterMember member, LedgerCommands ledger, int newest) {
        this(member, ledger, newest, Command.FinalizeUpgrade::new);
    }

    UpgradeCommands(ClusterMember member, LedgerCommands ledger, int newest, IntFunction<Command> upgrade) {
        this.member = member;
        this.ledger = ledger;
        this.newest = newest;
        this.upgrade = upgrade;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.FINALIZE_UPGRADE, this::finalizeUpgrade);
        AdminRoutes.post(router, AdminRoute.FIRST_UPGRADE, request -> upgradeForFirstDefinition());
    }

    /** As before the first enrolment: only a ledger without keys is upgraded, and a member that is down is no obstacle. */
    private CompletableFuture<UpgradeReport> upgradeForFirstDefinition() {
        ledger.requireLeader();
        int needed = KnownVersions.firstWithDefinitions();
        return new MemberVersions(member, newest).common().thenCompose(common -> {
            LedgerState now = member.ledger();
            if (now.version() >= needed) {
                return CompletableFuture.completedFuture(new UpgradeReport(now.version(), true));
            }
            if (common < needed || !now.keys().isEmpty()) {
                throw new CommandException(
                        MessageCode.UPGRADE_REFUSED,
                        "chain and relay definitions need log entries of version " + needed + ", and "
                                + (common < needed ? "a member runs an older release" : "keys are already enrolled"),
                        Advice.of(
                                "When all members run this version of raftkms, run: ",
                                Remedy.run("cluster finalize-upgrade")));
            }
            return commit(common);
        });
    }

    /** Fails with {@link CommandException}. */
    public CompletableFuture<UpgradeReport> finalizeUpgrade(UpgradeRequest request) {
        ledger.requireLeader();
        int now = member.ledger().version();
        MemberVersions versions = new MemberVersions(member, newest);
        int next = Math.max(now + 1, newest);
        return versions.obstacles(next).thenCompose(obstacles -> {
            if (now >= newest) {
                requireNoNewerProgram(now, obstacles);
                return CompletableFuture.completedFuture(new UpgradeReport(now, true));
            }
            versions.requireNone(next, obstacles);
            return commit(next);
        });
    }

    private void requireNoNewerProgram(int now, List<String> obstacles) {
        if (obstacles.size() < member.group().members().size()) {
            throw new CommandException(
                    MessageCode.UPGRADE_REFUSED,
                    "the leader supports only versions up to " + now + ", but other members are newer: upgrade member "
                            + member.self().name() + " too");
        }
    }

    private CompletableFuture<UpgradeReport> commit(int version) {
        return ledger.submit(upgrade.apply(version)).thenApply(answer -> {
            if (answer instanceof Answer.Refused refused) {
                throw new CommandException(MessageCode.UPGRADE_REFUSED, refused.reason());
            }
            Answer.Upgraded upgraded = (Answer.Upgraded) answer;
            return new UpgradeReport(upgraded.version(), upgraded.already());
        });
    }

    /** Asks every member of the cluster, listeners included, which versions of log entries its program knows. */
    static final class MemberVersions {
        private static final Duration ANSWER = Duration.ofSeconds(2);

        private final ClusterMember member;
        private final int newest;

        /** @param newest latest version that this program knows */
        MemberVersions(ClusterMember member, int newest) {
            this.member = member;
            this.newest = newest;
        }

        /**
         * What a member said.
         *
         * @param known the latest version that its program knows; -1 if it did not say
         * @param silence why it did not say; empty if it did
         */
        private record Answer(MemberId by, int known, String silence) {
            private Optional<String> obstacle(int version) {
                if (known >= version) {
                    return Optional.empty();
                }
                return Optional.of("member " + by.name()
                        + (silence.isEmpty() ? " supports only versions up to " + known : " " + silence));
            }
        }

        /** One problem for each member that does not report that it knows the version. */
        CompletableFuture<List<String>> obstacles(int version) {
            return answers()
                    .thenApply(answers -> answers.stream()
                            .flatMap(answer -> answer.obstacle(version).stream())
                            .toList());
        }

        /**
         * The newest version that no member says it does not know. One that is silent does not count: if it were older, it
         * would exit at the first such entry, before it signs.
         */
        CompletableFuture<Integer> common() {
            return answers()
                    .thenApply(answers -> answers.stream()
                            .filter(answer -> answer.silence().isEmpty())
                            .map(Answer::known)
                            .reduce(newest, Math::min));
        }

        private CompletableFuture<List<Answer>> answers() {
            List<CompletableFuture<Answer>> asked = member.group().members().stream()
                    .map(MemberSettings.Member::id)
                    .map(this::ask)
                    .toList();
            return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                    .thenApply(
                            all -> asked.stream().map(CompletableFuture::join).toList());
        }

        /**
         * Fails if there are obstacles, or if a membership change is in progress: a new member was not asked.
         *
         * @param obstacles as from {@link #obstacles}
         */
        void requireNone(int version, List<String> obstacles) {
            GroupConfiguration group = member.group();
            List<String> all = new ArrayList<>(obstacles);
            if (group.changing() || group.index() >= 0 && !group.committed()) {
                all.add("a membership change is in progress");
            }
            if (!all.isEmpty()) {
                throw new CommandException(
                        MessageCode.UPGRADE_REFUSED, "log entry version " + version + ": " + String.join("; ", all));
            }
        }

        private CompletableFuture<Answer> ask(MemberId id) {
            if (id.equals(member.self())) {
                return CompletableFuture.completedFuture(new Answer(id, newest, ""));
            }
            return PeerCalls.FACTS.ask(member, id, Nothing.NOTHING, ANSWER).handle((facts, failure) -> {
                if (UnreadableException.caused(failure)) {
                    return new Answer(id, -1, "does not report which versions it supports");
                }
                if (failure != null) {
                    return new Answer(id, -1, "does not answer");
                }
                return new Answer(id, facts.place() == null ? 0 : facts.place().entryVersion(), "");
            });
        }
    }

    /**
     * A ledger without keys is upgraded to the newest version by its first enrolment, so that marks from outside are in doubt
     * until the chain confirms them, and keys of every type can be enrolled. Where keys are enrolled, the operator decides:
     * no member can return to an older release afterwards. So does the operator of a ledger that has all of this already.
     */
    static final class LedgerUpgrade {
        /** What the operator should know after an enrolment that needed the upgrade. */
        static final String NOTE =
                "this key type needs a newer log entry version, so members cannot be downgraded to an older release";

        private final ClusterMember member;
        private final MemberVersions versions;

        LedgerUpgrade(ClusterMember member) {
            this.member = member;
            this.versions = new MemberVersions(member, KnownVersions.newest());
        }

        /** Whether the ledger needs an upgrade before its entries can hold the command. */
        boolean isNeededFor(Command command) {
            return member.ledger().version() < command.firstVersion();
        }

        /** Whether the ledger should be upgraded before this command, if all members can read newer entries. */
        boolean isDue(Command command) {
            LedgerState now = member.ledger();
            return command instanceof Command.Enrol && now.keys().isEmpty() && !now.hasConfirmations();
        }

        /** Fails if the operator has to upgrade the ledger before this enrolment. */
        void requireAllowed(Command.Enrol enrolment) {
            LedgerState now = member.ledger();
            if (now.version() < enrolment.firstVersion() && !now.keys().isEmpty()) {
                throw new CommandException(
                        MessageCode.ENROLMENT_REFUSED,
                        "this type of key needs log entries of version " + enrolment.firstVersion()
                                + ", but this cluster still writes version " + now.version()
                                + " for members on older releases",
                        Advice.of("Run `", Remedy.run("cluster finalize-upgrade"), "`, then run this command again."));
            }
        }

        /**
         * The command that upgrades the ledger for its first enrolment. Empty while a member runs a release without
         * unconfirmed marks that can read the enrolment.
         */
        CompletableFuture<Optional<Command>> commandBefore(Command.Enrol enrolment) {
            return versions.common().thenCompose(common -> {
                if (common >= KnownVersions.firstWithUnconfirmedMarks()
                        && common > member.ledger().version()) {
                    return CompletableFuture.completedFuture(Optional.of(new Command.FinalizeUpgrade(common)));
                }
                int needed = enrolment.firstVersion();
                if (!isNeededFor(enrolment)) {
                    return CompletableFuture.completedFuture(Optional.empty());
                }
                return versions.obstacles(needed).thenApply(obstacles -> {
                    versions.requireNone(needed, obstacles);
                    // Another key may have been enrolled while the members answered.
                    requireAllowed(enrolment);
                    return Optional.of(new Command.FinalizeUpgrade(needed));
                });
            });
        }
    }

    /** On the leader of a cluster that has keys from before the newest rule for marks: what it lacks. */
    public static Optional<Problem> warning(ClusterMember member) {
        LedgerState ledger = member.ledger();
        if (!member.leadership().ready() || ledger.keys().isEmpty() || ledger.hasConfirmations()) {
            return Optional.empty();
        }
        String lacks = ledger.version() < KnownVersions.firstWithUnconfirmedMarks()
                ? "an imported or raised mark is trusted without the chain's confirmation"
                : "RPC cannot confirm a mark, and a validator that returns after 100,000 blocks is refused";
        return Optional.of(ProblemKind.UPGRADE_UNFINISHED.seen(
                lacks + " until the upgrade is finalized",
                "When all members run this release, run: ",
                Remedy.run("cluster finalize-upgrade")));
    }
}
