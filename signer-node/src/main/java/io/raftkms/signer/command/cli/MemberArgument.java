package io.raftkms.signer.command.cli;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.signer.command.home.ClusterHomes.MemberPlan;
import io.raftkms.signer.common.config.ClusterSettings;
import io.raftkms.signer.common.config.Configuration;
import io.raftkms.signer.common.config.ConfigurationFile;
import io.raftkms.signer.common.config.ConfigurationFile.ConfigurationLocation;
import io.raftkms.signer.common.config.ConfigurationReading;
import io.raftkms.signer.common.config.SocketAddressText;
import io.raftkms.signer.common.config.SocketAddressText.MemberHost;
import io.raftkms.signer.member.admin.AdminApi.AddMemberRequest;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.bouncycastle.util.IPAddress;
import picocli.CommandLine.ParameterException;

/**
 * One {@code --member}: {@code NAME=HOST[:RAFT[,PEER]][,listen=BIND][,http=PORT][,site=SITE][,witness]}.
 *
 * @param bind address to bind to, if it differs from the host
 * @param httpPort port of the read side, if it is not the default
 * @param site the place that the member can fail with
 * @param witness whether it votes without keys and links
 */
record MemberArgument(
        String name,
        String host,
        int raftPort,
        int peerPort,
        Optional<String> bind,
        OptionalInt httpPort,
        Optional<String> site,
        boolean witness) {
    static final String FORM = "NAME=HOST[:RAFT[,PEER]][,listen=BIND][,http=PORT][,site=SITE][,witness]";
    static final int DEFAULT_RAFT_PORT = 26670;

    private static final String LISTEN = "listen=";
    private static final String HTTP = "http=";
    private static final String SITE = "site=";
    private static final String WITNESS = "witness";
    private static final String HOST_FORM = "[A-Za-z0-9_.-]{1,253}|[0-9A-Fa-f:.]{2,64}";

    /** For a member with keys and without a site. */
    MemberArgument(String name, String host, int raftPort, int peerPort, Optional<String> bind, OptionalInt httpPort) {
        this(name, host, raftPort, peerPort, bind, httpPort, Optional.empty(), false);
    }

    /**
     * Reads the argument.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    static MemberArgument parse(String text) {
        int equals = text.indexOf('=');
        require(equals > 0, "\"" + text + "\" is not " + FORM);
        String name = text.substring(0, equals);
        require(name.matches("[a-z0-9-]{1,32}"), "\"" + name + "\" is not a member name: 1-32 of a-z, 0-9 and hyphen");
        require(!name.equals("ca"), "a member cannot be called ca: the CA's own directory has that name");
        List<String> parts = List.of(text.substring(equals + 1).split(",", -1));
        SocketAddressText address = address(parts.get(0));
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
                        "\"" + site.get() + "\" is not a site: 1-32 of a-z, 0-9 and hyphen");
            } else if (part.equals(WITNESS)) {
                witness = true;
            } else {
                peerPort = port(part);
            }
        }
        require(peerPort <= 65535, "the port after " + address.port() + " does not exist; give the peer port");
        require(peerPort != address.port(), "Raft and peer port of " + name + " are both " + peerPort);
        return new MemberArgument(name, address.host(), address.port(), peerPort, bind, httpPort, site, witness);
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
                "\"" + text + "\" is not a host name or address, in " + FORM);
        return text;
    }

    private static int port(String text) {
        require(
                text.matches("[0-9]{1,5}"),
                "\"" + text + "\" is not a port, nor " + LISTEN + "BIND, nor " + HTTP + "PORT, nor " + SITE
                        + "SITE, nor " + WITNESS);
        int port = Integer.parseInt(text);
        require(port >= 1 && port <= 65535, port + " is not a port: 1 to 65535");
        return port;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Identifies the machine, to see which members share one; all loopback addresses count as one machine. */
    String machineId() {
        return SocketAddressText.isLoopback(host) ? "loopback" : host;
    }

    /** Turns the {@code --member} arguments into a plan: it assigns ids, and ports that do not clash on one machine. */
    static final class MemberPlans {
        private static final int FIRST_HTTP_PORT = 26680;
        private static final int NONCE_BYTES = 8;

        private final SecureRandom random;
        private final Map<String, String> taken = new HashMap<>();

        MemberPlans(SecureRandom random) {
            this.random = random;
        }

        /**
         * The plan for the {@code --member} arguments of a command.
         *
         * @throws ParameterException saying what is wrong with them
         */
        static List<MemberPlan> of(List<String> arguments, BaseCommand command) {
            try {
                return new MemberPlans(command.environment.random())
                        .plan(arguments.stream().map(MemberArgument::parse).toList());
            } catch (IllegalArgumentException e) {
                throw command.usage("--member: " + e.getMessage());
            }
        }

        /**
         * Checks the members against each other and completes them.
         *
         * @throws IllegalArgumentException saying what clashes and what to write instead
         */
        List<MemberPlan> plan(List<MemberArgument> members) {
            require(
                    !members.stream().allMatch(MemberArgument::witness),
                    "all members are witnesses, so nobody could sign");
            if (members.size() > 1) {
                members.forEach(MemberPlans::requireReachable);
            }
            members.forEach(this::takeNameAndPorts);
            return members.stream().map(this::plan).toList();
        }

        /**
         * Plans one more member, whose ports must differ from those of the others.
         *
         * @param others the members in the order in which they were planned; a member whose HTTP port is unknown has the
         *     default port of its place in this order
         * @param near members that may no longer exist: their HTTP ports are not assigned, but may be requested
         * @throws IllegalArgumentException saying what clashes and what to write instead
         */
        MemberPlan planBeside(List<MemberArgument> others, List<MemberArgument> near, MemberArgument joiner) {
            requireReachable(joiner);
            others.forEach(this::keep);
            takeNameAndPorts(joiner);
            near.forEach(this::keep);
            others.forEach(this::httpPort);
            return plan(joiner);
        }

        static void requireReachable(MemberArgument member) {
            MemberHost.fault(member.host()).ifPresent(why -> {
                throw new IllegalArgumentException(why);
            });
        }

        private MemberPlan plan(MemberArgument member) {
            return new MemberPlan(
                    member.witness() ? newWitnessId(member.name()) : newId(member.name(), random),
                    member.host(),
                    member.raftPort(),
                    member.peerPort(),
                    member.bind(),
                    httpPort(member),
                    member.site());
        }

        private void keep(MemberArgument other) {
            taken.putIfAbsent(port(other.raftPort(), other), other.name());
            taken.putIfAbsent(port(other.peerPort(), other), other.name());
            other.httpPort().ifPresent(port -> taken.putIfAbsent(port(port, other), other.name()));
        }

        private void takeNameAndPorts(MemberArgument member) {
            take("the name " + member.name(), member, "give each member a name of its own");
            takePort(member, member.raftPort());
            takePort(member, member.peerPort());
            member.httpPort().ifPresent(port -> takePort(member, port));
        }

        private void takePort(MemberArgument member, int port) {
            take(
                    port(port, member),
                    member,
                    "give each member on one machine ports of its own, as " + member.name() + "="
                            + SocketAddressText.bracketed(member.host()) + ":" + freePair(member));
        }

        /** The first Raft port that is free together with the port after it. */
        private int freePair(MemberArgument member) {
            int port = MemberArgument.DEFAULT_RAFT_PORT;
            while (taken.containsKey(port(port, member)) || taken.containsKey(port(port + 1, member))) {
                port += 2;
            }
            return port;
        }

        private void take(String what, MemberArgument member, String advice) {
            String first = taken.putIfAbsent(what, member.name());
            if (first != null) {
                throw new IllegalArgumentException(
                        what + " is already used by " + first + ", but also given to " + member.name() + "; " + advice);
            }
        }

        private static String port(int port, MemberArgument member) {
            return "port " + port + " on " + member.machineId();
        }

        private int httpPort(MemberArgument member) {
            if (member.httpPort().isPresent()) {
                return member.httpPort().getAsInt();
            }
            int port = FIRST_HTTP_PORT;
            while (taken.putIfAbsent(port(port, member), member.name()) != null) {
                port++;
            }
            return port;
        }

        /** A member id that never existed before: its nonce is random. */
        static MemberId newId(String name, SecureRandom random) {
            byte[] nonce = new byte[NONCE_BYTES];
            random.nextBytes(nonce);
            MemberId id = new MemberId(name, HexFormat.of().formatHex(nonce));
            return id.isWitness() ? newId(name, random) : id;
        }

        private MemberId newWitnessId(String name) {
            String drawn = newId(name, random).nonce();
            return new MemberId(name, MemberId.WITNESS_PREFIX + drawn.substring(MemberId.WITNESS_PREFIX.length()));
        }
    }

    /**
     * The members of a cluster and their ports, so that a new member on the same machine gets other ports. A member's HTTP
     * port is only in its own file, so the homes next to a known member's home are read, too.
     */
    static final class KnownMembers {
        private final ClusterSettings cluster;
        private final Map<MemberId, Configuration> files = new LinkedHashMap<>();

        /**
         * @param like configuration of a known member
         * @param directories directories that may contain homes
         */
        KnownMembers(Configuration like, List<Path> directories) {
            this.cluster = like.cluster().orElseThrow();
            add(like);
            directories.stream()
                    .distinct()
                    .flatMap(directory -> ConfigurationLocation.inHomesOf(directory).stream())
                    .forEach(file -> {
                        if (ConfigurationFile.read(file) instanceof ConfigurationReading.Valid valid) {
                            add(valid.configuration());
                        }
                    });
        }

        /** The members that the known member's file lists. */
        List<MemberArgument> configured() {
            return cluster.members().stream()
                    .map(member -> argument(member, files.get(member.id())))
                    .toList();
        }

        /**
         * Members whose homes exist, but which that file does not list: the file may be older, or they have left the
         * cluster.
         */
        List<MemberArgument> others() {
            List<MemberArgument> others = new ArrayList<>();
            files.forEach((id, file) -> {
                if (cluster.members().stream().noneMatch(member -> member.id().equals(id))) {
                    others.add(argument(file.cluster().orElseThrow().self(), file));
                }
            });
            return others;
        }

        private void add(Configuration file) {
            file.cluster()
                    .filter(other -> other.id().equals(cluster.id()))
                    .ifPresent(other -> files.putIfAbsent(other.self().id(), file));
        }

        private static MemberArgument argument(MemberSettings.Member member, Configuration file) {
            OptionalInt http = file == null
                    ? OptionalInt.empty()
                    : OptionalInt.of(file.http().listen().port());
            return new MemberArgument(
                    member.id().name(), member.host(), member.raftPort(), member.peerPort(), Optional.empty(), http);
        }
    }

    /**
     * A new member whose home exists already, in the form that {@code cluster add --out} prints:
     * {@code NAME#NONCE=HOST:RAFT,PEER}.
     *
     * @param address address and ports, without bind address and HTTP port
     */
    record JoiningMember(MemberId id, MemberArgument address) {
        static final String FORM = "NAME#NONCE=HOST:RAFT,PEER";

        /**
         * Reads the argument.
         *
         * @throws IllegalArgumentException saying what is wrong
         */
        static JoiningMember parse(String text) {
            int equals = text.indexOf('=');
            if (equals < 0 || text.indexOf('#') < 0 || text.indexOf('#') > equals) {
                throw new IllegalArgumentException(
                        "\"" + text + "\" is not " + FORM + ", as `cluster add --out` printed it");
            }
            MemberId id = MemberId.parse(text.substring(0, equals));
            MemberArgument address = MemberArgument.parse(id.name() + text.substring(equals));
            MemberPlans.requireReachable(address);
            require(
                    id.isWitness() || !address.witness(),
                    id + " was not made as a witness: make a new home with ," + WITNESS);
            return new JoiningMember(id, address);
        }

        AddMemberRequest request(boolean listener) {
            return new AddMemberRequest(
                    id.toString(), address.host(), address.raftPort(), address.peerPort(), listener);
        }
    }
}
