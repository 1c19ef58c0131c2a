package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.homes.SingleMemberHome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class SpaceWaitTest {
    private final Configuration configuration;
    private final Path data;

    SpaceWaitTest(@TempDir Path home) throws IOException {
        Path file = Files.writeString(home.resolve("raftkms.toml"), "[http]\nlisten = \"127.0.0.1:0\"\n");
        new SingleMemberHome(Clock.systemUTC(), new SecureRandom())
                .addMembership(home, "single-test", new MemberId("a", "0000000000000001"));
        configuration = ((ConfigurationReading.Valid) ConfigurationFile.read(file)).configuration();
        data = configuration.dataDirectory();
    }

    @Test
    void aStartOnAFullDiskNamesTheDiskUntilThereIsSpace() throws Exception {
        List<MessageCode> answers = new ArrayList<>();
        fillForOneCheck();

        SpaceWait.await(configuration, () -> {
            try (AdminClient command = new AdminClient(configuration.admin().socket())) {
                command.get("/api/status", ClusterReport.class);
            } catch (CommandException refused) {
                answers.add(refused.failures().get(0).code());
            }
            if (answers.size() == 1) {
                fillForOneCheck();
            }
        });

        assertThat(answers).containsExactly(MessageCode.DISK_FULL, MessageCode.DISK_FULL);
        assertThat(data.toFile().list()).containsExactlyInAnyOrder("identity.json", "lock");
        new DataDirectory(data).lock().close();
    }

    @Test
    void anotherFailureOfTheDiskIsNotWaitedFor() throws IOException {
        Files.createDirectories(data.resolve(".probe-0/in-the-way"));

        assertThatThrownBy(() -> SpaceWait.await(configuration, () -> {
                    throw new AssertionError("the start waits");
                }))
                .isInstanceOfSatisfying(
                        MemberFaultException.class,
                        refused -> assertThat(refused.fault()).isEqualTo(MessageCode.DISK_WRITE_FAILED));
    }

    /** Writing to this device fails like a full disk. The check deletes the link. */
    private void fillForOneCheck() {
        try {
            Files.createSymbolicLink(data.resolve(".probe-0"), Path.of("/dev/full"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
