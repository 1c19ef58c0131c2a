package io.raftkms.protocol.files;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Decodes what a person has saved or pasted. Editors and shells write UTF-8 or UTF-16, with or without a byte order
 * mark, and end lines in three ways. They display none of this, so no reader may depend on it.
 *
 * <p>Secrets use {@link #plain}, which creates no {@code String}. {@link PemBlocks} builds on this class. JSON needs
 * neither, because Jackson detects the same encodings in bytes.
 */
@NullMarked
public final class SavedText {
    /** A regular expression for one character that looks like a space or like nothing. */
    static final String BLANK = "[\\s\\h\\u200B\\uFEFF]";

    private static final Pattern BLANKS = Pattern.compile(BLANK);
    private static final byte[] UTF_8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
    private static final char MARK = '\uFEFF';
    private static final int ASCII = 0x80;

    private SavedText() {}

    /**
     * Converts the text to UTF-8, and removes the byte order mark and any carriage return at the end of a line. Every
     * other byte stays, because it may be a part of a passphrase. Invalid text is left for its parser to report.
     *
     * @param content the input, which the caller must wipe
     * @return a new array, which the caller must also wipe
     */
    public static byte[] plain(byte[] content) {
        Optional<byte[]> converted = utf16(content).flatMap(encoding -> toUtf8(content, encoding));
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

    /**
     * The text of a document such as TOML or YAML, with a line feed at the end of each line.
     *
     * @throws CharacterCodingException if the content is neither UTF-8 nor UTF-16
     */
    public static String text(byte[] content) throws CharacterCodingException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(plain(content)))
                .toString()
                .replace('\r', '\n');
    }

    /** The text of a format whose own characters are ASCII, so that a comment may have any encoding. */
    public static String lenientText(byte[] content) {
        return new String(plain(content), StandardCharsets.UTF_8).replace('\r', '\n');
    }

    /** The lines of a list, with plain spaces between their words and none around them. Empty lines stay. */
    public static List<String> lines(byte[] content) {
        return lenientText(content)
                .lines()
                .map(line -> BLANKS.matcher(line).replaceAll(" ").strip())
                .toList();
    }

    private static boolean isReturnAtLineEnd(byte[] text, int at) {
        return text[at] == '\r' && (at + 1 == text.length || text[at + 1] == '\n');
    }

    /** UTF-16 has a byte order mark, or else most of its characters are ASCII. */
    private static Optional<Charset> utf16(byte[] content) {
        int bigEndian = 0;
        int littleEndian = 0;
        for (int i = 0; i + 1 < content.length; i += 2) {
            char unit = (char) ((content[i] & 0xff) << 8 | (content[i + 1] & 0xff));
            char swapped = Character.reverseBytes(unit);
            if (i == 0 && (unit == MARK || swapped == MARK)) {
                return Optional.of(unit == MARK ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
            }
            bigEndian += unit > 0 && unit < ASCII ? 1 : 0;
            littleEndian += swapped > 0 && swapped < ASCII ? 1 : 0;
        }
        // One character and a zero byte are too little evidence.
        if (Math.max(bigEndian, littleEndian) <= Math.max(1, content.length / 4)) {
            return Optional.empty();
        }
        return Optional.of(bigEndian > littleEndian ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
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
