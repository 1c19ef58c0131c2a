package io.raftkms.signer.cli.home;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.consensus.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Clock;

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
     * @throws java.nio.file.FileAlreadyExistsException if a request is pending already
     */
    public void request(SecureRandom random) throws IOException {
        CertificateRequest.Pending pending =
                CertificateRequest.create(settings.self(), settings.clusterId(), host(), random);
        NewFiles.writeKey(pendingKey(), new Credential(null, pending.pair().getPrivate()).keyPem());
        Files.deleteIfExists(requestFile());
        NewFiles.writeReadable(requestFile(), pending.pem());
    }

    /**
     * Installs a certificate together with the key that was kept for it. Does nothing if it is installed already.
     *
     * @throws MemberFaultException if the certificate does not fit the key or the CA; nothing has changed then
     */
    public void install(Path certificate, Clock clock) throws MemberFaultException, IOException {
        MemberSettings.Tls files = settings.tls();
        if (isInstalled(certificate, clock)) {
            return;
        }
        if (!Files.exists(pendingKey())) {
            throw new CommandException(
                    MessageCode.TLS_MISSING,
                    pendingKey() + " does not exist: no request is pending, and " + certificate
                            + " is not the installed certificate.",
                    Advice.of(
                            "Check the file's name. To begin a new renewal, run: ",
                            Remedy.run("cluster cert request")));
        }
        MemberTls.requireUsable(settings, new MemberSettings.Tls(files.ca(), certificate, pendingKey()), host(), clock);
        Path staged = files.certificate().resolveSibling(files.certificate().getFileName() + ".new");
        Files.deleteIfExists(staged);
        NewFiles.writeReadable(staged, Files.readString(certificate));
        Files.move(staged, files.certificate(), StandardCopyOption.ATOMIC_MOVE);
        Files.move(pendingKey(), files.key(), StandardCopyOption.ATOMIC_MOVE);
        Files.deleteIfExists(requestFile());
        DurableFiles.forceDirectory(files.certificate().getParent());
        DurableFiles.forceDirectory(files.key().getParent());
    }

    /** An installation that was interrupted has replaced the certificate, but not yet the key. */
    private boolean isInstalled(Path certificate, Clock clock) {
        try {
            MemberTls.requireUsable(settings, settings.tls(), host(), clock);
            return PemFiles.certificates(certificate)
                    .equals(PemFiles.certificates(settings.tls().certificate()));
        } catch (MemberFaultException unusable) {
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
}
