package io.raftkms.signer.daemon.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.ProblemCode;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.AuditSettings;
import io.raftkms.signer.daemon.audit.AuditLog.AuditOwner;
import io.raftkms.signer.home.audit.AuditAnchor;
import io.raftkms.signer.home.audit.AuditHead;
import io.raftkms.signer.home.audit.AuditLine;
import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import io.raftkms.signer.home.audit.AuditReader;
import io.raftkms.signer.home.audit.AuditVerification;
import io.raftkms.signer.home.audit.AuditVerification.AuditVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators and logrotate do to the files of an audit log, and how the member notices it. */
@NullMarked
@Tag("slow")
class AuditLossTest {
    private static final AuditOwner OWNER = new AuditOwner("cluster-1", "a#0a0a0a0a0a0a0a0a", "test");

    @TempDir
    private Path data;

    private Instant now = Instant.parse("2026-11-22T12:00:00Z");
    private long index;
    private int maxFiles = 100;

    enum Removal {
        DELETE,
        DELETE_ALL,
        DELETE_DIRECTORY,
        RENAME,
        RENAME_AND_CREATE,
        TRUNCATE,
        CUT_LAST_LINE,
        DELETE_OLDEST,
        DELETE_MIDDLE
    }

    @ParameterizedTest
    @EnumSource
    void removalWhileRunningIsRecordedAndNoNewLineIsLost(Removal removal) throws Exception {
        run(12);
        try (AuditWriter writer = open()) {
            writer.append("forwarded", AuditEvents.fields().put("command", "before"));
            remove(removal);
            writer.force();
            writer.checkOlderFiles();
            writer.append("forwarded", AuditEvents.fields().put("command", "after"));
        }

        assertThat(values("command")).containsExactly("before", "after");
        assertThat(values("head")).hasSize(1);
        assertThat(verify().intact()).isFalse();
        run(0);
        assertThat(values("head")).as("a restart does not record it again").hasSize(1);
        assertThat(verify().intact()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void removalWhileStoppedIsRecordedWithTheOldHeadAndWarnsForAnHour(Removal removal) throws Exception {
        AuditHead old = run(12).head();
        remove(removal);

        assertThat(warning(run(0))).contains(ProblemKind.AUDIT_LOST);

        assertThat(values("head")).containsExactly(old.toString());
        assertThat(verify().intact()).isFalse();
        now = now.plus(AuditLoss.WARNING);
        assertThat(warning(run(0))).isEmpty();
        assertThat(verify().intact()).isFalse();
    }

    @Test
    void warningSurvivesARestartAndNoSnapshotIsBlamed() throws Exception {
        run(3);
        remove(Removal.DELETE_ALL);
        AuditLog log = start(Long.MAX_VALUE);
        log.restored(1, index);
        log.close();

        assertThat(verify().gaps()).hasSize(2).noneMatch(gap -> gap.what().contains("snapshot"));
        assertThat(warning(run(0))).contains(ProblemKind.AUDIT_LOST);
    }

    @Test
    void idleMemberThatLacksSpaceLeavesAMovedDirectoryAndRestoresItsAnchor() throws Exception {
        try (AuditLog log = start(0)) {
            Awaitility.await().until(() -> values("why").contains("low_space"));
            Files.move(settings().directory(), data.resolve("aside"));
            Awaitility.await()
                    .until(() -> values("head").size() == 1 && log.alarms().lost() > 0);
            Awaitility.await().until(() -> AuditAnchor.read(anchor()).equals(Optional.of(log.head())));

            Files.delete(anchor());

            Awaitility.await().until(() -> Files.exists(anchor()));
        }
    }

    @Test
    void retriesOnAFullDiskShareOneFileAndStillRecordTheLoss() throws Exception {
        run(1);
        remove(Removal.DELETE_ALL);
        AuditMemory memory = AuditMemory.fromAnchor(anchor(), false);
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatIOException()
                    .isThrownBy(() -> AuditWriter.open(settings(), OWNER, Clock.systemUTC(), "start", memory, file -> {
                        throw new IOException("No space left on device");
                    }));
        }

        assertThat(warning(run(0))).contains(ProblemKind.AUDIT_LOST);
        assertThat(AuditFile.in(settings().directory())).hasSize(1);
    }

    @Test
    void fileThatIsPutBackClosesTheHole() throws Exception {
        run(12);
        Path newest = file(-1);
        Files.move(newest, data.resolve("aside"));
        run(1);

        Files.move(data.resolve("aside"), newest);

        assertThat(verify().findings()).isEmpty();
    }

    @Test
    void rotationAndRetentionAreNoLossAndOutliveOne() throws Exception {
        maxFiles = 3;
        assertThat(warning(run(40))).isEmpty();
        assertThat(warning(run(40))).isEmpty();
        assertThat(verify().findings()).isEmpty();
        assertThat(values("head")).isEmpty();

        remove(Removal.TRUNCATE);
        run(40);

        assertThat(verify().findings()).isEmpty();
    }

    @Test
    void logThatContradictsItsAnchorIsReportedAfterRestarts() throws Exception {
        AuditAnchor.write(anchor(), new AuditHead(run(1).head().seq(), "a".repeat(64)));

        assertThat(warning(run(0))).contains(ProblemKind.AUDIT_LOST);
        run(0);

        assertThat(verify().findings()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "damaged"})
    void unusableAnchorIsAWarningAndAGapButNoFinding(String fault) throws Exception {
        run(2);
        Files.delete(anchor());
        if (fault.equals("damaged")) {
            Files.writeString(anchor(), "12:ab");
        }

        assertThat(warning(run(0))).contains(ProblemKind.AUDIT_UNCHECKED);

        assertThat(values("anchor")).containsExactly(fault);
        assertThat(verify().findings()).isEmpty();
        assertThat(verify().gaps()).hasSize(1);
    }

    @Test
    void memberWithMarksNoticesThatLogAndAnchorAreBothGone() throws Exception {
        run(2);
        Files.write(data.resolve("watermark"), new byte[512]);
        remove(Removal.DELETE_DIRECTORY);
        Files.delete(anchor());

        assertThat(warning(run(0))).contains(ProblemKind.AUDIT_UNCHECKED);
        assertThat(verify().gaps()).hasSize(1);
    }

    @Test
    void logThatCannotBeContinuedWarnsUntilItCan() throws Exception {
        run(1);
        remove(Removal.DELETE_DIRECTORY);
        Files.createFile(settings().directory());
        try (AuditLog log = start(Long.MAX_VALUE)) {
            Awaitility.await().until(() -> warning(log).equals(Optional.of(ProblemKind.AUDIT_FAILING)));

            Files.delete(settings().directory());

            Awaitility.await().until(() -> warning(log).equals(Optional.of(ProblemKind.AUDIT_LOST)));
        }
    }

    private void remove(Removal removal) throws IOException {
        Path newest = file(-1);
        switch (removal) {
            case DELETE -> Files.delete(newest);
            case DELETE_ALL -> {
                for (AuditFile file : AuditFile.in(settings().directory())) {
                    Files.delete(file.path());
                }
            }
            case DELETE_DIRECTORY -> {
                remove(Removal.DELETE_ALL);
                Files.delete(settings().directory());
            }
            case RENAME -> Files.move(newest, newest.resolveSibling(newest.getFileName() + ".1"));
            case RENAME_AND_CREATE -> {
                remove(Removal.RENAME);
                Files.createFile(newest);
            }
            case TRUNCATE -> Files.write(newest, new byte[0]);
            case CUT_LAST_LINE -> {
                List<String> lines = Files.readAllLines(newest);
                Files.write(newest, lines.subList(0, lines.size() - 1));
            }
            case DELETE_OLDEST -> Files.delete(file(0));
            case DELETE_MIDDLE -> Files.delete(file(1));
        }
    }

    /** Writes this many lines, which fill several files, and then starts and stops the member's audit. */
    private AuditLog run(int lines) throws Exception {
        if (lines > 0) {
            try (AuditWriter writer = open()) {
                for (int line = 0; line < lines; line++) {
                    writer.noteLogIndex(++index);
                    writer.append("checkpoint", AuditEvents.fields().put("filling", "x".repeat(600)));
                    writer.force();
                    writer.checkOlderFiles();
                }
                AuditAnchor.write(anchor(), writer.forced());
            }
        }
        AuditLog log = start(Long.MAX_VALUE);
        log.close();
        return log;
    }

    private AuditLog start(long aboveFloor) {
        AuditLog log = AuditLog.listening(settings(), OWNER, Clock.fixed(now, ZoneOffset.UTC), () -> aboveFloor);
        log.begin();
        return log;
    }

    private AuditWriter open() throws IOException {
        AuditMemory memory = AuditMemory.fromAnchor(anchor(), false);
        return AuditWriter.open(settings(), OWNER, Clock.fixed(now, ZoneOffset.UTC), "start", memory, file -> {});
    }

    private static Optional<ProblemCode> warning(AuditLog log) {
        return log.warning().map(Problem::code);
    }

    private AuditSettings settings() {
        return new AuditSettings(true, data.resolve("audit"), anchor(), 4_000, maxFiles, Optional.empty());
    }

    private Path anchor() {
        return data.resolve("audit.anchor");
    }

    private Path file(int number) throws IOException {
        List<AuditFile> files = AuditFile.in(settings().directory());
        return files.get(Math.floorMod(number, files.size())).path();
    }

    private AuditVerdict verify() throws IOException {
        return AuditVerification.of(
                settings().directory(), AuditAnchor.read(anchor()).stream().toList());
    }

    /** The values of a field, in all lines that have it. */
    private List<String> values(String field) throws IOException {
        List<AuditLine> lines = new ArrayList<>();
        AuditReader.read(settings().directory(), lines::add);
        return lines.stream()
                .filter(line -> line.fields().has(field))
                .map(line -> line.fields().path(field).asString())
                .toList();
    }
}
