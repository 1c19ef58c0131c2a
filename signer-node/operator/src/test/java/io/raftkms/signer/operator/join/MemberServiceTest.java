package io.raftkms.signer.operator.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.operator.host.RootCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script stands in for systemctl. */
class MemberServiceTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    @TempDir
    private Path directory;

    @Test
    void enablesTheUnitAndWaitsForTheMember() throws IOException {
        AtomicInteger questions = new AtomicInteger();

        start(service("enable", LONG), () -> questions.incrementAndGet() == 2);

        assertThat(directory.resolve("calls")).hasContent("enable --now raftkms\nis-failed --quiet raftkms");
    }

    @Test
    void reportsAFailureOfSystemctlAnExitAndASilentMember() throws IOException {
        assertNotRunning(service("nothing", LONG));
        assertNotRunning(service("enable|is-failed", LONG));
        assertNotRunning(service("enable", Duration.ZERO));
    }

    private static void start(MemberService service, BooleanSupplier answers) throws IOException {
        try (RootCommand prepared = service.prepareStart()) {
            service.start(prepared, Poller.SYSTEM, "member", answers);
        }
    }

    private static void assertNotRunning(MemberService service) {
        assertThatThrownBy(() -> start(service, () -> false))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        failure ->
                                assertThat(failure.failures().get(0).code()).isEqualTo(MessageCode.MEMBER_NOT_RUNNING));
    }

    /** @param succeeding a shell pattern for the subcommands that exit with 0 */
    private MemberService service(String succeeding, Duration limit) throws IOException {
        Path script = Files.writeString(
                directory.resolve("systemctl"),
                "echo \"$*\" >>\"${0%/*}/calls\"\ncase $1 in " + succeeding + ") exit 0 ;; *) exit 1 ;; esac\n");
        return new MemberService("raftkms", List.of("sh", script.toString()), limit);
    }
}
