package io.raftkms.signer.cli.home;

import io.raftkms.signer.cli.home.NewFiles.StagedDirectory;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/**
 * The directory {@code ca/} next to the homes that {@code cluster init} writes. It contains ca.key, and ca.pem as on
 * the members. It stays with the operator. While a cluster changes its CA, ca.pem contains both the new and the old
 * certificate.
 */
public final class AuthorityDirectory {
    static final String CERTIFICATES = "ca.pem";
    static final String KEY = "ca.key";
    private static final long MAX_BYTES = 256 * 1024;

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
                        new CertificateAuthority(clusterId(file, certificate), clock, random, pair);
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
        StringBuilder bundle = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            bundle.append(new Credential(certificate, null).certificatePem());
        }
        return bundle.toString();
    }

    /**
     * Writes a directory with a new CA for the same cluster. Its ca.pem also contains the certificates of this CA, so
     * that members trust both until each has a certificate from the new one.
     *
     * @return the new CA
     * @throws java.nio.file.FileAlreadyExistsException if the directory exists and is not empty
     */
    public CertificateAuthority writeSuccessor(Path directory, Duration validity, Clock clock, SecureRandom random)
            throws IOException {
        CertificateAuthority next = CertificateAuthority.create(authority.clusterId(), clock, random, validity);
        String bundle = next.credential().certificatePem() + bundlePem();
        try (StagedDirectory staged = new StagedDirectory(directory, random)) {
            write(staged.path(), next, bundle);
            staged.publish();
        }
        return next;
    }

    static void write(Path directory, CertificateAuthority authority, String certificates) throws IOException {
        NewFiles.writeReadable(directory.resolve(CERTIFICATES), certificates);
        NewFiles.writeKey(directory.resolve(KEY), authority.credential().keyPem());
    }

    static List<X509Certificate> certificates(Path file) throws UnusableMaterialException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (X509CertificateHolder holder : objects(file, X509CertificateHolder.class)) {
            try {
                certificates.add(new JcaX509CertificateConverter().getCertificate(holder));
            } catch (GeneralSecurityException e) {
                throw new UnusableMaterialException(file + " holds a damaged certificate: " + e.getMessage(), e);
            }
        }
        return List.copyOf(certificates);
    }

    static PrivateKey key(Path file) throws UnusableMaterialException {
        List<PrivateKeyInfo> keys = objects(file, PrivateKeyInfo.class);
        if (keys.size() != 1) {
            throw new UnusableMaterialException(file + " holds no unencrypted PKCS#8 key");
        }
        try {
            return new JcaPEMKeyConverter().getPrivateKey(keys.get(0));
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

    private static String clusterId(Path file, X509Certificate certificate) throws UnusableMaterialException {
        RDN[] names = new X500Name(certificate.getSubjectX500Principal().getName()).getRDNs(BCStyle.O);
        if (names.length != 1) {
            throw new UnusableMaterialException("the certificate in " + file + " does not name a cluster");
        }
        return IETFUtils.valueToString(names[0].getFirst().getValue());
    }

    /** Reads the objects of a type in a PEM file of limited size. */
    static <T> List<T> objects(Path file, Class<T> type) throws UnusableMaterialException {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new UnusableMaterialException(file + " is larger than " + MAX_BYTES + " bytes");
            }
            String text = Files.readString(file, StandardCharsets.US_ASCII);
            List<T> found = new ArrayList<>();
            try (PEMParser parser = new PEMParser(new StringReader(text))) {
                for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
                    if (type.isInstance(next)) {
                        found.add(type.cast(next));
                    }
                }
            }
            return found;
        } catch (NoSuchFileException e) {
            throw new UnusableMaterialException(file + " does not exist", e);
        } catch (IOException | RuntimeException e) {
            throw new UnusableMaterialException(file + " cannot be read as PEM: " + e.getMessage(), e);
        }
    }
}
