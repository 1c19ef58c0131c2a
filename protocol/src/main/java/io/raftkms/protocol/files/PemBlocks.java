package io.raftkms.protocol.files;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the blocks of one kind in PEM text (RFC 7468). Lines may be indented.
 *
 * <p>A block of the wanted kind is either returned or refused, never skipped. Only a line that begins with {@code #}
 * hides its BEGIN or END. Failures never quote the text, which may be a key.
 */
@NullMarked
public final class PemBlocks {
    /** How the hyphens of a block in UTF-8 look if it was appended to a file in UTF-16. */
    private static final String MISREAD_HYPHENS = "\u2D2D\u2D2D";

    private final String noun;
    private final List<String> labels;

    /** Matches a BEGIN or END line, also a damaged one, which the reader would pass over as a comment. */
    private final Pattern boundary;

    /**
     * @param noun what a block holds, for messages: "certificate"
     * @param labels the words after BEGIN
     */
    public PemBlocks(String noun, String... labels) {
        this.noun = noun;
        this.labels = List.of(labels);
        String words = "(?:BEGIN|END)\\s++(?:" + String.join("|", labels).replace(" ", "\\s++") + ")(?!\\s?+REQUEST)";
        this.boundary = Pattern.compile("\\p{Pd}" + words + "|" + words + "\\p{Pd}");
    }

    /**
     * The content of the blocks of a file, in their order; empty if there is none.
     *
     * @return arrays that the caller must wipe if they are secret. The text stays in memory, so no unencrypted
     *     consensus key may pass through here
     * @throws IllegalArgumentException with words that can follow "holds", if the file is not text or a block is damaged
     */
    public List<byte[]> in(byte[] saved) {
        try {
            return inText(SavedText.text(saved));
        } catch (NotTextException e) {
            throw new IllegalArgumentException("no readable text: " + e.getMessage(), e);
        }
    }

    /** Like {@link #in}, for decoded text. */
    public List<byte[]> inText(String text) {
        if (text.contains(MISREAD_HYPHENS)) {
            throw new IllegalArgumentException("both UTF-16 and UTF-8; save its parts as UTF-8, and join them again");
        }
        List<String> lines = SavedText.lines(text).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        String pem = String.join("\n", lines);
        List<byte[]> blocks = new ArrayList<>();
        try (PemReader reader = new PemReader(new StringReader(pem))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                if (labels.contains(block.getType())) {
                    blocks.add(block.getContent());
                }
            }
        } catch (IOException | DecoderException _) {
            throw damaged(blocks, "its END line is missing, or its text is not base64");
        }
        if (boundary.matcher(pem).results().count() != 2L * blocks.size()) {
            throw damaged(
                    blocks, "it needs a BEGIN and an END line, each with five hyphens on both sides and nothing else");
        }
        return blocks;
    }

    private IllegalArgumentException damaged(List<byte[]> read, String why) {
        read.forEach(block -> Arrays.fill(block, (byte) 0));
        return new IllegalArgumentException("a damaged " + noun + ": " + why);
    }
}
