package io.raftkms.signer.signing.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.SavedText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One line, as editors and shells save it. */
public class SavedTextTest {
    /** The same line, as editors under Linux and Windows, and PowerShell, write it into a file. */
    public static List<byte[]> waysToSave(String line) {
        return List.of(
                line.getBytes(StandardCharsets.UTF_8),
                (line + "\n").getBytes(StandardCharsets.UTF_8),
                (line + "\r\n").getBytes(StandardCharsets.UTF_8),
                (line + "\r").getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + line + "\n").getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + line + "\r\n").getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + line + "\r\n").getBytes(StandardCharsets.UTF_16LE),
                ("\ufeff" + line + "\r\n").getBytes(StandardCharsets.UTF_16BE));
    }

    @Test
    void lineIsTheSameHoweverItIsSaved() {
        for (byte[] saved : waysToSave("p\u00e4ss word")) {
            assertThat(new String(SavedText.plain(saved), StandardCharsets.UTF_8))
                    .isIn("p\u00e4ss word", "p\u00e4ss word\n");
        }
    }

    @Test
    void everythingElseStays() {
        for (String text : List.of("", "\n", " a\rb \n\n", "\ufeff".repeat(2))) {
            byte[] saved = ("\ufeff" + text).getBytes(StandardCharsets.UTF_8);
            assertThat(SavedText.plain(saved)).isEqualTo(text.getBytes(StandardCharsets.UTF_8));
        }
        byte[] half = {(byte) 0xff, (byte) 0xfe, 'a'};
        assertThat(SavedText.plain(half)).isEqualTo(half).isNotSameAs(half);
    }
}
