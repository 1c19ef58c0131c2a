package io.raftkms.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A mistake that judge and signer shared would go unseen, so the judge has no class of the signer, nor its libraries. */
class IndependentJudgeTest {
    /** Tests run in the module's own directory. */
    private static final Path SOURCES = Path.of("src/test/java/io/raftkms/chaos/judge");

    private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?([\\w.*]+);");
    private static final String OWN = "(java|tools\\.jackson|io\\.raftkms\\.chaos\\.judge)\\..+";

    @Test
    void importsOnlyTheJdkJacksonAndItsOwnPackage() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(SOURCES)) {
            files = all.filter(file -> file.toString().matches(".*(?<!Test|/Vectors)\\.java"))
                    .toList();
        }
        assertThat(files).isNotEmpty();
        for (Path file : files) {
            String text = Files.readString(file);
            assertThat(IMPORT.matcher(text).results().map(found -> found.group(1)))
                    .as(file.toString())
                    .allMatch(imported -> imported.matches(OWN));
            assertThat(text)
                    .as(file.toString())
                    .doesNotContain("io.raftkms.protocol", "io.raftkms.consensus", "io.raftkms.signer");
        }
    }
}
