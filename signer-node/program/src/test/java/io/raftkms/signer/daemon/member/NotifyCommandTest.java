package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.daemon.notify.StandInServices;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class NotifyCommandTest {
    @TempDir
    private Path directory;

    @AutoClose
    private final StandInServices services = new StandInServices();

    @AutoClose
    private TestMembers members;

    private Path configuration;

    @BeforeEach
    void startAMember() throws Exception {
        members = new TestMembers(directory, 1, List.of("tcp://127.0.0.1:1"));
        members.start(members.names());
        configuration = members.configuration(members.leader()).file();
    }

    @Test
    void failsUntilEveryTargetHasAcceptedItsMessage() throws IOException {
        assertThat(run(25, "notify test").err()).contains(MessageCode.NOTIFY_TEST_FAILED.code());
        Path file = Files.writeString(configuration.resolveSibling("notify.toml"), services.notifyToml());
        Home.mode(file, "rw-r--r--");
        run(12, "reload");
        Home.mode(file, "rw-------");
        run(25, "notify test");
        run(0, "reload");

        services.failWith("slack", 404);
        run(25, "notify test");
        services.heal("slack");
        run(0, "notify test");

        assertThat(services.received("slack")).hasSize(1);
        assertThat(services.received("pagerduty"))
                .map(StandInServices.Received::resolved)
                .containsExactly(false, true, false, true);
        assertThat(services.violations()).isEmpty();
    }

    private CommandRun run(int exitCode, String command) {
        CommandRun result = CommandRun.line(directory, command + " -c " + configuration);
        assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(exitCode);
        assertThat(result.out() + result.err()).doesNotContain(services.secrets());
        return result;
    }
}
