package io.raftkms.signer.operator.init;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.KnownAddresses;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;

/** Turns the {@code --member} arguments into a plan: it assigns ids, and ports that do not clash on one machine. */
@NullMarked
public final class MemberPlans {
    static final int FIRST_HTTP_PORT = 26680;
    private static final int NONCE_BYTES = 8;

    private final SecureRandom random;
    private final boolean invited;
    private final Map<String, String> taken = new HashMap<>();

    public MemberPlans(SecureRandom random) {
        this(random, false);
    }

    public MemberPlans(SecureRandom random, boolean invited) {
        this.random = random;
        this.invited = invited;
    }

    /** Plans members whose ids show that they were invited. */
    public static MemberPlans forInvitations(SecureRandom random) {
        return new MemberPlans(random, true);
    }

    /**
     * Checks the members against each other and completes them.
     *
     * @throws IllegalArgumentException saying what clashes and what to write instead
     */
    public List<MemberPlan> plan(List<MemberArgument> members) {
        MemberArgument.require(
                !members.stream().allMatch(MemberArgument::witness),
                "all members are witnesses, so no member could sign");
        if (members.size() > 1) {
            members.forEach(MemberArgument::requireReachable);
        }
        members.forEach(this::takeNameAndPorts);
        return members.stream().map(this::plan).toList();
    }

    /**
     * Plans one more member without knowing which of the others still exist. It may take the ports of one of them, and
     * then gets the same HTTP port as well.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    public MemberPlan planAmong(List<KnownAddresses.Address> known, MemberArgument joiner) {
        List<MemberArgument> near = known.stream()
                .map(one -> new MemberArgument(
                        one.name(),
                        one.host(),
                        one.raftPort(),
                        one.peerPort(),
                        Optional.empty(),
                        OptionalInt.of(one.httpPort())))
                .filter(one -> !port(one.raftPort(), one).equals(port(joiner.raftPort(), joiner)))
                .toList();
        MemberArgument.requireReachable(joiner);
        takeNameAndPorts(joiner);
        near.forEach(this::keep);
        return plan(joiner);
    }

    private MemberPlan plan(MemberArgument member) {
        return new MemberPlan(
                id(member),
                member.host(),
                member.raftPort(),
                member.peerPort(),
                member.bind(),
                httpPort(member),
                member.site());
    }

    private MemberId id(MemberArgument member) {
        if (member.witness()) {
            return newWitnessId(member.name());
        }
        return invited ? MemberId.invited(member.name(), random) : newId(member.name(), random);
    }

    private void keep(MemberArgument other) {
        taken.putIfAbsent(port(other.raftPort(), other), other.name());
        taken.putIfAbsent(port(other.peerPort(), other), other.name());
        other.httpPort().ifPresent(port -> taken.putIfAbsent(port(port, other), other.name()));
    }

    private void takeNameAndPorts(MemberArgument member) {
        take("the name " + member.name(), member, "give each member a unique name");
        takePort(member, member.raftPort());
        takePort(member, member.peerPort());
        member.httpPort().ifPresent(port -> takePort(member, port));
    }

    private void takePort(MemberArgument member, int port) {
        take(
                port(port, member),
                member,
                "members on the same host need different ports, for example " + member.name() + "="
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
    public static MemberId newId(String name, SecureRandom random) {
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
