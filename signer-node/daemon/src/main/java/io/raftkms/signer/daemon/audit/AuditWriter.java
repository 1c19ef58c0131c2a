package io.raftkms.signer.daemon.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.config.AuditSettings;
import io.raftkms.signer.daemon.audit.AuditLog.AuditOwner;
import io.raftkms.signer.home.audit.AuditFormatException;
import io.raftkms.signer.home.audit.AuditHead;
import io.raftkms.signer.home.audit.AuditLine;
import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import io.raftkms.signer.home.audit.AuditLine.RawLine;
import io.raftkms.signer.home.audit.TornLine;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adds lines to the chain and makes them durable. Used by one thread. After an {@link IOException} it is unknown what
 * is on the disk, so the writer is closed, and a new one reads what is there.
 *
 * <p>After a failed fsync, Linux still shows the lines, but never writes them. Later lines would follow a hole, which
 * looks like tampering. So the writer cuts such lines off, and the next writer records the gap.
 */
public final class AuditWriter implements AutoCloseable {
    private static final int WRITTEN_AT = 64 * 1024;

    private final AuditSettings settings;
    private final AuditOwner owner;
    private final Clock clock;
    private final Fsync fsync;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream(WRITTEN_AT);

    private FileOutputStream out;
    private AuditFile file;
    private long fileBytes;
    private long forcedBytes;
    private AuditHead head;
    private AuditHead forced;
    private long upto;
    private long said;
    private boolean unforced;
    private boolean stopped;
    private long skipped;

    /** {@link FileDescriptor#sync}; tests replace it to let it fail. */
    @FunctionalInterface
    interface Fsync {
        void force(FileDescriptor file) throws IOException;
    }

    private AuditWriter(AuditSettings settings, AuditOwner owner, Clock clock, Fsync fsync) {
        this.fsync = fsync;
        this.settings = settings;
        this.owner = owner;
        this.clock = clock;
    }

    /**
     * Continues the chain of the directory: in its newest file if that one is whole, else in a new file whose first
     * line says what was found.
     *
     * @param why start or write_error
     */
    static AuditWriter open(AuditSettings settings, AuditOwner owner, Clock clock, String why) throws IOException {
        return open(settings, owner, clock, why, FileDescriptor::sync);
    }

    static AuditWriter open(AuditSettings settings, AuditOwner owner, Clock clock, String why, Fsync fsync)
            throws IOException {
        AuditWriter writer = new AuditWriter(settings, owner, clock, fsync);
        if (!Files.isDirectory(settings.directory())) {
            DurableFiles.createDirectory(settings.directory());
        }
        AuditTail tail = AuditTail.of(AuditFile.in(settings.directory()));
        writer.head = tail.head();
        writer.forced = tail.head();
        writer.upto = tail.upto();
        writer.said = tail.upto();
        if (tail.isClean()) {
            writer.use(tail.newest().orElseThrow());
        } else {
            // The new file must not be durable before the lines that it follows.
            if (tail.newest().isPresent()) {
                DurableFiles.force(tail.newest().get().path());
            }
            writer.use(AuditFile.next(settings.directory(), tail.head().seq() + 1));
        }
        try {
            writer.append("opened", writer.opening(why, tail));
            writer.force();
            writer.retire();
        } catch (IOException e) {
            writer.abandon();
            throw e;
        }
        return writer;
    }

    private ObjectNode opening(String why, AuditTail tail) {
        ObjectNode fields = opening(why);
        tail.torn()
                .ifPresent(torn -> fields.putObject("torn")
                        .put("file", torn.file())
                        .put("bytes", torn.bytes())
                        .put("sha256", torn.sha256()));
        tail.damage().ifPresent(damage -> fields.put("damage", damage));
        return fields;
    }

    private ObjectNode opening(String why) {
        return AuditEvents.fields()
                .put("why", why)
                .put("cluster", owner.clusterId())
                .put("member", owner.member())
                .put("version", owner.version())
                .put("file", file.name());
    }

