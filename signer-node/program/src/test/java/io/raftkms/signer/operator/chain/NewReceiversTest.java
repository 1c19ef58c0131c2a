package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.program.AdminAnswers;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewReceiversTest {
    @Test
    void givesUpOnAMemberThatIsNoVoterAfterThirtySeconds(@TempDir Path home) throws IOException {
        Configuration file = ((ConfigurationReading.Valid) ConfigurationFile.parse("", home.resolve("raftkms.toml")))
                .configuration();
        Files.createDirectories(file.admin().socket().getParent());
        KeyHoldersReport nobody = new KeyHoldersReport("a", List.of(), List.of(), List.of(), List.of());
        AtomicLong now = new AtomicLong();
        Poller poller = new Poller(
                now::get, time -> now.addAndGet(Duration.ofSeconds(10).toNanos()));
        PrintWriter err = new PrintWriter(Writer.nullWriter());

        AdminAnswers member = new AdminAnswers(file.admin().socket(), Map.of("/v1/keys/holders", nobody));
        try (member;
                MemberConnection connection = new MemberConnection(file, poller, err)) {
            assertThatThrownBy(() -> new NewReceivers(connection, err, List.of()).confirmVoter("d"))
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            failed ->
                                    assertThat(failed.failures().get(0).code()).isEqualTo(MessageCode.KEY_NOT_STORED));
        }

        assertThat(Duration.ofNanos(now.get())).hasSeconds(30);
    }
}
