package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.GroupFile;
import io.raftkms.consensus.storage.SnapshotInstallation;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupRecordTest {
    private static final RaftConfigurationProto GROUP = RaftConfigurationProto.getDefaultInstance();

    @TempDir
    Path directory;

    private final List<MessageCode> halts = new ArrayList<>();

    @Test
    void keepsAMembershipThatRatisCouldNotWrite() {
        record(directory).written(2, 7, GROUP);

        assertThat(directory.resolve("raft-meta.conf")).exists();
        assertThat(halts).isEmpty();
    }

    @Test
    void endsTheProcessIfTheMembershipCannotBeKept() {
        Path gone = directory.resolve("gone");

        assertThatThrownBy(() -> record(gone).written(2, 7, GROUP))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining(
                        "The membership from log entry 7 could not be written to " + gone.resolve("raft-meta.conf"));

        assertThat(halts).containsExactly(MessageCode.DISK_WRITE_FAILED);
        assertThat(Files.exists(gone)).isFalse();
    }

    @Test
    void endsTheProcessIfAnArrivingSnapshotCannotBeRecorded() {
        GroupRecord unwritable = record(directory.resolve("gone"));

        assertThatThrownBy(() -> unwritable.arriving(GroupMessages.snapshot(5, 500, 500)))
                .isInstanceOf(UncheckedIOException.class);

        assertThat(halts).containsExactly(MessageCode.DISK_WRITE_FAILED);
    }

    private GroupRecord record(Path current) {
        return new GroupRecord(
                GroupFile.in(current),
                new SnapshotInstallation(current),
                new KnownGroups(),
                (fault, detail, cause) -> halts.add(fault));
    }
}
