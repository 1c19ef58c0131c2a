package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ratis.GroupMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The member has the membership of entry 3. A snapshot up to entry 500 brings the membership of entry 400. */
class SnapshotInstallationTest {
    private static final LogPosition SNAPSHOT = new LogPosition(2, 500);

    private RaftFiles files;
    private Path segment;
    private SnapshotInstallation installation;

    @BeforeEach
    void receive(@TempDir Path raft) throws IOException {
        files = new RaftFiles(Files.createDirectories(raft.resolve("current")));
        segment = Files.writeString(files.current().resolve("log_inprogress_0"), "entries");
        new GroupFile(files).require(group(3));
        installation = new SnapshotInstallation(files.current());
        installation.begin(GroupMessages.snapshot(SNAPSHOT.term(), SNAPSHOT.index(), 400));
    }

    @Test
    void savesTheMembershipAndDropsTheOldLog() throws IOException {
        Files.move(segment, files.current().resolve("log_0-5"));
        Files.writeString(files.current().resolve("log_inprogress_6"), "entries");

        start(SNAPSHOT, Optional.of(10L));

        assertThat(files.configurationFile()).hasBinaryContent(group(400).toByteArray());
        assertThat(files.segments()).isEmpty();
    }

    @Test
    void replacesAnUncommittedMembershipWithAHigherIndex() throws IOException {
        new GroupFile(files).require(group(450));

        start(SNAPSHOT, Optional.of(10L));

        assertThat(files.configurationFile()).hasBinaryContent(group(400).toByteArray());
        assertThat(files.forcedConfigurationFile()).hasBinaryContent(group(400).toByteArray());
    }

    @Test
    void savesTheMembershipIfRatisHasDroppedTheLog() throws IOException {
        Files.delete(segment);

        start(SNAPSHOT, Optional.empty());

        assertThat(files.configurationFile()).hasBinaryContent(group(400).toByteArray());
    }

    @Test
    void keepsALogThatReachesTheSnapshot() throws IOException {
        start(SNAPSHOT, Optional.of(SNAPSHOT.index()));

        assertUnchanged();
    }

    @Test
    void ignoresTheRecordOfAnotherSnapshot() throws IOException {
        start(new LogPosition(2, 450), Optional.of(10L));

        assertUnchanged();
    }

    @Test
    void keepsTheOldLogIfTheMembershipIsUnknown() throws IOException {
        Files.writeString(installation.path(), "zzz");
        start(SNAPSHOT, Optional.of(10L));
        Files.delete(installation.path());
        start(SNAPSHOT, Optional.of(10L));

        assertUnchanged();
    }

    private void start(LogPosition snapshot, Optional<Long> logEnd) throws IOException {
        installation.finish(new LogScan(
                logEnd.map(index -> new LogPosition(1, index)),
                Optional.of(snapshot),
                2,
                Map.of(),
                Map.of(),
                Optional.empty()));
    }

    private void assertUnchanged() {
        assertThat(files.configurationFile()).hasBinaryContent(group(3).toByteArray());
        assertThat(segment).exists();
    }

    private static LogEntryProto group(long index) {
        return GroupMessages.groupEntry(index, 0);
    }
}
