package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Printed;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Ed25519Key;
import io.raftkms.chaos.judge.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The relays of a run: one process for each validator node, under the name of that node. So a fault between a member
 * and a node hits the way between the member and that node's relay. A run without relays has an empty set of them.
 */
public final class Relays implements AutoCloseable {
    /** {@code RAFTKMS_RELAYS=yes} puts relays in the place of the members' own links. */
    public static final boolean WANTED = "yes".equals(System.getenv("RAFTKMS_RELAYS"));

    private static final Duration COMMAND = Duration.ofMinutes(2);
    private static final List<String> STEPS = List.of("none", "proposal", "prevote", "precommit");
    /** Members' clocks may be wrong, so the order of releases is judged at the nodes only. */
    private static final long AT_THE_END = Long.MAX_VALUE - 1;

    private volatile Program program;
    private final ProcessCluster members;
    private final List<String> names = new ArrayList<>();
    private final Map<String, ChildProcess> running = new ConcurrentHashMap<>();

    public Relays(Program program, ProcessCluster members) {
        this.program = program;
        this.members = members;
    }

    /** Makes the home of a relay, and takes the link to its node out of the members' configurations. */
    public void add(String name, String chainId, String node, List<Place> places)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("cluster", "relay", "add", name, "--chain-id", chainId));
        command.addAll(List.of("--validator", node, "--out", home(name).toString()));
        command.addAll(List.of("--ca", members.homes().resolve("ca").toString()));
        places.forEach(place ->
                command.addAll(List.of("--member", "127.0.0.1:" + place.ports().peer())));
        program.mustRun(COMMAND, command.toArray(String[]::new));
        listenOnAnyPort(name);
        for (Member member : members.members()) {
            edit(member.configuration(), "\\[\\[validator]]\n(.+\n)*", "");
        }
        names.add(name);
    }

    /** Makes the home of a relay that the running cluster admits, and that learns its chains from the cluster. */
    void invite(String name) throws IOException, InterruptedException {
        List<String> init =
                new ArrayList<>(Printed.command("relay init ", members.onLeader("cluster", "relay", "invite", name)));
        init.addAll(List.of("--out", home(name).toString()));
        String created = program.mustRun(COMMAND, init.toArray(String[]::new));
        members.onLeader(Printed.command("cluster relay admit ", created).toArray(String[]::new));
        listenOnAnyPort(name);
        names.add(name);
    }

    private void listenOnAnyPort(String name) throws IOException {
        edit(home(name).resolve("relay.toml"), "\\[relay]\n", "$0http = \"127.0.0.1:0\"\n");
    }

    private static void edit(Path file, String pattern, String replacement) throws IOException {
        Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
    }

    private Path home(String name) {
        return members.place().resolve("relay-" + name);
    }

    public boolean areUsed() {
        return !names.isEmpty();
    }

    /** Starts every relay that does not run. */
    public void start() throws IOException {
        for (String name : names) {
            if (!running.containsKey(name)) {
                List<String> command = program.serving("relay", "-c", home(name).toString());
                running.put(
                        name, ChildProcess.start(name, command, members.place().resolve("relay-" + name + ".log")));
            }
        }
    }

    /** Stops them as systemd does, and starts them from another build. */
    public void restartAs(Program build) throws IOException, InterruptedException {
        for (ChildProcess relay : List.copyOf(running.values())) {
            relay.terminate();
            relay.awaitExit(COMMAND);
            running.remove(relay.name());
        }
        program = build;
        start();
    }

    /** The home of the first relay. */
    public Path firstHome() {
        return home(names.get(0));
    }

    /** Runs {@code relay update} for the first relay. */
    public Program.Outcome updateFirst() throws IOException, InterruptedException {
        Program.Outcome outcome =
                program.run(COMMAND, "relay", "update", "-c", firstHome().toString());
        if (outcome.exitCode() == 0) {
            running.get(names.get(0)).followUpdate(outcome.output());
        }
        return outcome;
    }

    /** Sends SIGKILL to all of them. */
    public void kill() throws InterruptedException {
        for (String name : List.copyOf(running.keySet())) {
            running.remove(name).kill9();
        }
    }

    public Map<String, Long> processes() {
        return running.values().stream().collect(Collectors.toMap(ChildProcess::name, ChildProcess::pid));
    }

    /**
     * Judges both sides of the relays together: what nodes asked and got, and what members released to relays,
     * according to their audits. A relay that has asked two members passes only one answer on.
     *
     * @param atNodes what the nodes saw
     * @return what must not have happened; empty without relays
     */
    public List<String> judgeBothSides(Checker judge, List<Observation> atNodes)
            throws IOException, InterruptedException, MalformedException {
        if (!areUsed()) {
            return List.of();
        }
        List<String> faults = new ArrayList<>();
        running.values().stream()
                .filter(relay -> !relay.isAlive())
                .forEach(relay -> faults.add("the relay of " + relay.name() + " ended: " + relay.logTail(5)));
        Map<Position, List<Observation>> asked = atNodes.stream()
                .filter(seen ->
                        seen.event() == Observation.Event.REQUEST && seen.kind().isVoteOrProposal())
                .collect(Collectors.groupingBy(Observation::at));
        Checker.Hearing hearing = judge.hearing();
        atNodes.forEach(hearing::see);
        ObjectMapper json = new ObjectMapper();
        int released = 0;
        for (Member member : members.everMembers()) {
            for (String text :
                    member.attempt("audit", "export", "--json").output().lines().toList()) {
                JsonNode line = json.readTree(text);
                if (line.path("kind").asString().equals("release") && line.has("height")) {
                    released++;
                    signed(line, asked, "audit of " + member.name())
                            .ifPresentOrElse(
                                    hearing::see, () -> faults.add("released for no request of a node: " + text));
                }
            }
        }
        if (released == 0) {
            faults.add("no audit has a signature that was released to a relay");
        }
        hearing.violations().forEach(broken -> faults.add("between members and relays: " + broken.text()));
        return faults;
    }

    /** An audit has position, time and signature. The rest of the bytes is that of the request which they fit. */
    private static Optional<Observation> signed(JsonNode line, Map<Position, List<Observation>> asked, String source)
            throws MalformedException {
        Position at = new Position(
                line.path("height").asLong(),
                line.path("round").asLong(),
                STEPS.indexOf(line.path("step").asString()));
        Instant time = Instant.parse(line.path("signed_time").asString());
        String signature = line.path("signature").asString();
        String key = line.path("key").asString().replaceFirst(".*:", "");
        HexFormat hex = HexFormat.of();
        for (Observation request : asked.getOrDefault(at, List.of())) {
            byte[] bytes = hex.parseHex(request.signBytes());
            if (Canonical.decode(request.kind(), bytes) instanceof Canonical.Vote vote) {
                Canonical.Timestamp signed = new Canonical.Timestamp(time.getEpochSecond(), time.getNano());
                bytes = new Canonical.Vote(
                                vote.type(), vote.height(), vote.round(), vote.block(), signed, vote.chainId())
                        .signBytes();
            }
            if (Ed25519Key.of(key).verifies(bytes, hex.parseHex(signature))) {
                return Optional.of(new Observation(
                        Observation.Event.SIGNATURE,
                        line.path("validator").asString(),
                        "",
                        request.kind(),
                        request.chainId(),
                        at,
                        hex.formatHex(bytes),
                        signature,
                        key,
                        request.beginNanos(),
                        AT_THE_END,
                        source));
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        running.values().forEach(ChildProcess::close);
    }
}
