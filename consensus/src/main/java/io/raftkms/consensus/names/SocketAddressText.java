package io.raftkms.consensus.names;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.util.IPAddress;

/**
 * A host with a port, as written: {@code host:port}, {@code [v6 address]:port}, {@code [v6 address%zone]:port}.
 *
 * @param host name or address, without brackets
 * @param port 0 to 65535
 */
public record SocketAddressText(String host, int port) {
    private static final Pattern LOOPBACK_V4 = Pattern.compile("127(\\.[0-9]{1,3}){3}");
    private static final Pattern FORM = Pattern.compile(
            "(?:\\[(?<v6>[0-9A-Fa-f:.]{2,64}(?:%[A-Za-z0-9_.-]{1,32})?)]|(?<host>[A-Za-z0-9_.-]{1,253})):(?<port>[0-9]{1,5})");

    /** Reads {@code host:port}; empty if it is not of that form. */
    public static Optional<SocketAddressText> parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        int port = Integer.parseInt(matcher.group("port"));
        String host = matcher.group("v6") != null ? matcher.group("v6") : matcher.group("host");
        return port > 65535 || isMistyped(host) ? Optional.empty() : Optional.of(new SocketAddressText(host, port));
    }

    /** Like {@link #parse}, but takes any host. For addresses that were checked when a member stored or sent them. */
    public static Optional<SocketAddressText> split(String text) {
        int colon = text == null ? -1 : text.lastIndexOf(':');
        if (colon <= 0 || !text.substring(colon + 1).matches("[0-9]{1,5}")) {
            return Optional.empty();
        }
        String host = text.substring(0, colon).replaceFirst("^\\[(.*)]$", "$1");
        return Optional.of(new SocketAddressText(host, Integer.parseInt(text.substring(colon + 1))));
    }

    /** Returns {@code host:port}, as gRPC and Ratis expect it. */
    public static String join(String host, int port) {
        return bracketed(host) + ":" + port;
    }

    /**
     * Whether a host looks like an IP address but is not valid. Such a host would be looked up as a name and never
     * found. Short forms are accepted only for loopback, as in 127.1; any other short form is assumed to be missing a
     * part.
     */
    public static boolean isMistyped(String host) {
        if (host.indexOf(':') >= 0) {
            return !IPAddress.isValidIPv6(host.replaceFirst("%.*", ""));
        }
        return host.matches("[0-9]+(\\.[0-9]*)*")
                && !host.matches("127(\\.[0-9]{1,3}){1,2}")
                && !IPAddress.isValidIPv4(host);
    }

    /**
     * Whether two listening sockets on one machine would conflict; false if that cannot be decided by the text alone.
     */
    public boolean overlaps(SocketAddressText other) {
        boolean sameFamily = host.indexOf(':') >= 0 == other.host.indexOf(':') >= 0;
        return port == other.port
                && (host.equals(other.host) || (sameFamily && (isEveryAddress(host) || isEveryAddress(other.host))));
    }

    /** Whether a host is the wildcard address. A server can listen on it, but cannot be reached at it. */
    public static boolean isEveryAddress(String host) {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    /** True for 127.0.0.0/8, {@code ::1} and {@code localhost}. */
    public boolean loopback() {
        return isLoopback(host);
    }

    /** True for 127.0.0.0/8, {@code ::1} and {@code localhost}; judged by the text, without a name lookup. */
    public static boolean isLoopback(String host) {
        return host.equals("localhost")
                || host.equals("::1")
                || LOOPBACK_V4.matcher(host).matches();
    }

    /** True for a literal IPv4 or IPv6 address, judged by its form. */
    public static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
    }

    @Override
    public String toString() {
        return join(host, port);
    }

    /** The host as it is written before a port: an IPv6 address is put in brackets. */
    public static String bracketed(String host) {
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }
}
