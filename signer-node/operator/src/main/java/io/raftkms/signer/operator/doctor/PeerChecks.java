package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.ConnectionProbe;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.Connections;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.config.ValidatorSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures the round trip to every other member, at its Raft and peer ports, and diagnoses the connections to both.
 *
 * <p>A validator node takes any connection to its privval port for its signer, and loses seconds with it. So this class
 * never connects to a port with the number of such a port, on any host: names and forwarded ports can hide that two
 * addresses are the same.
 */
final class PeerChecks {
    private final Configuration configuration;
    private final ClusterSettings cluster;
    private final Clock clock;
    private final Connections known;
    /** Round trips to the other voters that answered. */
    private final List<Duration> voters = new ArrayList<>();

    /**
     * @param cluster of the configuration
     * @param known what the running member knows about the others
     */
    PeerChecks(Configuration configuration, ClusterSettings cluster, Clock clock, Connections known) {
        this.known = known;
        this.configuration = configuration;
        this.cluster = cluster;
        this.clock = clock;
    }

    /** Connects to all of them, one after the other; returns one finding for each. */
    List<Finding> measure() {
        Optional<MemberTls> tls = tls();
        return cluster.members().stream()
                .filter(member -> !member.id().equals(cluster.self().id()))
                .map(member -> check(member, tls))
                .toList();
    }

    /** The longest round trip to another voter; empty if none answered. */
    Optional<Duration> farthest() {
        return voters.stream().max(Comparator.naturalOrder());
    }

    /**
     * How long a vote waits for the majority if this member leads, and whether guessing saves that; empty within one site,
     * or if too few voters answered.
     */
    Optional<Finding> waiting(Map<String, ChainDefinition> defined) {
        long all =
                cluster.members().stream().filter(member -> !member.listener()).count();
        int needed = (int) (all / 2);
        if (needed == 0 || voters.size() < needed) {
            return Optional.empty();
        }
        Duration wait = voters.stream().sorted().toList().get(needed - 1);
        if (wait.compareTo(Profile.LAN.longestRoundTrip) <= 0) {
            return Optional.empty();
        }
        Predicate<ChainSettings> shared = chain -> defined.containsKey(chain.id())
                ? defined.get(chain.id()).threshold() != null
                : configuration.keysOf(chain.id()).stream().anyMatch(ThresholdSettings.class::isInstance);
        String slow = configuration.chains().stream()
                .filter(chain -> !chain.guessVotes() && !shared.test(chain))
                .map(ChainSettings::id)
                .collect(Collectors.joining(", "));
        return Optional.of(Finding.pass(
                "votes",
                String.format(
                                Locale.ROOT,
                                "the round trip from this member to a majority takes %.1f ms; ",
                                wait.toNanos() / RoundTrip.NANOS_PER_MILLI)
                        + (slow.isEmpty()
                                ? configuration.chains().stream().noneMatch(shared)
                                        ? "guessed votes avoid this delay"
                                        : "a threshold key needs one round trip for each signature. With a"
                                                + " 2-of-3 or 3-of-5 key, guess_votes avoids this delay"
                                : "guess_votes could avoid this delay for votes on " + slow
                                        + "; see docs/sites.md#sign-faster-between-distant-sites")));
    }

