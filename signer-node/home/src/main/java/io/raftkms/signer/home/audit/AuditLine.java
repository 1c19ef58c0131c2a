package io.raftkms.signer.home.audit;

import io.raftkms.protocol.Sha256;
import io.raftkms.signer.io.Json;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/**
 * One line of the chain: a JSON object on one line, whose last field is the hash of everything before it.
 *
 * <pre>{"seq":7,"prev":"HASH OF LINE 6","time":"…","upto":120,"kind":"applied",…,"hash":"HASH"}</pre>
 *
 * The hash is SHA-256 over the bytes of the line up to {@code ,"hash":}, so it reveals any flipped bit, and also
 * changed blanks or a changed order of fields.
 *
 * @param head number and hash of this line
 * @param prev hash of the line before
 * @param upto the highest log index that this member had applied and reported to the audit; -1 before the first
 * @param kind what the line is about; docs/reference/formats.md#audit-log has the list
 * @param fields all fields but the hash
 */
public record AuditLine(AuditHead head, String prev, Instant time, long upto, String kind, ObjectNode fields) {
    /** Longest line that is written or read; even the longest request fills only a tenth of it. */
    public static final int MAX_BYTES = 64 * 1024;

    private static final int HASH_DIGITS = 64;
    private static final int SUFFIX_BYTES = ",\"hash\":\"\"}".length() + HASH_DIGITS;
    private static final Pattern SUFFIX = Pattern.compile(",\"hash\":\"([0-9a-f]{64})\"}");

    /**
     * A new line, as it is written.
     *
     * @param bytes with the newline
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared or shared
    public record Encoded(AuditHead head, byte[] bytes) {}

    /** The next line after another one, with these fields of its own. */
    public static Encoded after(AuditHead before, Instant time, long upto, String kind, ObjectNode own) {
        ObjectNode fields = Json.STRICT
                .createObjectNode()
                .put("seq", before.seq() + 1)
                .put("prev", before.hash())
                .put("time", time.toString())
                .put("upto", upto)
                .put("kind", kind);
        fields.setAll(own);
        byte[] text = text(fields);
        AuditHead head = new AuditHead(before.seq() + 1, Sha256.hex(text, text.length - 1));
        return new Encoded(head, withHash(text, head));
    }

    /** The line with its newline. */
    public byte[] encode() {
        return withHash(text(fields), head);
    }

    private static byte[] withHash(byte[] text, AuditHead head) {
        byte[] suffix = (",\"hash\":\"" + head.hash() + "\"}\n").getBytes(StandardCharsets.US_ASCII);
        byte[] line = Arrays.copyOf(text, text.length - 1 + suffix.length);
        System.arraycopy(suffix, 0, line, text.length - 1, suffix.length);
        return line;
    }

    /**
     * Reads a line back and checks its hash.
     *
     * @param line without the newline
     * @throws AuditFormatException saying what is wrong with it
     */
    public static AuditLine parse(byte[] line) throws AuditFormatException {
        int length = line.length - SUFFIX_BYTES;
        if (length <= 0 || line.length > MAX_BYTES) {
            throw new AuditFormatException("its length is invalid for an audit line");
        }
        var suffix = SUFFIX.matcher(new String(line, length, SUFFIX_BYTES, StandardCharsets.ISO_8859_1));
        if (!suffix.matches()) {
            throw new AuditFormatException("it does not end with its hash");
        }
        String hash = suffix.group(1);
        if (!Sha256.hex(line, length).equals(hash)) {
            throw new AuditFormatException("its content does not match its hash");
        }
        byte[] object = Arrays.copyOf(line, length + 1);
        object[length] = '}';
        try {
            if (Json.STRICT.readTree(object) instanceof ObjectNode fields
                    && fields.path("seq").canConvertToLong()
                    && fields.path("upto").canConvertToLong()
                    && AuditHead.isHash(fields.path("prev").asString(""))) {
                return new AuditLine(
                        new AuditHead(fields.path("seq").longValue(), hash),
                        fields.path("prev").asString(""),
                        Instant.parse(fields.path("time").asString("")),
                        fields.path("upto").longValue(),
                        fields.path("kind").asString(""),
                        fields);
            }
        } catch (JacksonException _) {
            throw new AuditFormatException("it is not a JSON object");
        } catch (DateTimeException | IllegalArgumentException _) {
            throw new AuditFormatException("its number or time is not valid");
        }
        throw new AuditFormatException("it lacks required fields");
    }

    /**
     * Whether an interrupted write of the next line can have left these bytes. After a power failure, they may end with
     * zeros.
     */
    public static boolean canBegin(AuditHead before, byte[] torn) {
        int length = torn.length;
        while (length > 0 && torn[length - 1] == 0) {
            length--;
        }
        String text = new String(torn, 0, length, StandardCharsets.ISO_8859_1);
        String start = "{\"seq\":" + (before.seq() + 1) + ",\"prev\":\"" + before.hash() + "\"";
        return (start.startsWith(text) || text.startsWith(start)) && !goesOnAfterItsEnd(text);
    }

