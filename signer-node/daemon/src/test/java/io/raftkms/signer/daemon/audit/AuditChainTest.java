package io.raftkms.signer.daemon.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.raftkms.consensus.AppliedObserver.AppliedEntry;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.AuditSettings;
import io.raftkms.signer.daemon.audit.AuditEvents.Conflict;
import io.raftkms.signer.daemon.audit.AuditLog.AuditOwner;
import io.raftkms.signer.home.audit.AuditAnchor;
import io.raftkms.signer.home.audit.AuditHead;
import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import io.raftkms.signer.home.audit.AuditReader;
import io.raftkms.signer.home.audit.AuditVerification;
import io.raftkms.signer.home.audit.AuditVerification.AuditVerdict;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestOutcome;
import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A chain in a real directory: what it contains, and which changes to it are found. */
@Tag("slow")
class AuditChainTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final AuditOwner OWNER = new AuditOwner("cluster-1", "a#0a0a0a0a0a0a0a0a", "test");
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-11-22T12:00:00Z"), ZoneOffset.UTC);

    @TempDir
    private Path home;

    private AuditSettings settings;
    private final List<Conflict> conflicts = new ArrayList<>();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private LedgerState ledger = LedgerState.EMPTY;
    private long index;
    private final AtomicLong aboveFloor = new AtomicLong(Long.MAX_VALUE);

    @BeforeEach
    void settings() {
        settings = keeping(1 << 20, 10);
        alarmLog().setLevel(Level.WARN);
        lines.start();
        alarmLog().addAppender(lines);
    }

    @AfterEach
    void endListening() {
        alarmLog().detachAppender(lines);
        alarmLog().setLevel(null);
    }

    private static Logger alarmLog() {
        return (Logger) LoggerFactory.getLogger(AuditLog.class);
    }

    private List<String> said() {
        return List.copyOf(lines.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    private AuditSettings keeping(long fileBytes, int files) {
        return new AuditSettings(
                true, home.resolve("audit"), home.resolve("anchor"), fileBytes, files, Optional.empty());
    }

    private static Reservation vote(long height, int block) {
        byte[] hash = new byte[32];
        Arrays.fill(hash, (byte) block);
        BlockId id = new BlockId(ByteString.copyFrom(hash), 1, ByteString.copyFrom(hash));
        CanonicalVote vote = new CanonicalVote(
                Step.PREVOTE.messageType(), height, 0, id, Instant.parse("2026-11-22T11:00:00Z"), "chain-1");
        return new Reservation(new HeightRoundStep(height, 0, Step.PREVOTE), vote.signBytes());
    }

    private AppliedEntry apply(Command command) {
        Entry entry = new Entry(1, command);
        Transition transition = ledger.apply(entry, ++index);
        ledger = transition.next();
        return new AppliedEntry(1, index, entry, transition.answer(), ledger);
    }

    /** One enrolment and this many prevotes. */
    private List<AppliedEntry> decisions(int votes) {
        List<AppliedEntry> entries = new ArrayList<>();
        entries.add(apply(new Command.Enrol(KEY, new Enrolment.NewChain(1))));
        for (int height = 1; height <= votes; height++) {
            entries.add(apply(new Command.Reserve(KEY, vote(height, 'A'))));
        }
        return entries;
    }

    private AuditWriter open(AuditWriter.Fsync fsync) throws IOException {
        return AuditWriter.open(settings, OWNER, CLOCK, "start", AuditMemory.of(AuditHead.NONE), fsync);
    }

    private AuditHead write(List<AppliedEntry> entries) throws IOException {
        try (AuditWriter writer = open(FileDescriptor::sync)) {
            for (AppliedEntry entry : entries) {
                AuditEvents.applied(entry).write(writer, conflicts::add);
                writer.force();
            }
            return writer.head();
        }
    }

    private AuditVerdict verify(AuditHead... heads) throws IOException {
        return AuditVerification.of(settings.directory(), List.of(heads));
    }

    private Path file(int number) throws IOException {
        return AuditFile.in(settings.directory()).get(number).path();
    }

    private void edit(Path file, java.util.function.UnaryOperator<List<String>> change) throws IOException {
        List<String> lines = change.apply(new ArrayList<>(Files.readAllLines(file)));
        Files.writeString(file, String.join("\n", lines) + "\n");
    }

    private List<String> kinds() throws IOException {
        List<String> kinds = new ArrayList<>();
        AuditReader.read(settings.directory(), line -> kinds.add(line.kind()));
        return kinds;
    }

    @Test
    void chainOfAMemberIsIntactAndTellsEachDecision() throws IOException {
        AuditHead head = write(decisions(3));

        AuditVerdict verdict = verify(head);

        assertThat(verdict.findings()).isEmpty();
        assertThat(verdict.notes()).isEmpty();
        assertThat(kinds()).containsExactly("opened", "applied", "applied", "applied", "applied");
        assertThat(verdict.upto()).isEqualTo(4);
    }

    @Test
    void everyChangedByteIsFoundAtItsLine() throws IOException {
        write(decisions(2));
        byte[] whole = Files.readAllBytes(file(0));
        int line = 1;
        for (int at = 0; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            Files.write(file(0), changed);
            int expected = line;
            AuditVerdict verdict = verify();
            assertThat(verdict.findings()).as("byte %s", at).isNotEmpty();
            assertThat(verdict.findings().get(0).line()).as("byte %s", at).isEqualTo(expected);
            line += whole[at] == '\n' ? 1 : 0;
        }
    }

    @Test
    void removedRepeatedAndExchangedLinesAreNamed() throws IOException {
        write(decisions(5));
        String before = Files.readString(file(0));

        edit(file(0), lines -> {
            lines.remove(2);
            return lines;
        });
        assertThat(verify().findings()).singleElement().satisfies(found -> {
            assertThat(found.line()).isEqualTo(3);
            assertThat(found.what()).contains("lines 3 to 3 are missing");
        });

        Files.writeString(file(0), before);
        edit(file(0), lines -> {
            lines.add(2, lines.get(1));
            return lines;
        });
        assertThat(verify().findings().get(0).line()).isEqualTo(3);

        Files.writeString(file(0), before);
        edit(file(0), lines -> {
            lines.add(2, lines.remove(3));
            return lines;
        });
        assertThat(verify().findings().get(0).line()).isEqualTo(3);
    }

    @Test
    void lineChangedTogetherWithItsHashIsFoundAtTheNextLine() throws IOException {
        write(decisions(3));
        edit(file(0), lines -> {
            String forged = lines.get(2).replace("\"height\":1", "\"height\":7");
            String body = forged.substring(0, forged.lastIndexOf(",\"hash\""));
            String hash = Sha256.hex(body.getBytes(StandardCharsets.UTF_8));
            lines.set(2, body + ",\"hash\":\"" + hash + "\"}");
            return lines;
        });

        assertThat(verify().findings()).singleElement().satisfies(found -> {
            assertThat(found.line()).isEqualTo(4);
            assertThat(found.what()).contains("replaced");
        });
    }

    @Test
    void cutEndIsFoundOnlyWithAHeadThatWasKeptElsewhere() throws IOException {
        AuditHead head = write(decisions(4));
        edit(file(0), lines -> lines.subList(0, 4));

        AuditVerdict alone = verify();
        AuditVerdict compared = verify(head);

        assertThat(alone.intact()).isTrue();
        assertThat(alone.notes()).isNotEmpty();
        assertThat(compared.findings())
                .singleElement()
                .satisfies(found -> assertThat(found.what()).contains("last 2 lines"));
    }

    @Test
    void tornLineIsKeptAndDescribedByTheNextStart() throws IOException {
        List<AppliedEntry> entries = decisions(3);
        AuditHead saved = write(entries.subList(0, 3));
        byte[] whole = Files.readAllBytes(file(0));
        Files.write(file(0), Arrays.copyOf(whole, whole.length - 10));
        assertThat(verify().findings()).isEmpty();
        assertThat(verify().gaps()).hasSize(1);
        assertThat(verify(saved).findings()).as("a line that was once complete").hasSize(1);

        write(entries);

        assertThat(verify().findings()).isEmpty();
        assertThat(AuditFile.in(settings.directory())).hasSize(2);
        assertThat(Files.readString(file(1))).contains("\"torn\":{\"file\":\"audit-000000000001.jsonl\"");
        Files.write(file(0), Arrays.copyOf(whole, whole.length - 11));
        assertThat(verify().findings()).isNotEmpty();
    }

    /** The files only grow, so an interruption leaves a beginning of what was written. So does each further attempt. */
    @Test
    void interruptionAtAnyByteIsNoTampering() throws IOException {
        settings = keeping(1_000, 100);
        write(decisions(1));
        List<Path> files = List.of(file(0), file(1));
        List<byte[]> contents = List.of(Files.readAllBytes(file(0)), Files.readAllBytes(file(1)));
        Files.delete(files.get(1));

        for (int number = 0; number < files.size(); number++) {
            byte[] whole = contents.get(number);
            for (int length = 0; length <= whole.length; length++) {
                Files.write(files.get(number), Arrays.copyOf(whole, length));
                assertThat(verify().findings())
                        .as("file %s, %s bytes", number, length)
                        .isEmpty();
            }
        }
    }

    /**
     * An anchor can reach the disk at once, while the chain keeps only what was fsynced and a part of the rest. The
     * anchor can also be older, or empty. This covers a rotation and the retention.
     */
    @Test
    void powerFailureAtAnyFsyncIsNoLossWhateverTheAnchorKept() throws IOException {
        settings = keeping(1_500, 2);
        List<Map<Path, byte[]>> disks = new ArrayList<>();
        List<AuditHead> anchors = new ArrayList<>();
        AtomicReference<AuditWriter> running = new AtomicReference<>();
        try (AuditWriter writer = open(ignored -> {
            Map<Path, byte[]> disk = new HashMap<>();
            for (AuditFile file : AuditFile.in(settings.directory())) {
                disk.put(file.path(), Files.readAllBytes(file.path()));
            }
            disks.add(disk);
            anchors.add(running.get() == null ? AuditHead.NONE : running.get().forced());
        })) {
            running.set(writer);
            for (AppliedEntry entry : decisions(5)) {
                AuditEvents.applied(entry).write(writer, conflicts::add);
                writer.force();
            }
        }
        assertThat(kinds()).contains("retired");

        for (int at = 1; at < disks.size(); at++) {
            for (String anchor : List.of(anchors.get(at) + "\n", anchors.get(at - 1) + "\n", "\0".repeat(70))) {
                for (double kept : new double[] {0, 0.5, 1}) {
                    restore(disks.get(at - 1), disks.get(at), kept);
                    Files.writeString(settings.anchor(), anchor);
                    AuditMemory memory = AuditMemory.fromAnchor(settings.anchor(), true);
                    try (AuditWriter next = AuditWriter.open(settings, OWNER, CLOCK, "start", memory, file -> {})) {
                        next.checkOlderFiles();
                        assertThat(next.loss())
                                .as("fsync %s, kept %s", at, kept)
                                .isEmpty();
                    }
                    assertThat(verify().findings())
                            .as("fsync %s, kept %s", at, kept)
                            .isEmpty();
                }
            }
        }
    }

    /** Leaves the durable bytes of each file, and this share of those that were written after them. */
    private void restore(Map<Path, byte[]> durable, Map<Path, byte[]> written, double kept) throws IOException {
        for (AuditFile file : AuditFile.in(settings.directory())) {
            Files.delete(file.path());
        }
        for (Map.Entry<Path, byte[]> file : written.entrySet()) {
            int safe = durable.getOrDefault(file.getKey(), new byte[0]).length;
            Files.write(
                    file.getKey(),
                    Arrays.copyOf(file.getValue(), safe + (int) (kept * (file.getValue().length - safe))));
        }
    }

    /** @param left the bytes that each failed attempt to open the log leaves in its file */
    @ParameterizedTest
    @ValueSource(strings = {"0", "40", "0 0", "40 0", "0 40", "40 200 0"})
    void failedAttemptsAfterATornLineAreNoTamperingAndDoNotStopRetention(String left) throws IOException {
        settings = keeping(2_000, 6);
        List<AppliedEntry> entries = decisions(20);
        write(entries.subList(0, 1));
        cut(file(0), Files.size(file(0)) - 10);
        for (String bytes : left.split(" ", -1)) {
            write(List.of());
            cut(file(AuditFile.in(settings.directory()).size() - 1), Long.parseLong(bytes));
            assertThat(verify().findings()).isEmpty();
        }

        for (AppliedEntry entry : entries) {
            assertThat(verify(write(List.of(entry))).findings()).isEmpty();
        }
        assertThat(AuditFile.in(settings.directory())).hasSize(6);
        assertThat(verify().firstSeq()).isGreaterThan(2);
    }

    @Test
    void crashBeforeARetiredFileIsDeletedIsNoTampering() throws IOException {
        settings = keeping(2_000, 3);
        write(decisions(20));
        Path oldest = file(0);
        byte[] content = Files.readAllBytes(oldest);
        settings = keeping(1 << 20, 2);
        write(List.of());
        assertThat(oldest).doesNotExist();

        Files.write(oldest, content);

        assertThat(verify().findings()).isEmpty();
    }

    @Test
    void emptyFirstFileIsAGap() throws IOException {
        AuditHead saved = write(decisions(1));
        cut(file(0), 0);

        assertThat(verify().findings()).isEmpty();
        assertThat(verify().gaps()).hasSize(1);
        assertThat(verify(saved).findings()).hasSize(1);
    }

    @Test
    void linesOfAFailedFsyncAreNotContinued() throws IOException {
        AtomicBoolean full = new AtomicBoolean();
        AuditWriter writer = open(file -> {
            if (full.getAndSet(false)) {
                throw new IOException("No space left on device");
            }
        });
        byte[] durable = Files.readAllBytes(file(0));
        writer.append("closed", AuditEvents.fields());
        full.set(true);

        assertThatThrownBy(writer::force).isInstanceOf(IOException.class);
        writer.abandon();

        assertThat(file(0)).hasBinaryContent(durable);
        assertThat(verify(writer.forced(), write(decisions(1))).findings()).isEmpty();
    }

    @Test
    void zerosAfterAPowerFailureAreNoTampering() throws IOException {
        write(decisions(1));
        Files.write(file(0), new byte[512], StandardOpenOption.APPEND);
        Files.write(settings.anchor(), new byte[70]);

        assertThat(verify().findings()).isEmpty();
        assertThat(AuditAnchor.read(settings.anchor())).isEmpty();
    }

    @Test
    void additionsThatNoInterruptionExplainsAreFound() throws IOException {
        settings = keeping(2_000, 100);
        AuditHead head = write(decisions(6));
        Path newest = file(AuditFile.in(settings.directory()).size() - 1);

        assertFoundAfterAppending(newest, "{\"seq\":1,");
        assertFoundAfterAppending(file(0), Files.readString(file(1)).substring(0, 100));
        assertFoundAfterAppending(
                AuditFile.next(settings.directory(), head.seq() + 2).path(), "");
    }

    private void assertFoundAfterAppending(Path file, String text) throws IOException {
        assertThat(verify().findings()).isEmpty();
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        assertThat(verify().findings()).hasSize(1);
        cut(file, Files.size(file) - text.length());
    }

    private static void cut(Path file, long length) throws IOException {
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) length));
    }

    @Test
    void recordingStopsAboveTheFloorAndResumesWithAGap() throws Exception {
        aboveFloor.set(AuditLog.MARGIN_BYTES - 1);
        AuditLog log = new AuditLog(settings, OWNER, CLOCK, aboveFloor::get, -1, 64);
        List<AppliedEntry> entries = decisions(4);
        entries.add(apply(new Command.Reserve(KEY, vote(4, 'B'))));
        entries.forEach(log::applied);
        log.begin();
        Awaitility.await().until(() -> log.alarms().conflicts() == 1);
        assertThat(kinds()).containsExactly("opened", "gap");
        assertThat(log.warning().map(Problem::code)).contains(MessageCode.DISK_SPACE_LOW);

        aboveFloor.set(2 * AuditLog.MARGIN_BYTES);
        Awaitility.await().until(() -> log.warning().isEmpty());
        log.applied(apply(new Command.Reserve(KEY, vote(5, 'A'))));
        log.close();

        assertThat(kinds()).containsExactly("opened", "gap", "gap", "applied", "closed");
        assertThat(log.alarms().lost()).as("six decisions and a conflict").isEqualTo(7);
        assertThat(said()).hasSize(1);
        assertThat(verify(log.head()).findings()).isEmpty();
    }

    @Test
    void lastingFailureIsLoggedOnce() {
        AuditAlarms alarms = new AuditAlarms();

        alarms.failed("cannot write", new IOException("No space left on device"));
        alarms.failed("cannot write", new IOException("No space left on device"));

        assertThat(alarms.failures()).isEqualTo(2);
        assertThat(said()).hasSize(1);
    }

    @Test
    void replayedEntriesAreNotWrittenTwice() throws IOException {
        List<AppliedEntry> entries = decisions(4);
        write(entries.subList(0, 3));
        write(entries);

        assertThat(kinds().stream().filter("applied"::equals)).hasSize(5);
        assertThat(verify().intact()).isTrue();
    }

    @Test
    void filesRotateAndTheChainRecordsWhatRetentionRemoves() throws IOException {
        settings = keeping(2_000, 3);
        AuditHead head = write(decisions(40));

        assertThat(AuditFile.in(settings.directory())).hasSize(3);
        AuditVerdict verdict = verify(head);
        assertThat(verdict.findings()).isEmpty();
        assertThat(verdict.firstSeq()).isGreaterThan(1);

        Files.delete(file(0));
        assertThat(verify(head).findings())
                .singleElement()
                .satisfies(found -> assertThat(found.what()).contains("no record"));
    }

    @Test
    void fileInTheMiddleThatIsGoneOrCutIsNamed() throws IOException {
        settings = keeping(2_000, 100);
        write(decisions(40));
        Path middle = file(3);
        byte[] whole = Files.readAllBytes(middle);
        String next = file(4).getFileName().toString();

        edit(middle, lines -> lines.subList(0, lines.size() - 1));
        assertThat(verify().findings()).singleElement().satisfies(found -> {
            assertThat(found.file()).isEqualTo(next);
            assertThat(found.line()).isEqualTo(1);
        });
        Files.write(middle, Arrays.copyOf(whole, whole.length - 5));
        assertThat(verify().findings().get(0).file())
                .isEqualTo(middle.getFileName().toString());
        Files.delete(middle);
        assertThat(verify().findings()).singleElement().satisfies(found -> {
            assertThat(found.file()).isEqualTo(next);
            assertThat(found.what()).contains("are missing before it");
        });
    }

    @Test
    void conflictKeepsBothPayloadsAndIsAnAlarm() throws IOException {
        List<AppliedEntry> entries = decisions(2);
        entries.add(apply(new Command.Reserve(KEY, vote(2, 'B'))));
        write(entries);

        assertThat(conflicts).hasSize(1);
        assertThat(conflicts.get(0).sentence()).contains("41414141").contains("42424242");
        new AuditAlarms().conflict();
        assertThat(said()).isEmpty();
        new AuditAlarms().contradiction(conflicts.get(0));
        assertThat(said())
                .containsExactly("conflicting request: " + conflicts.get(0).sentence());
        String text = Files.readString(file(0));
        assertThat(text)
                .contains("\"kind\":\"conflict\"")
                .contains("\"asked\":{\"block\":\"4242", "\"reserved\":{\"block\":\"4141");
    }

    @Test
    void snapshotThatSkipsEntriesIsAGap() throws IOException {
        write(decisions(2));
        try (AuditWriter writer = open(FileDescriptor::sync)) {
            AuditEvents.restored(3).write(writer, conflicts::add);
            AuditEvents.restored(50).write(writer, conflicts::add);
        }

        AuditVerdict verdict = verify();

        assertThat(verdict.intact()).isTrue();
        assertThat(verdict.gaps())
                .singleElement()
                .satisfies(gap -> assertThat(gap.what()).contains("4 to 50"));
    }

    @Test
    void fullQueueLosesEventsWithAnAlarmAndAGapAndNeverWaits() throws Exception {
        AuditLog log = new AuditLog(settings, OWNER, CLOCK, aboveFloor::get, -1, 8);
        decisions(20).forEach(log::applied);
        log.begin();
        log.close();

        assertThat(log.alarms().lost()).isEqualTo(17);
        assertThat(said())
                .contains(
                        "audit: the queue is full, events are being lost; signing is unaffected",
                        "audit: 17 events are missing from the audit log (the queue was full); signing is unaffected");
        assertThat(verify(log.head()).gaps())
                .singleElement()
                .satisfies(gap -> assertThat(gap.what()).contains("17 events"));
        assertThat(AuditAnchor.read(settings.anchor())).contains(log.head());
    }

    @Test
    void directoryThatCannotBeMadeIsAnAlarmAndNothingElse() throws Exception {
        settings = new AuditSettings(
                true, home.resolve("gone/audit"), home.resolve("anchor"), 1 << 20, 10, Optional.empty());
        AuditLog log = new AuditLog(settings, OWNER, CLOCK, aboveFloor::get, -1, 8);
        log.begin();
        decisions(20).forEach(log::applied);
        log.close();

        assertThat(log.alarms().failures()).isPositive();
        assertThat(said()).isNotEmpty().allMatch(line -> line.matches("audit: .+; signing is unaffected"));
    }

    @Test
    void fullQueueIsAnAlarmWhileNothingIsWritten() {
        AuditLog hanging = new AuditLog(settings, OWNER, CLOCK, aboveFloor::get, -1, 8);

        decisions(20).forEach(hanging::applied);

        assertThat(hanging.alarms().lost()).isEqualTo(17);
    }

    @Test
    void errorCostsOneEventAndNotTheThread() throws Exception {
        // The clock is read once for the line that opens the file, and once for retention; the third time is for the
        // first event.
        int firstEvent = 3;
        AtomicInteger asked = new AtomicInteger();
        Clock failing = new Clock() {
            @Override
            public Instant instant() {
                if (asked.incrementAndGet() == firstEvent) {
                    throw new AssertionError("a defect of one event");
                }
                return CLOCK.instant();
            }

            @Override
            public ZoneId getZone() {
                return CLOCK.getZone();
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }
        };
        AuditLog log = new AuditLog(settings, OWNER, failing, aboveFloor::get, -1, 16);
        decisions(3).forEach(log::applied);
        log.begin();
        log.close();

        assertThat(log.alarms().failures()).isEqualTo(1);
        assertThat(kinds()).containsExactly("opened", "gap", "applied", "applied", "applied", "closed");
        assertThat(verify(log.head()).intact()).isTrue();
    }

    @Test
    void floodOfOneChainLeavesRoomForTheEventsOfOthers() {
        AuditLog hanging = new AuditLog(settings, OWNER, CLOCK, aboveFloor::get, -1, 8);
        for (int request = 0; request < 20; request++) {
            refuse(hanging, "sick", new PrivvalRequest.PubKey("wrong"));
        }
        refuse(hanging, "healthy", new PrivvalRequest.PubKey("wrong"));

        assertThat(hanging.waiting()).isEqualTo(5);
        assertThat(hanging.alarms().lost()).isEqualTo(16);
    }

    @Test
    void waitingEventsKeepNothingLargeOfTheirRequests() {
        AuditLog hanging = new AuditLog(settings, OWNER, CLOCK, aboveFloor::get, -1, 32);
        List<WeakReference<Object>> large = queueLargeRequests(hanging);

        Awaitility.await().until(() -> {
            System.gc();
            return large.stream().allMatch(reference -> reference.get() == null);
        });
        assertThat(hanging.waiting()).isEqualTo(5);
    }

    private static List<WeakReference<Object>> queueLargeRequests(AuditLog log) {
        ByteString bytes = ByteString.copyFrom(new byte[1 << 20]);
        String text = "x".repeat(1 << 20);
        KeyId key = new KeyId("sick", ConsensusPublicKey.ofHex("11".repeat(32)));
        Signed signed = new Signed(ByteString.EMPTY, Instant.EPOCH, Optional.empty());
        PrivvalRequest.SignRawBytes raw = new PrivvalRequest.SignRawBytes(text, bytes, text);
        Vote vote = new Vote(2, 1, 0, new BlockId(bytes, 1, bytes), Instant.EPOCH, bytes);
        for (PrivvalRequest request : List.of(raw, new PrivvalRequest.SignVote(text, vote, false))) {
            refuse(log, "sick", request);
            log.signed(new LinkId("sick", text), key, request, signed, Duration.ZERO);
        }
        log.decidedRawBytes(key, text, raw, Optional.empty());
        return List.of(new WeakReference<>(bytes), new WeakReference<>(text));
    }

    private static void refuse(AuditLog log, String chain, PrivvalRequest request) {
        log.answered(new LinkId(chain, "node"), request, RequestOutcome.REFUSED, Optional.empty(), Duration.ZERO);
    }
}