    private Finding check(MemberSettings.Member member, Optional<MemberTls> tls) {
        String check = "member " + member.id().name();
        Optional<Integer> forbidden = Stream.of(member.raftPort(), member.peerPort())
                .filter(port -> ValidatorSettings.isSignerPort(configuration.validators(), port))
                .findFirst();
        if (forbidden.isPresent()) {
            return Finding.warn(
                    check,
                    "not measured: port " + forbidden.get()
                            + " is also a validator node's port, and this command never connects to a node",
                    "choose a different port for that member, and set it on all members");
        }
        String measured = measure(member);
        List<ConnectionDiagnosis> seen = probe(member, tls);
        String name = member.id().name();
        Optional<Boolean> raftStarted = known.hasStartedRaft(name);
        boolean onlyRaftClosed = seen.stream()
                .allMatch(one -> one.connected() || (one.to().raft() && one.stage() == ConnectionStage.REFUSED));
        // A member opens its Raft port only when the other members have answered its hello.
        boolean waits = onlyRaftClosed && raftStarted.equals(Optional.of(false));
        Diagnoses faults = new Diagnoses(waits ? List.of() : seen, _ -> known.runs(name));
        if (faults.isEmpty()) {
            return tls.map(own -> Finding.pass(check, measured + "; TLS works" + validity(member, own)))
                    .orElseGet(() ->
                            Finding.warn(check, measured + "; TLS not tested", "fix this member's certificates first"));
        }
        String text = measured + "; " + faults.sentence();
        if (onlyRaftClosed && raftStarted.isEmpty()) {
            return Finding.warn(
                    check,
                    text,
                    "a member opens its Raft port only when the other members answer it, so run this command again when"
                            + " all members run. If the port stays closed: " + faults.advice());
        }
        // Members are set up one after the other, so one that does not run yet is no failure.
        return faults.fitStoppedMembers() && seen.stream().allMatch(one -> one.stage() == ConnectionStage.REFUSED)
                ? Finding.warn(
                        check, text, faults.advice() + ". All members must be running for the first start of a cluster")
                : Finding.fail(check, text, faults.advice().sentence());
    }

    /** The peer port first. Without TLS, only the ports that accept no connection. */
    private List<ConnectionDiagnosis> probe(MemberSettings.Member member, Optional<MemberTls> tls) {
        String self = cluster.self().id().name();
        List<MemberPort> ports = List.of(MemberPort.peerOf(member), MemberPort.raftOf(member));
        if (tls.isEmpty()) {
            return ports.stream()
                    .flatMap(port -> ConnectionProbe.withoutTls(self, port, RoundTrip.LIMIT).stream())
                    .toList();
        }
        List<CompletableFuture<ConnectionDiagnosis>> probes = ports.stream()
                .map(port -> tls.get().probe().start(self, port, RoundTrip.LIMIT))
                .toList();
        return probes.stream().map(CompletableFuture::join).toList();
    }

    /** The host, with the round trip to it if one of its ports replies. */
    private String measure(MemberSettings.Member member) {
        Optional<Duration> fastest = Stream.of(member.raftPort(), member.peerPort())
                .flatMap(port -> RoundTrip.to(member.host(), port).stream())
                .min(Comparator.naturalOrder());
        fastest.filter(_ -> !member.listener()).ifPresent(voters::add);
        return member.host()
                + fastest.map(time -> String.format(
                                Locale.ROOT, ", round trip %.2f ms", time.toNanos() / RoundTrip.NANOS_PER_MILLI))
                        .orElse("");
    }

    private static String validity(MemberSettings.Member member, MemberTls tls) {
        try {
            return ", certificate valid until "
                    + tls.handshakeWith(member, RoundTrip.LIMIT).until();
        } catch (IOException _) {
            return "";
        }
    }

    /** Empty if this member's own files cannot be used, which is a finding of {@link FileChecks}. */
    private Optional<MemberTls> tls() {
        MemberSettings settings =
                configuration.memberSettings(cluster.id(), cluster.self().id());
        try {
            return Optional.of(MemberTls.load(settings, cluster.self().host(), clock, (_, _) -> {}));
        } catch (MemberFaultException _) {
            return Optional.empty();
        }
    }

    /** Measures a round trip to a TCP port by connecting to it. */
    static final class RoundTrip {
        static final double NANOS_PER_MILLI = 1e6;
        static final Duration LIMIT = Duration.ofSeconds(2);
        private static final int CONNECTS = 3;

        private RoundTrip() {}

        /** The fastest of {@value #CONNECTS} connects to the first address that replies; empty if none does. */
        static Optional<Duration> to(String host, int port) {
            try {
                return Stream.of(InetAddress.getAllByName(host))
                        .map(address -> to(new InetSocketAddress(address, port)))
                        .filter(Optional::isPresent)
                        .findFirst()
                        .flatMap(time -> time);
            } catch (UnknownHostException _) {
                return Optional.empty();
            }
        }

