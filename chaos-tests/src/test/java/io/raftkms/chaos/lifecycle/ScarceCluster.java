package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.HttpPage.HttpGet;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.Timestamp;
import io.raftkms.chaos.judge.PrivvalMessage;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import io.raftkms.chaos.validators.ValidatorNode;
import io.raftkms.chaos.validators.ValidatorNode.Answer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;

/** Three members, a relay and its node. Each process has a {@link Scarcity}, and is restarted as the units do it. */
@NullMarked
final class ScarceCluster implements AutoCloseable {
    static final String RELAY = "relay";
    private static final int FIRST_BLOCKS = 4;
    private static final Duration POLL = Duration.ofMillis(500);

    final ProcessCluster members;

    private final TestValidator validator;
    private final Program program;
    private final Map<String, Scarcity> scarcities = new HashMap<>();
    private final List<String> finalExitCodes;
    private final List<String> exits = new ArrayList<>();
    private ChildProcess relay;
    private ValidatorNode node;
    private long height = FIRST_BLOCKS;
    private final int relayPort = FreePorts.take();
    private final HttpClient http = HttpClient.newHttpClient();

    ScarceCluster(TestValidator validator) throws IOException, InterruptedException {
        this.validator = validator;
        program = validator.program();
        finalExitCodes = Files.readAllLines(program.home().resolve("deploy/systemd/raftkms.service")).stream()
                .filter(line -> line.startsWith("RestartPreventExitStatus=") || line.startsWith("SuccessExitStatus="))
                .flatMap(line -> Stream.of(line.split("[= ]", -1)))
                .toList();
        List<Place> places = Place.onLoopback();
        // The members' own links keep dialing a node that is down.
        members = validator.cluster(program, List.of("tcp://127.0.0.1:" + FreePorts.take()), places);
        members.distance("continent");
        Scarcity.build(program.home(), members.place());
        for (String name : List.of("a", "b", "c", RELAY)) {
            scarcities.put(name, new Scarcity(members.place().resolve(name + ".shortage")));
        }
        members.members().forEach(member -> member.under(scarcity(member.name()).prefix()));
        members.start();
        createRelay(places.get(0).ports().peer());
        relay = startRelay();
        try {
            await("a leader", List.of(), () -> hasStarted("a"));
            members.enrolNewChain();
            // The first blocks confirm the mark.
            validator.sign(1, FIRST_BLOCKS);
            node = validator.node();
        } catch (IOException | InterruptedException | RuntimeException failed) {
            relay.close();
            throw failed;
        }
    }

    private void createRelay(int peerPort) throws IOException, InterruptedException {
        Path home = members.place().resolve(RELAY);
        program.mustRun(
                TestValidator.LIMIT,
                "cluster",
                "relay",
                "add",
                RELAY,
                "--chain-id",
                validator.chainId(),
                "--validator",
                validator.address(),
                "--member",
                "127.0.0.1:" + peerPort,
                "--out",
                home.toString(),
                "--ca",
                members.homes().resolve("ca").toString());
        Path file = home.resolve("relay.toml");
        Files.writeString(
                file, Files.readString(file).replace("[relay]\n", "[relay]\nhttp = \"127.0.0.1:" + relayPort + "\"\n"));
    }

    private ChildProcess startRelay() throws IOException {
        List<String> command = new ArrayList<>(scarcity(RELAY).prefix());
        command.addAll(
                program.serving("relay", "-c", members.place().resolve(RELAY).toString()));
        return ChildProcess.start(RELAY, command, members.place().resolve("relay.log"));
    }

    Scarcity scarcity(String name) {
        return Optional.ofNullable(scarcities.get(name)).orElseThrow();
    }

    ChildProcess process(String name) {
        return name.equals(RELAY) ? relay : members.member(name).process();
    }

    void start(String name) throws IOException {
        if (name.equals(RELAY)) {
            relay = startRelay();
        } else {
            members.start(name);
        }
    }

