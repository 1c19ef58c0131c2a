package io.raftkms.chaos.lifecycle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Finds any part of a secret that has about eight bytes or more, because a parser may quote only one token of its input.
 * Such a part does not occur by chance.
 *
 * <p>The encodings are bytes, hex in both cases, base64 in both alphabets at all three alignments, one decimal number,
 * and lists of signed or unsigned numbers. A key file holds base64, so that text is searched in each encoding too.
 */
@NullMarked
final class SecretParts {
    private static final int FILTER_BITS = 24;

    private record Part(String secret, String encoding, String text) {}

    /** By their first eight characters. */
    private final Map<Long, Set<Part>> parts = new HashMap<>();

    /** Rules out most positions of a file without a look into the map. */
    private final BitSet filter = new BitSet(1 << FILTER_BITS);

    void add(String name, byte[] secret) {
        index(name, "as bytes", new String(secret, ISO_8859_1), 8);
        index(name, "reversed", new String(SecretSearch.reversed(secret), ISO_8859_1), 8);
        for (byte[] ordered : List.of(secret, SecretSearch.reversed(secret))) {
            indexHex(name, "in hex", ordered, 8);
            index(name, "as a number", new BigInteger(1, ordered).toString(), 20);
        }
        for (String text : base64(secret)) {
            index(name, "in base64", text, 10);
            index(name, "in base64", text.replace('+', '-').replace('/', '_'), 10);
            indexHex(name, "in hex of base64", text.getBytes(ISO_8859_1), 10);
            base64(text.getBytes(ISO_8859_1)).forEach(twice -> index(name, "in base64 of base64", twice, 14));
        }
    }

    private void indexHex(String name, String encoding, byte[] bytes, int leastBytes) {
        for (String delimiter : List.of("", " ", ":")) {
            HexFormat hex = HexFormat.ofDelimiter(delimiter);
            int length = leastBytes * (2 + delimiter.length()) - delimiter.length();
            index(name, encoding, hex.formatHex(bytes), length);
            index(name, encoding, hex.withUpperCase().formatHex(bytes), length);
        }
    }

    /** For each alignment, the characters that depend on these bytes alone. */
    private static List<String> base64(byte[] bytes) {
        String[] texts = new String[3];
        for (int before = 0; before < texts.length; before++) {
            byte[] shifted = new byte[before + bytes.length];
            System.arraycopy(bytes, 0, shifted, before, bytes.length);
            texts[before] =
                    Base64.getEncoder().encodeToString(shifted).substring((before * 8 + 5) / 6, shifted.length * 8 / 6);
        }
        return Arrays.asList(texts);
    }

    private void index(String name, String encoding, String text, int length) {
        for (int at = 0; at + length <= text.length(); at++) {
            String part = text.substring(at, at + length);
            long start = ByteBuffer.wrap(part.getBytes(ISO_8859_1)).getLong();
            parts.computeIfAbsent(start, unused -> new HashSet<>()).add(new Part(name, encoding, part));
            filter.set(slot(start));
        }
    }

    private static int slot(long start) {
        return (int) ((start * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - FILTER_BITS));
    }

    /** The name and the encoding of each secret of which the content has a part. */
    Set<String> in(byte[] content) {
        Set<String> found = new TreeSet<>();
        partsIn(content).forEach(part -> found.add(part.secret() + " " + part.encoding()));
        partsIn(numbersIn(content)).forEach(part -> found.add(part.secret() + " as a list of numbers"));
        return found;
    }

    private Set<Part> partsIn(byte[] content) {
        Set<Part> found = new HashSet<>();
        long window = 0;
        for (int end = 0; end < content.length; end++) {
            window = (window << Byte.SIZE) | Byte.toUnsignedLong(content[end]);
            int start = end + 1 - Long.BYTES;
            if (window == 0 || start < 0 || !filter.get(slot(window))) {
                continue;
            }
            for (Part part : parts.getOrDefault(window, Set.of())) {
                int length = Math.min(part.text().length(), content.length - start);
                if (part.text().equals(new String(content, start, length, ISO_8859_1))) {
                    found.add(part);
                }
            }
        }
        return found;
    }

    /** Each decimal number as one byte, whatever separates the numbers. So -1 and 255 are the same. */
    private static byte[] numbersIn(byte[] content) {
        ByteArrayOutputStream numbers = new ByteArrayOutputStream();
        int at = 0;
        while (at < content.length) {
            int start = at;
            int value = 0;
            while (at < content.length && content[at] >= '0' && content[at] <= '9') {
                value = value * 10 + content[at++] - '0';
            }
            if (at > start) {
                numbers.write(start > 0 && content[start - 1] == '-' ? -value : value);
            }
            at++;
        }
        return numbers.toByteArray();
    }
}
