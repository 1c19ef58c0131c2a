package io.raftkms.signer.operator.homes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.Project;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.report.SampleShares;
import io.raftkms.signer.program.AdminAnswers;
import io.raftkms.signer.program.CommandRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The readiness probe and the staging of {@code member.sh}, with its paths in a temporary directory. A script plays the program. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class PodScriptTest {
    private static final String PROGRAM = """
            #!/bin/sh
            cat status.txt
            """;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "ready, /healthz/member, 0",
        "ready, /healthz/member, 1",
        "alive, /api/status, 0",
        "alive, /api/status, 1"
    })
    void theMemberDecidesAProbeAndNoCommandRuns(String probe, String route, int exitCode) throws Exception {
        install(directory);
        Files.delete(directory.resolve("raftkms"));
        Files.copy(Project.root().resolve("deploy/docker/probe"), directory.resolve("probe"));
        Path socket = Files.createDirectories(directory.resolve("home/data")).resolve("admin.sock");
        Object answer = exitCode == 0 ? "healthy" : new FailureReport(List.of());

        try (AdminAnswers member = new AdminAnswers(socket, Map.of(route, answer))) {
            assertThat(run(new ProcessBuilder("sh", "member.sh", probe), directory))
                    .isEqualTo(exitCode);
        }
    }

    @Test
    void keepsTheSentencesThatReleasedScriptsRead() throws IOException {
        assertThat(status("a b c:old").text())
                .contains("\nHEALTHY", "\nWARNING: member c cannot sign", "\ntolerance: ")
                .contains("\n  needed until the others are back or repaired: a, b\n");
        assertThat(status("a b:down w:witness").text()).contains("answer and fit: too few");
        assertThat(status("a b w:witness").text()).contains("\n  needed always: a, b\n");
    }

    @ParameterizedTest
    @CsvSource({"kms-1, 0", "kms-2, 1"})
    void stagesOnlyThePodsOwnHomeHoweverItsConfigurationWasSaved(String pod, int exitCode) throws Exception {
        CommandRun.line(directory, "cluster init --out out --member a=kms-0.x --member b=kms-1.x --member c=kms-2.x");
        Path file = directory.resolve("out/b/raftkms.toml");
        Files.writeString(file, Files.readString(file).replace("\n", "\r\n  "), StandardCharsets.UTF_16);
        Files.writeString(
                directory.resolve("status.txt"),
                CommandRun.line(directory, "config show -c " + file).out());
        install(directory);
        ProcessBuilder stage = new ProcessBuilder("sh", "-c", "tar -C out/b -cf home.tar . && sh member.sh stage");
        stage.environment().put("POD", pod);

        assertThat(run(stage, directory)).isEqualTo(exitCode);
        assertThat(Files.exists(directory.resolve("staged"))).isEqualTo(exitCode == 0);
    }

    private StatusOutput status(String members) throws IOException {
        Path place = Files.createTempDirectory(directory, "");
        CommandRun.line(
                place,
                "cluster init --chain-id c-1 --validator tcp://10.0.0.9:26658 --out out --member a=a.example --member b=b.example --member c=c.example");
        return StatusOutput.of(place, place.resolve("out/a"), SampleShares.of(2, members));
    }

    private static void install(Path pod) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(pod.resolve("raftkms"), PROGRAM), PosixFilePermissions.fromString("rwx------"));
        String script = Files.readString(Project.root().resolve("deploy/kubernetes/member.sh"))
                .replaceAll("=(/tmp|/original|/var/lib/raftkms|/opt/raftkms/bin)", "=\\$PWD");
        Files.writeString(pod.resolve("member.sh"), script);
    }

    private static int run(ProcessBuilder script, Path pod) throws IOException, InterruptedException {
        return script.directory(pod.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }
}
