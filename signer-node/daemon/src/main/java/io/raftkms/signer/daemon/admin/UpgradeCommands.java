package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.UpgradeReport;
import io.raftkms.signer.admin.api.UpgradeRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Nothing;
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
    private final IntFunction<Command.Ungated> upgrade;

    /** @param newest latest version of entries that this program knows */
    public UpgradeCommands(ClusterMember member, LedgerCommands ledger, int newest) {
        this(member, ledger, newest, Command.FinalizeUpgrade::new);
    }

    UpgradeCommands(ClusterMember member, LedgerCommands ledger, int newest, IntFunction<Command.Ungated> upgrade) {
        this.member = member;
        this.ledger = ledger;
        this.newest = newest;
        this.upgrade = upgrade;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.FINALIZE_UPGRADE, this::finalizeUpgrade);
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

        private CompletableFuture<List<Answer>> answers() {
            List<CompletableFuture<Answer>> asked = member.group().members().stream()
                    .map(MemberSettings.Member::id)
                    .map(this::ask)
                    .toList();
            return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                    .thenApply(_ -> asked.stream().map(CompletableFuture::join).toList());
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
}
