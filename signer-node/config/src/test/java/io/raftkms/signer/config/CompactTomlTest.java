package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.config.ConfigurationReading.Problem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactTomlTest {
    private static final String COMMENTED_OUT = "# id = \"it's\n\n".repeat(5_000);

    @Test
    void parserGetsNoLongRunOfEmptyLines() {
        assertThat(CompactToml.of("a = [\n" + COMMENTED_OUT + "]\n" + COMMENTED_OUT)
                        .text()
                        .lines())
                .hasSize(6);
    }

    @Test
    void stringsKeepTheirEmptyLines() {
        String text = "a = '''\n\n\n\n# b\n\n'''\nc = \"\"\"\n\n\n\n\n\"\"\" # d";

        assertThat(CompactToml.of(text).text()).isEqualTo(text);
    }

    @Test
    void problemsNameTheLinesOfTheFile() {
        assertThat(problems(COMMENTED_OUT + "a = '''\n'''\n" + COMMENTED_OUT + "b = 1"))
                .extracting(problem -> problem.spot().line())
                .contains(10_001, 20_003);
        assertThat(problems(COMMENTED_OUT + "a = 1\n" + COMMENTED_OUT + "a = 2\n"))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.spot().line()).isEqualTo(20_002);
                    assertThat(problem.text()).contains("line 10001,");
                });
    }

    private static List<Problem> problems(String text) {
        return ((ConfigurationReading.Invalid) ConfigurationFile.parse(text, Path.of("/home/raftkms.toml"))).problems();
    }
}