        private static Optional<Duration> to(InetSocketAddress address) {
            Duration best = LIMIT;
            for (int i = 0; i < CONNECTS; i++) {
                long began = System.nanoTime();
                try (Socket socket = new Socket()) {
                    socket.connect(address, Math.toIntExact(LIMIT.toMillis()));
                } catch (IOException failure) {
                    // A refusal has made the same way as an answer.
                    if (!PlainCause.isRefused(failure)) {
                        return Optional.empty();
                    }
                }
                Duration took = Duration.ofNanos(System.nanoTime() - began);
                best = took.compareTo(best) < 0 ? took : best;
            }
            return Optional.of(best);
        }
    }

    /**
     * The values of {@code profile} in {@code [cluster]}, with the round trips that they are for. A member must hear its
     * leader several times within the shortest election timeout, even when a packet is sent twice.
     */
    enum Profile {
        LAN(Duration.ofMillis(5), Timeouts.LAN),
        REGION(Duration.ofMillis(30), Timeouts.REGION),
        CONTINENT(Duration.ofDays(1), Timeouts.CONTINENT);

        private final Duration longestRoundTrip;
        private final Timeouts timeouts;

        Profile(Duration longestRoundTrip, Timeouts timeouts) {
            this.longestRoundTrip = longestRoundTrip;
            this.timeouts = timeouts;
        }

        /** The first profile that allows for this round trip to the farthest voter. */
        static Profile of(Duration farthest) {
            for (Profile profile : values()) {
                if (farthest.compareTo(profile.longestRoundTrip) <= 0) {
                    return profile;
                }
            }
            return CONTINENT;
        }

        /** Compares the configured timeouts with those of this profile; longer ones are fine. */
        Finding judge(Duration farthest, Timeouts configured) {
            String text = String.format(
                    Locale.ROOT,
                    "\"%s\" is recommended: the round trip to the farthest voting member takes %.1f ms."
                            + " The current election timeout is %d to %d ms",
                    this,
                    farthest.toNanos() / RoundTrip.NANOS_PER_MILLI,
                    configured.min().toMillis(),
                    configured.max().toMillis());
            return configured.min().compareTo(timeouts.min()) >= 0
                    ? Finding.pass("profile", text)
                    : Finding.warn(
                            "profile",
                            text,
                            "set profile = \"" + this
                                    + "\" under [cluster] on all members, instead of any timeout_min_ms and timeout_max_ms");
        }

        /** As in the configuration file. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Notices a home that lies on the wrong host. The other members look for a member at its address, so there it can
     * neither vote nor sign, and a second one of its name may run where it belongs.
     */
    static final class WrongHostCheck {
        private static final String CHECK = "host";

        private WrongHostCheck() {}

        /** Empty if this machine has the address of the home's member. */
        static Optional<Finding> finding(ClusterSettings cluster) {
            return finding(cluster, WrongHostCheck::isHere);
        }

        /** @param here whether a host name or address is one of this machine */
        static Optional<Finding> finding(ClusterSettings cluster, Predicate<String> here) {
            MemberSettings.Member self = cluster.self();
            if (here.test(self.host())) {
                return Optional.empty();
            }
            String home = "this is the home directory of member " + self.id().name() + " at " + self.host();
            return Optional.of(cluster.members().stream()
                    .filter(other -> !other.id().equals(self.id()) && here.test(other.host()))
                    .findFirst()
                    .map(other -> Finding.fail(
                            CHECK,
                            home + ", but this machine has the address of member "
                                    + other.id().name() + ", " + other.host(),
                            "put each home directory on its own host; never start the same member in two places"))
                    .orElseGet(() -> Finding.warn(
                            CHECK,
                            home + ", which is not an address of this machine",
                            "if the member is behind NAT or in a container, ignore this warning."
                                    + " Otherwise, move the home directory to the member's host")));
        }

        private static boolean isHere(String host) {
            try {
                return Stream.of(InetAddress.getAllByName(host)).anyMatch(WrongHostCheck::isLocal);
            } catch (IOException _) {
                return false;
            }
        }

        private static boolean isLocal(InetAddress address) {
            try {
                return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
            } catch (IOException _) {
                return true;
            }
        }
    }
}
