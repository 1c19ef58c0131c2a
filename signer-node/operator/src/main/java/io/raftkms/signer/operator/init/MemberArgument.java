package io.raftkms.signer.operator.init;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.MemberHost;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.bouncycastle.util.IPAddress;

/**
 * One {@code --member}: {@code NAME=HOST[:RAFT[,PEER]][,listen=BIND][,http=PORT][,site=SITE][,witness]}.
 *
 * @param bind address to bind to, if it differs from the host
 * @param httpPort port of the read side, if it is not the default
 * @param site the place that the member can fail with
 * @param witness whether it votes without keys and links
 */
public record MemberArgument(
        String name,
        String host,
        int raftPort,
        int peerPort,
        Optional<String> bind,
        OptionalInt httpPort,
        Optional<String> site,
        boolean witness) {
    public static final String FORM = "NAME=HOST[:RAFT[,PEER]][,listen=BIND][,http=PORT][,site=SITE][,witness]";
    public static final int DEFAULT_RAFT_PORT = 26670;

    private static final String LISTEN = "listen=";
    private static final String HTTP = "http=";
    private static final String SITE = "site=";
    static final String WITNESS = "witness";
    private static final String HOST_FORM = "[A-Za-z0-9_.-]{1,253}|[0-9A-Fa-f:.]{2,64}";

    /** For a member with keys and without a site. */
    public MemberArgument(
            String name, String host, int raftPort, int peerPort, Optional<String> bind, OptionalInt httpPort) {
        this(name, host, raftPort, peerPort, bind, httpPort, Optional.empty(), false);
    }

    /**
     * Reads the argument.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    public static MemberArgument parse(String text) {
        int equals = text.indexOf('=');
        require(equals > 0, "\"" + text + "\" does not have the form " + FORM);
        String name = text.substring(0, equals);
        require(
                name.matches("[a-z0-9-]{1,32}"),
                "\"" + name + "\" is not a member name: use 1-32 lower-case letters, digits and hyphens");
        require(!name.equals("ca"), "a member cannot be called ca: the CA's own directory has that name");
        List<String> parts = List.of(text.substring(equals + 1).split(",", -1));
        SocketAddressText address = address(parts.getFirst());
        int peerPort = address.port() + 1;
        Optional<String> bind = Optional.empty();
        OptionalInt httpPort = OptionalInt.empty();
        Optional<String> site = Optional.empty();
        boolean witness = false;
        for (String part : parts.subList(1, parts.size())) {
            if (part.startsWith(LISTEN)) {
                bind = Optional.of(host(part.substring(LISTEN.length())));
            } else if (part.startsWith(HTTP)) {
                httpPort = OptionalInt.of(port(part.substring(HTTP.length())));
            } else if (part.startsWith(SITE)) {
                site = Optional.of(part.substring(SITE.length()));
                require(
                        site.get().matches(ClusterSettings.SITE_FORM),
                        "\"" + site.get() + "\" is not a site name: use 1-32 lower-case letters, digits and hyphens");
            } else if (part.equals(WITNESS)) {
                witness = true;
            } else {
                peerPort = port(part);
            }
        }
        require(
                peerPort <= 65535,
                "there is no port after " + address.port() + " to use as the peer port; give the peer port explicitly");
        require(peerPort != address.port(), "the Raft port and the peer port of " + name + " are both " + peerPort);
        return new MemberArgument(name, address.host(), address.port(), peerPort, bind, httpPort, site, witness);
    }

    /**
     * Reads {@code HOST[:PEER]}.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    public static SocketAddressText peerAddress(String text) {
        SocketAddressText address = address(text);
        boolean hasPort = SocketAddressText.parse(text).isPresent();
        return new SocketAddressText(address.host(), hasPort ? address.port() : DEFAULT_RAFT_PORT + 1);
    }

    /** Writes {@code NAME=HOST[:RAFT,PEER]}, without the ports if they are the defaults. */
    public static String shortest(MemberSettings.Member member) {
        boolean usual = member.raftPort() == DEFAULT_RAFT_PORT && member.peerPort() == DEFAULT_RAFT_PORT + 1;
        return member.id().name() + "=" + SocketAddressText.bracketed(member.host())
                + (usual ? "" : ":" + member.raftPort() + "," + member.peerPort());
    }

    /** Writes the argument that gives the member this plan, without the defaults. */
    public static String of(MemberPlan plan, Optional<String> bind) {
        return shortest(new MemberSettings.Member(plan.id(), plan.host(), plan.raftPort(), plan.peerPort()))
                + bind.map(address -> "," + LISTEN + address).orElse("")
                + (plan.httpPort() == MemberPlans.FIRST_HTTP_PORT ? "" : "," + HTTP + plan.httpPort())
                + plan.site().map(place -> "," + SITE + place).orElse("")
                + (plan.id().isWitness() ? "," + WITNESS : "");
    }

    /** Whether the plan agrees with all that other members know of this one. Only its own host knows where it listens. */
    public boolean describes(MemberPlan plan) {
        return host.equals(plan.host())
                && raftPort == plan.raftPort()
                && peerPort == plan.peerPort()
                && (site.isEmpty() || site.equals(plan.site()))
                && (!witness || plan.id().isWitness());
    }

    private static SocketAddressText address(String text) {
        Optional<SocketAddressText> withPort = SocketAddressText.parse(text);
        if (withPort.isPresent()) {
            host(withPort.get().host());
            require(withPort.get().port() > 0, "port 0 of " + text + " is not valid");
            return withPort.get();
        }
        String host = text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
        return new SocketAddressText(host(host), DEFAULT_RAFT_PORT);
    }

    private static String host(String text) {
        require(
                text.matches(HOST_FORM) && (!SocketAddressText.isLiteral(text) || IPAddress.isValid(text)),
                "\"" + text + "\" is not a host name or address; expected " + FORM);
        return text;
    }

    private static int port(String text) {
        require(
                text.matches("[0-9]{1,5}"),
                "\"" + text + "\" is not a port, " + LISTEN + "BIND, " + HTTP + "PORT, " + SITE + "SITE or " + WITNESS);
        int port = Integer.parseInt(text);
        require(port >= 1 && port <= 65535, port + " is not a port: use 1 to 65535");
        return port;
    }

    public static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Identifies the machine, to see which members share one; all loopback addresses count as one machine. */
    public String machineId() {
        return SocketAddressText.isLoopback(host) ? "loopback" : host;
    }

    public static void requireReachable(MemberArgument member) {
        MemberHost.fault(member.host()).ifPresent(why -> {
            throw new IllegalArgumentException(why);
        });
    }
}
