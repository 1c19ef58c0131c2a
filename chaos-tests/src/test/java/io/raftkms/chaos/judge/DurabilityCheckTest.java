package io.raftkms.chaos.judge;

import static io.raftkms.chaos.judge.Durability.Kind.ANNOUNCED_EARLY;
import static io.raftkms.chaos.judge.Durability.Kind.APPLIED_EARLY;
import static io.raftkms.chaos.judge.Durability.Kind.COMMITTED_EARLY;
import static io.raftkms.chaos.judge.Durability.Kind.RELEASED_EARLY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Durability.Breach;
import io.raftkms.chaos.judge.Durability.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives the check journals that the test writes. Each record and each signature takes one tick of the clock. */
class DurabilityCheckTest {
    private static final long EPOCH = 1_700_000_000_000_000_000L;
    private static final String OPEN = "log_inprogress_0";
    private static final int PREALLOCATED = 4096;
    private static final byte[] HEADER = "RaftLog1".getBytes(UTF_8);

    @TempDir
    private Path directory;

    private final TestSigner signer = new TestSigner();
    private final List<Host> hosts = new ArrayList<>();
    private long ticks;
    private DurabilityCheck check;
    private Host a;
    private Host b;
    private Host c;

    @BeforeEach
    void formCluster() throws IOException {
        check = new DurabilityCheck(directory, EPOCH, () -> ticks);
        a = new Host("a");
        b = new Host("b");
        c = new Host("c");
        sync(membership(1, 0, "a b c", ""), a, b, c);
    }

    @AfterEach
    void closeJournals() throws IOException {
        for (Host host : hosts) {
            host.journal.close();
        }
    }

    @Test
    void holdsIfEverythingIsFsyncedFirst() throws Exception {
        sync(reserve(1, 1, 5), a, b);
        a.movesMark(1, 1);
        release(5);
        b.applies(1, 1);
        a.hears("b", 1, 1);

        Durability found = check.judge();

        assertThat(found).isEqualTo(new Durability(1, 3, List.of(), List.of()));
        assertThat(found.faults()).isEmpty();
        assertThat(found.text()).startsWith("signatures checked 1, released early 0;");
    }

    @Test
    void findsASignatureThatCameOneTickBeforeTheSecondFsync() throws Exception {
        sync(reserve(1, 1, 5), a);
        release(5);
        long released = ticks;
        sync(reserve(1, 1, 5), b, c);

        Durability found = check.judge();

        assertThat(found.breaches()).extracting(Breach::nanos).containsExactly(EPOCH + released);
        assertThat(found.releasedEarly()).isOne();
        assertThat(found.faults()).hasSize(1 + found.missing().size());
    }

