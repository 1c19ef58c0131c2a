package io.raftkms.chaos.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code .ci/slow} in a repository of its own, with parts that take no time. */
@Tag("slow")
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class ReleaseCheckTest {
    private static final String COMMIT =
            "git add -A && git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m test";

    @TempDir
    Path tree;

    @BeforeEach
    void createRepository() throws Exception {
        for (String file : List.of(".ci/slow", ".ci/setup", "chaos-tests/library.sh", ".gitignore")) {
            Files.createDirectories(tree.resolve(file).getParent());
            Files.copy(Path.of("..", file), tree.resolve(file), COPY_ATTRIBUTES);
        }
        Files.writeString(tree.resolve(".ci/shards"), """
                released=v1
                ensure_java() { :; }
                ensure_maven() { :; }
                part:first() { echo run >>target/first; }
                part:second() { eval "${SECOND:-}"; }
                area device driver
                part:device-1() { run test -z "${RAFTKMS_GUIDES_ONLY:-}"; }
                """);
        Files.writeString(tree.resolve("pom.xml"), "  <version>1.0.0-SNAPSHOT</version>\n");
        Files.writeString(tree.resolve("driver"), "image: raftkms:1.0.0\n");
        shell(0, "git init -q && " + COMMIT + " && git tag v1 && " + COMMIT);
    }

    @Test
    void resumesWithThePartThatWasStopped() throws Exception {
        String stopped = shell(143, "SECOND=\"run sh -c 'kill $$; exec sleep 100'\" exec .ci/slow");

        assertThat(stopped).containsPattern(row("first", "passed")).containsPattern(row("second", "unfinished"));
        shell(1, ".ci/slow --table");
        assertThat(shell(0, ".ci/slow")).containsPattern(row("second", "passed"));
        assertThat(tree.resolve("target/first")).hasContent("run");
    }

    @Test
    void keepsTheOtherResultsWithTheirCommitsUntilTheNextRelease() throws Exception {
        String first = row("first", "passed");

        shell(0, ".ci/slow && " + COMMIT + " && .ci/slow second");

        assertThat(shell(0, ".ci/slow --table")).containsPattern(first).containsPattern(row("second", "passed"));
        shell(1, "git tag -f v1; " + COMMIT + "; .ci/slow --table");
    }

    @Test
    void runsAllOfAnAreaOnceItHasChanged() throws Exception {
        assertThat(shell(0, ".ci/slow")).containsPattern("device-1 +\\| not due");
        shell(1, "echo new >driver; " + COMMIT + "; .ci/slow --table");

        assertThat(shell(0, "RAFTKMS_GUIDES_ONLY=few .ci/slow")).containsPattern(row("device-1", "passed"));
    }

    @Test
    void aNewVersionNumberAloneChangesNoArea() throws Exception {
        shell(0, "sed -i s/1.0.0/1.1.0/ pom.xml driver && " + COMMIT);

        assertThat(shell(0, ".ci/slow")).containsPattern("device-1 +\\| not due");
        shell(1, "sed -i s/raftkms/other/ driver; " + COMMIT + "; .ci/slow --table");
    }

    @Test
    void refusesUncommittedChanges() throws Exception {
        shell(1, "touch new; .ci/slow");

        assertThat(tree.resolve("target/first")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "run false; run true, failed",
        "prepare false; run true, failed",
        "skip_suite some reason, failed",
        "echo skipped a case, incomplete",
        "touch new, tree changed"
    })
    void anythingButAFullPassReplacesAnEarlierPass(String part, String result) throws Exception {
        shell(0, ".ci/slow");
        shell(1, "SECOND='" + part + "' .ci/slow second");

        assertThat(shell(1, "rm -f new; .ci/slow --table")).containsPattern(row("second", result));
    }

    private String row(String part, String result) throws Exception {
        return shell(0, "git rev-parse HEAD").substring(0, 9) + " \\| " + part + " +\\| " + result;
    }

    private String shell(int exitCode, String script) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script).directory(tree.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("HOME", tree.toString());
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
