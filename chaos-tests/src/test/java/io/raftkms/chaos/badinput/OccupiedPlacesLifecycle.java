package io.raftkms.chaos.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Starts a member whose port, data directory or socket path is already taken, and starts it again afterwards. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class OccupiedPlacesLifecycle {
    private static final Duration END = Duration.ofSeconds(30);

    private static Path directory;
    private static OneMember member;

    @BeforeAll
    static void makeAHomeWhoseNameHasBlanks() throws Exception {
        directory = Workplace.create();
        member = OneMember.create(Program.find(), directory.resolve("my home"));
    }

    @AfterAll
    static void removeEverything() throws IOException {
        Workplace.remove(directory);
    }

    @Test
    void portInUseIsTold() throws Exception {
        try (ServerSocket other = new ServerSocket(member.ports().http(), 1, InetAddress.getLoopbackAddress())) {
            Program.Outcome outcome = member.failingStart();

            assertThat(outcome.errors())
                    .contains("\nRK-1401 Port in use\n", "HTTP port 127.0.0.1:" + other.getLocalPort());
            assertThat(outcome.exitCode()).isEqualTo(14);
            OneMember.assertFitForPeople(outcome.errors(), member.key());
        }
    }

    /** Nobody calls a cluster of one, so several of them run on one host. */
    @Test
    void portsForOtherMembersMayBeTakenWhileThereAreNone() throws Exception {
        InetAddress here = InetAddress.getLoopbackAddress();
        try (ServerSocket raft = new ServerSocket(member.ports().raft(), 1, here);
                ServerSocket peer = new ServerSocket(member.ports().peer(), 1, here);
                ChildProcess process = member.start()) {
            member.awaitNotReady("key of chain");

            assertThat(process.isAlive()).isTrue();
            assertThat(List.of(raft.isClosed(), peer.isClosed())).containsOnly(false);
        }
    }

    @Test
    void fileInThePlaceOfTheSocketIsNotReplaced() throws Exception {
        OneMember clumsy = member.copyTo(directory.resolve("clumsy"));
        clumsy.edit("[http]", "[admin]\nsocket = \"secrets/kms-identity.key\"\n[http]");

        Program.Outcome outcome = clumsy.failingStart();

        assertThat(outcome.errors()).contains("\nRK-1403 ", "is not a socket");
        assertThat(outcome.exitCode()).isEqualTo(14);
        assertThat(clumsy.home().resolve("secrets/kms-identity.key")).isNotEmptyFile();
    }

    @Test
    void secondProcessIsRefusedAndTheFirstEndsInOrderOrComesBack() throws Exception {
        try (ChildProcess first = member.start()) {
            member.awaitNotReady("key of chain");

            Program.Outcome second = member.failingStart();
            assertThat(second.errors())
                    .contains("\nRK-1402 Data directory in use\n", "stop that process first")
                    .containsSubsequence("The data directory ", " is in use by ");
            assertThat(second.exitCode()).isEqualTo(14);
            OneMember.assertFitForPeople(second.errors(), member.key());
            assertThat(first.isAlive()).isTrue();

            Program.Outcome unconfirmed = importedState();
            assertThat(unconfirmed.errors())
                    .startsWith("RK-2206 ")
                    .contains("there is no terminal, and --old-signer-stopped was not given");
            assertThat(unconfirmed.exitCode()).isEqualTo(22);
            first.kill9();
        }
        try (ChildProcess restarted = member.start()) {
            member.awaitNotReady("key of chain");
            restarted.terminate();
            assertThat(restarted.awaitExit(END)).as("exit code after SIGTERM").isZero();
        }
        OneMember.assertFitForPeople(Files.readString(member.log()), member.key());
    }

    private static Program.Outcome importedState() throws IOException, InterruptedException {
        Path state = directory.resolve("state.json");
        Files.writeString(state, "{\"height\": \"7\", \"round\": 0, \"step\": 3}");
        return member.command("state", "import", "-c", "FILE", "--chain-id", OneMember.CHAIN, state.toString());
    }
}
