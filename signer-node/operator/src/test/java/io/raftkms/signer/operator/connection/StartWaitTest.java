package io.raftkms.signer.operator.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.home.HomeProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({
        "start, raftkms start",
        "start, raftkms -v start -c raftkms.toml",
        "start, io.raftkms.signer.Main start --config=raftkms.toml",
        "relay, raftkms relay",
        "relay, raftkms relay -c ."
    })
    void waitsUntilTheProcessAnswers(String command, String line) throws IOException {
        assertThat(beside(command, line).call(() -> answerAt(4))).isEqualTo(4);
        assertThat(err.toString()).hasLineCount(1).contains("process " + process.pid());
    }

    @ParameterizedTest
    @CsvSource({
        "start, systemctl start",
        "start, raftkms start -c other.toml",
        "start, raftkms relay",
        "relay, raftkms relay init",
        "relay, raftkms cluster relay"
    })
    void doesNotWaitForAnotherProcess(String command, String line) throws IOException {
        StartWait wait = beside(command, line);

        assertThatThrownBy(() -> wait.call(() -> answerAt(2))).isSameAs(silent);
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void givesUpAtTheLimit() throws IOException {
        StartWait wait = beside("start", "raftkms start");

        assertThatThrownBy(() -> wait.call(() -> answerAt(Integer.MAX_VALUE))).isSameAs(silent);
        assertThat(nanos).isEqualTo(StartWait.LIMIT.toNanos());
    }

    @Test
    void givesUpWhenTheProcessExits() throws IOException {
        StartWait wait = beside("start", "raftkms start");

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
        StartWait wait = beside("start", "raftkms start");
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

    /** Starts a shell whose command line ends with these words. */
    private StartWait beside(String command, String line) throws IOException {
        Path file = Files.createFile(home.resolve(command.equals("start") ? "raftkms.toml" : "relay.toml"));
        List<String> words = new ArrayList<>(List.of("sh", "-c", "echo; read line"));
        words.addAll(List.of(line.split(" ", -1)));
        process = new ProcessBuilder(words).directory(home.toFile()).start();
        assertThat(process.getInputStream().read()).isPositive();
        return new StartWait(
                new HomeProcess(command, file),
                home.resolve("admin.sock"),
                new Poller(() -> nanos, time -> nanos += time.toNanos()),
                new PrintWriter(err));
    }
}
