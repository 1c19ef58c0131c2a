package io.raftkms.chaos.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.HttpPage.HttpGet;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;

/** The home of a cluster of one, made by {@code init}, and the commands that run on it. */
record OneMember(Program program, Path home, MemberPorts ports) {
    static final String CHAIN = "cosmoshub-4";
    private static final Duration COMMAND = Duration.ofSeconds(60);
    private static final Duration READY = Duration.ofSeconds(60);

    static OneMember create(Program program, Path home) throws IOException, InterruptedException {
        program.mustRun(COMMAND, "init", home.toString());
        OneMember member = new OneMember(program, home, MemberPorts.take());
        member.ports.putInto(member.configuration());
        program.mustRun(COMMAND, "softsign", "keygen", member.key().toString());
        return member;
    }

    /** Copies the home to another place. An operator must never start such a copy; a test may damage it. */
    OneMember copyTo(Path target) throws IOException {
        Workplace.copy(home, target);
        return new OneMember(program, target, ports);
    }

    Path configuration() {
        return home.resolve("raftkms.toml");
    }

    Path key() {
        return home.resolve("secrets/" + CHAIN + "-consensus.key");
    }

    Path data(String name) {
        return home.resolve("data").resolve(name);
    }

    /** The first file of Ratis with this name, or whose name begins so. */
    Path raft(String name) {
        try (Stream<Path> files = Files.walk(data("raft"))) {
            return files.filter(file -> file.getFileName().toString().startsWith(name))
                    .min(Comparator.naturalOrder())
                    .orElseThrow(() -> new AssertionError("no " + name + " below " + data("raft")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void edit(String what, String with) throws IOException {
        String text = Files.readString(configuration());
        assertThat(text).contains(what);
        Files.writeString(configuration(), text.replace(what, with));
    }

    ChildProcess start() throws IOException {
        return ChildProcess.start(
                "member", program.serving("start", "-c", configuration().toString()), log());
    }

    Path log() {
        return home.resolveSibling(home.getFileName() + ".log");
    }

    /** Starts the member, which must refuse to run and end by itself. */
    Program.Outcome failingStart() throws IOException, InterruptedException {
        return program.refusedStart(configuration());
    }

    Program.Outcome command(String... arguments) throws IOException, InterruptedException {
        String line =
                String.join("\n", arguments).replace("FILE", configuration().toString());
        return program.run(COMMAND, line.split("\n"));
    }

    /** Waits until the member reports over HTTP that it is not ready, for a reason that begins with {@code cause}. */
    void awaitNotReady(String cause) {
        awaitReadiness("not ready: " + cause);
    }

    /** Waits until the member reports over HTTP that it is ready to sign. */
    void awaitReady() {
        awaitReadiness("ready");
    }

    private void awaitReadiness(String beginning) {
        HttpClient http = HttpClient.newHttpClient();
        URI page = URI.create("http://127.0.0.1:" + ports.http() + "/readyz");
        Awaitility.await(beginning)
                .atMost(READY)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsMatching(e -> e instanceof IOException || e instanceof JacksonException)
                .until(
                        () -> HttpGet.of(http, page, Duration.ofSeconds(5)).body(),
                        answer -> answer.startsWith(beginning));
    }

    void enrol() throws IOException, InterruptedException {
        awaitNotReady("key of chain");
        Program.Outcome enrolled = command("state", "init", "-c", "FILE", "--chain-id", CHAIN, "--height", "100");
        assertThat(enrolled.exitCode()).as(enrolled.errors()).isZero();
    }

    /** Waits until run.json records an applied entry and the enrolled key. The member writes that file once a second. */
    void awaitRecordedProgress() {
        ObjectMapper json = new ObjectMapper();
        Awaitility.await("progress in run.json")
                .atMost(READY)
                .until(
                        () -> json.readTree(data("run.json").toFile()),
                        run -> run.has("lastAppliedIndex") && run.path("marks").asInt() == 1);
    }

    /** Checks that the output shows neither the key nor a stack trace. */
    static void assertFitForPeople(String output, Path key) {
        try {
            assertThat(output).doesNotContain("\tat ", Files.readString(key).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
