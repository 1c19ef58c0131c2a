package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.GroupMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupFileTest {
    @TempDir
    Path raft;

    private RaftFiles files;
    private GroupFile file;

    @BeforeEach
    void make() throws IOException {
        Path current = Files.createDirectories(raft.resolve("current"));
        files = new RaftFiles(current);
        file = new GroupFile(files);
    }

    /** Ratis only logs that its write failed. */
    @Test
    void writesAMembershipThatRatisCouldNotWrite() throws IOException {
        file.require(group(7));
        assertThat(there()).isEqualTo(group(7));

        file.require(group(9));
        assertThat(there()).isEqualTo(group(9));
    }

    /** Ratis only logs that its read failed, and then has the configured members. */
    @Test
    void refusesAStartWithoutTheSavedMembership() throws IOException {
        file.requireLoaded(-1);
        file.require(group(0));

        file.requireLoaded(0);
        assertThatThrownBy(() -> file.requireLoaded(-1)).isInstanceOf(IOException.class);
    }

    @Test
    void replacesAFileWithoutAMembership() throws IOException {
        Files.writeString(file.path(), "zzz");

        file.require(group(7));

        assertThat(there()).isEqualTo(group(7));
    }

    @Test
    void keepsALaterMembership() throws IOException {
        file.require(group(1200));

        file.require(group(1010));

        assertThat(there()).isEqualTo(group(1200));
        assertThat(forced()).isEqualTo(group(1200));
    }

    @Test
    void keepsTheLastDurableFileUnderItsSecondName() throws IOException {
        file.require(group(7));
        Files.delete(file.path());
        Files.write(file.path(), new byte[0]);

        assertThat(forced()).isEqualTo(group(7));

        file.require(group(9));
        assertThat(forced()).isEqualTo(group(9));
        try (var names = Files.list(files.current())) {
            assertThat(names).hasSize(2);
        }
    }

    @Test
    void failsIfTheFileCannotBeWritten() throws IOException {
        Members.delete(raft);

        assertThatThrownBy(() -> file.require(group(7))).isInstanceOf(IOException.class);
    }

    @Test
    void doesNotNeedTheFileWithACompleteLog() throws Exception {
        GroupFile.requireExists(files);
        Files.writeString(raft.resolve("current/log_0-9"), "entries");
        GroupFile.requireExists(files);
    }

    @Test
    void isRequiredWithASnapshot() throws Exception {
        RatisLog.snapshot(files, new LogPosition(1, 10));

        Members.refuses(
                () -> GroupFile.requireExists(files),
                MessageCode.RAFT_GROUP_FILE_DAMAGED,
                files.configurationFile(),
                "is missing",
                "Replace the member");
        file.require(group(3));
        GroupFile.requireExists(files);
    }

    @Test
    void isRequiredWithAnIncompleteLog() throws Exception {
        Files.writeString(raft.resolve("current/log_10-19"), "entries");

        Members.refuses(
                () -> GroupFile.requireExists(files),
                MessageCode.RAFT_GROUP_FILE_DAMAGED,
                files.configurationFile(),
                "is missing");
    }

    /** A failed write of Ratis replaces the good file with an empty or incomplete one. */
    @Nested
    class AnUnfinishedOne {
        /**
         * A log with two elections and therefore two configuration entries: the very first entry, and one after entry
         * 5.
         */
        @TempDir
        private static Path twoGroups;

        private RaftFiles written;

        @BeforeAll
        static void writeALogWithRatis() throws Exception {
            RatisLog.write(twoGroups.resolve("live"), twoGroups.resolve("once"), 5);
            RatisLog.write(twoGroups.resolve("live"), twoGroups.resolve("twice"), 5);
        }

        /** The first membership is durable under the second name. */
        @BeforeEach
        void copyTheLog() throws Exception {
            Members.copy(twoGroups.resolve("twice"), raft.resolve("copy"));
            written = new RaftFiles(raft.resolve("copy").resolve(RatisLog.GROUP + "/current"));
            Files.write(written.configurationFile(), new byte[0]);
            Files.write(written.forcedConfigurationFile(), group(0).toByteArray());
        }

        private boolean isRestoredWithLastApplied(long index) throws Exception {
            GroupFile.restore(written, Optional.of(new LogPosition(1, index)));
            byte[] content = Files.readAllBytes(written.configurationFile());
            assertThat(content).isIn(new byte[0], group(0).toByteArray());
            return content.length > 0;
        }

        @Test
        void isReplacedWithTheLastDurableOne() throws Exception {
            assertThat(isRestoredWithLastApplied(3)).isTrue();
            GroupFile.check(written.configurationFile());
        }

        @Test
        void isReplacedIfTheLogHasALaterMembershipThanTheSnapshot() throws Exception {
            RatisLog.snapshot(written, new LogPosition(1, 3));

            assertThat(isRestoredWithLastApplied(3)).isTrue();
        }

        /** run.json lags behind the member's own snapshots. */
        @Test
        void isReplacedIfTheSnapshotIsLaterThanTheRunRecord() throws Exception {
            RatisLog.snapshot(written, new LogPosition(1, 3));

            assertThat(isRestoredWithLastApplied(2)).isTrue();
        }

        /** The snapshot's membership may be one that is not in this log. */
        @Test
        void getsTheMembershipOfAReceivedSnapshot() throws Exception {
            SnapshotInstallation installation = new SnapshotInstallation(written.current());
            installation.begin(GroupMessages.snapshot(2, 9, 8));
            RatisLog.snapshot(written, new LogPosition(2, 9));

            assertThat(isRestoredWithLastApplied(2)).isTrue();
            installation.restoreMembership();

            assertThat(written.configurationFile())
                    .hasBinaryContent(GroupMessages.groupEntry(8, 0).toByteArray());
        }

        @Test
        void isDeletedIfTheFirstWriteFailed() throws Exception {
            Files.delete(written.forcedConfigurationFile());

            GroupFile.restore(written, Optional.empty());

            assertThat(written.configurationFile()).doesNotExist();
        }

        @Test
        void isRefusedIfThereIsNoDurableOne() throws Exception {
            Files.delete(written.forcedConfigurationFile());

            assertThat(isRestoredWithLastApplied(3)).isFalse();
        }

        @Test
        void isReplacedWhereverTheWriteEnded() throws Exception {
            byte[] next = large().toByteArray();
            for (int length = 0; length < next.length; length++) {
                Files.write(written.configurationFile(), Arrays.copyOf(next, length));

                assertThat(isRestoredWithLastApplied(3)).as("%s bytes", length).isTrue();
            }
        }

        @Test
        void isRefusedIfAnAcknowledgedFileWasCut() throws Exception {
            new GroupFile(written).require(large());
            Files.write(written.configurationFile(), Arrays.copyOf(large().toByteArray(), 20));

            GroupFile.restore(written, Optional.of(new LogPosition(1, 3)));

            assertThatThrownBy(() -> GroupFile.check(written.configurationFile()))
                    .isInstanceOf(MemberFaultException.class);
        }

        @Test
        void otherContentIsLeftAlone() throws Exception {
            byte[] whole = large().toByteArray();
            byte[] changed = whole.clone();
            Arrays.fill(changed, 9, changed.length, (byte) 0);
            byte[] longer = Arrays.copyOf(whole, whole.length + 1);
            for (byte[] content : List.of(whole, changed, longer, new byte[20], new byte[] {'z', 'z', 'z'})) {
                Files.write(written.configurationFile(), content);

                GroupFile.restore(written, Optional.of(new LogPosition(1, 3)));

                assertThat(written.configurationFile()).hasBinaryContent(content);
            }
        }

        /** Its term, index and length need two bytes each. */
        private LogEntryProto large() {
            return group(300).toBuilder()
                    .setTerm(200)
                    .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                            .addPeers(RaftPeerProto.newBuilder().setAddress("a".repeat(130))))
                    .build();
        }
    }

    private LogEntryProto forced() throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(files.forcedConfigurationFile()));
    }

    private LogEntryProto there() throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(file.path()));
    }

    private static LogEntryProto group(long index) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                .build();
    }
}
