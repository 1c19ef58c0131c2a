package io.raftkms.consensus.reach;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Words the faults of connections: first what was seen, then the likely causes. Callers and ports that look the same
 * share a sentence. A member that is known to run is never advised to be started or restarted.
 */
@NullMarked
public final class Diagnoses {
    private static final String RENEWAL = "see docs/members.md#renew-the-certificates";

    private final List<ConnectionDiagnosis> all;
    private final List<ConnectionDiagnosis> faults;
    private final Predicate<MemberPort> running;
    private final Predicate<String> starved;

    /** For a caller that does not know the load of any host. */
    public Diagnoses(List<ConnectionDiagnosis> seen, Predicate<MemberPort> running) {
        this(seen, running, _ -> false);
    }

    /**
     * @param seen may include connections that work, which show that their member runs
     * @param running whether there is other evidence that the member of a port runs
     * @param starved whether the host of the member with this name has no processor time left
     */
    public Diagnoses(List<ConnectionDiagnosis> seen, Predicate<MemberPort> running, Predicate<String> starved) {
        this.starved = starved;
        this.all = List.copyOf(seen);
        this.running = running;
        this.faults = all.stream()
                .filter(one -> !one.connected() && !followsFromPeerPort(one))
                .toList();
    }

    /** A member opens its Raft port only after its hello, which needs the peer ports. */
    private boolean followsFromPeerPort(ConnectionDiagnosis raft) {
        return raft.to().raft()
                && raft.stage() == ConnectionStage.REFUSED
                && all.stream()
                        .filter(peer -> !peer.to().raft() && peer.from().equals(raft.from()))
                        .filter(peer -> peer.to().owner().equals(raft.to().owner()))
                        .anyMatch(peer -> !peer.connected() && peer.stage() != ConnectionStage.REFUSED);
    }

    public boolean isEmpty() {
        return faults.isEmpty();
    }

    /** Whether every fault is explained if its member is simply not running. */
    public boolean fitStoppedMembers() {
        return faults.stream().allMatch(one -> one.stage().fitsStoppedMember() && !runs(one));
    }

    private boolean runs(ConnectionDiagnosis fault) {
        return running.test(fault.to())
                || all.stream()
                        .anyMatch(one -> one.to().owner().equals(fault.to().owner())
                                && one.stage().showsRunningMember());
    }

    /** Who cannot reach whom, on which ports, and what was seen. It has no final period. */
    public String sentence() {
        Collection<List<ConnectionDiagnosis>> byCaller =
                grouped(faults, one -> List.of(one.from(), one.to().owner(), one.seen()));
        return grouped(byCaller, ports -> List.of(ports(ports), ports.getFirst().seen())).stream()
                .map(callers -> {
                    ConnectionDiagnosis first = callers.getFirst().getFirst();
                    return listed(callers, ports -> ports.getFirst().from())
                            + (first.stage() == ConnectionStage.NOT_READY ? " cannot call " : " cannot reach ")
                            + ports(callers.getFirst()) + ": " + first.seen();
                })
                .collect(Collectors.joining("; "));
    }

    private static String ports(List<ConnectionDiagnosis> ofOneMember) {
        return ofOneMember.getFirst().to()
                + ofOneMember.stream()
                        .skip(1)
                        .map(ConnectionDiagnosis::to)
                        .map(port ->
                                " or its " + port.kind() + " (" + port.address().port() + ")")
                        .collect(Collectors.joining());
    }

    /** The likely causes and their cures, without a final period. */
    public Advice advice() {
        Advice advice = Advice.NONE;
        for (List<ConnectionDiagnosis> alike : grouped(
                faults,
                one -> List.of(
                        one.stage(),
                        runs(one),
                        one.stage().fitsStoppedMember() ? "" : one.to().owner()))) {
            advice = Advice.of(advice, advice.equals(Advice.NONE) ? "" : ". Also: ", advice(alike));
        }
        List<String> starvedEnds = faults.stream()
                .filter(one -> one.stage().fitsStarvedHost())
                .flatMap(one -> Stream.concat(Stream.of(one.from()), one.to().member().stream()))
                .filter(starved)
                .toList();
        return loadFirst(starvedEnds, advice);
    }

    /**
     * A host without processor time makes calls time out, whatever the network does. So its load comes before other advice.
     *
     * @param starved the members on such hosts; may be empty
     */
    public static Advice loadFirst(List<String> starved, Advice otherwise) {
        if (starved.isEmpty()) {
            return otherwise;
        }
        return Advice.of(
                "no processor time is left on the host of " + listed(starved, name -> name)
                        + ", so calls time out although the members may be running. Stop other work there, or add"
                        + " processors. Only if the problem outlasts the load: ",
                otherwise);
    }

