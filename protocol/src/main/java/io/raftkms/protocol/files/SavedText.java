package io.raftkms.protocol.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Decodes what a person has saved or pasted: UTF-8, unless a byte order mark names another encoding. JSON does not need
 * this class, because Jackson reads bytes.
 */
@NullMarked
public final class SavedText {
    /** Characters that look like a space or like nothing. */
    private static final Pattern BLANKS = Pattern.compile("[\\s\\h\\u200B\\uFEFF]");

    private static final byte[] UTF_8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
    private static final int LONGEST_MARK = 4;
    private static final int ASCII = 0x80;

    private SavedText() {}

    /** The text, with a line feed for each line end. */
    public static String text(byte[] content) throws NotTextException {
        StringWriter decoded = new StringWriter();
        try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(content))) {
            reader.transferTo(decoded);
        } catch (IOException _) {
            throw new NotTextException();
        }
        String text = decoded.toString();
        // UTF-16 without a mark can be valid UTF-8.
        if (text.indexOf('\0') >= 0) {
            throw new NotTextException();
        }
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /** The lines of a text, with plain spaces between their words and none around them. Empty lines stay. */
    public static List<String> lines(String text) {
        return text.lines()
                .map(line -> BLANKS.matcher(line).replaceAll(" ").strip())
                .toList();
    }

    /**
     * For secrets, which must not pass through a reader or a {@code String}, because neither can be wiped. Converts the
     * text to UTF-8, and removes the byte order mark and any carriage return at the end of a line. Every other byte stays,
     * because it may be a part of a passphrase. Invalid text is left for its parser to report.
     *
     * @param content the input, which the caller must wipe
     * @return a new array, which the caller must also wipe
     */
    public static byte[] plain(byte[] content) {
        return plain(content, encodingOf(content));
    }

    static byte[] plain(byte[] content, Charset encoding) {
        Optional<byte[]> converted =
                encoding.equals(StandardCharsets.UTF_8) ? Optional.empty() : toUtf8(content, encoding);
        byte[] utf8 = converted.orElse(content);
        int mark = UTF_8_MARK.length;
        int from = utf8.length >= mark && Arrays.equals(utf8, 0, mark, UTF_8_MARK, 0, mark) ? mark : 0;
        int length = 0;
        for (int i = from; i < utf8.length; i++) {
            length += isReturnAtLineEnd(utf8, i) ? 0 : 1;
        }
        byte[] plain = new byte[length];
        int next = 0;
        for (int i = from; i < utf8.length; i++) {
            if (!isReturnAtLineEnd(utf8, i)) {
                plain[next++] = utf8[i];
            }
        }
        converted.ifPresent(copy -> Arrays.fill(copy, (byte) 0));
        return plain;
    }

    /** The reader sees no more than the place of a mark. */
    static Charset encodingOf(byte[] content) {
        try (YamlUnicodeReader reader = new YamlUnicodeReader(new ByteArrayInputStream(content, 0, LONGEST_MARK))) {
            int unused = reader.read(new char[0]);
            return reader.getEncoding();
        } catch (IOException e) {
            throw new IllegalStateException("an array cannot fail", e);
        }
    }

    private static boolean isReturnAtLineEnd(byte[] text, int at) {
        return text[at] == '\r' && (at + 1 == text.length || text[at + 1] == '\n');
    }

    /** Sizes its buffers itself, because the JDK's methods outgrow buffers and leave them unwiped. */
    private static Optional<byte[]> toUtf8(byte[] content, Charset encoding) {
        CharBuffer characters = CharBuffer.allocate(content.length / 2);
        try {
            CharsetDecoder decoder = encoding.newDecoder();
            if (!decoder.decode(ByteBuffer.wrap(content), characters, true).isUnderflow()) {
                return Optional.empty();
            }
            characters.flip();
            ByteBuffer utf8 = ByteBuffer.allocate(
                    characters.chars().map(SavedText::utf8Bytes).sum());
            StandardCharsets.UTF_8.newEncoder().encode(characters, utf8, true);
            return Optional.of(utf8.array());
        } finally {
            Arrays.fill(characters.array(), '\0');
        }
    }

    private static int utf8Bytes(int unit) {
        if (unit < ASCII) {
            return 1;
        }
        return unit < 0x800 || Character.isSurrogate((char) unit) ? 2 : 3;
    }
}
