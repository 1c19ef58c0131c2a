package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.metrics.MetricFamily;
import io.raftkms.signer.daemon.metrics.RecentAnswers;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.daemon.status.AnswersView;
import io.raftkms.signer.daemon.status.ClusterView;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The admin side of one member of a cluster that the test controls. */
final class AdminFixture implements AutoCloseable {
    static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());

    final FakeMember member = new FakeMember();
    final RecentAnswers answers = new RecentAnswers(System::nanoTime);
    final Path socket;
    final ClusterView view;
    final LedgerCommands commands;
    final TestPlans plans;
    final AdminServer server;
    private final Vertx vertx = AdminTransport.vertx();

    AdminFixture(Path directory) {
        socket = directory.resolve("admin.sock");
        MemberFacts facts = new MemberFactsBuilder("1.2.3")
                .keys(List.of(MemberFacts.Key.of(KEY, true)))
                .build();
        view = TestParts.view(
                member, "cluster-1", () -> facts, () -> List.of(KEY), () -> true, Duration.ofMillis(1500));
        commands = TestParts.ledgerCommands(member, view, () -> List.of(KEY));
        plans = TestPlans.of(member, commands, directory);
        SignerMetrics metrics = new SignerMetrics();
        metrics.gauge(MetricFamily.LEADER.series(), () -> 1);
        PageRoutes page = new PageRoutes(member, new AnswersView(member, answers, List::of));
        server = AdminServer.of(
                vertx,
                view,
                metrics,
                List.of(commands, plans.commands(), new LeadershipCommands(member, view, null), page));
        member.answerStatus(FakeMember.B, AdminJson.bytes(facts));
        member.answerStatus(FakeMember.C, new byte[] {'?'});
        member.commitAtOnce();
    }

    /** Another server for the same socket path. */
    AdminServer another() {
        return AdminServer.of(vertx, view, new SignerMetrics(), List.of());
    }

    /** A server that passes commands on to the leader, as that of a running member does. */
    AdminServer forwarding() {
        return AdminServer.of(
                vertx,
                view,
                new SignerMetrics(),
                List.of(
                        new CommandForwarding(member, view),
                        commands,
                        plans.commands(),
                        new LeadershipCommands(member, view, null)));
    }

    AdminClient client() {
        return new AdminClient(socket);
    }

    @Override
    public void close() throws Exception {
        server.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }
}