    @Test
    void needsTheReservationOfExactlyTheSignedBytes() throws Exception {
        sync(reserve(1, 1, 5), a, b, c);
        release(6);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void acceptsAGuessAsAReservation() throws Exception {
        byte[] guess = new Proto.Writer().bytes(3, vote(5).signBytes()).toBytes();
        sync(command(1, 1, 20, guess), b, c);
        release(5);

        assertThat(breaches()).isEmpty();
    }

    @Test
    void doesNotAddUpDifferentEntriesWithTheSameBytes() throws Exception {
        sync(reserve(1, 1, 5), a);
        sync(membership(2, 1, "a b c", ""), b, c);
        sync(reserve(2, 2, 5), b);
        release(5);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void needsThreeOfFive() throws Exception {
        Host d = new Host("d");
        sync(membership(1, 0, "a b c", ""), d);
        sync(membership(2, 1, "a b c d e", ""), a, b, d);
        sync(reserve(2, 2, 5), a, b);
        release(5);
        sync(reserve(2, 2, 5), d);
        release(5);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
        assertThat(check.judge().missing()).contains("the voter e has no journal");
    }

    @Test
    void doesNotCountAMemberThatDoesNotVote() throws Exception {
        Host listener = new Host("d");
        sync(membership(1, 0, "a b c", ""), listener);
        sync(reserve(1, 1, 5), a, listener);
        release(5);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void needsBothMajoritiesUntilTheJointMembershipIsStored() throws Exception {
        Host d = new Host("d");
        sync(membership(1, 0, "a b c", ""), d);
        sync(membership(1, 1, "a b d", "a b c"), a, d);
        sync(reserve(1, 2, 5), a, d);
        release(5);
        assertThat(breaches()).containsExactly(RELEASED_EARLY);

        sync(membership(1, 1, "a b d", "a b c"), c);
        release(5);
        assertThat(breaches()).containsExactly(RELEASED_EARLY);

        sync(reserve(1, 2, 5), c);
        sync(reserve(1, 3, 6), a, c);
        release(6);
        assertThat(breaches()).containsExactly(RELEASED_EARLY, RELEASED_EARLY);
    }

    @Test
    void doesNotCountAnEntryThatATruncationHasRemoved() throws Exception {
        int before = b.end;
        sync(reserve(1, 1, 5), b);
        b.journal.synced(b.inode, OPEN, before, before, new byte[0]);
        sync(reserve(1, 1, 5), a);
        release(5);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void readsASegmentOnlyAsFarAsItsName() throws Exception {
        sync(reserve(1, 1, 5), b);
        b.rename(OPEN, "log_0-0");
        sync(reserve(1, 1, 5), a);
        release(5);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void forgetsAReservationThatAMajorityHasReplaced() throws Exception {
        sync(reserve(1, 1, 5), a, b);
        for (Host host : List.of(b, c)) {
            host.rename(OPEN, "log_0-0");
            host.begin("log_inprogress_1");
        }
        sync(membership(2, 1, "a b c", ""), b, c);
        release(5);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void countsARewrittenSegmentOnlyOnceItsNameIsDurable() throws Exception {
        sync(reserve(1, 1, 5), a);
        b.begin(".new-" + OPEN);
        sync(membership(1, 0, "a b c", ""), b);
        sync(reserve(1, 1, 5), b);
        release(5);
        b.rename(".new-" + OPEN, OPEN);
        release(5);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void countsNothingBehindTheHoleOfAFailedFsync() throws Exception {
        b.end += framed(reserve(1, 1, 5)).length;
        sync(reserve(1, 1, 5), a, c);
        sync(reserve(1, 2, 6), a, b);
        release(6);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void doesNotCountATornRecord() throws Exception {
        byte[] torn = framed(reserve(1, 1, 5));
        b.journal.synced(b.inode, OPEN, b.end, PREALLOCATED, Arrays.copyOf(torn, torn.length - Integer.BYTES));
        sync(reserve(1, 1, 5), a);
        release(5);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void countsOnlyWhatAPowerLossHasLeft() throws Exception {
        sync(reserve(1, 1, 5), b);
        b.journal.reset();
        b.begin(OPEN);
        sync(membership(1, 0, "a b c", ""), b);
        sync(reserve(1, 1, 5), a);
        release(5);

        assertThat(breaches()).containsExactly(RELEASED_EARLY);
    }

    @Test
    void remembersAReservationAfterItsMembersHaveLeft() throws Exception {
        sync(reserve(1, 1, 5), a, b);
        a.journal.reset();
        release(5);

        assertThat(breaches()).isEmpty();
    }

    @Test
    void findsAMemberThatAppliesAnEntryWhileItsDiskHasTheReplacedOne() throws Exception {
        sync(reserve(1, 1, 5), a);
        sync(membership(2, 1, "a b c", ""), b, c);
        a.applies(2, 1);
        a.movesMark(2, 1);

        assertThat(breaches()).containsExactly(APPLIED_EARLY, APPLIED_EARLY);
    }

    @Test
    void findsAMemberThatAppliesAnEntryThatOnlyItHas() throws Exception {
        sync(reserve(1, 1, 5), a);
        a.movesMark(1, 1);

        assertThat(breaches()).containsExactly(COMMITTED_EARLY);
    }

    @Test
    void findsAnAcknowledgementBeforeTheFsync() throws Exception {
        sync(reserve(1, 1, 5), a, b);
        a.hears("c", 1, 1);
        sync(reserve(1, 1, 5), c);
        c.rename(OPEN, "log_0-0");
        a.hears("c", 1, 1);

        assertThat(breaches()).containsExactly(ANNOUNCED_EARLY);
    }

    @Test
    void acceptsAnInstalledSnapshotAndTheLogAfterItOnlyIfTheSnapshotIsIntact() throws Exception {
        sync(reserve(1, 1, 5), a, b);
        c.rename(OPEN, "dropped");
        c.begin("log_inprogress_2");
        sync(reserve(1, 2, 6), a, c);
        c.journal.names("sm", List.of("99 f snapshot.1_1"));
        c.applies(1, 1);
        release(6);
        assertThat(breaches()).containsExactly(APPLIED_EARLY, RELEASED_EARLY);

        byte[] state = "RAFTKMSL".getBytes(UTF_8);
        byte[] snapshot = ByteBuffer.allocate(state.length + 32)
                .put(state)
                .put(MessageDigest.getInstance("SHA-256").digest(state))
                .array();
        c.journal.synced(99, "snapshot.1_1", 0, snapshot.length, snapshot);
        c.applies(1, 1);
        release(6);
        assertThat(breaches()).hasSize(2);
    }

    @Test
    void failsWithoutEvidence() throws Exception {
        Durability nothing = new DurabilityCheck(Files.createDirectory(directory.resolve("empty")), EPOCH, () -> ticks)
                .judge(List.of(signer.signed(vote(5), EPOCH, EPOCH)));

        assertThat(nothing.releasedEarly()).isOne();
        assertThat(nothing.missing()).hasSize(Claim.Source.values().length);
        assertThat(check.judge().faults()).hasSize(Claim.Source.values().length + 1);
    }

    @Test
    void waitsForTheRestOfARecordThatIsBeingWritten() throws Exception {
        Path file = c.directory.resolve("process");
        byte[] claim = run("c", 1, 7);
        Files.writeString(file, ++ticks + " wrote 0 0 0 " + claim.length + " run.json\n");
        assertThat(breaches()).isEmpty();

        Files.write(file, claim, StandardOpenOption.APPEND);
        assertThat(breaches()).containsExactly(APPLIED_EARLY, COMMITTED_EARLY);
        assertThat(check.judge().claimsChecked()).isOne();
    }

    @Test
    void refusesADamagedJournal() throws Exception {
        Files.writeString(c.directory.resolve("process"), "damaged\n");

        assertThatThrownBy(check::judge).isInstanceOf(MalformedException.class);
    }

    @Test
    void refusesAWatermarkOfAnotherFormat() throws Exception {
        a.journal.wrote("watermark", new byte[128]);

        assertThatThrownBy(check::judge).isInstanceOf(MalformedException.class);
    }

    private List<Kind> breaches() throws IOException, MalformedException {
        return check.judge().breaches().stream().map(Breach::kind).toList();
    }

    private void release(long height) {
        check.see(signer.signed(vote(height), EPOCH, EPOCH + ++ticks));
    }

    private static Canonical vote(long height) {
        return new Canonical.Vote(1, height, 0, Canonical.Block.NIL, new Canonical.Timestamp(1, 2), TestSigner.CHAIN);
    }

    private static byte[] reserve(long term, long index, long height) {
        byte[] reservation =
                new Proto.Writer().bytes(2, vote(height).signBytes()).toBytes();
        return command(
                term, index, 11, new Proto.Writer().message(2, reservation).toBytes());
    }

    private static byte[] command(long term, long index, int kind, byte[] command) {
        byte[] payload = new Proto.Writer().varint(1, 5).message(kind, command).toBytes();
        return entry(term, index, 3, new Proto.Writer().message(1, payload));
    }

    private static byte[] membership(long term, long index, String voters, String old) {
        Proto.Writer membership = new Proto.Writer();
        Map.of(1, voters, 2, old)
                .forEach((field, ids) -> Arrays.stream(ids.split(" "))
                        .filter(id -> !id.isEmpty())
                        .forEach(id -> membership.message(
                                field, new Proto.Writer().text(1, id).toBytes())));
        return entry(term, index, 4, membership);
    }

    private static byte[] entry(long term, long index, int kind, Proto.Writer body) {
        return new Proto.Writer()
                .varint(1, term)
                .varint(2, index)
                .message(kind, body.toBytes())
                .toBytes();
    }

    private static byte[] framed(byte[] entry) {
        return withChecksum(Proto.delimited(entry));
    }

    private static byte[] withChecksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(bytes);
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES)
                .putInt((int) checksum.getValue())
                .array());
        return out.toByteArray();
    }

    private static byte[] run(String member, long term, long index) {
        return ("{\"member\":\"" + member + "\",\"lastAppliedTerm\":" + term + ",\"lastAppliedIndex\":" + index + "}")
                .getBytes(UTF_8);
    }

    /** Appends the entry to the newest segment of each host, and fsyncs it. */
    private static void sync(byte[] entry, Host... on) throws IOException {
        byte[] framed = framed(entry);
        for (Host host : on) {
            host.journal.synced(host.inode, OPEN, host.end, PREALLOCATED, framed);
            host.end += framed.length;
        }
    }

    /** Writes the journal of one member. */
    private final class Host {
        private final String id;
        private final Path directory;
        private final DiskJournal.Writer journal;
        private final Map<String, Long> names = new TreeMap<>();
        private long inode;
        private int end;

        Host(String id) throws IOException {
            this.id = id;
            directory = Files.createDirectories(
                    DurabilityCheckTest.this.directory.resolve("machine-" + id).resolve(DiskJournal.DIRECTORY));
            journal = new DiskJournal.Writer(directory, () -> ++ticks);
            hosts.add(this);
            journal.wrote(".new-run.json", ("{\"member\":\"" + id + "\"}").getBytes(UTF_8));
            begin(OPEN);
        }

        void begin(String segment) throws IOException {
            journal.synced(++inode, segment, 0, PREALLOCATED, Arrays.copyOf(HEADER, PREALLOCATED));
            end = HEADER.length;
            names.put(segment, inode);
            syncNames();
        }

        void rename(String from, String to) throws IOException {
            names.put(to, names.remove(from));
            syncNames();
        }

        private void syncNames() throws IOException {
            journal.names(
                    "current",
                    names.entrySet().stream()
                            .map(name -> name.getValue() + " f " + name.getKey())
                            .toList());
        }

        void applies(long term, long index) throws IOException {
            journal.wrote(".new-run.json", run(id, term, index));
        }

        void movesMark(long term, long index) throws IOException {
            byte[] slot = ByteBuffer.allocate(124)
                    .putLong(88, term)
                    .putLong(96, index)
                    .array();
            journal.wrote("watermark", withChecksum(slot));
        }

        void hears(String peer, long term, long index) throws IOException {
            String known = "{\"" + peer + "\":{\"forcedTerm\":" + term + ",\"forcedIndex\":" + index + "}}";
            journal.wrote(".new-peers.json", ("{\"member\":\"" + id + "\",\"peers\":" + known + "}").getBytes(UTF_8));
        }
    }
}
