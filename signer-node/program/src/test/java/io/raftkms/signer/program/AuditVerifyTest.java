package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.home.audit.AuditAnchor;
import io.raftkms.signer.home.audit.AuditHead;
import io.raftkms.signer.home.audit.AuditLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;

/** {@code audit verify} on a copy that has the first five of six lines. */
@NullMarked
class AuditVerifyTest {
    @TempDir
    private Path directory;

    private final List<AuditHead> heads = new ArrayList<>(List.of(AuditHead.NONE));

    @BeforeEach
    void copy() throws IOException {
        Path file = Files.createFile(
                Files.createDirectory(directory.resolve("audit")).resolve("audit-000000000001.jsonl"));
        for (int seq = 1; seq <= 6; seq++) {
            AuditLine.Encoded line = AuditLine.after(
                    heads.get(seq - 1), CommandRun.NOW, seq, "applied", JsonNodeFactory.instance.objectNode());
            heads.add(line.head());
            if (seq <= 5) {
                Files.write(file, line.bytes(), StandardOpenOption.APPEND);
            }
        }
    }

    private CommandRun verify(String options) {
        return CommandRun.line(directory, "audit verify audit" + options);
    }

    @Test
    void copyWithoutAnchorIsNotIntact() {
        assertThat(verify("").err()).startsWith("RK-2803 ");
        assertThat(verify("").out()).isEmpty();
        assertThat(verify("").exitCode()).isEqualTo(25);
        assertThat(verify(" --json").out()).containsPattern("\"intact\" *: false");
        assertThat(verify(" --json").exitCode()).isEqualTo(25);
    }

    @Test
    void emptyOrMissingAnchorVerifiesNothing() throws IOException {
        Files.createFile(directory.resolve("audit.anchor"));

        assertThat(verify("").exitCode()).isEqualTo(25);
        assertThat(verify(" --anchor mistyped").exitCode()).isEqualTo(25);
    }

    @Test
    void onlyTheHeadOfTheLastLineVerifiesTheEnd() {
        assertThat(verify(" --head " + heads.get(4)).exitCode()).isEqualTo(25);
        assertThat(verify(" --head " + heads.get(5)).exitCode()).isZero();
    }

    @Test
    void anchorBesideTheCopyDecides() throws IOException {
        AuditAnchor.write(directory.resolve("audit.anchor"), heads.get(6));
        assertThat(verify("").err()).startsWith("RK-2801 ");

        // The anchor of a running member is up to a second behind.
        AuditAnchor.write(directory.resolve("audit.anchor"), heads.get(4));
        assertThat(verify("/").exitCode()).isZero();
    }
}
