package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.GroupMessages;
import io.raftkms.consensus.storage.Watermark.MarkChange;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unless a test writes another log, entry 1 crosses from the first sector into the second. */
@NullMarked
@Tag("slow")
class TornTailTest {
    private static final int SECTOR = 512;
    private static final int FILE_BYTES = 8 * SECTOR;

    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    /** The offset after each record. */
    private final List<Integer> ends = new ArrayList<>();

    private DataDirectory directory;
    private RaftFiles files;
    private Path segment;
    private byte[] intact;

    @BeforeEach
    void writeALog(@TempDir Path home) throws Exception {
        directory = Members.initialised(home);
        open().close();
        files = new RaftFiles(Files.createDirectories(directory.raft().resolve(RatisLog.GROUP + "/current")));
        Files.writeString(files.voteFile(), "term=1\nvotedFor=\n");
        segment = files.current().resolve("log_inprogress_0");
        write("a".repeat(300), "b".repeat(300), "c".repeat(50), "d".repeat(500));
    }

    @AfterEach
    void stop() {
        scheduler.shutdownNow();
    }

    /** The first record grows, so that a sector ends at every byte of the batch's first record. */
    @Test
    void keepsExactlyTheRecordsBeforeTheFirstMissingSectorOfABatch() throws Exception {
        for (int first = 330; first < 500; first++) {
            write("a".repeat(first), "b".repeat(130), "c".repeat(20) + "\0".repeat(32) + "c".repeat(700), "d");
            for (int missing = 1; missing < 8; missing++) {
                byte[] torn = intact.clone();
                for (int at = ends.get(0); at < 3 * SECTOR; at++) {
                    if (((missing >> (at / SECTOR)) & 1) == 1) {
                        torn[at] = 0;
                    }
                }
                Files.write(segment, torn);
                int lost = Arrays.mismatch(intact, torn);

                assertThat(scan().highestIndex() + 1)
                        .as("first record of %d bytes, mask of missing sectors %d", first, missing)
                        .isEqualTo(ends.stream()
                                .filter(end -> lost < 0 || end <= lost)
                                .count());
            }
        }
    }

    @Test
    void acceptsATornFirstRecordButNoMissingHeader() throws Exception {
        zero(8, SECTOR);
        assertThat(scan().torn().orElseThrow().index()).isZero();

        zero(0, 8);
        assertRefused(this::open);
    }

    @Test
    void acceptsAFileThatEndsWithinARecordOnlyAtTheEndOfASector() throws Exception {
        Members.truncate(segment, SECTOR);
        assertThat(scan().highestIndex()).isZero();

        Members.truncate(segment, SECTOR - 1);
        assertRefused(this::open);
    }

    @Test
    void refusesZerosThatDoNotFillASector() throws Exception {
        for (int[] range :
                new int[][] {{SECTOR + 1, 2 * SECTOR}, {SECTOR, 2 * SECTOR - 1}, {2 * SECTOR + 1, FILE_BYTES}}) {
            Files.write(segment, intact);
            zero(range[0], range[1]);
            assertRefused(this::scan);
        }
    }

    @Test
    void refusesEveryFlippedBitAlsoInALength() throws Exception {
        write("a".repeat(130), "\0".repeat(40), "c");
        for (int bit = 0; bit < 8 * ends.get(2); bit++) {
            byte[] flipped = intact.clone();
            flipped[bit / 8] ^= (byte) (1 << (bit % 8));
            Files.write(segment, flipped);
            assertRefused(this::scan);
        }
    }

    @Test
    void refusesADamagedRecordWhoseChecksumEndsWithAZeroInTheNextSector() throws Exception {
        int attempt = 1000;
        do {
            write("a".repeat(487) + attempt++);
            assertThat(ends).containsExactly(SECTOR + 1);
        } while (intact[SECTOR] != 0);
        Members.flip(segment, 100);

        assertRefused(this::scan);
    }

    @Test
    void keepsARecordWhoseContentIsZeros() throws Exception {
        write("a", "\0".repeat(3 * SECTOR), "c");

        assertThat(scan().torn()).isEmpty();
        assertThat(scan().highestIndex()).isEqualTo(2);
    }

    @Test
    void refusesDamageBeforeATornRecord() throws Exception {
        zero(SECTOR, 2 * SECTOR);
        Members.flip(segment, 100);

        assertRefused(this::open);
    }

    @Test
    void refusesAHoleInAnySegmentButTheLastOpenOne() throws Exception {
        zero(SECTOR, 2 * SECTOR);
        Path next = Files.writeString(files.current().resolve("log_inprogress_1"), "RaftLog1");
        Members.refuses(this::scan, MessageCode.RAFT_LOG_DAMAGED, segment);

        Files.delete(next);
        segment = Files.move(segment, files.current().resolve("log_0-3"));
        assertRefused(this::open);
    }

