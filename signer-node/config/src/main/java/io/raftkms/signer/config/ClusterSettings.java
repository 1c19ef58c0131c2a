package io.raftkms.signer.config;

import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_BAD_VALUE;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_CONFLICT;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_MISSING_KEY;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_OUT_OF_RANGE;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_UNKNOWN_MEMBER;
import static io.raftkms.consensus.message.MessageCode.EVEN_CLUSTER;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.Section.Entry;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import io.raftkms.signer.config.ValueTypes.ValueType;
import io.raftkms.signer.signing.link.LinkMode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cluster, and the settings of this member in it: {@code [cluster]}.
 *
 * @param id the cluster's id, the same as in identity.json
 * @param members all members, including this one
 * @param self this member
 * @param bind address that the Raft and peer ports are bound to, if one was given
 * @param allowEven whether to start although the number of members is even
 * @param links which members dial the validator nodes
 * @param neverLeader whether this member stays out of elections
 * @param warmUp whether to run the code for signatures in advance until the JVM has compiled it
 * @param sites the site of each member that has one
 */
public record ClusterSettings(
        String id,
        List<Member> members,
        Member self,
        Optional<String> bind,
        Timeouts timeouts,
        boolean allowEven,
        LinkMode links,
        boolean neverLeader,
        boolean warmUp,
        Map<MemberId, String> sites) {
    /**
     * Prefix of the ids of clusters of one. Only a member with such an id may run without a {@code [cluster]} table.
     */
    public static final String PREFIX_OF_ONE = "single-";

    /** What the name of a site looks like, as a regular expression. */
    public static final String SITE_FORM = "[a-z0-9-]{1,32}";

    static final ValueType<String> CLUSTER_ID =
            ValueTypes.matching("1-64 letters, digits, hyphens, underscores and dots", "[A-Za-z0-9_.-]{1,64}");

    static final Key<String> ID = Key.required("id", CLUSTER_ID, "The cluster's id, as in `data/identity.json`.");
    static final Key<String> SELF = Key.required(
            "self",
            ClusterMemberTable.MEMBER_NAME,
            "Name of this member. It must match one of the `[[cluster.member]]` tables.");
    static final Key<Profile> PROFILE = Key.optional(
            "profile",
            ValueTypes.oneOf(Profile.class),
            Profile.LAN,
            "Raft election timeouts: `lan` 150-300 ms, `region` 300-600 ms, `continent` 500-1000 ms.");
    static final Key<Integer> TIMEOUT_MIN = Key.unset(
            "timeout_min_ms",
            ValueTypes.integer(50, 30_000),
            "depends on `profile`",
            "Minimum election timeout. If you set it, also set `timeout_max_ms` and omit `profile`.");
    static final Key<Integer> TIMEOUT_MAX = Key.unset(
            "timeout_max_ms",
            ValueTypes.integer(50, 30_000),
            "depends on `profile`",
            "Maximum election timeout. It must be greater than `timeout_min_ms`.");
    static final Key<Boolean> ALLOW_EVEN = Key.optional(
            "allow_even",
            ValueTypes.bool(),
            false,
            "Allow an even number of voters. The extra voter adds no fault tolerance: four voters tolerate one"
                    + " failure, the same as three.");
    static final Key<LinkMode> LINKS = Key.optional(
            "links",
            ValueTypes.oneOf(LinkMode.class),
            LinkMode.ALL,
            "Which members connect to the validator nodes. Use `leader` for node versions v0.34, v0.37.0 to"
                    + " v0.37.10, and v0.38.0 to v0.38.5. On these versions, each dead connection from a failed"
                    + " member delays the failover by 3 s.");
    static final Key<Boolean> NEVER_LEADER = Key.optional(
            "never_leader",
            ValueTypes.bool(),
            false,
            "Let this member lead only when no other member can. The member still takes part in elections and"
                    + " replicates the log. Use this setting for a site that is far from the others.");
    static final Key<String> BIND = Key.unset(
            "bind",
            ClusterMemberTable.HOST,
            "this member's `host` if it is an IP address, otherwise `0.0.0.0`",
            "Local address on which the Raft and peer ports listen. Set it if the member cannot listen on its `host`"
                    + " address, for example behind NAT or in Kubernetes.");
    static final Key<Boolean> WARM_UP = Key.optional(
            "warm_up",
            ValueTypes.bool(),
            true,
            "Warm up the JVM at startup by signing with a temporary key. The JVM then compiles the signing code"
                    + " before the first real vote.");
    static final Key<List<Entry<Member>>> MEMBERS = Key.required(
            "member", ValueTypes.tables(ClusterMemberTable.TABLE, ClusterMemberTable::read), "The members.");

    static final Table TABLE = new Table(
            "[cluster]",
            "The cluster that this member belongs to. Use the same values on all members, except for `self`,"
                    + " `bind` and `never_leader`. Without this table, raftkms runs as a single-member cluster.",
            List.of(
                    ID,
                    SELF,
                    PROFILE,
                    TIMEOUT_MIN,
                    TIMEOUT_MAX,
                    ALLOW_EVEN,
                    LINKS,
                    NEVER_LEADER,
                    BIND,
                    WARM_UP,
                    MEMBERS));

    public ClusterSettings {
        members = List.copyOf(members);
        sites = Map.copyOf(sites);
    }

    /** This member's own site; empty if it has none. */
    public Optional<String> site() {
        return Optional.ofNullable(sites.get(self.id()));
    }

    /**
     * The same with a membership that came from the cluster's log. It may have any number of voters, and this member's
     * own addresses remain those of the file.
     */
    ClusterSettings with(List<Member> newest) {
        List<Member> all = newest.stream()
                .map(member -> member.id().equals(self.id()) ? self : member)
                .toList();
        return new ClusterSettings(id, all, self, bind, timeouts, true, links, neverLeader, warmUp, sites);
    }

    /**
     * The address to bind to. If none was given, it is the advertised address if that is a literal. If it is a name, it
     * is every address of the host, since many systems resolve their own name to loopback.
     */
    public String bindHost() {
        return bind.orElseGet(
                () -> SocketAddressText.isLiteral(self.host()) || SocketAddressText.isLoopback(self.host())
                        ? self.host()
                        : "0.0.0.0");
    }

    static Optional<ClusterSettings> read(Section section) {
        Optional<Timeouts> timeouts = readTimeouts(section);
        List<Entry<Member>> members = section.read(MEMBERS).orElse(List.of());
        reportDuplicates(members);
        if (members.size() > 1) {
            for (Entry<Member> entry : members) {
                MemberHost.fault(entry.value().host())
                        .ifPresent(why ->
                                entry.section().problem(ClusterMemberTable.HOST_KEY, CONFIGURATION_BAD_VALUE, why));
            }
        }
        // If an element of the list is broken, its absence proves nothing.
        Optional<Member> self = Optional.empty();
        if (section.isSound(MEMBERS)) {
            int voters = (int)
                    members.stream().filter(entry -> !entry.value().listener()).count();
            if (voters > 0 && voters % 2 == 0 && !section.read(ALLOW_EVEN).orElse(false)) {
                section.problem(
                        MEMBERS,
                        EVEN_CLUSTER,
                        voters + " voters tolerate no more failures than " + (voters - 1)
                                + "; add or remove a voter, or set allow_even = true");
            }
            if (voters > 0
                    && members.stream()
                            .map(Entry::value)
                            .allMatch(one -> one.listener() || one.id().isWitness())) {
                section.problem(MEMBERS, CONFIGURATION_CONFLICT, "all voters are witnesses, so no member could sign");
            }
            if (voters == 1 && section.read(NEVER_LEADER).orElse(false)) {
                section.problem(
                        NEVER_LEADER,
                        CONFIGURATION_CONFLICT,
                        "the cluster has only one voter, so no other member could lead");
            }
            self = section.read(SELF).flatMap(own -> findSelf(section, own, members));
        }
        Optional<Member> found = self;
        return section.ifSound(() -> new ClusterSettings(
                section.value(ID),
                members.stream().map(Entry::value).toList(),
                found.orElseThrow(),
                section.read(BIND),
                timeouts.orElseThrow(),
                section.value(ALLOW_EVEN),
                section.value(LINKS),
                section.value(NEVER_LEADER),
                section.value(WARM_UP),
                sitesOf(members)));
    }

    private static Map<MemberId, String> sitesOf(List<Entry<Member>> members) {
        Map<MemberId, String> sites = new HashMap<>();
        members.forEach(entry -> entry.section()
                .read(ClusterMemberTable.SITE)
                .ifPresent(site -> sites.put(entry.value().id(), site)));
        return sites;
    }

    /** The value of {@code profile} that selects exactly these timeouts; empty if no profile does. */
    public static Optional<String> profileOf(Timeouts timeouts) {
        return Stream.of(Profile.values())
                .filter(profile -> profile.timeouts.equals(timeouts))
                .map(profile -> profile.name().toLowerCase(Locale.ROOT))
                .findFirst();
    }

    private static Optional<Timeouts> readTimeouts(Section section) {
        Optional<Profile> profile = section.read(PROFILE);
        Optional<Integer> min = section.read(TIMEOUT_MIN);
        Optional<Integer> max = section.read(TIMEOUT_MAX);
        if (!section.has(TIMEOUT_MIN) && !section.has(TIMEOUT_MAX)) {
            return profile.map(given -> given.timeouts);
        }
        if (section.has(PROFILE)) {
            section.problem(
                    PROFILE,
                    CONFIGURATION_CONFLICT,
                    "set either profile or the timeouts. To use this profile, delete the lines timeout_min_ms and"
                            + " timeout_max_ms under [cluster]");
        }
        if (section.has(TIMEOUT_MIN) != section.has(TIMEOUT_MAX)) {
            Key<Integer> given = section.has(TIMEOUT_MIN) ? TIMEOUT_MIN : TIMEOUT_MAX;
            Key<Integer> other = section.has(TIMEOUT_MIN) ? TIMEOUT_MAX : TIMEOUT_MIN;
            section.problem(given, CONFIGURATION_MISSING_KEY, "also needs " + other.name());
            return Optional.empty();
        }
        if (min.isEmpty() || max.isEmpty()) {
            return Optional.empty();
        }
        if (min.get() >= max.get()) {
            section.problem(
                    TIMEOUT_MAX,
                    CONFIGURATION_OUT_OF_RANGE,
                    max.get() + " must be greater than timeout_min_ms = " + min.get());
        }
        return Optional.of(new Timeouts(Duration.ofMillis(min.get()), Duration.ofMillis(max.get())));
    }

    private static Optional<Member> findSelf(Section section, String own, List<Entry<Member>> members) {
        Optional<Member> self = members.stream()
                .map(Entry::value)
                .filter(member -> member.id().name().equals(own))
                .findFirst();
        if (self.isEmpty() && !members.isEmpty()) {
            List<String> names =
                    members.stream().map(entry -> entry.value().id().name()).toList();
            section.problem(
                    SELF,
                    CONFIGURATION_UNKNOWN_MEMBER,
                    "no [[cluster.member]] has the name " + ValueTypes.quoted(own) + "; the configured names are "
                            + String.join(", ", names) + Suggestion.sentence(own, names));
        }
        return self;
    }

    private static void reportDuplicates(List<Entry<Member>> members) {
        Map<String, Spot> seen = new HashMap<>();
        for (Entry<Member> entry : members) {
            Member member = entry.value();
            reportSecond(
                    seen, entry, ClusterMemberTable.NAME, "name " + member.id().name());
            reportSecond(
                    seen,
                    entry,
                    ClusterMemberTable.NONCE,
                    "nonce " + member.id().nonce());
            String host = SocketAddressText.isLoopback(member.host()) ? "loopback" : member.host();
            reportSecond(seen, entry, ClusterMemberTable.RAFT_PORT, "port " + host + ":" + member.raftPort());
            reportSecond(seen, entry, ClusterMemberTable.PEER_PORT, "port " + host + ":" + member.peerPort());
        }
    }

    private static void reportSecond(Map<String, Spot> seen, Entry<Member> entry, Key<?> key, String what) {
        Spot first = seen.putIfAbsent(what, entry.section().spot(key));
        if (first != null) {
            entry.section().problem(key, CONFIGURATION_CONFLICT, what + " is already used at " + first);
        }
    }

    /** Raft timeouts for different distances between the members. */
    enum Profile {
        LAN(Timeouts.LAN),
        REGION(Timeouts.REGION),
        CONTINENT(Timeouts.CONTINENT);

        private final Timeouts timeouts;

        Profile(Timeouts timeouts) {
            this.timeouts = timeouts;
        }
    }

    /** {@code [[cluster.member]]}. */
    static final class ClusterMemberTable {
        static final int DEFAULT_RAFT_PORT = 26670;
        static final int DEFAULT_PEER_PORT = 26671;

        static final ValueType<String> MEMBER_NAME =
                ValueTypes.matching("1-32 lower-case letters, digits and hyphens", "[a-z0-9-]{1,32}");
        static final ValueType<String> HOST = ValueTypes.matching(
                        "a host name or IP address without a port", "[A-Za-z0-9_.-]{1,253}|[0-9A-Fa-f:.]{2,64}")
                .then(
                        "a host name or IP address without a port",
                        (text, place) -> SocketAddressText.isMistyped(text)
                                ? place.refuse(
                                        MessageCode.CONFIGURATION_BAD_VALUE,
                                        ValueTypes.quoted(text) + " is not a valid IP address")
                                : Optional.of(text),
                        ValueTypes::quoted)
                .reporting(Placeholder::reportInName);

        static final Key<String> NAME = Key.required("name", MEMBER_NAME, "The member's name.");
        static final Key<String> NONCE = Key.required(
                "nonce",
                ValueTypes.matching("16 lower-case hex digits", "[0-9a-f]{16}"),
                "Random value generated when the member's home directory is created. It is also stored in"
                        + " `data/identity.json` and in the member's certificate. A new member can reuse a name,"
                        + " but never a nonce.");
        static final Key<String> HOST_KEY = Key.required(
                "host",
                HOST,
                "Host name or IP address at which the other members reach this member. It must match the member's"
                        + " certificate. In a cluster of several members, a host name must not contain an"
                        + " underscore.");
        static final Key<Integer> RAFT_PORT =
                Key.optional("raft_port", ValueTypes.integer(1, 65535), DEFAULT_RAFT_PORT, "TCP port for Raft.");
        static final Key<Integer> PEER_PORT = Key.optional(
                "peer_port",
                ValueTypes.integer(1, 65535),
                DEFAULT_PEER_PORT,
                "TCP port for calls between members: forwarded requests and status.");

        static final Key<Boolean> LISTENER = Key.optional(
                "listener",
                ValueTypes.bool(),
                false,
                "Make this member a listener. Use a listener for auditing, or to keep a copy of the"
                        + " log at a third site. A listener replicates the log but has no Raft vote, keys or"
                        + " links. It never leads or signs.");

        static final Key<Boolean> WITNESS = Key.unset(
                "witness",
                ValueTypes.bool(),
                "depends on `nonce`",
                "Whether this member is a witness. A witness has a Raft vote but no keys or links. If you have two"
                        + " main sites, a witness at a third site can break the tie. You cannot change the role"
                        + " after the member's home directory is created. You can omit this setting, because raftkms recognizes a witness by its `nonce`, which begins with `"
                        + MemberId.WITNESS_PREFIX
                        + "`. If you set `witness`, the value must agree with the `nonce`.");
        static final Key<String> SITE = Key.unset(
                "site",
                ValueTypes.matching("1-32 lower-case letters, digits and hyphens", SITE_FORM),
                "none",
                "The member's site, usually a data center. `" + Remedy.named("drill site")
                        + "` tests the loss of all members in one"
                        + " site. To change a member's site, edit `raftkms.toml` on that member.");

        static final Table TABLE = new Table(
                "[[cluster.member]]",
                "Add one table per member, including this member, and use the same tables on all members. These"
                        + " tables define the membership at the first start. After a membership change, each member"
                        + " saves the new list in `data/members.json`. At later starts, the member uses the saved"
                        + " list instead of these tables. If you later change the members in these tables, the saved"
                        + " list is ignored. To change a member's address without replacing the member, list the"
                        + " current members with the new address on every member. Stop the member that moves, and"
                        + " renew its certificate if its host changes. Start it, then restart the leader and the"
                        + " other members, one at a time. Signing can pause during these restarts.",
                List.of(NAME, NONCE, HOST_KEY, RAFT_PORT, PEER_PORT, LISTENER, WITNESS, SITE));

        private ClusterMemberTable() {}

        static Optional<Member> read(Section section) {
            section.read(NONCE).ifPresent(nonce -> checkRole(section, nonce.startsWith(MemberId.WITNESS_PREFIX)));
            return section.ifSound(() -> new Member(
                    new MemberId(section.value(NAME), section.value(NONCE)),
                    section.value(HOST_KEY),
                    section.value(RAFT_PORT),
                    section.value(PEER_PORT),
                    section.value(LISTENER)));
        }

        private static void checkRole(Section section, boolean witness) {
            if (section.read(WITNESS).orElse(witness) != witness) {
                section.problem(
                        WITNESS,
                        CONFIGURATION_CONFLICT,
                        "this member was created as " + (witness ? "a witness" : "a member with keys")
                                + ", and its role cannot change. To get a member with the other role, use "
                                + Remedy.named("cluster replace"));
            }
            if (witness && section.read(LISTENER).orElse(false)) {
                section.problem(
                        LISTENER, CONFIGURATION_CONFLICT, "a witness has a Raft vote, so it cannot also be a listener");
            }
        }
    }
}
