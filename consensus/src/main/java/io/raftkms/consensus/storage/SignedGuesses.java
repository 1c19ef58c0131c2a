package io.raftkms.consensus.storage;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.WatermarkFile.WatermarkSlot;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in {@code data/guesses} the last {@link Guess} that this member signed for each key. The record is durable
 * before the signature is released. After a crash, it therefore proves that no later guess of the same run was signed,
 * provided that the disk was neither restored nor copied. The file exists only on members that make guesses. Losing it
 * is safe, but the proof is lost too.
 *
 * <p>The file also records the number of the last guess that was made. A backup taken before a guess does not record
 * that guess's signature either. This number distinguishes such a backup from the record of a run that made the guess
 * but never signed it.
 *
 * <pre>
 *   header: magic 8 "RKMSGUES", format 4, zeros 48, CRC-32C 4
 *   for each key: SHA-256 of chain id and public key 32, run 8, number signed 8, number made 8, zeros 4, CRC-32C 4
 * </pre>
 */
public final class SignedGuesses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SignedGuesses.class);
    private static final int SLOT = 64;
    private static final int CRC_AT = SLOT - Integer.BYTES;
    private static final int FORMAT = 1;
    private static final byte[] MAGIC = "RKMSGUES".getBytes(StandardCharsets.US_ASCII);

    private final Path path;
    /** The records by key name, in file order. */
    private final Map<ByteBuffer, Last> last = new LinkedHashMap<>();

    /** The records left by earlier runs. */
    private final Map<ByteBuffer, Last> atStart;

    private Optional<RandomAccessFile> file = Optional.empty();

    /**
     * @param number the number of the last guess that may have been signed; 0 before the first signature of the run
     * @param made the number of the last guess that was made; 0 in the files of older releases
     */
    record Last(long run, long number, long made) {
        boolean isBefore(Guess guess) {
            return run == guess.run() && number < guess.number();
        }
    }

    /** Reads the file, if there is one. */
    public SignedGuesses(DataDirectory directory) {
        path = directory.guesses();
        atStart = read(path);
        last.putAll(atStart);
    }

    private static Map<ByteBuffer, Last> read(Path path) {
        try {
            return decode(Files.readAllBytes(path));
        } catch (NoSuchFileException _) {
            return Map.of();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "cannot read {}: {}. Without this file, `" + Remedy.named("state free")
                            + "` cannot check whether this member" + " signed an earlier guess",
                    path,
                    e.getMessage());
            return Map.of();
        }
    }

    /** @throws IllegalArgumentException if the bytes are not a valid guesses file */
    static Map<ByteBuffer, Last> decode(byte[] bytes) {
        if (bytes.length % SLOT != 0 || !Arrays.equals(Arrays.copyOf(bytes, SLOT), header())) {
            throw new IllegalArgumentException("it is damaged or was written by a newer version");
        }
        Map<ByteBuffer, Last> found = new LinkedHashMap<>();
        for (int at = SLOT; at < bytes.length; at += SLOT) {
            ByteBuffer slot = ByteBuffer.wrap(Arrays.copyOfRange(bytes, at, at + SLOT));
            if (slot.getInt(CRC_AT) != WatermarkSlot.checksum(slot.array(), CRC_AT)) {
                throw new IllegalArgumentException("an entry is damaged");
            }
            byte[] name = new byte[32];
            slot.get(name);
            found.put(ByteBuffer.wrap(name), new Last(slot.getLong(), slot.getLong(), slot.getLong()));
        }
        return found;
    }

    /**
     * Records the changes in their order. They share one fsync, and are durable when this returns. After an exception,
     * none of them counts as recorded.
     */
    public synchronized void record(List<? extends GuessChange> changes) throws IOException {
        Map<ByteBuffer, Last> next = new LinkedHashMap<>(last);
        for (GuessChange change : changes) {
            next.compute(name(change.key()), (_, known) -> after(known, change));
        }
        if (next.equals(last)) {
            return;
        }
        if (file.isPresent() && next.size() == last.size()) {
            overwrite(file.get(), next);
        } else {
            replace(next);
        }
        last.putAll(next);
    }

    /** @param known null if the key has no record */
    private static Last after(Last known, GuessChange change) {
        Guess guess = change.guess();
        Last before = known != null && known.run == guess.run() ? known : new Last(guess.run(), 0, 0);
        return switch (change) {
            case GuessChange.Making _ -> new Last(before.run, before.number, Math.max(before.made, guess.number()));
            case GuessChange.Signing _ -> new Last(before.run, Math.max(before.number, guess.number()), before.made);
        };
    }

    /**
     * Whether the file proves that one of this member's guesses was never signed, assuming that the disk was neither
     * restored nor copied.
     */
    public synchronized boolean provesUnsigned(KeyId key, Guess guess) {
        Last known = last.get(name(key));
        return known != null && known.isBefore(guess);
    }

    /**
     * Whether the file proves that a guess of an earlier run was never signed. A backup taken before the guess cannot
     * produce a false proof. Never waits for the disk.
     */
    public boolean provesUnused(KeyId key, Guess guess) {
        Last known = atStart.get(name(key));
        return known != null && known.isBefore(guess) && guess.number() <= known.made;
    }

    /**
     * Writes the changed records in place. Each record stands alone, so a power failure may keep any of them. After a
     * failure the content of the disk is unknown, so the next write replaces the whole file.
     */
    private void overwrite(RandomAccessFile open, Map<ByteBuffer, Last> next) throws IOException {
        file = Optional.empty();
        try {
            long offset = SLOT;
            for (Map.Entry<ByteBuffer, Last> record : next.entrySet()) {
                if (!record.getValue().equals(last.get(record.getKey()))) {
                    open.seek(offset);
                    open.write(slot(record.getKey(), record.getValue()));
                }
                offset += SLOT;
            }
            // Do not fsync the modification time, which would double the cost. Using the channel is safe because the
            // writing thread is never interrupted.
            open.getChannel().force(false);
        } catch (IOException e) {
            open.close();
            throw e;
        }
        file = Optional.of(open);
    }

    private void replace(Map<ByteBuffer, Last> next) throws IOException {
        close();
        ByteBuffer all = ByteBuffer.allocate(SLOT * (1 + next.size())).put(header());
        next.forEach((name, value) -> all.put(slot(name, value)));
        DurableFiles.replace(path, all.array());
        file = Optional.of(new RandomAccessFile(path.toFile(), "rw"));
    }

    private static ByteBuffer name(KeyId key) {
        return ByteBuffer.wrap(WatermarkSlot.nameOf(key).toByteArray());
    }

    private static byte[] header() {
        return checked(ByteBuffer.allocate(SLOT).put(MAGIC).putInt(FORMAT));
    }

    private static byte[] slot(ByteBuffer name, Last value) {
        return checked(ByteBuffer.allocate(SLOT)
                .put(name.array())
                .putLong(value.run)
                .putLong(value.number)
                .putLong(value.made));
    }

    private static byte[] checked(ByteBuffer slot) {
        return slot.putInt(CRC_AT, WatermarkSlot.checksum(slot.array(), CRC_AT)).array();
    }

    @Override
    public synchronized void close() throws IOException {
        if (file.isPresent()) {
            file.get().close();
            file = Optional.empty();
        }
    }
}
