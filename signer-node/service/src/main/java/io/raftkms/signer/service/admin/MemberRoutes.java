package io.raftkms.signer.service.admin;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.signer.service.api.CertificateReport;
import io.raftkms.signer.service.api.ProcessReport;
import io.raftkms.signer.service.api.ReloadReport;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.status.AnswersView;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What only the socket tells, and the reload.
 */
public final class MemberRoutes implements RouteGroup {
    private static final Duration HANDSHAKE = Duration.ofSeconds(2);
    /**
     * Index of starttime, in clock ticks since boot, among the fields of {@code /proc/PID/stat} after the command's
     * name; see proc(5).
     */
    private static final int START_TIME = 19;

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
        AdminRoutes.post(router, AdminRoute.RELOAD, request -> CompletableFuture.supplyAsync(reload, blocking));
    }

    private CompletableFuture<CertificateReport> certificates() {
        List<CompletableFuture<CertificateReport.Peer>> asked = member.group().members().stream()
                .filter(other -> !other.id().equals(member.self()))
                .map(other -> CompletableFuture.supplyAsync(() -> shownBy(other), blocking))
                .toList();
        return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> {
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
        return new ProcessReport(member, pid, startOf(pid).orElse(null));
    }

    /**
     * When a process of this host started, as counted by the kernel. Together with the process id it identifies one
     * process, even if a process in a container has the same id. It is not a time of day, which changes when the clock
     * is set.
     *
     * @return empty if there is no such process
     */
    public static Optional<String> startOf(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            // The name stands in parentheses, and may contain parentheses itself.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return Optional.of("ticks " + fields[START_TIME]);
        } catch (IOException noProc) {
            return ProcessHandle.of(pid)
                    .flatMap(process -> process.info().startInstant())
                    .map(start -> "second " + start.getEpochSecond());
        }
    }
}
