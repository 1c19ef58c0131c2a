package io.raftkms.consensus.tls;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Who a relay is, according to its certificate. The common name is {@code relay:NAME}, which no member can have, and
 * each chain is a subject alternative name {@code urn:raftkms:chain:ID}. A self-signed certificate proves only its key:
 * it allows no chain, and its name counts only while an operator has admitted the key under that name.
 *
 * @param name 1-32 lower-case letters, digits and hyphens
 * @param chains the chains that the CA has allowed
 * @param until when the certificate expires
 * @param fingerprint SHA-256 of the public key (SubjectPublicKeyInfo), in lower-case hex
 * @param selfSigned whether the relay made the certificate itself
 */
public record RelayIdentity(String name, List<String> chains, Instant until, String fingerprint, boolean selfSigned) {
    /** The form of a name. */
    public static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,32}");

    private static final String COMMON_NAME = "relay:";
    private static final String CHAIN = "urn:raftkms:chain:";
    private static final int SAN_URI = 6;

    public RelayIdentity {
        chains = List.copyOf(chains);
    }

    /** Empty if the certificate is not that of a relay. Does not check who issued it. */
    public static Optional<RelayIdentity> of(X509Certificate certificate) {
        return CertificateSubject.of(certificate)
                .commonName()
                .filter(text -> text.startsWith(COMMON_NAME))
                .map(text -> text.substring(COMMON_NAME.length()))
                .filter(NAME.asMatchPredicate())
                .map(name -> new RelayIdentity(
                        name,
                        isSelfSigned(certificate) ? List.of() : chains(certificate),
                        certificate.getNotAfter().toInstant(),
                        fingerprint(certificate),
                        isSelfSigned(certificate)));
    }

    /**
     * Whether a certificate names itself as its issuer. The peer port decides by this alone which check a relay's
     * certificate has to pass, so every later use knows which one it has passed.
     */
    public static boolean isSelfSigned(X509Certificate certificate) {
        return certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal());
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            byte[] key = certificate.getPublicKey().getEncoded();
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    /** The command with which an operator admits this relay's key, on a member. */
    public String admittingCommand() {
        return "raftkms cluster relay admit " + name + " --fingerprint " + fingerprint;
    }

    private static List<String> chains(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> name.get(0).equals(SAN_URI))
                            .map(name -> String.valueOf(name.get(1)))
                            .filter(uri -> uri.startsWith(CHAIN))
                            .map(uri -> uri.substring(CHAIN.length()))
                            .toList();
        } catch (CertificateParsingException unreadable) {
            return List.of();
        }
    }

    /** The common name of a relay's certificate. Logs, metrics and the audit of members call the relay so, too. */
    public static String commonName(String name) {
        return COMMON_NAME + name;
    }

    /** The subject alternative name that allows a chain. */
    public static String uriOf(String chainId) {
        return CHAIN + chainId;
    }

    /**
     * A relay that calls a member.
     *
     * @param address the IP address from which it calls
     */
    public record RelayCaller(RelayIdentity identity, String address) {}
}
