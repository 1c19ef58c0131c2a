package io.raftkms.chaos.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MutantsPageTest {
    @Test
    void listsExactlyTheCurrentVariants() throws IOException {
        String page = Files.readString(Path.of("../docs/internals/mutation-testing.md"));

        assertThat(page.substring(page.indexOf("## Broken signers")).lines().filter(line -> line.startsWith("| `")))
                .containsExactlyElementsOf(Mutants.variants().stream()
                        .map(variant -> "| `" + variant.name() + "` | " + variant.what() + " |")
                        .toList());
    }
}
