package io.raftkms.signer.operator.certificate;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.admin.api.AdminRequest;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.authority.AuthorityChange;
import io.raftkms.signer.home.authority.AuthorityFile;
import io.raftkms.signer.home.relay.RelayStart;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.connection.StartWait;
import io.raftkms.signer.operator.homes.CertificateRenewal;
import io.raftkms.signer.operator.homes.RelayRenewal;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The home of a member or relay: changes its TLS files, and makes its process load them. */
@NullMarked
public abstract sealed class TlsHome {
    final Environment environment;
    final PrintWriter err;
    private final String kind;
    private final Path certificate;
    private final AuthorityFile authorities;

    /**
     * @param added false if the CA was trusted already
     * @param reload empty if the process is not running
     */
    public record Trusted(String fingerprint, boolean added, Optional<ReloadReport> reload) {}

    private TlsHome(String kind, Path certificate, Path ca, Environment environment, PrintWriter err) {
        this.kind = kind;
        this.certificate = certificate;
        this.authorities = new AuthorityFile(ca);
        this.environment = environment;
        this.err = err;
    }

    /**
     * @param given the value of {@code -c}, which may name a relay
     * @param member reads the member's configuration
     */
    public static TlsHome of(
            Optional<Path> given, Supplier<Configuration> member, Environment environment, PrintWriter err) {
        return RelayFiles.meantBy(given, environment)
                .<TlsHome>map(relay -> new OfRelay(relay, environment, err))
                .orElseGet(() -> new OfMember(member.get(), environment, err));
    }

    public Path certificate() {
        return certificate;
    }

    abstract String clusterId() throws MemberFaultException;

    abstract void write(List<X509Certificate> chain, String source, ChangeGuard guard)
            throws MemberFaultException, IOException;

    /** @throws CommandException {@code MEMBER_NOT_RUNNING}, or why the process refused its files */
    public abstract ReloadReport askToReload();

    /**
     * Installs a renewed certificate. The result is empty if the process is not running.
     *
     * @param source where the certificates came from, for messages
     * @param allowAbsent see {@link ChangeGuard}
     */
    public Optional<ReloadReport> install(List<X509Certificate> chain, String source, boolean allowAbsent)
            throws MemberFaultException {
        try {
            write(chain, source, new ChangeGuard(allowAbsent, environment.poller(), err));
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN, "installing the certificate failed: " + Text.reason(e), e);
        }
        return reload();
    }

    /** Adds a new CA of this cluster to those that the home trusts. */
    public Trusted trust(PemSource input) throws MemberFaultException {
        X509Certificate next;
        try {
            // The other certificates are its predecessors, which must not come back.
            next = input.read().authorities().getFirst();
            requireSuccessor(next, authorities.read(), clusterId());
        } catch (UnusableMaterialException e) {
            throw new CommandException(
                    MessageCode.CA_UNUSABLE,
                    e.getMessage(),
                    "Use the ca.pem that " + Remedy.named("cluster cert new-ca") + " wrote last.");
        }
        boolean added = !authorities.read().contains(next);
        try {
            if (added) {
                authorities.write(authorities.with(next));
            }
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN, "writing " + authorities.file() + " failed: " + Text.reason(e), e);
        }
        return new Trusted(CertificateFacts.of(next).fingerprint(), added, reload());
    }

    private void requireSuccessor(X509Certificate next, List<X509Certificate> trusted, String clusterId)
            throws UnusableMaterialException {
        CertificateSubject subject = CertificateSubject.of(next);
        CertificateFacts facts = CertificateFacts.of(next);
        Instant now = environment.clock().instant();
        if (!subject.isOfCluster(clusterId)) {
            throw new UnusableMaterialException("the CA belongs to cluster "
                    + String.join(", ", subject.organizations()) + ", but this host belongs to cluster " + clusterId);
        }
        if (now.isBefore(facts.from()) || now.isAfter(facts.until())) {
            throw new UnusableMaterialException("the CA is valid only from " + facts.from() + " until " + facts.until()
                    + ", and this host's clock says " + now);
        }
        if (!trusted.contains(next)
                && trusted.stream().anyMatch(own -> AuthorityChange.replaces(CertificateFacts.of(own), facts))) {
            throw new UnusableMaterialException("this host already trusts a newer CA");
        }
    }

    /** Makes the running process use the changed files; empty if it is not running. */
    private Optional<ReloadReport> reload() {
        try {
            return Optional.of(askToReload());
        } catch (CommandException failed) {
            if (failed.failures().getFirst().code() == MessageCode.MEMBER_NOT_RUNNING) {
                return Optional.empty();
            }
            err.println("The file was installed, but the running " + kind + " refused to load it. The " + kind
                    + " keeps its old certificates until you fix the cause and reload it:");
            err.flush();
            throw failed;
        }
    }

    /** Says what a reload has done. */
    public String effect(Optional<ReloadReport> reload) {
        if (reload.isEmpty()) {
            return "the " + kind + " is not running; it will use the certificate from its next start";
        }
        List<String> changed = reload.get().changed();
        List<String> waiting = reload.get().needsRestart();
        if (changed.isEmpty() && !waiting.isEmpty()) {
            return "needs a restart: " + String.join("; ", waiting);
        }
        return "in use: " + (changed.isEmpty() ? "already loaded" : String.join("; ", changed));
    }

    private static final class OfMember extends TlsHome {
        private final Configuration configuration;

        OfMember(Configuration configuration, Environment environment, PrintWriter err) {
            super(
                    "member",
                    configuration.tls().certificate(),
                    configuration.tls().ca(),
                    environment,
                    err);
            this.configuration = configuration;
        }

        @Override
        String clusterId() throws MemberFaultException {
            return CertificateRenewal.identity(configuration).clusterId();
        }

        @Override
        void write(List<X509Certificate> chain, String source, ChangeGuard guard)
                throws MemberFaultException, IOException {
            String self = CertificateRenewal.identity(configuration).member().name();
            CertificateRenewal.of(configuration)
                    .install(
                            chain,
                            source,
                            environment.clock(),
                            (next, present) -> guard.ofMember(configuration, self, next, present));
        }

        @Override
        public ReloadReport askToReload() {
            try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err)) {
                return connection.reload();
            }
        }
    }

    private static final class OfRelay extends TlsHome {
        /** Links that end take their time. */
        private static final Duration RELOAD = Duration.ofSeconds(30);

        private final RelayConfiguration configuration;

        OfRelay(RelayConfiguration configuration, Environment environment, PrintWriter err) {
            super(
                    "relay",
                    configuration.tls().certificate(),
                    configuration.tls().ca(),
                    environment,
                    err);
            this.configuration = configuration;
        }

        @Override
        String clusterId() throws MemberFaultException {
            return new RelayRenewal(configuration).clusterId();
        }

        @Override
        void write(List<X509Certificate> chain, String source, ChangeGuard guard)
                throws MemberFaultException, IOException {
            new RelayRenewal(configuration)
                    .install(
                            chain,
                            environment.clock(),
                            next -> guard.ofRelay(RelayStart.membersAtStart(configuration), next));
        }

        @Override
        public ReloadReport askToReload() {
            try (AdminClient client = new AdminClient(configuration.socket())) {
                return StartWait.of(configuration, environment.poller(), err)
                        .call(() -> client.call(AdminRoute.RELOAD, new AdminRequest(), RELOAD));
            } catch (CommandException failed) {
                if (failed.failures().getFirst().code() != MessageCode.MEMBER_NOT_RUNNING) {
                    throw failed;
                }
                throw RelayFiles.notRunning(configuration);
            }
        }
    }
}
