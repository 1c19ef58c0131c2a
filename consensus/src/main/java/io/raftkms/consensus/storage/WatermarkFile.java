package io.raftkms.consensus.storage;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.CheckedJson.UnknownFormatException;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The open watermark file. A new state of a key overwrites the older of its two slots, without an fsync. Adding a key
 * replaces the whole file durably, so that a crash never leaves an incomplete record. One thread writes; another thread
 * may fsync.
 */
final class WatermarkFile implements AutoCloseable {
    private final Path path;
    private final Identity owner;
    private final Map<ByteString, WatermarkSlot> newest;
    private final Map<ByteString, Integer> records = new LinkedHashMap<>();
    /** Held while the file is fsynced or replaced, so that an fsync never uses a closed file. */
    private final Object exchange = new Object();

    private RandomAccessFile file;
    private FileSync sync;
    private volatile boolean unforced;

    /** Writes a new file with these states durably, and opens it. */
    WatermarkFile(Path path, Identity owner, Map<ByteString, WatermarkSlot> newest) throws IOException {
        this.path = path;
        this.owner = owner;
        this.newest = new LinkedHashMap<>(newest);
        exchange();
    }

    Path path() {
        return path;
    }

    Map<ByteString, WatermarkSlot> newest() {
        return newest;
    }

    void put(WatermarkSlot slot) throws IOException {
        newest.put(slot.key(), slot);
        Integer record = records.get(slot.key());
        if (record == null) {
            exchange();
            return;
        }
        file.seek(WatermarkLayout.offset(record, slot.number()));
        file.write(slot.encode());
        unforced = true;
    }

    /** Makes all states durable that were written before this call. */
    void force() throws IOException {
        synchronized (exchange) {
            if (unforced) {
                unforced = false;
                sync.force();
            }
        }
    }

