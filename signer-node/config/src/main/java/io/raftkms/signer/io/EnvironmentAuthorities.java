package io.raftkms.signer.io;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;

/**
 * The CAs that {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR} add to the host's usual store. A command hands them to the
 * member that reads a chain for it, because the member has its own environment.
 */
public final class EnvironmentAuthorities {
    /** They must fit into one request to the member. */
    private static final int MOST = 32;

    private EnvironmentAuthorities() {}

    /** One PEM text for each CA, as {@link ExtraAuthorities#ofPem} reads it. */
    public static List<String> of(Map<String, String> environment) {
        List<Path> named = HostTrust.places(Path.of("/"), environment);
        List<Path> usual = HostTrust.places(Path.of("/"), Map.of());
        if (named.equals(usual)) {
            return List.of();
        }
        List<X509Certificate> known = in(usual);
        return in(named).stream()
                .filter(authority -> !known.contains(authority))
                .map(authority -> new ExtraAuthorities(List.of(authority)).pem())
                .filter(pem -> pem.length() <= ExtraAuthorities.LONGEST_PEM)
                .limit(MOST)
                .toList();
    }

    private static List<X509Certificate> in(List<Path> places) {
        return List.of(new HostTrust(() -> places, false).getAcceptedIssuers());
    }
}
