package io.raftkms.signer.config;

import io.raftkms.consensus.names.SocketAddressText;
import java.util.Optional;
import java.util.regex.Pattern;
import org.bouncycastle.util.IPAddress;

/**
 * The host that a member can be advertised under: an address, or a name that other members can verify in its
 * certificate. Resolvers accept more names than that. But Raft and gRPC read addresses as URIs, and TLS compares host
 * names by the rules of RFC 1123.
 */
public final class MemberHost {
    private static final String LABEL = "[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
    /**
     * The last part of a name with several parts begins with a letter, and a name is not a number: otherwise it would
     * be read as an address.
     */
    private static final Pattern NAME =
            Pattern.compile("(?=.{1,253}$)(?:(?:" + LABEL + "\\.)+(?=[A-Za-z])" + LABEL + "|(?![0-9]+$)" + LABEL + ")");

    private MemberHost() {}

    /** Why other members could not reach a member under this host, and what to write instead; empty if they can. */
    public static Optional<String> fault(String host) {
        return reason(host).map(why -> "other members cannot reach \"" + host + "\": " + why);
    }

    private static Optional<String> reason(String host) {
        if (SocketAddressText.isEveryAddress(host)) {
            return Optional.of(
                    "it is a wildcard address; set host to a specific address, and use the wildcard only for bind");
        }
        if (SocketAddressText.isLiteral(host)) {
            return IPAddress.isValid(host) ? Optional.empty() : Optional.of("it is not an IP address");
        }
        if (NAME.matcher(host).matches()) {
            return Optional.empty();
        }
        if (Placeholder.inName(host).isPresent()) {
            return Placeholder.inName(host);
        }
        String without = host.replace('_', '-');
        if (NAME.matcher(without).matches()) {
            return Optional.of(
                    "TLS does not allow underscores in host names. Use the host's IP address, or give it an alias"
                            + " such as " + without + " (in Docker Compose, under aliases in the service's network)");
        }
        return Optional.of(
                "a host name consists of dot-separated labels of up to 63 letters, digits and hyphens, and the"
                        + " last label must begin with a letter");
    }
}
