package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataSpace.FreeSpace;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataSpaceTest {
    @TempDir
    Path directory;

    @Test
    void reportsTheFreeSpaceAndLeavesNoFiles() throws Exception {
        FreeSpace free = space().read();

        assertThat(free.bytes()).isPositive();
        assertThat(free.roomForFiles()).isTrue();
        assertThat(directory).isEmptyDirectory();
    }

    /** Writing to this device fails with the same error as a full disk, for every user. */
    @Test
    void aFullDiskIsReportedAsLackOfSpace() throws Exception {
        Files.createSymbolicLink(directory.resolve(".probe-0"), Path.of("/dev/full"));

        assertThat(space().read().roomForFiles()).isFalse();
        assertThat(directory).as("the probe tidies up").isEmptyDirectory();
    }

    @Test
    void directoryThatCannotBeWrittenIsAFault() throws Exception {
        Files.createDirectories(directory.resolve(".probe-3/in-the-way"));

        assertThatThrownBy(() -> space().read())
                .isInstanceOfSatisfying(
                        MemberFaultException.class,
                        fault -> assertThat(fault.fault()).isEqualTo(MessageCode.DISK_WRITE_FAILED))
                .hasMessageContaining(".probe-3");
    }

    @Test
    void missingDirectoryIsAFault() {
        assertThatThrownBy(() -> new DataSpace(new DataDirectory(directory.resolve("none"))).read())
                .isInstanceOfSatisfying(
                        MemberFaultException.class,
                        fault -> assertThat(fault.fault()).isEqualTo(MessageCode.DATA_DIRECTORY_GONE))
                .hasMessageContaining("does not exist");
    }

    @Test
    void distinguishesLackOfDescriptorsFromAFailedWrite() {
        IOException openFailed = new FileNotFoundException("/data/run.json (Too many open files)");

        assertThat(DiskFault.kind(openFailed)).isEqualTo(MessageCode.FILE_LIMIT);
        assertThat(DiskFault.kind(new IllegalStateException("log", new IllegalStateException(openFailed))))
                .isEqualTo(MessageCode.FILE_LIMIT);
        assertThat(DiskFault.kind(new FileSystemException("/data", null, "Input/output error")))
                .isEqualTo(MessageCode.DISK_WRITE_FAILED);
        assertThat(DiskFault.kind(new IOException((String) null))).isEqualTo(MessageCode.DISK_WRITE_FAILED);
    }

    @ParameterizedTest
    @CsvSource({
        "No space left on device, 33",
        "Disk quota exceeded, 33",
        "Input/output error, 23",
        "Read-only file system, 23",
        "sync failed, 23"
    })
    void onlyAFullDiskAllowsARestart(String error, int exitCode) {
        Throwable wrapped = new IllegalStateException("log", new FileSystemException("/data", null, error));

        assertThat(DiskFault.kind(wrapped).exitCode().code()).isEqualTo(exitCode);
    }

    @Test
    void anInterruptDoesNotFailAnFsync() throws Exception {
        Thread.currentThread().interrupt();
        try {
            assertThat(space().read().roomForFiles()).isTrue();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    private DataSpace space() {
        return new DataSpace(new DataDirectory(directory));
    }
}
