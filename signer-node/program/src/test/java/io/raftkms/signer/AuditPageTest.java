package io.raftkms.signer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The list of code to audit in docs/internals/threat-model.md leaves out no module. */
class AuditPageTest {
    private static final Path PAGE = Project.root().resolve("docs/internals/threat-model.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| \\[[^]]+]\\(\\.\\./\\.\\./([^)]+)\\) \\| ");

    @Test
    void listsEveryModule() throws IOException {
        assertThat(ROW.matcher(Files.readString(PAGE)).results().map(row -> row.group(1)))
                .containsAll(Project.MODULES.stream()
                        .map(module -> module + "/src/main")
                        .toList());
    }
}
