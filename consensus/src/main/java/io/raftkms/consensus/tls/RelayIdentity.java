package io.raftkms.consensus.tls;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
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
 * The identity of a relay, according to its certificate. The common name is {@code relay:NAME}, which no member can
 * have, and each chain is a subject alternative name {@code urn:raftkms:chain:ID}. A self-signed certificate proves
 * only possession of its key. It allows no chain, and its name is valid only while an operator has admitted the key
 * under that name.
 *
 * @param name 1-32 lowercase letters, digits and hyphens
 * @param chains the chains that the CA has allowed
 * @param until when the certificate expires
 * @param fingerprint SHA-256 of the public key (SubjectPublicKeyInfo), in lowercase hex
 * @param selfSigned whether the relay created the certificate itself
 */
public record RelayIdentity(String name, List<String> chains, Instant until, String fingerprint, boolean selfSigned) {
    /** The pattern for a valid relay name. */
    public static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,32}");

    private static final String COMMON_NAME = "relay:";
    private static final String CHAIN = "urn:raftkms:chain:";
    private static final int SAN_URI = 6;

    public RelayIdentity {
        chains = List.copyOf(chains);
    }

    /** Returns empty if the certificate is not a relay certificate. Does not check the issuer. */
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
     * Whether a certificate names itself as its issuer. The peer port uses only this test to choose how to verify a
     * relay's certificate, so later code can use the same test to tell which verification the certificate passed.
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

    /** The command that an operator runs on a member to admit this relay's key. */
    public String admittingCommand() {
        return Remedy.local("cluster relay admit")
                .with(name, "--fingerprint", fingerprint)
                .toString();
    }

    /**
     * What to do about a failed connection of this relay to a member. While no member accepts a relay with its own key,
     * the missing admission is by far the likeliest cause of a refusal.
     *
     * @param accepted whether another member accepts the relay
     */
    public String advice(ConnectionDiagnosis seen, boolean accepted) {
        String general = seen.advice(false).sentence();
        if (seen.stage() != ConnectionStage.CERTIFICATE_REFUSED || !selfSigned) {
            return general;
        }
        return accepted
                ? "if that member is starting or catching up, wait. Otherwise, " + general
                : "if you have not revoked the relay, admit it on a member: " + admittingCommand();
    }

    private static List<String> chains(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> name.getFirst().equals(SAN_URI))
                            .map(name -> String.valueOf(name.get(1)))
                            .filter(uri -> uri.startsWith(CHAIN))
                            .map(uri -> uri.substring(CHAIN.length()))
                            .toList();
        } catch (CertificateParsingException _) {
            return List.of();
        }
    }

    /**
     * The common name of a relay's certificate. Members also use this name for the relay in logs, metrics and the audit
     * log.
     */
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