    @ParameterizedTest
    @ValueSource(strings = {"run.json", "watermark", "snapshot"})
    void refusesToDropAnAppliedEntry(String evidence) throws Exception {
        LogPosition applied = new LogPosition(1, 1);
        try (MemberStore store = open()) {
            switch (evidence) {
                case "run.json" -> store.runRecord().applied(applied);
                case "watermark" ->
                    store.watermark()
                            .advance(
                                    Members.key(1),
                                    new MarkChange(MarkChangeKind.SET, Members.prevote(10), Optional.empty(), applied));
                default -> RatisLog.snapshot(files, applied);
            }
        }
        zero(SECTOR, FILE_BYTES);

        assertRefused(this::open);
        Members.refuses(this::open, MessageCode.RAFT_LOG_TORN, segment, evidence);
    }

    @Test
    void acceptsAMembershipThatIsAheadOfTheLogOnlyIfASnapshotBroughtIt() throws Exception {
        Files.write(files.configurationFile(), GroupMessages.groupEntry(3, 0).toByteArray());
        zero(SECTOR, 2 * SECTOR);
        assertThatExceptionOfType(MemberFaultException.class)
                .isThrownBy(this::scan)
                .withMessageContaining(files.configurationFile().toString());

        new SnapshotInstallation(files.current())
                .begin(InstallSnapshotRequestProto.newBuilder()
                        .setLastRaftConfigurationLogEntryProto(GroupMessages.groupEntry(3, 0))
                        .build());

        assertThat(scan().highestIndex()).isZero();
    }

    @Test
    void savesWhatItDropsAndRepeatsAFailedRepair() throws Exception {
        byte[] torn = zero(SECTOR, 2 * SECTOR);
        try (MemberStore store = open()) {
            store.runRecord().applied(new LogPosition(1, 0));
            Members.blockReplacing(segment);
            assertThatExceptionOfType(MemberFaultException.class).isThrownBy(store::dropTornTail);
        }
        assertThat(segment).hasBinaryContent(torn);
        Members.delete(files.current().resolve(".new-log_inprogress_0"));

        try (MemberStore store = open()) {
            store.dropTornTail();
        }

        assertThat(segment).hasBinaryContent(Arrays.copyOf(intact, ends.get(0)));
        assertThat(files.current().resolve("torn-entry-1-start-3"))
                .hasBinaryContent(Arrays.copyOfRange(torn, ends.get(0), ends.get(3)));
        assertThat(scan().torn()).isEmpty();
    }

    @Test
    void anInspectionReportsTheTailWithoutAdvisingAReplacement() throws Exception {
        byte[] torn = zero(SECTOR, 2 * SECTOR);

        LogInspection found = LogInspection.of(directory.root(), entry -> {});

        assertThat(found.segments().get(0).entries()).isOne();
        assertThat(found.damages())
                .singleElement()
                .asString()
                .contains("next start")
                .doesNotContain("Replace");
        assertThat(segment).hasBinaryContent(torn);
    }

    private void assertRefused(ThrowingCallable start) throws Exception {
        byte[] before = Files.readAllBytes(segment);
        assertThatExceptionOfType(MemberFaultException.class)
                .isThrownBy(start)
                .extracting(MemberFaultException::fault)
                .isIn(MessageCode.RAFT_LOG_DAMAGED, MessageCode.RAFT_LOG_TORN);
        assertThat(Files.readAllBytes(segment)).isEqualTo(before);
    }

    private void write(String... commands) throws Exception {
        ends.clear();
        int end = 8;
        try (SegmentedRaftLogOutputStream out = new SegmentedRaftLogOutputStream(
                segment.toFile(), false, FILE_BYTES, FILE_BYTES, ByteBuffer.allocate(FILE_BYTES))) {
            for (String command : commands) {
                LogEntryProto entry = LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setIndex(ends.size())
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8(command)))
                        .build();
                out.write(entry);
                end += CodedOutputStream.computeMessageSizeNoTag(entry) + Integer.BYTES;
                ends.add(end);
            }
        }
        intact = Arrays.copyOf(Files.readAllBytes(segment), FILE_BYTES);
        Files.write(segment, intact);
    }

    private byte[] zero(int from, int to) throws Exception {
        byte[] bytes = Files.readAllBytes(segment);
        Arrays.fill(bytes, from, to, (byte) 0);
        Files.write(segment, bytes);
        return bytes;
    }

    private LogScan scan() throws MemberFaultException {
        return LogScan.of(files, RatisLog.MAX_RECORD_BYTES, List.of());
    }

    private MemberStore open() throws MemberFaultException {
        return new StartChecks(
                        directory,
                        Members.CLUSTER,
                        Members.A,
                        RatisLog.GROUP.toString(),
                        RatisLog.MAX_RECORD_BYTES,
                        new SecureRandom(),
                        scheduler,
                        new RecordedFailStop())
                .run();
    }
}
