package io.raftkms.signer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A part of a page under docs/ that is generated from classes. Two comments mark its beginning and end. */
public final class GeneratedSection {
    private GeneratedSection() {}

    /**
     * Fails if the committed part differs from the generated one; with {@code -Draftkms.docs.write=true}, writes the
     * part instead.
     *
     * @param section name in the comments: {@code <!-- section -->} before the part and {@code <!-- /section -->} after
     *     it
     */
    public static void assertUpToDate(String page, String section, String text, Class<?> test) throws IOException {
        Path file = Project.root().resolve("docs").resolve(page);
        String whole = Files.readString(file);
        String begin = "<!-- " + section + " -->\n\n";
        String end = "\n<!-- /" + section + " -->";
        assertThat(whole).as("docs/" + page).contains(begin, end);
        int from = whole.indexOf(begin) + begin.length();
        String wanted = whole.substring(0, from) + text + whole.substring(whole.indexOf(end, from));
        GeneratedPage.assertUpToDate(page, wanted, test);
    }
}
