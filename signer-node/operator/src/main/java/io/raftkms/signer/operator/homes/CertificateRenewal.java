package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.authority.AuthorityFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The member's side of a certificate renewal. The new key is kept next to the one in use until its certificate arrives;
 * then both are installed. If a step is interrupted, it can be run again.
 */
public final class CertificateRenewal {
    private final MemberSettings settings;

    /** @param settings of the member */
    public CertificateRenewal(MemberSettings settings) {
        this.settings = settings;
    }

    public Path requestFile() {
        return settings.tls().certificate().resolveSibling("member.csr");
    }

    /** The file that keeps the new key until its certificate arrives. */
    public Path pendingKey() {
        Path key = settings.tls().key();
        return key.resolveSibling(key.getFileName() + ".new");
    }

    /**
     * Creates a key and a certificate request for it.
     *
     * @return the request as PEM
     * @throws java.nio.file.FileAlreadyExistsException if a request is pending already
     */
    public String request(SecureRandom random) throws IOException {
        KeyPair pair;
        try {
            pair = CertificateAuthority.keyPair(random);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime cannot create an ECDSA P-256 key", e);
        }
        NewFiles.writeKey(pendingKey(), new Credential(null, pair.getPrivate()).keyPem());
        return writeRequest(pair.getPublic(), pair.getPrivate(), random);
    }

    /**
     * Like {@link #request}, but keeps a pending key. So a pipe that failed can be run again, and a certificate that is
     * on its way for an earlier request still fits.
     */
    public String requestAgain(SecureRandom random) throws IOException {
        if (Files.exists(pendingKey())) {
            try {
                PublicKey key = CertificateRequest.read(requestFile()).key();
                PrivateKey secret = AuthorityDirectory.key(pendingKey());
                // Reading it back proves that the key and the old request belong together.
                CertificateRequest.read(
                        new PemText("the request", requestFor(key).signedWith(secret, random)));
                return writeRequest(key, secret, random);
            } catch (UnusableMaterialException _) {
                Files.delete(pendingKey());
            }
        }
        return request(random);
    }

    private String writeRequest(PublicKey key, PrivateKey secret, SecureRandom random) throws IOException {
        String pem = requestFor(key).signedWith(secret, random);
        Files.deleteIfExists(requestFile());
        NewFiles.writeReadable(requestFile(), pem);
        return pem;
    }

    private CertificateRequest requestFor(PublicKey key) {
        Instant after = present().stream()
                .findFirst()
                .map(certificate -> certificate.getNotBefore().toInstant())
                .orElse(Instant.MIN);
        return new CertificateRequest(settings.self(), settings.clusterId(), host(), key, after);
    }

    /** Empty if the file is lost or damaged, which a renewal repairs. */
    private List<X509Certificate> present() {
        try {
            return PemFiles.certificates(settings.tls().certificate());
        } catch (MemberFaultException _) {
            return List.of();
        }
    }

    /**
     * Installs a certificate together with the key that was kept for it. Does nothing if it is installed already.
     *
     * @param source where the certificate came from, for messages
     * @param beforeChange is given the new CA and the present one if they differ, and refuses by throwing
     * @throws MemberFaultException if the certificate does not fit the key or the CA; nothing has changed then
     */
    public void install(
            List<X509Certificate> chain,
            String source,
            Clock clock,
            BiConsumer<CertificateFacts, CertificateFacts> beforeChange)
            throws MemberFaultException, IOException {
        MemberSettings.Tls files = settings.tls();
        if (isInstalled(chain, clock)) {
            return;
        }
        if (!Files.exists(pendingKey())) {
            throw new CommandException(
                    MessageCode.TLS_MISSING,
                    pendingKey() + " does not exist: no request is pending, and " + source
                            + " is not the installed certificate.",
                    Advice.of(
                            "Check the file's name. To begin a new renewal, run: ",
                            Remedy.run("cluster cert request")));
        }
        AuthorityFile authorities = new AuthorityFile(files.ca());
        X509Certificate issuer = authorities
                .issuerOf(chain)
                .orElseThrow(() -> new CommandException(
                        MessageCode.TLS_INVALID,
                        "the certificate in " + source + " was not issued by the CA of this cluster",
                        "Check the CA directory. If it has a new CA, first run " + Remedy.named("cluster cert trust")
                                + " on every member and relay."));
        Path staged = files.certificate().resolveSibling(files.certificate().getFileName() + ".new");
        Files.deleteIfExists(staged);
        NewFiles.writeReadable(staged, AuthorityFile.pem(chain));
        try {
            MemberTls.requireUsable(settings, new MemberSettings.Tls(files.ca(), staged, pendingKey()), host(), clock);
            authorities
                    .issuerOf(present())
                    .filter(before -> !before.equals(issuer))
                    .ifPresent(before -> beforeChange.accept(CertificateFacts.of(issuer), CertificateFacts.of(before)));
            Files.move(staged, files.certificate(), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(staged);
        }
        Files.move(pendingKey(), files.key(), StandardCopyOption.ATOMIC_MOVE);
        Files.deleteIfExists(requestFile());
        DurableFiles.forceDirectory(files.certificate().getParent());
        DurableFiles.forceDirectory(files.key().getParent());
    }

    /** An installation that was interrupted has replaced the certificate, but not yet the key. */
    private boolean isInstalled(List<X509Certificate> chain, Clock clock) {
        try {
            MemberTls.requireUsable(settings, settings.tls(), host(), clock);
            return chain.equals(present());
        } catch (MemberFaultException _) {
            return false;
        }
    }

    private String host() {
        return settings.members().stream()
                .filter(member -> member.id().equals(settings.self()))
                .findFirst()
                .orElseThrow()
                .host();
    }

    public static Identity identity(Configuration configuration) throws MemberFaultException {
        return Identity.read(new DataDirectory(configuration.dataDirectory()));
    }

    public static CertificateRenewal of(Configuration configuration) throws MemberFaultException {
        Identity identity = identity(configuration);
        return new CertificateRenewal(configuration.memberSettings(identity.clusterId(), identity.member()));
    }
}