    void restartNode() throws IOException {
        node.close();
        node = validator.node();
    }

    /** Whether the process has exited. Fails if a unit would not restart it. */
    boolean hasExited(String name) {
        ChildProcess process = process(name);
        if (process.isAlive()) {
            return false;
        }
        int code = process.exitCode().orElseThrow();
        assertThat(String.valueOf(code))
                .as(() -> process.logTail(15))
                .isNotEqualTo("0")
                .isNotIn(finalExitCodes);
        exits.add(name + "=" + code);
        return true;
    }

    /** The exit codes since the last call. */
    List<String> takeExits() {
        List<String> taken = List.copyOf(exits);
        exits.clear();
        return taken;
    }

    /** The node asks for a vote at a new height, and gives up after a while. */
    boolean signs() throws IOException, InterruptedException {
        Canonical.Vote vote = new Canonical.Vote(
                1, ++height, 0, Canonical.Block.NIL, new Timestamp(1_790_000_000, 0), validator.chainId());
        Answer answer = node.ask(new PrivvalMessage.Asked(Kind.VOTE, vote, Optional.empty()));
        assertThat(node.faults()).isEmpty();
        return answer instanceof Answer.Signed;
    }

    /** Whether the process answers over HTTP that it has found the leader. */
    boolean hasStarted(String name) throws IOException, InterruptedException {
        if (!name.equals(RELAY)) {
            return members.status(name).leader().isPresent();
        }
        URI ready = URI.create("http://127.0.0.1:" + relayPort + "/readyz");
        return HttpGet.of(http, ready, Duration.ofSeconds(3)).statusCode() == 200;
    }

    /** Whether all processes have started, and each member reports on its socket that one member may fail. */
    boolean isIntact() throws IOException, InterruptedException {
        for (Member member : members.members()) {
            if (member.read("/api/status").at("/tolerance/may_fail").asInt() != 1 || !hasStarted(member.name())) {
                return false;
            }
        }
        return hasStarted(RELAY);
    }

    /** Restarts a victim whenever it exits. No other process may exit. */
    void await(String what, List<String> victims, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(TestValidator.LIMIT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> holds(condition, victims));
    }

    /** Keeps restarting victims during the check, because a vote waits for minutes if the relay exits just then. */
    private boolean holds(Callable<Boolean> condition, List<String> victims) throws Exception {
        restartExited(victims);
        FutureTask<Boolean> check = new FutureTask<>(condition);
        Thread.ofPlatform().daemon().name("check").start(check);
        try {
            while (true) {
                try {
                    return check.get(POLL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException stillRunning) {
                    restartExited(victims);
                }
            }
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        } finally {
            check.cancel(true);
        }
    }

    private void restartExited(List<String> victims) throws IOException {
        for (String name : scarcities.keySet()) {
            if (hasExited(name)) {
                assertThat(name).as("a process that has exited").isIn(victims);
                start(name);
            }
        }
    }

    /** Each victim among the members must start an election. Then the node must get a signature that needs all victims. */
    void requireWorking(List<String> victims) throws IOException, InterruptedException {
        await("an intact cluster", victims, () -> signs() && isIntact());
        String away = members.names().stream()
                .filter(name -> !victims.contains(name))
                .findFirst()
                .orElseThrow();
        List<String> pair =
                members.names().stream().filter(name -> !name.equals(away)).toList();
        members.freeze(away);
        for (String victim : victims.stream().filter(pair::contains).toList()) {
            String other = pair.get(1 - pair.indexOf(victim));
            members.freeze(other);
            await(
                    "an election by " + victim,
                    victims,
                    () -> members.member(victim)
                            .read("/api/status")
                            .findValuesAsString("role")
                            .contains("candidate"));
            members.thaw(other);
        }
        await("a signature without " + away, victims, this::signs);
        members.thaw(away);
    }

    @Override
    public void close() throws IOException {
        relay.close();
        node.close();
    }
}
