package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.faults.Network;
import io.raftkms.chaos.faults.Schedule;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** The operator's hosts: a {@link ProcessCluster} whose members come and go, behind a {@link Network} that can be cut. */
final class Site implements AutoCloseable {
    private static final String BEHIND_PROXY = "127.0.1.1";

    private final Path directory;
    private final Set<Trait> layout;
    private final boolean proxied;
    private final ProcessCluster cluster;
    private final Network network;
    private final Map<String, Place> places = new HashMap<>();
    private final AtomicInteger files = new AtomicInteger();

    /** The members that are about to join or to leave. They need not follow the leader. */
    private final Set<Member> outsiders = new HashSet<>();

    /** What {@code join} has printed on each invited member's host. */
    final Map<String, String> hostFingerprints = new HashMap<>();

    /** The directory of the CA. */
    Path ca;

    Site(Program program, Path directory, History history) {
        this.directory = directory;
        layout = new HashSet<>(history.layout());
        proxied = history.steps().stream().anyMatch(step -> step.mishap() == Mishap.PARTITION);
        cluster = ProcessCluster.of(program, directory, "");
        network = Network.amongMembers(cluster::processes, new Random(0));
    }

    /** The layout as it is now. */
    Set<Trait> layout() {
        return layout;
    }

    boolean has(Trait trait) {
        return layout.contains(trait);
    }

    ProcessCluster cluster() {
        return cluster;
    }

    Path directory() {
        return directory;
    }

    Path newPath(String name) {
        return directory.resolve(files.incrementAndGet() + "-" + name);
    }

    List<Member> members() {
        return List.copyOf(cluster.members());
    }

    List<Member> running() {
        return members().stream().filter(Member::isAlive).toList();
    }

    List<Place> newPlaces(int count) {
        List<Place> made = new ArrayList<>();
        while (made.size() < count) {
            Place place =
                    new Place("m" + (places.size() + 1), proxied ? BEHIND_PROXY : "127.0.0.1", MemberPorts.take());
            places.put(place.name(), place);
            made.add(place);
        }
        return made;
    }

    /** A new name at a member's address and ports. */
    Place samePlace(Member member) {
        Place place = new Place(
                "m" + (places.size() + 1), place(member).bound(), place(member).ports());
        places.put(place.name(), place);
        return place;
    }

    Place place(Member member) {
        return places.get(member.name());
    }

    static String memberOptions(List<Place> places) {
        return places.stream().map(place -> " --member " + place.argument()).collect(Collectors.joining());
    }

    /** Moves a home to its host, where no command finds the homes of other members beside it. */
    Member install(Place place, Path made) throws IOException {
        Path home = Files.createDirectory(directory.resolve(place.name())).resolve("home");
        Files.move(made, home);
        Member member = cluster.join(place.name(), home, place.ports().http());
        // Several clusters share the processors, and must not hold elections because of that.
        Files.writeString(
                member.configuration(),
                Files.readString(member.configuration())
                        .replace("profile = \"lan\"", "profile = \"continent\"")
                        .replaceAll("(?m)^warm_up.*\n", "")
                        .replace("[cluster]\n", "[cluster]\nwarm_up = false\n"));
        if (proxied) {
            network.proxy(place.name(), place.ports().raft(), InetAddress.getByName(BEHIND_PROXY));
            network.proxy(place.name(), place.ports().peer(), InetAddress.getByName(BEHIND_PROXY));
        }
        return member;
    }

    /** Installs the homes of a new cluster, and keeps its CA. */
    void installAll(List<Place> all, Path made) throws IOException {
        for (Place place : all) {
            install(place, made.resolve(place.name()));
        }
        ca = made.resolve("ca");
    }

    /** The host is gone for good. Its files stay for a post-mortem, but no check counts them. */
    void lose(Member member) throws IOException, InterruptedException {
        member.process().kill9();
        cluster.forget(member);
        network.leave(member.name(), true);
    }

