package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupLockTest {
    @TempDir
    private Path directory;

    @Test
    void refusesASecondRunUntilTheFirstHasFinished() {
        Path backup = directory.resolve("next.json");
        BackupLock first = BackupLock.acquire(backup);

        assertThatThrownBy(() -> BackupLock.acquire(backup))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused ->
                                assertThat(refused.failures().get(0).code()).isEqualTo(MessageCode.ROTATION_REFUSED));
        BackupLock.acquire(directory.resolve("other.json")).close();

        first.close();
        BackupLock.acquire(backup).close();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void takesOverTheFileOfAKilledRun() throws IOException {
        Files.createFile(directory.resolve(".next.json.lock"));

        BackupLock.acquire(directory.resolve("next.json")).close();

        assertThat(directory).isEmptyDirectory();
    }
}
