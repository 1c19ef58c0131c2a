package io.raftkms.consensus.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Who a relay is, according to its certificate. The common name is {@code relay:NAME}, which no member can have, and
 * each chain is a subject alternative name {@code urn:raftkms:chain:ID}.
 *
 * @param name 1-32 lower-case letters, digits and hyphens
 * @param chains the chains for which it may ask for signatures
 * @param until when the certificate expires
 */
public record RelayIdentity(String name, List<String> chains, Instant until) {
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
                        name, chains(certificate), certificate.getNotAfter().toInstant()));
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
