package io.raftkms.signer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The code that docs/internals/threat-model.md lists exists, and has roughly the stated size. */
class AuditPageTest {
    private static final Path PAGE = Project.root().resolve("docs/internals/threat-model.md");
    private static final Pattern ROW =
            Pattern.compile("(?m)^(\\| \\[[^]]+]\\(\\.\\./\\.\\./([^)]+)\\) \\| )([0-9,]+) ");

    @Test
    void statesEverySizeWithinATenth() throws IOException {
        if (Boolean.getBoolean("raftkms.docs.write")) {
            Files.writeString(
                    PAGE,
                    ROW.matcher(Files.readString(PAGE))
                            .replaceAll(row -> String.format(Locale.ROOT, "$1%,d ", lines(row.group(2)))));
        }

        List<MatchResult> rows = ROW.matcher(Files.readString(PAGE)).results().toList();

        assertThat(rows)
                .isNotEmpty()
                .allSatisfy(row -> assertThat(Long.parseLong(row.group(3).replace(",", "")))
                        .as("lines of %s; -Draftkms.docs.write=true updates the page", row.group(2))
                        .isCloseTo(lines(row.group(2)), withinPercentage(10)));
    }

    @Test
    void listsEveryModule() throws IOException {
        assertThat(ROW.matcher(Files.readString(PAGE)).results().map(row -> row.group(2)))
                .containsAll(Project.MODULES.stream()
                        .map(module -> module + "/src/main")
                        .toList());
    }

    private static long lines(String fileOrDirectory) {
        long lines = 0;
        for (Path file : Project.javaFiles(fileOrDirectory)) {
            try {
                lines += Files.readAllLines(file).size();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return lines;
    }
}
