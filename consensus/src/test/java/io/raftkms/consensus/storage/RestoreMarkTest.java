package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.storage.RestoreMark.Times;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreMarkTest {
    private static final Instant WRITTEN = Instant.parse("2026-01-02T03:04:05.600Z");
    private static final Instant LATER = WRITTEN.plusSeconds(60);
    private static final Times DIRECTORY = new Times(WRITTEN.minusSeconds(60), LATER, LATER);

    @TempDir
    private Path root;

    @Test
    void aRestoreIsRememberedAfterTheNextStartHasReplacedTheRunRecord() throws Exception {
        DataDirectory data = new DataDirectory(root);
        RestoreMark mark = new RestoreMark(data);
        mark.setIfRestored();
        DurableFiles.replace(data.run(), new byte[1]);
        mark.setIfRestored();
        assertThat(mark.isSet()).isFalse();

        Files.write(data.run(), new byte[2]);
        Files.setLastModifiedTime(data.run(), FileTime.from(Instant.now().minus(Duration.ofDays(1))));
        assertThat(mark.isSet()).isTrue();
        mark.setIfRestored();
        DurableFiles.replace(data.run(), new byte[1]);

        assertThat(mark.isSet()).isTrue();
        mark.clear();
        assertThat(mark.isSet()).isFalse();
    }

    @Test
    void aFileThatIsYoungerThanItsContentWasRestored() {
        assertThat(new Times(WRITTEN.plusMillis(1), WRITTEN, LATER).showRestore(DIRECTORY))
                .isTrue();
    }

    @Test
    void aNewOwnerOrModeIsNoRestore() {
        assertThat(new Times(WRITTEN, WRITTEN, LATER).showRestore(DIRECTORY)).isFalse();
    }

    @Test
    void aModificationTimeInWholeSecondsIsComparedInSeconds() {
        Instant second = WRITTEN.minusMillis(600);

        assertThat(new Times(WRITTEN, second, WRITTEN).showRestore(DIRECTORY)).isFalse();
        assertThat(new Times(LATER, second, LATER).showRestore(DIRECTORY)).isTrue();
    }

    @Test
    void withoutCreationTimesALaterChangeOfTheInodeCounts() {
        Times asModified = new Times(LATER, LATER, LATER);
        Times asEpoch = new Times(Instant.EPOCH, LATER, LATER);

        assertThat(new Times(WRITTEN, WRITTEN, LATER).showRestore(asModified)).isTrue();
        assertThat(new Times(Instant.EPOCH, WRITTEN, LATER).showRestore(asEpoch))
                .isTrue();
        assertThat(new Times(WRITTEN, WRITTEN, WRITTEN.plusMillis(30)).showRestore(asModified))
                .isFalse();
    }
}
