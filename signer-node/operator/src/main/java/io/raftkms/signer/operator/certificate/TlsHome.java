package io.raftkms.signer.operator.certificate;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdminRequest;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.authority.AuthorityFile;
import io.raftkms.signer.home.relay.RelayStart;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.CertificateRenewal;
import io.raftkms.signer.operator.homes.RelayRenewal;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The home of the member or relay whose TLS files a command changes. */
public sealed interface TlsHome {
    /** {@code member} or {@code relay}, for sentences. */
    String kind();

    Path certificate();

    AuthorityFile authorities();

    String clusterId() throws MemberFaultException;

    /** @param source where the certificates came from, for messages */
    void install(List<X509Certificate> chain, String source, Clock clock, ChangeGuard guard)
            throws MemberFaultException, IOException;

    /** @throws CommandException {@code MEMBER_NOT_RUNNING}, or why the process refused its files */
    ReloadReport askToReload(PrintWriter err);

    /** Makes the running process use the changed files; empty if it is not running. */
    default Optional<ReloadReport> reload(PrintWriter err) {
        try {
            return Optional.of(askToReload(err));
        } catch (CommandException failed) {
            if (failed.failures().get(0).code() == MessageCode.MEMBER_NOT_RUNNING) {
                return Optional.empty();
            }
            err.println("The file was installed, but the running " + kind() + " refused to load it. The " + kind()
                    + " keeps its old certificates until you fix the cause and reload it:");
            err.flush();
            throw failed;
        }
    }

    /** Says what a reload has done. */
    default String effect(Optional<ReloadReport> reload) {
        if (reload.isEmpty()) {
            return "the " + kind() + " is not running; it will use the certificate from its next start";
        }
        List<String> changed = reload.get().changed();
        List<String> waiting = reload.get().needsRestart();
        if (changed.isEmpty() && !waiting.isEmpty()) {
            return "needs a restart: " + String.join("; ", waiting);
        }
        return "in use: " + (changed.isEmpty() ? "already loaded" : String.join("; ", changed));
    }

    record OfMember(Configuration configuration) implements TlsHome {
        @Override
        public String kind() {
            return "member";
        }

        @Override
        public Path certificate() {
            return configuration.tls().certificate();
        }

        @Override
        public AuthorityFile authorities() {
            return new AuthorityFile(configuration.tls().ca());
        }

        @Override
        public String clusterId() throws MemberFaultException {
            return CertificateRenewal.identity(configuration).clusterId();
        }

        @Override
        public void install(List<X509Certificate> chain, String source, Clock clock, ChangeGuard guard)
                throws MemberFaultException, IOException {
            String self = CertificateRenewal.identity(configuration).member().name();
            CertificateRenewal.of(configuration)
                    .install(
                            chain,
                            source,
                            clock,
                            (next, present) -> guard.ofMember(configuration, self, next, present));
        }

        @Override
        public ReloadReport askToReload(PrintWriter err) {
            try (MemberConnection connection = new MemberConnection(configuration, Poller.SYSTEM, err)) {
                return connection.reload();
            }
        }
    }

    record OfRelay(RelayConfiguration configuration) implements TlsHome {
        private static final Duration RELOAD = Duration.ofSeconds(30);

        @Override
        public String kind() {
            return "relay";
        }

        @Override
        public Path certificate() {
            return configuration.tls().certificate();
        }

        @Override
        public AuthorityFile authorities() {
            return new AuthorityFile(configuration.tls().ca());
        }

        @Override
        public String clusterId() throws MemberFaultException {
            return new RelayRenewal(configuration).clusterId();
        }

        @Override
        public void install(List<X509Certificate> chain, String source, Clock clock, ChangeGuard guard)
                throws MemberFaultException, IOException {
            new RelayRenewal(configuration)
                    .install(chain, clock, next -> guard.ofRelay(RelayStart.membersAtStart(configuration), next));
        }

        @Override
        public ReloadReport askToReload(PrintWriter err) {
            try (AdminClient client = new AdminClient(configuration.socket())) {
                return client.call(AdminRoute.RELOAD, new AdminRequest(), RELOAD);
            }
        }
    }
}
