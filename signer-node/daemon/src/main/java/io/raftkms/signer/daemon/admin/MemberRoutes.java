package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.signer.admin.api.CertificateReport;
import io.raftkms.signer.admin.api.ProcessReport;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.status.AnswersView;
import io.raftkms.signer.home.OwnProgram;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What only the socket tells, and the reload.
 */
public final class MemberRoutes implements RouteGroup {
    private static final Duration HANDSHAKE = Duration.ofSeconds(2);

    private final ClusterMember member;
    private final AnswersView answers;
    private final MemberCertificates certificates;
    private final Supplier<ReloadReport> reload;
    private final Clock clock;
    private final Executor blocking;

    /**
     * @param reload fails with {@link io.raftkms.consensus.message.CommandException}
     * @param blocking runs the reload and the handshakes
     */
    public MemberRoutes(
            ClusterMember member,
            AnswersView answers,
            MemberCertificates certificates,
            Supplier<ReloadReport> reload,
            Clock clock,
            Executor blocking) {
        this.member = member;
        this.answers = answers;
        this.certificates = certificates;
        this.reload = reload;
        this.clock = clock;
        this.blocking = blocking;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.get(router, AdminRoute.ANSWERS, answers::report);
        AdminRoutes.get(router, AdminRoute.CERTIFICATES, this::certificates);
        AdminRoutes.get(
                router,
                AdminRoute.PROCESS,
                () -> CompletableFuture.completedFuture(process(member.self().name())));
        AdminRoutes.post(router, AdminRoute.RELOAD, _ -> CompletableFuture.supplyAsync(reload, blocking));
    }

    private CompletableFuture<CertificateReport> certificates() {
        List<CompletableFuture<CertificateReport.Peer>> asked = member.group().members().stream()
                .filter(other -> !other.id().equals(member.self()))
                .map(other -> CompletableFuture.supplyAsync(() -> shownBy(other), blocking))
                .toList();
        return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> {
                    Instant now = clock.instant();
                    return new CertificateReport(
                            member.self().name(),
                            CertificateReport.Certificate.of(certificates.own(), now),
                            certificates.authorities().stream()
                                    .map(authority -> CertificateReport.Certificate.of(authority, now))
                                    .toList(),
                            asked.stream().map(CompletableFuture::join).toList(),
                            certificates.revoked());
                });
    }

    private CertificateReport.Peer shownBy(MemberSettings.Member other) {
        String name = other.id().name();
        try {
            CertificateReport.Certificate shown =
                    CertificateReport.Certificate.of(certificates.handshakeWith(other, HANDSHAKE), clock.instant());
            return new CertificateReport.Peer(name, shown, null);
        } catch (IOException e) {
            return new CertificateReport.Peer(name, null, String.valueOf(e.getMessage()));
        }
    }

    static ProcessReport process(String member) {
        long pid = ProcessHandle.current().pid();
        return new ProcessReport(member, pid, OwnProgram.startOf(pid).orElse(null));
    }
}
