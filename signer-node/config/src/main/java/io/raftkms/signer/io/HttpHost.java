package io.raftkms.signer.io;

import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The server that an RPC address names. Unlike {@link URI#getHost}, this accepts an underscore, which is common in the names
 * of containers. Only {@code http} allows it: Java's TLS refuses such a name, and public CAs do not certify one.
 *
 * @param name an IPv6 address is in brackets
 * @param port -1 if the address has none
 */
public record HttpHost(String name, int port) {
    private static final int HIGHEST_PORT = 65_535;
    private static final Pattern UNDERSCORED =
            Pattern.compile("(?=.*_)([A-Za-z0-9_][A-Za-z0-9_.-]{0,252})(?::([0-9]{1,5}))?");

    /** Empty unless the address is {@code http} or {@code https}, with a valid host and port. */
    public static Optional<HttpHost> of(URI address) {
        boolean plain = "http".equals(address.getScheme());
        if (!plain && !"https".equals(address.getScheme())) {
            return Optional.empty();
        }
        Optional<HttpHost> host = address.getHost() != null
                ? Optional.of(new HttpHost(address.getHost(), address.getPort()))
                : underscored(address).filter(_ -> plain);
        return host.filter(found -> found.port != 0 && found.port <= HIGHEST_PORT);
    }

    /** Whether the host name has an underscore. */
    private static boolean hasUnderscore(URI address) {
        return underscored(address).isPresent();
    }

    /** The end of a sentence that refuses the address; empty unless the underscore is the reason. */
    public static String hint(URI address) {
        return "https".equals(address.getScheme()) && hasUnderscore(address)
                ? "; with https, the host name cannot contain an underscore"
                : "";
    }

    private static Optional<HttpHost> underscored(URI address) {
        return Optional.ofNullable(address.getRawAuthority())
                .map(UNDERSCORED::matcher)
                .filter(Matcher::matches)
                .map(parts ->
                        new HttpHost(parts.group(1), parts.group(2) == null ? -1 : Integer.parseInt(parts.group(2))));
    }

    @Override
    public String toString() {
        return port < 0 ? name : name + ":" + port;
    }
}
