package io.raftkms.signer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A page under docs/ that is generated from classes. */
public final class GeneratedPage {
    private GeneratedPage() {}

    /**
     * Fails if the committed page differs from the generated one; with {@code -Draftkms.docs.write=true}, writes the
     * page instead.
     */
    public static void assertUpToDate(String name, String text, Class<?> test) throws IOException {
        Path page = Project.root().resolve("docs").resolve(name);
        if (Boolean.getBoolean("raftkms.docs.write")) {
            Files.createDirectories(page.getParent());
            Files.writeString(page, text);
        }
        String committed = Files.exists(page) ? Files.readString(page) : "";
        assertThat(committed)
                .as(
                        "docs/%s is out of date; regenerate it with%n    mvn -q -o -pl signer-node/program -am test"
                                + " -Dtest=%s -Dsurefire.failIfNoSpecifiedTests=false -Draftkms.docs.write=true",
                        name, test.getSimpleName())
                .isEqualTo(text);
    }

    /** Wraps a paragraph at spaces, and indents every line after the first. */
    public static String wrap(String text, int width, String indent) {
        StringBuilder lines = new StringBuilder();
        for (String word : text.strip().split("\\s+", -1)) {
            if (!lines.isEmpty()) {
                boolean fits = lines.length() - lines.lastIndexOf("\n") + word.length() <= width;
                lines.append(fits ? " " : "\n" + indent);
            }
            lines.append(word);
        }
        return lines.toString();
    }
}
