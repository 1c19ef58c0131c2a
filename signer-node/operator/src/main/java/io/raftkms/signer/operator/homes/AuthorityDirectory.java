package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.protocol.files.PemBlocks;
import io.raftkms.signer.home.authority.AuthorityChange;
import io.raftkms.signer.home.authority.AuthorityFile;
import io.raftkms.signer.operator.homes.NewFiles.StagedDirectory;
import io.raftkms.signer.operator.host.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/**
 * The directory {@code ca/} next to the homes that {@code cluster init} writes. It contains ca.key, and ca.pem as on
 * the members. It stays with the operator. While a cluster changes its CA, ca.pem contains both the new and the old
 * certificate.
 */
public final class AuthorityDirectory {
    static final String CERTIFICATES = "ca.pem";
    static final String KEY = "ca.key";
    /** The files beside the CA that concern the cluster, and so pass to a new CA. */
    private static final List<String> LISTS = List.of("members.txt", "revoked.txt");

    private final Path file;
    private final CertificateAuthority authority;
    private final List<X509Certificate> certificates;

    private AuthorityDirectory(Path file, CertificateAuthority authority, List<X509Certificate> certificates) {
        this.file = file;
        this.authority = authority;
        this.certificates = certificates;
    }

    /**
     * @throws UnusableMaterialException if the key or the certificate is missing, damaged or not valid now, or if they
     *     do not belong together
     */
    public static AuthorityDirectory open(Path directory, Clock clock, SecureRandom random)
            throws UnusableMaterialException {
        Path file = directory.resolve(CERTIFICATES);
        List<X509Certificate> certificates = certificates(file);
        PrivateKey key = key(directory.resolve(KEY));
        for (X509Certificate certificate : certificates) {
            Credential pair = new Credential(certificate, key);
            if (pair.fits()) {
                requireValid(file, certificate, clock);
                CertificateAuthority authority =
                        new CertificateAuthority(clusterId(file.toString(), certificate), clock, random, pair);
                return new AuthorityDirectory(file, authority, certificates);
            }
        }
        throw new UnusableMaterialException(directory.resolve(KEY) + " does not match any certificate in " + file
                + "; check that both files belong to the same CA");
    }

    public CertificateAuthority authority() {
        return authority;
    }

    Path certificateFile() {
        return file;
    }

    /**
     * The content of a member's ca.pem: every CA certificate that the cluster trusts, which may be several during a
     * change of the CA.
     */
    String bundlePem() {
        return AuthorityFile.pem(certificates);
    }

    /** Like {@link #bundlePem}, without the CAs that this one replaces, whose keys may have been stolen. */
    String currentPem() {
        CertificateFacts own = CertificateFacts.of(authority.credential().certificate());
        return AuthorityFile.pem(certificates.stream()
                .filter(other -> !AuthorityChange.replaces(own, CertificateFacts.of(other)))
                .toList());
    }

    /**
     * Writes a directory with a new CA for the same cluster. Its ca.pem also contains the old certificates, so that
     * members trust both until each has a certificate from the new CA. The old key is not needed, and the old
     * certificates may have expired.
     *
     * @param old the content of the old ca.pem
     * @param oldDirectory if it still exists; its lists are copied
     * @return the new CA
     * @throws UnusableMaterialException if the text does not begin with the certificate of a cluster's CA
     * @throws java.nio.file.FileAlreadyExistsException if the directory exists and is not empty
     */
    public static CertificateAuthority writeSuccessor(
            PemText old,
            Optional<Path> oldDirectory,
            Path directory,
            Duration validity,
            Clock clock,
            SecureRandom random)
            throws IOException, UnusableMaterialException {
        List<X509Certificate> certificates = old.authorities();
        Instant newest = certificates.stream()
                .map(certificate -> certificate.getNotBefore().toInstant())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        if (newest.isAfter(clock.instant())) {
            throw new UnusableMaterialException("the CA in " + old.source() + " is valid only from " + newest
                    + ", but this machine's clock says " + clock.instant() + "; correct the clock");
        }
        CertificateAuthority next = CertificateAuthority.createAfter(
                newest, clusterId(old.source(), certificates.getFirst()), clock, random, validity);
        try (StagedDirectory staged = new StagedDirectory(directory, random)) {
            write(staged.path(), next, next.credential().certificatePem() + AuthorityFile.pem(certificates));
            for (String name : LISTS) {
                Optional<Path> list =
                        oldDirectory.map(from -> from.resolve(name)).filter(Files::isRegularFile);
                if (list.isPresent()) {
                    NewFiles.writeReadable(staged.path().resolve(name), SavedFile.text(list.get()));
                }
            }
            staged.publish();
        }
        return next;
    }

    /** The content of ca.pem in a CA directory, which need not have its key. */
    public static PemText certificatesIn(Path directory) throws UnusableMaterialException {
        return PemText.of(directory.resolve(CERTIFICATES));
    }

    static void write(Path directory, CertificateAuthority authority, String certificates) throws IOException {
        NewFiles.writeReadable(directory.resolve(CERTIFICATES), certificates);
        NewFiles.writeKey(directory.resolve(KEY), authority.credential().keyPem());
    }

    static List<X509Certificate> certificates(Path file) throws UnusableMaterialException {
        return PemText.of(file).certificates();
    }

    static PrivateKey key(Path file) throws UnusableMaterialException {
        List<PrivateKeyInfo> keys =
                PemText.of(file).objects(new PemBlocks("key", "PRIVATE KEY"), PrivateKeyInfo::getInstance);
        if (keys.size() != 1) {
            throw new UnusableMaterialException(file + " holds no unencrypted PKCS#8 key");
        }
        try {
            return new JcaPEMKeyConverter().getPrivateKey(keys.getFirst());
        } catch (IOException e) {
            throw new UnusableMaterialException(file + " holds a key that cannot be used: " + e.getMessage(), e);
        }
    }

    private static void requireValid(Path file, X509Certificate certificate, Clock clock)
            throws UnusableMaterialException {
        try {
            certificate.checkValidity(Date.from(clock.instant()));
        } catch (GeneralSecurityException e) {
            throw new UnusableMaterialException(
                    "the certificate in " + file + " is valid only from "
                            + certificate.getNotBefore().toInstant() + " until "
                            + certificate.getNotAfter().toInstant(),
                    e);
        }
    }

    private static String clusterId(String file, X509Certificate certificate) throws UnusableMaterialException {
        RDN[] names = new X500Name(certificate.getSubjectX500Principal().getName()).getRDNs(BCStyle.O);
        if (names.length != 1) {
            throw new UnusableMaterialException("the certificate in " + file + " does not name a cluster");
        }
        return IETFUtils.valueToString(names[0].getFirst().getValue());
    }

    /** The CA certificate in a file. */
    public static X509Certificate readCertificate(Path file) {
        try {
            return PemFiles.certificates(file).getFirst();
        } catch (MemberFaultException e) {
            throw new CommandException(e.fault(), e.getMessage(), e);
        }
    }

    /** The CA directory that the option {@code --ca} names. */
    public static AuthorityDirectory openNamed(Environment environment, Path directory) {
        try {
            return AuthorityDirectory.open(environment.path(directory), environment.clock(), environment.random());
        } catch (UnusableMaterialException e) {
            throw new CommandException(MessageCode.CA_UNUSABLE, e.getMessage(), e);
        }
    }
}
