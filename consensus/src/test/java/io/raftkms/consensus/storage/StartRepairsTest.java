package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.GroupMessages;
import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The start repairs what an interrupted change has left, and still refuses lost data. Entry 150 was applied. */
@NullMarked
class StartRepairsTest {
    private static final int LAST = 300;
    private static final String HEAD = "#\n#Thu Jan 01 00:00:00 UTC 2026\n";

    private static Path written = Path.of("");

    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private DataDirectory directory;
    private RaftFiles files;
    private LogDirectory log;
    private List<RaftFiles.Segment> segments;

    @BeforeAll
    static void writeALogWithRatis(@TempDir Path temporary) throws Exception {
        written = temporary.resolve("killed");
        RatisLog.write(temporary.resolve("live"), written, LAST);
    }

    @BeforeEach
    void runOnce(@TempDir Path home) throws Exception {
        directory = Members.initialised(home);
        files = new RaftFiles(directory.raft().resolve(RatisLog.GROUP + "/current"));
        open(directory).close();
        Members.copy(written, directory.raft());
        MemberStore store = open(directory);
        store.runRecord().applied(new LogPosition(1, 150));
        store.close();
        log = store.logDirectory();
        segments = files.segments();
    }

    @AfterEach
    void stop() {
        scheduler.shutdownNow();
    }

    @Test
    void keepsTheLastOfTwoVotesInOneFile() throws Exception {
        for (String format :
                List.of("term=%d\nvotedFor=%s\\#0011223344556677\n", "votedFor=%2$s\\#0011223344556677\nterm=%1$d\n")) {
            for (int longer : List.of(2, 5, 12, 17, 18, 19, 30)) {
                String first = HEAD + format.formatted(2, "b".repeat(1 + longer));
                String last = HEAD + format.formatted(3, "c");
                Files.writeString(files.voteFile(), last + first.substring(last.length()));

                assertThat(start().voteTerm()).isEqualTo(3);
                assertThat(VoteFile.decode(Files.readAllBytes(files.voteFile())))
                        .isEqualTo(new VoteFile(3, "c#0011223344556677"));
            }
        }
    }

    @Test
    void refusesAnOverlaidVoteThatIsOlderThanTheLog() throws Exception {
        Files.writeString(files.voteFile(), HEAD + "term=0\nvotedFor=\n6677\n");

        Members.refuses(this::start, MessageCode.VOTE_FILE_OLD, files.voteFile());
    }

    @Test
    void refusesOtherTextAfterAVote() throws Exception {
        Files.writeString(files.voteFile(), HEAD + "term=3\nvotedFor=\ngarbage\n");

        Members.refuses(this::start, MessageCode.VOTE_FILE_DAMAGED, files.voteFile());
    }

    @Test
    void movesTheSnapshotDirectoryBack() throws Exception {
        Path snapshot = snapshotBefore(1, 0);
        Files.delete(segments.get(0).file());
        Path older = Files.createDirectory(files.groupDirectory().resolve("sm.tmp20250101-000000_000"));
        Files.move(files.snapshotDirectory(), files.groupDirectory().resolve("sm.tmp20260101-000000_000"));

        assertThat(start().highestIndex()).isEqualTo(LAST);
        assertThat(snapshot).exists();
        assertThat(older).doesNotExist();
    }

    @Test
    void refusesAMovedSnapshotThatDoesNotReachTheLog() throws Exception {
        snapshotBefore(1, 1);
        Files.delete(segments.get(0).file());
        Files.move(files.snapshotDirectory(), files.groupDirectory().resolve("sm.tmp20260101-000000_000"));

        Members.refuses(
                this::start, MessageCode.RAFT_LOG_DAMAGED, segments.get(1).file());
    }

    @Test
    void usesTheReceivedSnapshotIfTheOldDirectoryWasDeleted() throws Exception {
        Files.delete(segments.get(0).file());
        new SnapshotInstallation(files.current()).begin(GroupMessages.snapshot(1, 500, 400));
        RatisLog.snapshot(files, new LogPosition(1, 500));
        Files.move(
                files.snapshotDirectory(),
                Files.createDirectory(files.groupDirectory().resolve("tmp")).resolve("snapshot-1"));

        assertThat(start().highestIndex()).isEqualTo(500);
        assertThat(files.segments()).isEmpty();
        assertThat(files.configurationFile())
                .hasBinaryContent(GroupMessages.groupEntry(400, 0).toByteArray());
    }