    void startNewcomer(Member member) throws IOException {
        outsiders.add(member);
        member.start();
        Patience.within(Patience.LONG, () -> !member.status().reachable().isEmpty());
    }

    /** The newcomer has been added. */
    void welcome(Member member) {
        outsiders.remove(member);
        awaitAgreement();
    }

    void leaving(Member member) {
        outsiders.add(member);
    }

    Nemesis nemesis(Fault fault) {
        return fault.on(new Nemesis.Targets(cluster, network, List.of(), new Random(0)), Schedule.Victim.LEADER);
    }

    /** Starts every member that is down, and waits until all follow one leader. */
    void startAll() throws IOException {
        cluster.start();
        awaitAgreement();
    }

    /** Waits until the running members follow one leader, and have applied what it had committed. */
    void awaitAgreement() {
        long committed = status().path("commit_index").asLong();
        if (!Patience.within(ProcessCluster.READY, () -> {
            String leader = leader().name();
            return running().stream()
                    .filter(member -> !outsiders.contains(member))
                    .map(member -> read(member, "/api/status"))
                    .allMatch(seen -> seen.path("leader").asString().equals(leader)
                            && seen.path("applied_index").asLong() >= committed);
        })) {
            throw new Finding.Fatal(
                    Check.LIVENESS,
                    "members disagree",
                    status().path("sentence").asString());
        }
    }

    Member leader() {
        return cluster.awaitLeader();
    }

    /** The leader's status. */
    JsonNode status() {
        return fromLeader("/api/status");
    }

    String clusterId() {
        return status().required("cluster_id").asString();
    }

    /** A chain's line in the status; missing if it has none. */
    static JsonNode line(JsonNode status, Validator validator) {
        return each(status.path("chains"))
                .filter(chain -> chain.path("chain_id").asString().equals(validator.id()))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** The ledger's entry for the key that the operator gave; missing if the key was never enrolled. */
    JsonNode enrolment(Validator validator) {
        return enrolment(fromLeader("/v1/state"), validator);
    }

    static JsonNode enrolment(JsonNode status, Validator validator) {
        return each(status.path("keys"))
                .filter(key -> key.path("chain_id").asString().equals(validator.id())
                        && key.path("public_key").asString().equals(validator.given.publicKey()))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    boolean isRotating(Validator validator) {
        return each(fromLeader("/v1/definitions").path("chains"))
                .anyMatch(chain -> chain.path("id").asString().equals(validator.id())
                        && !chain.path("public_key").asString().equals(validator.given.publicKey()));
    }

    /** Everything in the ledger and the group that commands change and votes do not. */
    Set<String> settings() {
        Set<String> facts = new TreeSet<>();
        JsonNode status = status();
        for (JsonNode key : status.path("keys")) {
            boolean stopped = !key.path("state").asString().equals("enrolled") && !key.hasNonNull("paused_from");
            // The watch raises the mark of a recovering key to the lost cluster's last signature, whenever RPC returns.
            facts.add(
                    (stopped && !key.hasNonNull("recovering") ? key.path("mark").toString() : "")
                            + ((ObjectNode) key).retain("chain_id", "address", "state", "paused_from", "lowering"));
        }
        status.path("members")
                .forEach(member -> facts.add("member " + member.path("name").asString()));
        fromLeader("/v1/definitions").forEach(list -> list.forEach(defined -> facts.add(defined.toString())));
        return facts;
    }

    private JsonNode fromLeader(String route) {
        AtomicReference<JsonNode> answer = new AtomicReference<>();
        if (!Patience.within(
                Patience.LONG,
                () -> !answer.updateAndGet(last -> read(leader(), route)).isMissingNode())) {
            throw new Finding.Fatal(Check.LIVENESS, "the leader does not answer", route);
        }
        return answer.get();
    }

    /** Missing while the member is down or starting. */
    static JsonNode read(Member member, String route) {
        try {
            return member.read(route);
        } catch (IOException notNow) {
            return MissingNode.getInstance();
        }
    }

    static Stream<JsonNode> each(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        network.close();
    }
}