    private void exchange() throws IOException {
        synchronized (exchange) {
            DurableFiles.replace(path, WatermarkLayout.encode(owner, newest.values()));
            // Both slots now contain the same state; the next write overwrites the first slot.
            newest.replaceAll((_, slot) -> slot.next());
            records.clear();
            newest.keySet().forEach(key -> records.put(key, records.size()));
            if (file != null) {
                close();
            }
            file = new RandomAccessFile(path.toFile(), "rw");
            sync = new FileSync(path);
            unforced = false;
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (exchange) {
            try {
                file.close();
            } finally {
                sync.close();
            }
        }
    }

    /**
     * The format of the watermark file: a header of 256 bytes, then one record of 256 bytes for each key, which
     * consists of two {@link WatermarkSlot}s.
     *
     * <pre>
     *   0  magic        8  "RKMSMARK"
     *   8  format       4  1
     *  12  record size  4  256
     *  16  owner       32  SHA-256 of cluster id and member id, to detect a file of another member
     *  48  CRC-32C      4  of all bytes before it
     *  52  zeros      204
     * </pre>
     */
    static final class WatermarkLayout {
        static final int HEADER_BYTES = 256;
        static final int RECORD_BYTES = 2 * WatermarkSlot.BYTES;
        private static final byte[] MAGIC = "RKMSMARK".getBytes(StandardCharsets.US_ASCII);
        private static final int FORMAT = 1;
        private static final int CRC_AT = 48;

        private WatermarkLayout() {}

        static long offset(int record, int slot) {
            return HEADER_BYTES + (long) record * RECORD_BYTES + (long) slot * WatermarkSlot.BYTES;
        }

        /** Encodes a whole file, in which each record has the same state in both slots. */
        static byte[] encode(Identity owner, Collection<WatermarkSlot> newest) {
            byte[] file = Arrays.copyOf(header(owner), HEADER_BYTES + newest.size() * RECORD_BYTES);
            int record = 0;
            for (WatermarkSlot slot : newest) {
                WatermarkSlot other = slot.next();
                put(file, record, slot);
                put(file, record, other);
                record++;
            }
            return file;
        }

        /** Decodes a file and returns the newest state of each key, in the order of the file. */
        static Map<ByteString, WatermarkSlot> decode(Identity owner, byte[] file) throws DamagedFileException {
            if (file.length < HEADER_BYTES || (file.length - HEADER_BYTES) % RECORD_BYTES != 0) {
                throw new DamagedFileException(
                        "its length of " + file.length + " bytes is not a whole number of records");
            }
            checkHeader(owner, Arrays.copyOf(file, HEADER_BYTES));
            Map<ByteString, WatermarkSlot> newest = new LinkedHashMap<>();
            for (int record = 0; record < (file.length - HEADER_BYTES) / RECORD_BYTES; record++) {
                WatermarkSlot slot = newestOf(file, record);
                if (newest.put(slot.key(), slot) != null) {
                    throw new DamagedFileException("record " + record + " contains a duplicate key");
                }
            }
            return newest;
        }

        private static WatermarkSlot newestOf(byte[] file, int record) throws DamagedFileException {
            Optional<WatermarkSlot> first = slot(file, record, 0);
            Optional<WatermarkSlot> second = slot(file, record, 1);
            if (first.isPresent() && second.isPresent()) {
                if (!first.get().key().equals(second.get().key())) {
                    throw new DamagedFileException("record " + record + " belongs to two keys");
                }
                return first.get().sequence() > second.get().sequence() ? first.get() : second.get();
            }
            return first.or(() -> second)
                    .orElseThrow(() -> new DamagedFileException(
                            "both slots of record " + record + " (at byte " + offset(record, 0) + ") are unreadable"));
        }

        private static Optional<WatermarkSlot> slot(byte[] file, int record, int number) {
            int from = (int) offset(record, number);
            return WatermarkSlot.decode(Arrays.copyOfRange(file, from, from + WatermarkSlot.BYTES), number);
        }

        private static void put(byte[] file, int record, WatermarkSlot slot) {
            System.arraycopy(slot.encode(), 0, file, (int) offset(record, slot.number()), WatermarkSlot.BYTES);
        }

        private static void checkHeader(Identity owner, byte[] header) throws DamagedFileException {
            ByteBuffer fields = ByteBuffer.wrap(header);
            byte[] magic = new byte[MAGIC.length];
            fields.get(magic);
            if (!Arrays.equals(magic, MAGIC) || fields.getInt(CRC_AT) != WatermarkSlot.checksum(header, CRC_AT)) {
                throw new DamagedFileException("it does not have a valid watermark header");
            }
            int format = fields.getInt();
            if (format != FORMAT) {
                throw new UnknownFormatException(format, FORMAT);
            }
            if (!Arrays.equals(header, header(owner))) {
                throw new DamagedFileException(
                        "it does not belong to member " + owner.member() + " of cluster " + owner.clusterId());
            }
        }

        private static byte[] header(Identity owner) {
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
            header.put(MAGIC).putInt(FORMAT).putInt(RECORD_BYTES);
            header.put(Sha256.of((owner.clusterId() + "\n" + owner.member()).getBytes(StandardCharsets.UTF_8)));
            header.putInt(CRC_AT, WatermarkSlot.checksum(header.array(), CRC_AT));
            return header.array();
        }
    }

    /**
     * One state of one key's record in the watermark file: 128 bytes, big-endian, so that no slot crosses a disk
     * sector.
     *
     * <pre>
     *   0  key        32  SHA-256 of chain id and public key
     *  32  sequence    8  increases by one with each write of the record; its lowest bit is the slot's number
     *  40  height      8
     *  48  round       4
     *  52  step        4
     *  56  sign bytes 32  their SHA-256, zeros for a floor
     *  88  term        8
     *  96  index       8
     * 104  zeros      20
     * 124  CRC-32C     4  of all bytes before it
     * </pre>
     */
    record WatermarkSlot(ByteString key, long sequence, HeightRoundStep at, ByteString digest, LogPosition entry) {
        static final int BYTES = 128;
        private static final int CRC_AT = BYTES - Integer.BYTES;
        private static final int PADDING_BYTES = 20;

        static ByteString nameOf(KeyId key) {
            byte[] chain = key.chainId().getBytes(StandardCharsets.UTF_8);
            byte[] type = key.publicKey().type().wireName().getBytes(StandardCharsets.US_ASCII);
            MessageDigest sha256 = Sha256.digest();
            sha256.update((byte) chain.length);
            sha256.update(chain);
            sha256.update((byte) type.length);
            sha256.update(type);
            return ByteString.copyFrom(sha256.digest(key.publicKey().bytes().toByteArray()));
        }

        static ByteString digestOf(Optional<ByteString> signBytes) {
            return ByteString.copyFrom(
                    signBytes.map(bytes -> Sha256.of(bytes.toByteArray())).orElseGet(() -> new byte[Sha256.BYTES]));
        }

        /** The same state with the next sequence number, which belongs in the other slot. */
        WatermarkSlot next() {
            return new WatermarkSlot(key, sequence + 1, at, digest, entry);
        }

        int number() {
            return (int) (sequence & 1);
        }

        byte[] encode() {
            ByteBuffer slot = ByteBuffer.allocate(BYTES);
            slot.put(key.toByteArray());
            slot.putLong(sequence);
            slot.putLong(at.height());
            slot.putInt(at.round());
            slot.putInt(at.step().number());
            slot.put(digest.toByteArray());
            slot.putLong(entry.term());
            slot.putLong(entry.index());
            slot.putInt(CRC_AT, checksum(slot.array(), CRC_AT));
            return slot.array();
        }

        /** Decodes a slot. Empty if it is torn or otherwise differs from what {@link #encode} writes to that slot. */
        static Optional<WatermarkSlot> decode(byte[] bytes, int number) {
            ByteBuffer slot = ByteBuffer.wrap(bytes);
            if (slot.getInt(CRC_AT) != checksum(bytes, CRC_AT)) {
                return Optional.empty();
            }
            try {
                ByteString key = take(slot, Sha256.BYTES);
                long sequence = slot.getLong();
                HeightRoundStep at = new HeightRoundStep(slot.getLong(), slot.getInt(), Step.ofNumber(slot.getInt()));
                ByteString digest = take(slot, Sha256.BYTES);
                LogPosition entry = new LogPosition(slot.getLong(), slot.getLong());
                boolean padded = take(slot, PADDING_BYTES).equals(ByteString.copyFrom(new byte[PADDING_BYTES]));
                WatermarkSlot decoded = new WatermarkSlot(key, sequence, at, digest, entry);
                return sequence >= 0 && padded && decoded.number() == number ? Optional.of(decoded) : Optional.empty();
            } catch (IllegalArgumentException _) {
                return Optional.empty();
            }
        }

        static int checksum(byte[] bytes, int length) {
            CRC32C crc = new CRC32C();
            crc.update(bytes, 0, length);
            return (int) crc.getValue();
        }

        private static ByteString take(ByteBuffer from, int length) {
            byte[] taken = new byte[length];
            from.get(taken);
            return ByteString.copyFrom(taken);
        }
    }
}
