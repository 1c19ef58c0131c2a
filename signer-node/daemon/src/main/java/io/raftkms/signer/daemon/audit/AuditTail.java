package io.raftkms.signer.daemon.audit;

import io.raftkms.signer.home.audit.AuditFormatException;
import io.raftkms.signer.home.audit.AuditHead;
import io.raftkms.signer.home.audit.AuditLine;
import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import io.raftkms.signer.home.audit.AuditLine.RawLine;
import io.raftkms.signer.home.audit.TornLine;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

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
@NullMarked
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
                && torn.filter(line -> line.file().equals(newest.get().name())).isEmpty()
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
            Path newest = files.getLast().path();
            try (RandomAccessFile file = new RandomAccessFile(newest.toFile(), "r")) {
                byte[] end = new byte[(int) Math.min(file.length(), 2L * AuditLine.MAX_BYTES)];
                file.seek(file.length() - end.length);
                file.readFully(end);
                String text = new String(end, StandardCharsets.ISO_8859_1);
                int stop = text.lastIndexOf('\n');
                int start = text.lastIndexOf('\n', stop - 1) + 1;
                return stop < 0
                        ? -1
                        : AuditLine.parse(Arrays.copyOfRange(end, start, stop)).upto();
            }
        } catch (IOException | AuditFormatException _) {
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
        private @Nullable AuditLine last;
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
                contradicts |=
                        line.head().seq() == remembered.seq() && !line.head().equals(remembered);
                loss = AuditLoss.of(line.time(), line.kind(), line.fields()).or(() -> loss);
                // Earlier releases delete old files without writing the size.
                if (line.fields().has(AuditWriter.OLDER_BYTES) || line.kind().equals("retired")) {
                    olderBytes = line.fields().path(AuditWriter.OLDER_BYTES).asLong(0);
                }
            } catch (AuditFormatException e) {
                note(raw, String.valueOf(e.getMessage()));
            }
        }

        private void note(RawLine line, String what) {
            if (damage.isEmpty()) {
                damage = Optional.of(file.name() + " line " + line.number() + ": " + what);
            }
        }
    }
}
