package io.raftkms.protocol.files;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import javax.security.auth.Destroyable;

/**
 * The passphrase of an encrypted key file, as the bytes that OpenSSL would use. {@link #destroy()} wipes it, and it
 * never appears in any text.
 */
public final class Passphrase implements Destroyable, AutoCloseable {
    private final byte[] bytes;
    private boolean destroyed;

    private Passphrase(byte[] owned) {
        this.bytes = owned;
    }

    /**
     * Reads a passphrase file, which must contain one line. The trailing line feed is not part of the passphrase.
     * OpenSSL would use the first of several lines, and treats a carriage return as part of the passphrase.
     *
     * @param content the file content, which the caller must wipe
     * @throws FileFormatException if there is no passphrase, or more than one line
     */
    public static Passphrase ofFile(byte[] content) throws FileFormatException {
        FileKind.PASSPHRASE.check(content);
        int length = content[content.length - 1] == '\n' ? content.length - 1 : content.length;
        if (length == 0) {
            throw malformed("an empty line");
        }
        for (int i = 0; i < length; i++) {
            if (content[i] == '\n' || content[i] == 0) {
                throw malformed(content[i] == 0 ? "binary data" : "several lines");
            }
        }
        return new Passphrase(Arrays.copyOf(content, length));
    }

    /**
     * Like {@link SavedText#plain}, for a passphrase file. Stored keys are encrypted with the result, so it can never
     * change: a file without a byte order mark is UTF-16 if most of its characters are then ASCII.
     */
    public static byte[] plain(byte[] content) {
        int bigEndian = 0;
        int littleEndian = 0;
        for (int i = 0; i + 1 < content.length; i += 2) {
            bigEndian += content[i] == 0 && content[i + 1] > 0 ? 1 : 0;
            littleEndian += content[i] > 0 && content[i + 1] == 0 ? 1 : 0;
        }
        if (!SavedText.encodingOf(content).equals(StandardCharsets.UTF_8)
                || Math.max(bigEndian, littleEndian) <= Math.max(1, content.length / 4)) {
            return SavedText.plain(content);
        }
        return SavedText.plain(
                content, bigEndian > littleEndian ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
    }

    /**
     * Returns the passphrase that the user entered, or empty if nothing was entered.
     *
     * @param typed the input, which this method wipes
     */
    public static Optional<Passphrase> ofTyped(char[] typed) {
        ByteBuffer utf8 = StandardCharsets.UTF_8.encode(CharBuffer.wrap(typed));
        byte[] bytes = new byte[utf8.remaining()];
        utf8.get(bytes);
        Arrays.fill(utf8.array(), (byte) 0);
        Arrays.fill(typed, '\0');
        return bytes.length == 0 ? Optional.empty() : Optional.of(new Passphrase(bytes));
    }

    private static FileFormatException malformed(String found) {
        return new FileFormatException(FileKind.PASSPHRASE, FileProblem.MALFORMED, "", found, "one line of text");
    }

    /**
     * A copy that the caller wipes after use.
     *
     * @throws IllegalStateException after {@link #destroy()}
     */
    public synchronized byte[] copy() {
        if (destroyed) {
            throw new IllegalStateException("the passphrase was destroyed");
        }
        return bytes.clone();
    }

    /** Compares two passphrases, for example when the user enters a new passphrase twice. */
    public boolean sameAs(Passphrase other) {
        byte[] mine = copy();
        byte[] theirs = other.copy();
        boolean same = Arrays.equals(mine, theirs);
        Arrays.fill(mine, (byte) 0);
        Arrays.fill(theirs, (byte) 0);
        return same;
    }

    @Override
    public synchronized void destroy() {
        Arrays.fill(bytes, (byte) 0);
        destroyed = true;
    }

    @Override
    public synchronized boolean isDestroyed() {
        return destroyed;
    }

    @Override
    public void close() {
        destroy();
    }

    @Override
    public String toString() {
        return "Passphrase[hidden]";
    }
}
