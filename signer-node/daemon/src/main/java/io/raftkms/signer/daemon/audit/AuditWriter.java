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
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Adds lines to the chain and makes them durable. Used by one thread. After an {@link IOException} it is unknown what
 * is on the disk, so the writer is closed, and a new one reads what is there.
 *
 * <p>After a failed fsync, Linux still shows the lines, but never writes them. Later lines would follow a hole, which
 * looks like tampering. So the writer cuts such lines off, and the next writer records the gap.
 *
 * <p>Operators delete files, and logrotate renames or truncates them. The chain then continues in a new file after the
 * last line that was written, and not after the last line that is left. So the hole stays visible to every release,
 * and closes if the files are put back. A {@code gap} line records what revealed the loss:
 *
 * <ul>
 *   <li>at an opening, the files end before the {@link AuditMemory remembered head}, or have another line there;
 *   <li>before a write, the path no longer leads to the open file, or the file has another size;
 *   <li>the older files are smaller than the last {@code older_bytes} in the chain says.
 * </ul>
 */
public final class AuditWriter implements AutoCloseable {
    private static final int WRITTEN_AT = 64 * 1024;
    private static final String OLDER_BYTES = "older_bytes";

    private final AuditSettings settings;
    private final AuditOwner owner;
    private final Clock clock;
    private final Fsync fsync;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream(WRITTEN_AT);

    private FileOutputStream out;
    private AuditFile file;
    private Object fileKey;
    private long fileBytes;
    private long olderBytes;
    private long forcedBytes;
    private AuditHead head;
    private AuditHead written;
    private AuditHead forced;
    private Optional<AuditLoss> loss = Optional.empty();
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
    static AuditWriter open(
            AuditSettings settings, AuditOwner owner, Clock clock, String why, AuditMemory memory, Fsync fsync)
            throws IOException {
        AuditWriter writer = new AuditWriter(settings, owner, clock, fsync);
        AuditTail tail = AuditTail.of(AuditFile.in(settings.directory()), memory.head());
        AuditHead end = tail.formerEnd(memory.head());
        boolean endIsLost = !end.equals(tail.head());
        writer.head = end;
        writer.written = end;
        writer.forced = end;
        writer.upto = tail.upto();
        writer.said = tail.upto();
        writer.loss = tail.loss();
        // On a full disk, an earlier attempt has left the file for the next line, and each retry must not add another.
        boolean hasNextFile =
                tail.newest().filter(newest -> newest.firstSeq() > end.seq()).isPresent();
        if (tail.isClean() && (!endIsLost || hasNextFile)) {
            writer.use(tail.newest().orElseThrow());
        } else {
            // The new file must not be durable before the lines that it follows.
            if (tail.newest().isPresent() && tail.newest().get().size() > 0) {
                DurableFiles.force(tail.newest().get().path());
            }
            writer.use(AuditFile.next(settings.directory(), end.seq() + 1));
        }
        try {
            writer.olderBytes = writer.measureOlderFiles();
            ObjectNode opening = writer.opening(why, tail);
            memory.anchorFaultBeside(tail).ifPresent(fault -> opening.put("anchor", fault));
            writer.add("opened", opening);
            if (tail.contradicts()) {
                writer.add("gap", gap("rewritten", memory.head()));
            } else if (endIsLost) {
                writer.add(
                        "gap",
                        gap("removed", end)
                                .put("events", end.seq() - tail.head().seq()));
            } else if (tail.olderFilesShrank()) {
                writer.add("gap", gap("removed", end));
            }
            writer.force();
            writer.retire();
        } catch (IOException e) {
            writer.abandon();
            throw e;
        }
        return writer;
    }

    private static ObjectNode gap(String why, AuditHead head) {
        return AuditEvents.fields().put("why", why).put("head", head.toString());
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
                .put("file", file.name())
                .put(OLDER_BYTES, olderBytes);
    }