    @Test
    void deletesAnEmptyChecksumFileAndStillChecksTheSnapshot() throws Exception {
        Path snapshot = snapshotBefore(1, 0);
        Path md5 = Files.writeString(Path.of(snapshot + ".md5"), "");

        assertThat(start().snapshot()).isPresent();
        assertThat(md5).doesNotExist();

        Members.flip(snapshot, Files.size(snapshot) - 1);
        Members.refuses(this::start, MessageCode.SNAPSHOT_DAMAGED, snapshot);
    }

    @Test
    void deletesTheSegmentsBeforeAGapThatTheSnapshotCovers() throws Exception {
        snapshotBefore(2, 0);
        Files.delete(segments.get(1).file());

        assertThat(start().highestIndex()).isEqualTo(LAST);
        assertThat(files.segments()).isEqualTo(segments.subList(2, segments.size()));
    }

    @Test
    void deletesAnOpenSegmentFromBeforeTheSnapshot() throws Exception {
        snapshotBefore(1, 0);
        Files.move(segments.get(0).file(), files.current().resolve("log_inprogress_0"));

        assertThat(start().highestIndex()).isEqualTo(LAST);
        assertThat(files.segments()).isEqualTo(segments.subList(1, segments.size()));
    }

    @Test
    void refusesAGapThatEndsAfterTheSnapshotAndDeletesNothing() throws Exception {
        snapshotBefore(2, 1);
        Files.delete(segments.get(1).file());

        Members.refuses(
                this::start, MessageCode.RAFT_LOG_DAMAGED, segments.get(2).file());
        assertThat(segments.get(0).file()).exists();
    }

    @Test
    void undoesHalfARoll() throws Exception {
        Files.writeString(files.current().resolve("log_inprogress_" + (LAST + 1)), "RaftLog1\0\0\0\0");

        assertThat(start().highestIndex()).isEqualTo(LAST);
        assertThat(files.segments()).isEqualTo(segments);
    }

    @Test
    void refusesHalfARollAfterLostEntries() throws Exception {
        Path next = Files.writeString(files.current().resolve("log_inprogress_" + (LAST + 2)), "RaftLog1");

        Members.refuses(this::start, MessageCode.RAFT_LOG_DAMAGED, next);
    }

    @Test
    void savesTheFirstMembershipOfASnapshotThatTheLogReaches() throws Exception {
        Files.delete(files.configurationFile());
        new SnapshotInstallation(files.current()).begin(GroupMessages.snapshot(1, 200, 180));
        RatisLog.snapshot(files, new LogPosition(1, 200));

        assertThat(start().highestIndex()).isEqualTo(LAST);
        assertThat(files.configurationFile())
                .hasBinaryContent(GroupMessages.groupEntry(180, 0).toByteArray());
    }

    @Test
    void finishesATruncationOnce() throws Exception {
        log.beginTruncation(160);

        assertThat(start().highestIndex()).isEqualTo(159);
        assertThat(files.current().resolve("log-truncation")).doesNotExist();
    }

    @Test
    void ignoresTheTruncationOfAnEarlierStart() throws Exception {
        start();
        log.beginTruncation(160);

        assertThat(start().highestIndex()).isEqualTo(LAST);
    }

    @Test
    void ignoresADamagedRecordOfATruncation() throws Exception {
        log.beginTruncation(160);
        Path record = files.current().resolve("log-truncation");
        Files.writeString(record, Files.readString(record).replace(" 160 ", " 161 "));

        assertThat(start().highestIndex()).isEqualTo(LAST);
    }

    /** Writes a snapshot that ends this many entries before the given segment begins. */
    private Path snapshotBefore(int segment, int missing) throws Exception {
        return RatisLog.snapshot(files, new LogPosition(1, segments.get(segment).start() - 1 - missing));
    }

    private LogScan start() throws Exception {
        try (MemberStore store = open(directory)) {
            return store.raftData();
        }
    }

    private MemberStore open(DataDirectory data) throws MemberFaultException {
        return new StartChecks(
                        data,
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
