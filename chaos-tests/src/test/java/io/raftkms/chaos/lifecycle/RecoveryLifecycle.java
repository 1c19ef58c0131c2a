package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.HttpPage;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Members are lost, and the operator follows the manual for a chain in raftkms.toml. The cases run the commands of the
 * {@link RecoveryPage}, with directories in place of hosts. The suite "guides" runs the same page on hosts with systemd,
 * for a chain that is defined in the cluster.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class RecoveryLifecycle {
    /** The chain's id on the page. */
    private static final String CHAIN = "cosmoshub-4";

    /** The directory on each machine that stands for /var/lib/raftkms. */
    private static final String HOME = "raftkms-home";

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int UNSAFE = 24;
    private static final int SIGNED = 3;

    @RegisterExtension
    final TestValidator validator = new TestValidator(CHAIN);

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<ChildProcess> started = new ArrayList<>();
    private final List<MemberPorts> ports = MemberPorts.take(3);
    private Path directory;
    private Path work;
    private FakeShell shell;

    @BeforeEach
    void makeMachines() throws IOException {
        directory = validator.directory();
        work = Files.createDirectory(directory.resolve("w"));
        Files.copy(validator.key().file(), work.resolve("priv_validator_key.json"), StandardCopyOption.COPY_ATTRIBUTES);
        shell = new FakeShell(directory, validator.program());
    }

    @AfterEach
    void end() {
        started.forEach(ChildProcess::close);
    }

    @Test
    void pageLeadsFromALostMajorityToAClusterThatSignsAboveTheFloor() throws Exception {
        ProcessCluster lost = signed();
        Member survivor = lost.member("a");
        for (String name : List.of("b", "c")) {
            lost.member(name).process().kill9();
            Workplace.remove(lost.homes().resolve(name));
        }
        shell.unit(survivor.process().pid());
        Files.copy(lost.homes().resolve("ca/ca.pem"), shell.machine("a").resolve("ca.pem"));
        String recover = block("recover") + fenced("a", "b", "c");
        assertThat(shell.attempt(shell.machine("a"), recover).exitCode())
                .as("while a answers")
                .isEqualTo(UNSAFE);
        shell.run(shell.machine("a"), block("stop"));
        assertThat(survivor.isAlive()).as("a is left").isFalse();
        shell.run(shell.machine("a"), recover);
        assertThat(validator.program().refusedStart(survivor.configuration()).errors())
                .contains("RK-2101");

        shell.run(work, block("fetch"));
        shell.run(work, block("join").replace("raftkms join", "raftkms join --home " + HOME));
        startNewMembers();
        assertThat(onTheLeader(block("return") + " --yes --height " + CHAIN + "=1000"))
                .contains("resumed");
        signsOnlyAbove(1000);
    }

    @Test
    void pageReplacesOneMemberAndLeadsFromABundleToAClusterThatSignsAboveTheFloor() throws Exception {
        ProcessCluster lost = signed();
        replace(lost, lost.member("c"));
        lost.onLeader(
                "state",
                "export",
                "--chain-id",
                CHAIN,
                "--out",
                work.resolve("bundle.json").toString());
        assertThat(shell.run(work, "raftkms state verify bundle.json --ca mycluster/ca/ca.pem"))
                .contains(CHAIN);
        Files.createDirectory(work.resolve("backups"));
        String recover = ofOldMembers(lost, withChain(block("from-bundle")) + " --margin 250000");
        assertThat(shell.attempt(work, recover).exitCode())
                .as("while they answer")
                .isEqualTo(UNSAFE);
        lost.kill();

        aNewClusterSignsAbove(SIGNED + 250_000, shell.run(work, recover));
    }

    private ProcessCluster signed() throws Exception {
        ProcessCluster cluster = validator.running();
        validator.sign(1, SIGNED);
        cluster.awaitEqualLedgers(LIMIT);
        Files.createSymbolicLink(work.resolve("mycluster"), cluster.homes());
        Files.createDirectories(shell.machine("a"));
        Files.createSymbolicLink(
                shell.machine("a").resolve(HOME), cluster.homes().resolve("a"));
        return cluster;
    }

    private void replace(ProcessCluster cluster, Member old) throws Exception {
        if (cluster.awaitLeader() == old) {
            cluster.transferTo(cluster.member("a"));
        }
        old.process().kill9();
        Workplace.remove(old.configuration().getParent());
        cluster.awaitLeader();
        Newcomer newcomer = Newcomer.make(validator, cluster, ports.get(0), work.resolve("d"));
        newcomer.member().start();
        for (String change : List.of("add", "replace " + old.name())) {
            String command =
                    "raftkms cluster " + change + " '" + newcomer.argument() + "' -c " + HOME + "/raftkms.toml\n";
            Awaitility.await(command)
                    .atMost(LIMIT)
                    .until(() -> shell.attempt(shell.machine("a"), command).exitCode() == 0);
        }
        cluster.forget(old);
        cluster.awaitReady(LIMIT);
    }

    /** Continues after {@code cluster recover --margin} has created the homes of d, e and f. */
    private void aNewClusterSignsAbove(int floor, String printed) throws Exception {
        assertThat(printed).contains("height " + floor + " ", "(fence) every old member");
        for (String name : List.of("d", "e", "f")) {
            Files.move(
                    work.resolve("new").resolve(name),
                    Files.createDirectories(shell.machine(name)).resolve(HOME));
        }
        startNewMembers();
        assertThat(onTheLeader(block("return") + " " + HOME + "/recovery.json"))
                .contains("paused", String.valueOf(floor));
        assertThat(onTheLeader(block("return"))).contains("already");
        onTheLeader("raftkms resume -c " + HOME + "/raftkms.toml --chain-id " + CHAIN);
        signsOnlyAbove(floor);
    }

    /** The state file from the original move to raftkms may still be on the node's host. */
    private void anOldStateFileIsRefused() throws Exception {
        Files.writeString(directory.resolve("old.json"), "{\"height\":\"1\",\"round\":0,\"step\":3}");
        String leader = leaderOfTheNew();
        Program.Outcome refused = shell.attempt(
                shell.machine(leader),
                "raftkms state import -c " + HOME + "/raftkms.toml --chain-id " + CHAIN + " --old-signer-stopped "
                        + directory.resolve("old.json") + "\n");
        assertThat(refused.errors()).contains("RK-2208", "raftkms state recover");
    }

    private void signsOnlyAbove(int floor) throws Exception {
        Program.Outcome below = validator.bench(floor, 2);
        assertThat(below.exitCode()).as("exit code at the floor").isNotZero();
        // Each attempt uses higher heights: a signed proposal is not signed again with another time.
        AtomicLong next = new AtomicLong(floor + 1);
        Awaitility.await("signatures above the floor: " + below.errors())
                .atMost(LIMIT)
                .untilAsserted(() -> {
                    Program.Outcome outcome = validator.bench(next.getAndAdd(4), 4);
                    assertThat(outcome.exitCode())
                            .as("exit code of bench:%n%s%s", outcome.output(), outcome.errors())
                            .isZero();
                });
    }

    private void startNewMembers() throws Exception {
        for (String name : List.of("d", "e", "f")) {
            Path configuration = shell.machine(name).resolve(HOME).resolve("raftkms.toml");
            List<String> command = validator.program().serving("start", "-c", configuration.toString());
            started.add(ChildProcess.start(name, command, directory.resolve(name + ".log")));
        }
        anOldStateFileIsRefused();
    }

    /** Runs a block on the leader that any member names. A new cluster needs a moment to elect it. */
    private String onTheLeader(String block) {
        return Awaitility.await("the leader takes: " + block)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            String leader = leaderOfTheNew();
                            Program.Outcome outcome = shell.attempt(shell.machine(leader), block);
                            assertThat(outcome.exitCode()).as(outcome.errors()).isIn(0, 15, 32);
                            return outcome;
                        },
                        outcome -> outcome.exitCode() == 0)
                .output();
    }

    private String leaderOfTheNew() {
        return Awaitility.await("a leader of the new cluster")
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            for (MemberPorts member : ports) {
                                Optional<String> leader = new HttpPage(http, member.http())
                                        .status()
                                        .leader();
                                if (leader.isPresent()) {
                                    return leader;
                                }
                            }
                            return Optional.<String>empty();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    /** A bundle does not define a chain in raftkms.toml. Such a chain needs options, and homes instead of invitations. */
    private String withChain(String recover) {
        return recover.replace(" --invite", "") + " --chain-id " + CHAIN + " --validator " + validator.address()
                + " --key priv_validator_key.json";
    }

    /** Returns the options that answer the questions about these old members. */
    private static String fenced(String... names) {
        return Stream.of(names)
                .map(name -> " --fenced \"" + name + "=disk destroyed by J. Doe\"")
                .collect(Collectors.joining());
    }

    /** Returns a block of the page, with the paths and addresses of this test. */
    private String block(String name) {
        String text = RecoveryPage.block(validator.program().home(), name)
                .replace("sudo raftkms state ", "RAFTKMS_CONFIG_FILE=" + HOME + "/raftkms.toml raftkms state ")
                .replace("sudo ", "")
                .replace("/var/lib/raftkms", HOME);
        for (char host = 'a'; host <= 'f'; host++) {
            text = text.replace(" 10.0.0." + (11 + host - 'a'), " signer-" + host);
        }
        for (int i = 0; i < ports.size(); i++) {
            text = text.replace("=10.0.0." + (14 + i), "=" + ports.get(i).address());
        }
        return text;
    }

    /** Also puts in the addresses of a, b and c, and adds member d, which replaced c. */
    private String ofOldMembers(ProcessCluster lost, String block) throws IOException {
        String text = block;
        List<String> names = List.of("a", "b", "c");
        for (int i = 0; i < names.size(); i++) {
            text = text.replace("=10.0.0." + (11 + i) + " ", "=" + addressOf(lost, names.get(i)) + " ");
        }
        return text.strip() + " --old-member d=" + ports.get(0).address() + fenced("a", "b", "c", "d");
    }

    private static String addressOf(ProcessCluster cluster, String name) throws IOException {
        String configuration = Files.readString(cluster.homes().resolve("a/raftkms.toml"));
        Matcher entry = Pattern.compile("name = \"" + name
                        + "\"\nnonce = .*\nhost = \"(.*)\"\nraft_port = (\\d+)\npeer_port = (\\d+)\n")
                .matcher(configuration);
        assertThat(entry.find()).as("%s in %s", name, configuration).isTrue();
        return entry.group(1) + ":" + entry.group(2) + "," + entry.group(3);
    }
}