    private static boolean goesOnAfterItsEnd(String text) {
        var suffix = SUFFIX.matcher(text);
        while (suffix.find() && suffix.end() < text.length()) {
            byte[] hashed = text.substring(0, suffix.start()).getBytes(StandardCharsets.ISO_8859_1);
            if (Sha256.hex(hashed).equals(suffix.group(1))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a line with this content says that written lines were removed or replaced. */
    public static boolean recordsRemoval(String kind, ObjectNode fields) {
        return kind.equals("gap") && fields.has("head");
    }

    /** The line as it stands in the file, without the newline. */
    public String text() {
        return new String(encode(), StandardCharsets.UTF_8).stripTrailing();
    }

    /** For people: number, time, kind, and the fields that not every line has. */
    public String summary() {
        ObjectNode own = fields.deepCopy().without(List.of("seq", "prev", "time", "upto", "kind"));
        StringBuilder text = new StringBuilder(head.seq() + " " + time + " " + kind);
        own.properties()
                .forEach(field -> text.append(' ')
                        .append(field.getKey())
                        .append('=')
                        .append(field.getValue().isString() ? field.getValue().asString("") : field.getValue()));
        return text.toString();
    }

    private static byte[] text(ObjectNode fields) {
        return Json.STRICT.writeValueAsBytes(fields);
    }

    /**
     * One file of the chain, named after the number of its first line: {@code audit-000000000001.jsonl}. If a file does not
     * hold even one complete line, the next file has the same number, followed by {@code -1}.
     */
    public record AuditFile(Path path, long firstSeq, int again) {
        private static final Pattern NAME = Pattern.compile("audit-(\\d{12,18})(?:-(\\d{1,4}))?\\.jsonl");

        /** A file name that is still free in the directory. */
        public static AuditFile next(Path directory, long firstSeq) {
            int again = 0;
            while (true) {
                String suffix = again == 0 ? "" : "-" + again;
                Path path = directory.resolve(String.format(Locale.ROOT, "audit-%012d%s.jsonl", firstSeq, suffix));
                if (!Files.exists(path)) {
                    return new AuditFile(path, firstSeq, again);
                }
                again++;
            }
        }

        public static List<AuditFile> in(Path directory) throws IOException {
            List<AuditFile> files = new ArrayList<>();
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, "audit-*.jsonl")) {
                for (Path entry : entries) {
                    var name = NAME.matcher(entry.getFileName().toString());
                    if (name.matches()) {
                        int again = name.group(2) == null ? 0 : Integer.parseInt(name.group(2));
                        files.add(new AuditFile(entry, Long.parseLong(name.group(1)), again));
                    }
                }
            } catch (NoSuchFileException _) {
                return List.of();
            }
            files.sort(Comparator.comparingLong(AuditFile::firstSeq).thenComparingInt(AuditFile::again));
            return files;
        }

        public String name() {
            return path.getFileName().toString();
        }

        /** In bytes; 0 if the file is gone. */
        public long size() throws IOException {
            try {
                return Files.size(path);
            } catch (NoSuchFileException _) {
                return 0;
            }
        }

        /** The total size of the files that come before this one in the sorted list. */
        public long bytesBefore(List<AuditFile> files) throws IOException {
            long bytes = 0;
            for (int i = 0; i < files.size() && !files.get(i).equals(this); i++) {
                bytes += files.get(i).size();
            }
            return bytes;
        }

        /** Does not open an empty file, which logrotate may have created for another user. */
        private InputStream open() throws IOException {
            return Files.size(path) == 0 ? InputStream.nullInputStream() : Files.newInputStream(path);
        }

        public void forEachLine(Consumer<RawLine> lines) throws IOException {
            try (InputStream in = new BufferedInputStream(open(), 1 << 16)) {
                for (Optional<RawLine> line = next(in, 1);
                        line.isPresent();
                        line = next(in, line.get().number() + 1)) {
                    lines.accept(line.get());
                }
            }
        }

        public Optional<RawLine> firstLine() throws IOException {
            try (InputStream in = new BufferedInputStream(open())) {
                return next(in, 1);
            }
        }

        private static Optional<RawLine> next(InputStream in, long number) throws IOException {
            byte[] piece = new byte[1024];
            ByteArrayOutputStream line = new ByteArrayOutputStream(piece.length);
            while (true) {
                in.mark(piece.length);
                int read = in.read(piece);
                if (read < 0) {
                    return line.size() == 0
                            ? Optional.empty()
                            : Optional.of(new RawLine(number, line.toByteArray(), false));
                }
                int end = 0;
                while (end < read && piece[end] != '\n') {
                    end++;
                }
                // One byte more than allowed is enough to see that a line is too long; the rest is skipped.
                line.write(piece, 0, Math.min(end, MAX_BYTES + 1 - line.size()));
                if (end < read) {
                    in.reset();
                    in.skipNBytes(end + 1L);
                    return Optional.of(new RawLine(number, line.toByteArray(), true));
                }
            }
        }
    }

    /**
     * A line that was not parsed.
     *
     * @param number in its file, from 1
     * @param bytes without the newline
     * @param complete whether it ends with a newline
     */
    public record RawLine(long number, byte[] bytes, boolean complete) {}
}