    private void use(AuditFile next) throws IOException {
        if (!Files.isDirectory(settings.directory())) {
            DurableFiles.createDirectory(settings.directory());
        }
        if (!Files.exists(next.path())) {
            Files.createFile(
                    next.path(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        // Even if they exist: a process can have ended before it made the names durable, and the anchor will rely on
        // them.
        DurableFiles.forceDirectory(settings.directory());
        DurableFiles.forceDirectory(settings.directory().toAbsolutePath().getParent());
        BasicFileAttributes found = Files.readAttributes(next.path(), BasicFileAttributes.class);
        out = new FileOutputStream(next.path().toFile(), true);
        file = next;
        fileKey = found.fileKey();
        forcedBytes = found.size();
        fileBytes = forcedBytes + pending.size();
    }

    private long measureOlderFiles() throws IOException {
        return file.bytesBefore(AuditFile.in(settings.directory()));
    }

    /** Continues in a new file if the open one was deleted, renamed or changed. The pending lines go there too. */
    void checkOpenFile() throws IOException {
        if (isInPlace()) {
            return;
        }
        ObjectNode gap = gap("removed", written).put("events", written.seq() - file.firstSeq() + 1);
        // A renamed file can be put back, so its lines must be durable before those that follow them.
        sync();
        forced = written;
        out.close();
        use(AuditFile.next(settings.directory(), written.seq() + 1));
        olderBytes = measureOlderFiles();
        add("opened", opening("removed"));
        add("gap", gap);
    }

    private boolean isInPlace() throws IOException {
        try {
            BasicFileAttributes found = Files.readAttributes(file.path(), BasicFileAttributes.class);
            return Objects.equals(found.fileKey(), fileKey) && found.size() == fileBytes - pending.size();
        } catch (NoSuchFileException gone) {
            return false;
        }
    }

    /** Records a loss if the older files have shrunk. Looks at every file, so call it rarely. */
    void checkOlderFiles() throws IOException {
        checkOpenFile();
        long expected = olderBytes;
        olderBytes = measureOlderFiles();
        if (olderBytes < expected) {
            add("gap", gap("removed", head).put(OLDER_BYTES, olderBytes));
        }
    }

    /** The newest loss that this writer has recorded, or has found in the newest file. */
    Optional<AuditLoss> loss() {
        return loss;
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
        add(kind, fields);
        if (pending.size() >= WRITTEN_AT) {
            write();
        }
    }

    /** Adds a line even while recording is stopped: files are most often deleted when the disk is full. */
    private void add(String kind, ObjectNode fields) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        AuditLine.Encoded line = AuditLine.after(head, now, upto, kind, fields);
        byte[] bytes = line.bytes();
        if (bytes.length > AuditLine.MAX_BYTES) {
            throw new IllegalArgumentException("an audit line is too long: " + bytes.length + " bytes");
        }
        pending.writeBytes(bytes);
        head = line.head();
        said = upto;
        unforced = true;
        fileBytes += bytes.length;
        loss = AuditLoss.of(now, kind, fields).or(this::loss);
    }

    private void write() throws IOException {
        if (pending.size() > 0) {
            checkOpenFile();
            pending.writeTo(out);
            pending.reset();
            written = head;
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
        forcedBytes = fileBytes - pending.size();
    }

    private void rotate() throws IOException {
        out.close();
        olderBytes += fileBytes;
        use(AuditFile.next(settings.directory(), head.seq() + 1));
        add("opened", opening("rotation"));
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
            olderBytes -= old.getKey().size();
            add(
                    "retired",
                    AuditEvents.fields()
                            .put("file", old.getKey().name())
                            .put("first_seq", old.getKey().firstSeq())
                            .put("last_seq", old.getValue().seq())
                            .put("last_hash", old.getValue().hash())
                            .put(OLDER_BYTES, olderBytes));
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
     * @param contradicts whether another line has the number of the remembered head
     * @param olderFilesShrank whether the files before the last line's file are smaller than the chain says
     * @param loss the newest loss that the last line's file records
     */
    public record AuditTail(
            Optional<AuditFile> newest,
            AuditHead head,
            long upto,
            Optional<TornLine> torn,
            Optional<String> damage,
            boolean contradicts,
            boolean olderFilesShrank,
            Optional<AuditLoss> loss) {

        /** The last line that is known to have been durable, whether or not a file still has it. */
        AuditHead formerEnd(AuditHead remembered) {
            AuditHead end = remembered.seq() > head.seq() ? remembered : head;
            // A file is created only after the lines before it are durable. Its name does not tell their hash.
            long named = newest.map(file -> file.firstSeq() - 1).orElse(0L);
            return named > end.seq() ? new AuditHead(named, AuditHead.NONE.hash()) : end;
        }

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
        public static AuditTail of(List<AuditFile> files, AuditHead remembered) throws IOException {
            if (files.isEmpty()) {
                return new AuditTail(
                        Optional.empty(),
                        AuditHead.NONE,
                        -1,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        false,
                        Optional.empty());
            }
            int number = files.size() - 1;
            Scan newest = new Scan(files.get(number), remembered);
            Scan scan = newest;
            Optional<TornLine> torn = newest.torn;
            while (scan.last == null && number > 0) {
                scan = new Scan(files.get(--number), remembered);
                torn = torn.isPresent() ? torn : scan.torn;
            }
            return new AuditTail(
                    Optional.of(newest.file),
                    scan.last == null ? AuditHead.NONE : scan.last.head(),
                    scan.last == null ? -1 : scan.last.upto(),
                    torn,
                    newest.damage,
                    scan.contradicts,
                    scan.file.bytesBefore(files) < scan.olderBytes,
                    scan.loss);
        }

        /** What one file holds. */
        private static final class Scan {
            private final AuditFile file;
            private final AuditHead remembered;
            private AuditLine last;
            private boolean contradicts;
            private long olderBytes;
            private Optional<AuditLoss> loss = Optional.empty();
            private Optional<TornLine> torn = Optional.empty();
            private Optional<String> damage = Optional.empty();

            Scan(AuditFile file, AuditHead remembered) throws IOException {
                this.remembered = remembered;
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
                    contradicts |= line.head().seq() == remembered.seq()
                            && !line.head().equals(remembered);
                    loss = AuditLoss.of(line.time(), line.kind(), line.fields()).or(() -> loss);
                    // Earlier releases delete old files without writing the size.
                    if (line.fields().has(OLDER_BYTES) || line.kind().equals("retired")) {
                        olderBytes = line.fields().path(OLDER_BYTES).asLong();
                    }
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