    private Advice advice(List<ConnectionDiagnosis> alike) {
        boolean runs = runs(alike.getFirst());
        String from = listed(alike, ConnectionDiagnosis::from);
        String host = listed(alike, one -> one.to().address().host());
        String member = listed(alike, one -> one.to().member().orElse("the member"));
        boolean several = grouped(alike, one -> one.to().member()).size() > 1;
        String is = member + (several ? " are " : " is ");
        String port = (grouped(alike, one -> one.to().address().port()).size() > 1 ? "ports " : "port ")
                + listed(alike, one -> String.valueOf(one.to().address().port()));
        String address = several
                ? "check that the addresses of " + member + " are right"
                : "check that the address of " + member + " is right";
        String open = "allow TCP from " + from + " to " + port + " on " + host + " in every firewall, and " + address;
        String start = "if " + is + "starting, wait. If " + is + "stopped, run systemctl start raftkms on " + host
                + ". If the disk of " + host + " is full, free up space there. Otherwise, ";
        List<Remedy> starts = alike.stream()
                .flatMap(one -> one.to().member().stream())
                .distinct()
                .map(Remedy::startMember)
                .toList();
        return switch (alike.getFirst().stage()) {
            case UNRESOLVED ->
                Advice.of("add " + host + " to the DNS or the /etc/hosts of " + from + ", or correct the name"
                        + (runs ? "" : ". The name of a container resolves only while the container runs"));
            case NO_ROUTE, SILENT ->
                runs
                        ? Advice.of(is + "running, so a firewall or a route is the likely cause: " + open)
                        : Advice.of("a firewall blocks the connection, the host is down, or the address is wrong."
                                        + " If the host is up, " + open)
                                .then(starts.stream().map(Remedy::asOptional).toList());
            case REFUSED ->
                runs
                        ? Advice.of(is + "running, so a firewall probably rejects the connection: " + open)
                        : Advice.of(start + open).then(starts);
            case CLOSED -> {
                String forwarded = "check which program has " + port + " on " + host
                        + ", and that any proxy or published container port leads to " + member;
                yield runs ? Advice.of(forwarded) : Advice.of(start + forwarded).then(starts);
            }
            case STALLED ->
                runs
                        ? Advice.of(is + "running, so the path is the likely cause: check any proxy or firewall"
                                + " between " + from + " and " + port + " on " + host + ", and " + address)
                        : Advice.of("the process on " + port + " of " + host + " is frozen or overloaded, or is"
                                + " another program. Check whether " + is + "suspended, out of memory or waiting for"
                                + " its disk. If it does not answer on its own host either, restart it");
            case LARGE_PACKETS_LOST ->
                Advice.of("the path between " + from + " and " + member + " probably drops large packets: lower the"
                        + " MTU at both ends to that of the path (often a tunnel or VPN), or let the ICMP messages"
                        + " about oversized packets pass. An overloaded host can look the same, so check the load of"
                        + " both hosts first");
            case OTHER_PROGRAM ->
                Advice.of("another program has " + port + " on " + host + ", or the address is wrong: find the program"
                        + " there with `sudo ss -ltnp` and free the port for " + member + ", or correct the address");
            case OTHER_CLUSTER ->
                Advice.of(host + " probably still runs an earlier cluster, or the address is wrong. If that cluster is"
                        + " no longer in use, stop its member on " + host + ", rename its home, and set up " + member
                        + " of this cluster there. Otherwise, correct the address");
            case OTHER_CA ->
                Advice.of("compare tls/ca.pem at both ends. If " + host
                        + " still runs an earlier cluster, stop its member" + " there, rename its home, and set up "
                        + member + " of this cluster. If the CA is being replaced, finish that; " + RENEWAL);
            case OTHER_MEMBER ->
                Advice.of("an address is wrong, or " + host + " has the wrong home: " + address
                        + ", and that each host runs its own home");
            case OTHER_ADDRESS ->
                Advice.of("use the address that the certificate of " + member + " names. If " + member
                        + " has moved, renew its certificate for the new address; " + RENEWAL);
            case EXPIRED ->
                Advice.of("check the clock of " + from + ". If it is right, renew the certificate of " + member + "; "
                        + RENEWAL);
            case NOT_YET_VALID ->
                Advice.of("the clock of " + from + " is probably behind, or the clock of the machine with the CA was"
                        + " ahead: correct that clock");
            case REVOKED ->
                Advice.of("if " + member + " was removed, stop it. Otherwise, renew its certificate; " + RENEWAL);
            case CERTIFICATE_REFUSED ->
                Advice.of("the certificate of " + from + " is expired, revoked, not admitted or from a CA that "
                        + member + " does not trust, or the clock on " + host + " is wrong. Check that clock, and"
                        + " read the reason in the log of " + member);
            case NOT_READY ->
                Advice.of(is + "running, but calls fail or take too long. If this lasts, check the network between "
                        + from + " and " + member
                        + " for delay and packet loss, the load on both hosts, and the log of " + member);
            case CONNECTED -> Advice.NONE;
        };
    }

    private static <T> Collection<List<T>> grouped(Collection<T> values, Function<T, Object> key) {
        Map<Object, List<T>> groups =
                values.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
        return groups.values();
    }

    /** {@code a, b and c}, each name once. */
    private static <T> String listed(List<T> values, Function<T, String> name) {
        List<String> names = values.stream().map(name).distinct().toList();
        int last = names.size() - 1;
        return last == 0 ? names.getFirst() : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }
}
