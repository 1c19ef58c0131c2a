package io.raftkms.protocol.files;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the blocks of one kind in PEM text (RFC 7468), after its way through terminals, editors and mail programs. A
 * block may stand anywhere in a line, and may be indented, quoted, wrapped again or joined into one line.
 *
 * <p>A block of the wanted kind is either returned or refused, never skipped. Only a line that begins with {@code #}
 * hides its BEGIN or END. Failures never quote the text, which may be a key.
 */
@NullMarked
public final class PemBlocks {
    private static final String DASH = "[-\u2010-\u2015]";
    /** Word processors turn two hyphens into a long dash. */
    private static final String FIVE_DASHES = "-{5}|[\u2013\u2014]{2}-";
    /** Blanks, a mail's quotation marks, and line ends as JSON escapes them. */
    private static final Pattern FILLER = Pattern.compile(SavedText.BLANK + "|>|\\\\[rn]");

    private static final byte[] HYPHENS = "-----".getBytes(StandardCharsets.US_ASCII);

    /** A certificate has about ten levels. */
    private static final int MAX_DEPTH = 32;

    private static final int CONSTRUCTED = 0x20;
    private static final int LONG_TAG = 0x1f;
    private static final int MORE = 0x80;
    private static final int BIT_STRING = 3;
    private static final int OCTET_STRING = 4;

    private final String noun;
    private final Pattern boundary;

    /**
     * @param noun what a block holds, for messages: "certificate"
     * @param labels the words after BEGIN
     */
    public PemBlocks(String noun, String... labels) {
        this.noun = noun;
        String space = SavedText.BLANK + "++";
        this.boundary = Pattern.compile(String.format(
                Locale.ROOT,
                "(?m)^[\\h\\uFEFF]*+#.*+|(?<before>%1$s|%2$s)?(?:(?<begin>BEGIN)|END)%3$s(?:%4$s)(?!\\s?+REQUEST)"
                        + "(?<after>%1$s|%2$s)?",
                FIVE_DASHES,
                DASH,
                space,
                String.join("|", labels).replace(" ", space)));
    }

    /**
     * The ASN.1 in the blocks of a file, in their order; empty if there is none.
     *
     * @return arrays that the caller must wipe if they are secret
     * @throws IllegalArgumentException with words that can follow "holds", if a block is damaged
     */
    public List<byte[]> in(byte[] saved) {
        byte[] plain = plain(saved);
        CharBuffer text = StandardCharsets.UTF_8.decode(ByteBuffer.wrap(plain));
        List<byte[]> blocks = new ArrayList<>();
        try {
            collect(text, blocks);
            blocks.forEach(this::requireShallow);
            return blocks;
        } catch (IllegalArgumentException e) {
            blocks.forEach(block -> Arrays.fill(block, (byte) 0));
            throw e;
        } finally {
            Arrays.fill(plain, (byte) 0);
            Arrays.fill(text.array(), '\0');
        }
    }

    /**
     * Like {@link SavedText#plain}, but also for joined files of which only some are UTF-16, as {@code cat} and PowerShell's
     * {@code >>} produce them. Either encoding alone would hide the blocks that have the other.
     */
    public static byte[] plain(byte[] saved) {
        boolean hasUtf8Boundary = IntStream.rangeClosed(0, saved.length - HYPHENS.length)
                .anyMatch(at -> Arrays.equals(saved, at, at + HYPHENS.length, HYPHENS, 0, HYPHENS.length));
        if (!hasUtf8Boundary) {
            return SavedText.plain(saved);
        }
        // UTF-8 never contains the bytes of UTF-16's byte order mark.
        IntPredicate isUtf8 = at -> saved[at] != 0 && saved[at] != (byte) 0xfe && saved[at] != (byte) 0xff;
        ByteBuffer utf8 = ByteBuffer.allocate(
                (int) IntStream.range(0, saved.length).filter(isUtf8).count());
        IntStream.range(0, saved.length).filter(isUtf8).forEach(at -> utf8.put(saved[at]));
        try {
            return SavedText.plain(utf8.array());
        } finally {
            Arrays.fill(utf8.array(), (byte) 0);
        }
    }

    /** Like {@link #in}, for decoded text whose blocks hold something other than ASN.1. */
    public List<byte[]> inText(String text) {
        List<byte[]> blocks = new ArrayList<>();
        collect(text, blocks);
        return blocks;
    }

    private void collect(CharSequence text, List<byte[]> blocks) {
        int body = -1;
        for (Matcher found = boundary.matcher(text); found.find(); ) {
            int before = found.end("before") - found.start("before");
            int after = found.end("after") - found.start("after");
            if (before == 0 && after == 0) {
                continue; // a comment, or a sentence about PEM
            }
            boolean begins = found.start("begin") >= 0;
            if (begins == (body >= 0)) {
                throw damaged(begins ? "its END line is missing" : "its BEGIN line is missing");
            }
            if (before <= 1 || after <= 1) {
                throw damaged("its " + (begins ? "BEGIN" : "END") + " line needs five hyphens on each side");
            }
            if (!begins) {
                blocks.add(decoded(text, body, found.start()));
            }
            body = begins ? found.end() : -1;
        }
        if (body >= 0) {
            throw damaged("its END line is missing");
        }
    }

    private byte[] decoded(CharSequence text, int from, int to) {
        ByteBuffer digits = ByteBuffer.allocate(to - from);
        Matcher filler = FILLER.matcher(text);
        int at = from;
        while (at < to) {
            if (!Character.isLetterOrDigit(text.charAt(at))
                    && filler.region(at, to).lookingAt()) {
                at = filler.end();
            } else {
                digits.put((byte) Math.min(text.charAt(at++), Byte.MAX_VALUE));
            }
        }
        byte[] exact = Arrays.copyOf(digits.array(), digits.position());
        try {
            return Base64.getDecoder().decode(exact);
        } catch (IllegalArgumentException quotesACharacter) {
            throw damaged("its text is not base64");
        } finally {
            Arrays.fill(digits.array(), (byte) 0);
            Arrays.fill(exact, (byte) 0);
        }
    }

    /**
     * Refuses ASN.1 that is nested too deep. The parsers need stack for every level, and time that grows faster than the
     * depth. Every other mistake is left to them.
     *
     * @throws IllegalArgumentException as {@link #in} does
     */
    public void requireShallow(byte[] asn1) {
        skipValues(ByteBuffer.wrap(asn1), 0, false);
    }

    /** Also looks into strings, because keys and extensions are ASN.1 inside a string. */
    private void skipValues(ByteBuffer in, int depth, boolean untilEndMark) {
        if (depth > MAX_DEPTH) {
            throw damaged("it is nested more than " + MAX_DEPTH + " levels deep");
        }
        while (in.remaining() >= 2) {
            int tag = in.get() & 0xff;
            boolean tagContinues = (tag & LONG_TAG) == LONG_TAG;
            while (tagContinues && in.remaining() > 1) {
                tagContinues = (in.get() & MORE) != 0;
            }
            int first = in.get() & 0xff;
            if (untilEndMark && tag == 0 && first == 0) {
                return;
            }
            if (first == MORE) {
                skipValues(in, depth + 1, true);
                continue;
            }
            long length = first < MORE ? first : 0;
            for (int i = MORE; i < first && in.hasRemaining() && length <= in.remaining(); i++) {
                length = length << 8 | (in.get() & 0xff);
            }
            if (length > in.remaining()) {
                in.position(in.limit());
                return;
            }
            ByteBuffer value = in.slice(in.position(), (int) length);
            in.position(in.position() + (int) length);
            if ((tag & CONSTRUCTED) != 0 || tag == OCTET_STRING) {
                skipValues(value, depth + 1, false);
            } else if (tag == BIT_STRING && value.hasRemaining()) {
                skipValues(value.position(1), depth + 1, false);
            }
        }
    }

    private IllegalArgumentException damaged(String why) {
        return new IllegalArgumentException("a damaged " + noun + ": " + why);
    }
}
