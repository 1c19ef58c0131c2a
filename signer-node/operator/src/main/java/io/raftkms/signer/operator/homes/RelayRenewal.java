package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.home.authority.AuthorityFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The relay's side of a certificate renewal. The relay keeps its key, and its present certificate may have expired. */
public record RelayRenewal(RelayConfiguration configuration) {
    /** The request as PEM. Writes nothing. */
    public String request(SecureRandom random) throws MemberFaultException {
        X509Certificate present = present();
        return new RelayRequest(identity(present).name(), clusterId(), present.getPublicKey())
                .signedWith(PemFiles.privateKey(configuration.tls().key()), random);
    }

    public String clusterId() throws MemberFaultException {
        return CertificateSubject.of(present()).organizations().stream()
                .findFirst()
                .orElseThrow(() -> mismatch(configuration.tls().certificate() + " does not name a cluster"));
    }

    /**
     * Installs a certificate. The relay then also trusts the CA that issued it.
     *
     * @param given the relay's certificate, followed by that of its CA
     * @param beforeChange is given the new material if it comes from another CA, and refuses by throwing
     * @throws MemberFaultException if the certificate does not fit the key or the CA; nothing has changed then
     */
    public void install(List<X509Certificate> given, Clock clock, Consumer<RelayTls> beforeChange)
            throws MemberFaultException, IOException {
        MemberSettings.Tls files = configuration.tls();
        X509Certificate next = given.getFirst();
        requireSameRelay(next);
        AuthorityFile authorities = new AuthorityFile(files.ca());
        Optional<X509Certificate> issuer = given.stream()
                .skip(1)
                .filter(authority -> AuthorityFile.isSignedBy(next, authority))
                .findFirst();
        List<X509Certificate> trusted = issuer.isPresent() ? authorities.with(issuer.get()) : authorities.read();
        MemberSettings.Tls staged =
                new MemberSettings.Tls(staged(files.ca()), staged(files.certificate()), files.key());
        try {
            new AuthorityFile(staged.ca()).write(trusted);
            Files.deleteIfExists(staged.certificate());
            NewFiles.writeReadable(staged.certificate(), AuthorityFile.pem(List.of(next)));
            RelayTls candidate = RelayTls.load(staged, clock, (_, _) -> {});
            if (authorities
                    .issuerOf(List.of(present()))
                    .filter(before -> AuthorityFile.isSignedBy(next, before))
                    .isEmpty()) {
                beforeChange.accept(candidate);
            }
            // In this order, the relay can start after an interruption.
            authorities.write(trusted);
            Files.move(staged.certificate(), files.certificate(), StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.forceDirectory(files.certificate().getParent());
        } finally {
            Files.deleteIfExists(staged.ca());
            Files.deleteIfExists(staged.certificate());
        }
    }

    private void requireSameRelay(X509Certificate next) throws MemberFaultException {
        RelayIdentity own = identity(present());
        RelayIdentity offered = RelayIdentity.of(next)
                .filter(relay -> relay.name().equals(own.name()))
                .orElseThrow(() -> mismatch("the certificate is not that of relay " + own.name()));
        if (!CertificateSubject.of(next).isOfCluster(clusterId())) {
            throw mismatch("the certificate belongs to a different cluster");
        }
        List<String> lost = configuration.validators().stream()
                .map(ValidatorSettings::chainId)
                .distinct()
                .filter(chain ->
                        own.chains().contains(chain) && !offered.chains().contains(chain))
                .toList();
        if (!lost.isEmpty()) {
            throw new CommandException(
                    MessageCode.TLS_MISMATCH,
                    "the certificate does not allow " + String.join(", ", lost) + ", which the relay serves",
                    "Issue the certificate again, with one --chain-id for each chain of the relay.");
        }
    }

    private X509Certificate present() throws MemberFaultException {
        return PemFiles.certificates(configuration.tls().certificate()).getFirst();
    }

    private RelayIdentity identity(X509Certificate certificate) {
        return RelayIdentity.of(certificate)
                .orElseThrow(() -> mismatch(configuration.tls().certificate() + " does not belong to a relay"));
    }

    private static CommandException mismatch(String what) {
        return new CommandException(MessageCode.TLS_MISMATCH, what);
    }

    private static Path staged(Path file) {
        return file.resolveSibling(file.getFileName() + ".new");
    }
}
