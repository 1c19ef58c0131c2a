package io.raftkms.signer.daemon.audit;

import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.config.AuditSettings;
import io.raftkms.signer.daemon.audit.AuditLog.AuditOwner;
import io.raftkms.signer.home.audit.AuditHead;
import io.raftkms.signer.home.audit.AuditLine;
import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Adds lines to the chain and makes them durable. Used by one thread. After an {@link IOException} it is unknown what
 * is on the disk, so the writer is closed, and a new one reads what is there.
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
    static final String OLDER_BYTES = "older_bytes";

    private final AuditSettings settings;
    private final AuditOwner owner;
    private final Clock clock;
    private final Fsync fsync;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream(WRITTEN_AT);

    private OpenAuditFile current;
    private long olderBytes;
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
                .put("file", current.file().name())
                .put(OLDER_BYTES, olderBytes);
    }

    private void use(AuditFile next) throws IOException {
        current = new OpenAuditFile(settings.directory(), next, fsync);
    }

    private long measureOlderFiles() throws IOException {
        return current.file().bytesBefore(AuditFile.in(settings.directory()));
    }

    /** Continues in a new file if the open one was deleted, renamed or changed. The pending lines go there too. */
    void checkOpenFile() throws IOException {
        if (current.isInPlace()) {
            return;
        }
        ObjectNode gap = gap("removed", written)
                .put("events", written.seq() - current.file().firstSeq() + 1);
        // A renamed file can be put back, so its lines must be durable before those that follow them.
        current.sync();
        forced = written;
        current.close();
        use(AuditFile.next(settings.directory(), written.seq() + 1));
        olderBytes = measureOlderFiles();
        add("opened", opening("removed"));
        add("gap", gap);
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
        loss = AuditLoss.of(now, kind, fields).or(this::loss);
    }

    private void write() throws IOException {
        if (pending.size() > 0) {
            checkOpenFile();
            current.append(pending);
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
        current.sync();
        forced = head;
        unforced = false;
        if (current.size() >= settings.maxFileBytes()) {
            rotate();
        }
    }

    private void rotate() throws IOException {
        current.close();
        olderBytes += current.size();
        use(AuditFile.next(settings.directory(), head.seq() + 1));
        add("opened", opening("rotation"));
        force();
        retire();
    }

    /** Removes files that the settings no longer keep. A line in the chain announces each removal first. */
    private void retire() throws IOException {
        Map<AuditFile, AuditHead> due = AuditRetention.due(settings, current.file(), clock.instant());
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
                current.sync();
                forced = head;
            }
        } finally {
            current.close();
        }
    }

    /** Closes the file without writing the pending lines. The lines already written are fsynced or cut off. */
    void abandon() {
        try {
            try {
                current.sync();
            } finally {
                current.close();
            }
        } catch (IOException _) {
            pending.reset();
        }
    }
}