    private void use(AuditFile next) throws IOException {
        if (!Files.exists(next.path())) {
            Files.createFile(
                    next.path(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            DurableFiles.forceDirectory(settings.directory());
        }
        file = next;
        fileBytes = Files.size(next.path());
        forcedBytes = fileBytes;
        out = new FileOutputStream(next.path().toFile(), true);
    }

    /** The last line, written or not. */
    AuditHead head() {
        return head;
    }

    /** The last line that is certainly durable. */
    AuditHead forced() {
        return forced;
    }

    /** The highest log index that the chain covers. */
    long coveredIndex() {
        return upto;
    }

    /** Whether the log was followed further than the last line says, so that a new line is due. */
    boolean needsCheckpoint() {
        return !stopped && upto > said;
    }

    /** Lines from now on say that the log was followed up to this index. */
    void noteLogIndex(long index) {
        upto = Math.max(upto, index);
    }

    /** Records that lines are missing from here on, and skips all lines until {@link #resume}. */
    void stop() throws IOException {
        append("gap", AuditEvents.fields().put("why", "low_space"));
        force();
        stopped = true;
    }

    void resume() {
        stopped = false;
    }

    boolean isStopped() {
        return stopped;
    }

    /** Returns the number of lines that were skipped since the last call. */
    long takeSkipped() {
        long lines = skipped;
        skipped = 0;
        return lines;
    }

    /** Adds a line, which may stay in memory until {@link #force}. */
    void append(String kind, ObjectNode fields) throws IOException {
        if (stopped) {
            skipped++;
            return;
        }
        AuditLine.Encoded line =
                AuditLine.after(head, clock.instant().truncatedTo(ChronoUnit.MILLIS), upto, kind, fields);
        byte[] bytes = line.bytes();
        if (bytes.length > AuditLine.MAX_BYTES) {
            throw new IllegalArgumentException("an audit line is too long: " + bytes.length + " bytes");
        }
        pending.writeBytes(bytes);
        head = line.head();
        said = upto;
        unforced = true;
        fileBytes += bytes.length;
        if (pending.size() >= WRITTEN_AT) {
            write();
        }
    }

    private void write() throws IOException {
        if (pending.size() > 0) {
            pending.writeTo(out);
            pending.reset();
        }
    }

    /** Writes the added lines and calls fsync; begins a new file if this one is full. */
    void force() throws IOException {
        if (!unforced) {
            return;
        }
        write();
        sync();
        forced = head;
        unforced = false;
        if (fileBytes >= settings.maxFileBytes()) {
            rotate();
        }
    }

    private void sync() throws IOException {
        try {
            fsync.force(out.getFD());
        } catch (IOException e) {
            try {
                out.getChannel().truncate(forcedBytes);
            } catch (IOException cutting) {
                e.addSuppressed(cutting);
            }
            throw e;
        }
        forcedBytes = fileBytes;
    }

    private void rotate() throws IOException {
        out.close();
        use(AuditFile.next(settings.directory(), head.seq() + 1));
        append("opened", opening("rotation"));
        force();
        retire();
    }

    /** Removes files that the settings no longer keep. A line in the chain announces each removal first. */
    private void retire() throws IOException {
        Instant now = clock.instant();
        List<AuditFile> files = AuditFile.in(settings.directory());
        Map<AuditFile, AuditHead> due = new LinkedHashMap<>();
        for (int i = 0; i + 1 < files.size() && !files.get(i).equals(file); i++) {
            boolean tooMany = files.size() - i > settings.maxFiles();
            if (!tooMany && !isTooOld(files.get(i), now)) {
                break;
            }
            Optional<AuditHead> last = endBefore(files.subList(i + 1, files.size()));
            if (last.isEmpty()) {
                break; // damaged parts are not removed
            }
            due.put(files.get(i), last.get());
        }
        for (Map.Entry<AuditFile, AuditHead> old : due.entrySet()) {
            append(
                    "retired",
                    AuditEvents.fields()
                            .put("file", old.getKey().name())
                            .put("first_seq", old.getKey().firstSeq())
                            .put("last_seq", old.getValue().seq())
                            .put("last_hash", old.getValue().hash()));
            force();
            Files.deleteIfExists(old.getKey().path());
            DurableFiles.forceDirectory(settings.directory());
        }
    }

    private boolean isTooOld(AuditFile file, Instant now) throws IOException {
        if (settings.maxAge().isEmpty()) {
            return false;
        }
        Instant written = Files.getLastModifiedTime(file.path()).toInstant();
        return written.plus(settings.maxAge().get()).isBefore(now);
    }

    /** The line to which the first complete line of these files refers; empty if that one cannot be read. */
    private static Optional<AuditHead> endBefore(List<AuditFile> later) throws IOException {
        try {
            for (AuditFile next : later) {
                Optional<RawLine> first = next.firstLine().filter(RawLine::complete);
                if (first.isPresent()) {
                    AuditLine line = AuditLine.parse(first.get().bytes());
                    return Optional.of(new AuditHead(line.head().seq() - 1, line.prev()));
                }
            }
            return Optional.empty();
        } catch (AuditFormatException | IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /** Called often enough to remove files that have become too old. */
    void retireByAge() throws IOException {
        if (!stopped && settings.maxAge().isPresent()) {
            retire();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (unforced) {
                write();
                sync();
                forced = head;
            }
        } finally {
            out.close();
        }
    }

    /** Closes the file without writing the pending lines. The lines already written are fsynced or cut off. */
    void abandon() {
        try {
            try {
                sync();
            } finally {
                out.close();
            }
        } catch (IOException alreadyBroken) {
            pending.reset();
        }
    }

    /**
     * The end of a chain, where it can be continued: what the newest files hold.
     *
     * @param newest the newest file; empty before the first
     * @param head the last line that can be read
     * @param upto its log index
     * @param torn the bytes after the last newline of the newest file that is not empty
     * @param damage any other damage in the newest file
     */
    public record AuditTail(
            Optional<AuditFile> newest, AuditHead head, long upto, Optional<TornLine> torn, Optional<String> damage) {

        /** Whether lines may be added to the newest file. */
        boolean isClean() {
            return newest.isPresent()
                    && torn.filter(line -> line.file().equals(newest.get().name()))
                            .isEmpty()
                    && damage.isEmpty();
        }

        /**
         * The log index of the last line, from a quick look at the end of the newest file; -1 if that does not give one. It
         * only saves work: each entry is compared with the chain again before it is written.
         */
        public static long lastIndex(Path directory) {
            try {
                List<AuditFile> files = AuditFile.in(directory);
                if (files.isEmpty()) {
                    return -1;
                }
                Path newest = files.get(files.size() - 1).path();
                try (RandomAccessFile file = new RandomAccessFile(newest.toFile(), "r")) {
                    byte[] end = new byte[(int) Math.min(file.length(), 2L * AuditLine.MAX_BYTES)];
                    file.seek(file.length() - end.length);
                    file.readFully(end);
                    String text = new String(end, StandardCharsets.ISO_8859_1);
                    int stop = text.lastIndexOf('\n');
                    int start = text.lastIndexOf('\n', stop - 1) + 1;
                    return stop < 0
                            ? -1
                            : AuditLine.parse(Arrays.copyOfRange(end, start, stop))
                                    .upto();
                }
            } catch (IOException | AuditFormatException unknown) {
                return -1;
            }
        }

        /** Reads the newest file, and an older one only if no newer one holds a line. */
        public static AuditTail of(List<AuditFile> files) throws IOException {
            if (files.isEmpty()) {
                return new AuditTail(Optional.empty(), AuditHead.NONE, -1, Optional.empty(), Optional.empty());
            }
            int number = files.size() - 1;
            Scan newest = new Scan(files.get(number));
            Scan scan = newest;
            Optional<TornLine> torn = newest.torn;
            while (scan.last == null && number > 0) {
                scan = new Scan(files.get(--number));
                torn = torn.isPresent() ? torn : scan.torn;
            }
            return new AuditTail(
                    Optional.of(newest.file),
                    scan.last == null ? AuditHead.NONE : scan.last.head(),
                    scan.last == null ? -1 : scan.last.upto(),
                    torn,
                    newest.damage);
        }

        /** What one file holds. */
        private static final class Scan {
            private final AuditFile file;
            private AuditLine last;
            private Optional<TornLine> torn = Optional.empty();
            private Optional<String> damage = Optional.empty();

            Scan(AuditFile file) throws IOException {
                this.file = file;
                file.forEachLine(this::take);
            }

            private void take(RawLine raw) {
                if (!raw.complete()) {
                    torn = Optional.of(TornLine.of(file, raw.bytes()));
                    return;
                }
                try {
                    AuditLine line = AuditLine.parse(raw.bytes());
                    if (last != null && !line.prev().equals(last.head().hash())) {
                        note(raw, "it does not follow the line before it");
                    }
                    last = line;
                } catch (AuditFormatException e) {
                    note(raw, e.getMessage());
                }
            }

            private void note(RawLine line, String what) {
                if (damage.isEmpty()) {
                    damage = Optional.of(file.name() + " line " + line.number() + ": " + what);
                }
            }
        }
    }
}
