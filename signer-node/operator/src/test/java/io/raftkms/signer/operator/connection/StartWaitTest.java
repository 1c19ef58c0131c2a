package io.raftkms.signer.operator.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.ProcessFile;
import io.raftkms.signer.admin.calls.Poller;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartWaitTest {

    @TempDir
    private Path home;

    private final StringWriter err = new StringWriter();
    private final CommandException silent = new CommandException(MessageCode.MEMBER_NOT_RUNNING, "silent");
    private Process process;
    private long nanos;
    private int calls;

    @AfterEach
    void endTheProcess() {
        process.destroyForcibly().onExit().join();
    }

    @Test
    void waitsUntilTheProcessAnswers() throws IOException {
        assertThat(beside("raftkms").call(() -> answerAt(4))).isEqualTo(4);

        assertThat(err.toString()).hasLineCount(1).contains("process " + process.pid());
    }

    @Test
    void doesNotWaitForAnotherProgramWithThatId() throws IOException {
        assertDoesNotWait(beside("systemctl"));
    }

    @Test
    void doesNotWaitForALaterProcessWithThatId() throws IOException {
        StartWait wait = beside("raftkms");
        Instant started = process.info().startInstant().orElseThrow();
        Files.setLastModifiedTime(wait.file().path(), FileTime.from(started.minusSeconds(10)));

        assertDoesNotWait(wait);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "process", "process 0", "process 99999999999999999999", "\0\0\0"})
    void doesNotWaitWithoutAnId(String content) throws IOException {
        StartWait wait = beside("raftkms");
        Files.writeString(wait.file().path(), content);

        assertDoesNotWait(wait);
    }

    private void assertDoesNotWait(StartWait wait) {
        assertThatThrownBy(() -> wait.call(() -> answerAt(2))).isSameAs(silent);
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void givesUpAtTheLimit() throws IOException {
        StartWait wait = beside("raftkms");

        assertThatThrownBy(() -> wait.call(() -> answerAt(Integer.MAX_VALUE))).isSameAs(silent);
        assertThat(nanos).isEqualTo(StartWait.LIMIT.toNanos());
    }

    @Test
    void givesUpWhenTheProcessExits() throws IOException {
        StartWait wait = beside("raftkms");

        assertThatThrownBy(() -> wait.call(() -> {
                    if (calls == 2) {
                        endTheProcess();
                    }
                    return answerAt(4);
                }))
                .isSameAs(silent);
        assertThat(calls).isEqualTo(3);
    }

    @Test
    void repeatsNoCallThatMayHaveHadAnEffect() throws IOException {
        StartWait wait = beside("raftkms");
        CommandException unknown = new CommandException(MessageCode.OUTCOME_UNKNOWN, "closed");

        assertThatThrownBy(() -> wait.call(() -> {
                    answerAt(2);
                    throw unknown;
                }))
                .isSameAs(unknown);
        assertThat(calls).isEqualTo(2);
    }

    private int answerAt(int call) {
        if (++calls < call) {
            throw silent;
        }
        return calls;
    }

    /** Starts a shell with this name, and writes its id. */
    private StartWait beside(String program) throws IOException {
        process = new ProcessBuilder("sh", "-c", "echo; read line", program).start();
        assertThat(process.getInputStream().read()).isPositive();
        Path file = Files.writeString(home.resolve("lock"), "process " + process.pid() + "\n");
        return new StartWait(
                "member",
                new ProcessFile(file),
                home.resolve("admin.sock"),
                new Poller(() -> nanos, time -> nanos += time.toNanos()),
                new PrintWriter(err));
    }
}
