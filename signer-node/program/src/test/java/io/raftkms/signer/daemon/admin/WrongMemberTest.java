package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.FakeMember;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.TestEnvironment;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A command for the leader is run on a follower. */
@Timeout(60)
class WrongMemberTest {
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void isToldTheLineToRunOnTheLeader() throws Exception {
        int made = run(
                "cluster init --chain-id chain-1 --member a=127.0.0.1 --member b=127.0.0.1:1,2 --member c=127.0.0.1:3,4"
                        + " --validator tcp://127.0.0.1:5 --out homes");
        assertThat(made).as(err.toString()).isZero();
        try (AdminFixture admin = new AdminFixture(directory)) {
            Files.writeString(
                    directory.resolve("homes/a/raftkms.toml"),
                    "\n[admin]\nsocket = \"" + admin.socket + "\"\n",
                    StandardOpenOption.APPEND);
            admin.server.listenSocket(admin.socket);
            admin.member.follow(FakeMember.B, 1);

            int exitCode = run("state lower -c homes/a/raftkms.toml --chain-id chain-1 --height 5");

            assertThat(exitCode).as(err.toString()).isEqualTo(15);
            assertThat(err.toString())
                    .startsWith("RK-1502 ")
                    .contains("member b is the leader", "on b: raftkms state lower -c ", "homes/b/raftkms.toml")
                    .contains(" --chain-id chain-1", " --height 5");
            assertThat(admin.member.submitted).isEmpty();
        }
    }

    private int run(String line) {
        CommandLine program =
                Program.commandLine(TestEnvironment.of(Clock.systemUTC(), new SecureRandom(), Map.of(), directory));
        program.setOut(new PrintWriter(new StringWriter()));
        program.setErr(new PrintWriter(err));
        return program.execute(line.split(" "));
    }
}
