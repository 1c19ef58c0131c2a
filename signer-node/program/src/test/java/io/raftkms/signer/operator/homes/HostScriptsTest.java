package io.raftkms.signer.operator.homes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.report.SampleShares;
import io.raftkms.signer.program.CommandRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/**
 * What {@code cluster init} writes for the hosts, and what the scripts decide from their answers. A script plays ssh
 * here; {@code chaos-tests/suites/hosts} has real hosts.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class HostScriptsTest {
    /** Notes each step as "NAME STEP", with "spent" once the original cannot start, and answers from files. */
    private static final String SSH = """
            #!/bin/sh
            set -- $(grep -a '^{ main ' | tr -d ';')
            echo "$4 $5$([ -e $4/data/identity.json ] || echo ' spent')" >>../steps
            [ "$5" != look ] || cat "../$4.answer"
            [ "$5" != progress ] || cat "../$4.answer"
            [ "$5" != health_and_status ] || cat ../status
            """;

    @TempDir
    private Path directory;

    private record Ended(int exitCode, String output, List<String> steps) {}

    @Test
    void listsTheHostsAndTheFingerprint() throws IOException {
        CommandRun run = init("10.0.0.1", "kms-b.example:300", "[fd00::3]", "--json");

        String fingerprint =
                new ObjectMapper().readTree(run.out()).get("ca_fingerprint").asString();
        assertThat(Files.readAllLines(directory.resolve("out/hosts.txt")))
                .endsWith("ca " + fingerprint, "member a 10.0.0.1", "member b kms-b.example", "member c fd00::3");
        assertThat(directory.resolve("out/upgrade.sh")).isExecutable();
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1:300, 127.0.0.1:400, 127.0.0.1:500", "10.0.0.1:300, 10.0.0.1:400, 10.0.0.3"})
    void writesNoScriptsForMembersWithoutHostsOfTheirOwn(String a, String b, String c) {
        CommandRun run = init(a, b, c);

        assertThat(run.out()).doesNotContain("install.sh");
        assertThat(directory.resolve("out/install.sh")).doesNotExist();
    }

    @Test
    void copiesAllHomesAndSpendsTheOriginalsBeforeOneCanStart() throws Exception {
        assertThat(init().out()).contains("out/install.sh PACKAGE");

        Ended ended = install("empty", "empty", "empty");

        assertThat(ended.exitCode()).as(ended.output()).isZero();
        assertThat(ended.steps())
                .containsSubsequence(
                        "a stage",
                        "b stage",
                        "c stage",
                        "a place spent",
                        "c place spent",
                        "a start spent",
                        "c start spent");
    }

    @ParameterizedTest
    @CsvSource({
        "formed, formed, empty, replace the member",
        "formed, formed, staged, replace the member",
        "formed, formed, placed, replace the member",
        "formed, formed, occupied, replace the member",
        "empty, empty, occupied, not the identity of c",
        "started, empty, empty, has already started",
        "empty, empty, Welcome, unexpected answer"
    })
    void onlyLooksWhenAMemberMayHaveRun(String a, String b, String c, String reason) throws Exception {
        init();

        Ended ended = install(a, b, c);

        assertThat(ended.exitCode()).isEqualTo(1);
        assertThat(ended.output()).contains(reason);
        assertThat(ended.steps()).containsExactly("a look", "b look", "c look");
    }

    @Test
    void sendsNoHomeTwiceEvenIfNoHostRemembers() throws Exception {
        init();
        install("empty", "empty", "empty");

        Ended again = install("empty", "empty", "empty");

        assertThat(again.exitCode()).isEqualTo(1);
        assertThat(again.output()).contains("was already sent");
        assertThat(again.steps()).allMatch(step -> step.contains("look"));
    }

    @Test
    void sendsNoHomeThatWasStartedWhereItWasMade() throws Exception {
        init();
        Files.writeString(directory.resolve("out/b/data/run.json"), "{}");

        Ended ended = install("empty", "empty", "empty");

        assertThat(ended.output()).contains("has been started here");
        assertThat(ended.steps()).containsExactly("a look", "b look", "c look");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a b c                        | due        | 0 | 3 planned changes
            a b c:old                    | due        | 1 | member c cannot sign
            a b c:deaf                   | due        | 1 | no member may fail
            a b c:witness                | due        | 0 | signing pauses during the restart of: a, b.
            a b:down c:witness           | unfinished | 0 | would upgrade member b
            """)
    void upgradeWaitsForASpareShareIfTheClusterCanHaveOne(String members, String b, int exitCode, String text)
            throws Exception {
        init();
        StatusOutput status = StatusOutput.of(directory, directory.resolve("out/a"), SampleShares.of(2, members));

        Ended ended = upgrade(status, b);
        assertThat(ended.output()).contains(text);
        assertThat(ended.exitCode()).isEqualTo(exitCode);
        assertThat(upgrade(status.reworded(), b).exitCode()).isEqualTo(exitCode);
    }

    private CommandRun init() {
        return init("kms-a.example", "kms-b.example", "kms-c.example");
    }

    private CommandRun init(String a, String b, String c, String... options) {
        String line = "cluster init --chain-id c-1 --validator tcp://10.0.0.9:26658 --out out"
                + " --member a=%s --member b=%s --member c=%s %s".formatted(a, b, c, String.join(" ", options));
        CommandRun run = CommandRun.in(directory, line.split(" "));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    /** Runs install.sh against hosts that give these answers when it looks at them. */
    private Ended install(String a, String b, String c) throws IOException, InterruptedException {
        return run(a, b, c, directory.resolve("out/install.sh").toString());
    }

    /** Runs upgrade.sh against members with this status, of which b has made this progress. */
    private Ended upgrade(StatusOutput status, String b) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("status"), "HEALTHY\n" + status.text() + status.json());
        Path archive = Files.writeString(directory.resolve("raftkms.tar.gz"), "");
        return run(
                "due",
                b,
                "due",
                directory.resolve("out/upgrade.sh").toString(),
                "--check",
                "--wait",
                "1",
                archive.toString());
    }

    private Ended run(String a, String b, String c, String... command) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("a.answer"), a);
        Files.writeString(directory.resolve("b.answer"), b);
        Files.writeString(directory.resolve("c.answer"), c);
        Path steps = Files.writeString(directory.resolve("steps"), "");
        Path ssh = Files.writeString(directory.resolve("ssh"), SSH);
        Files.setPosixFilePermissions(ssh, PosixFilePermissions.fromString("rwx------"));
        ProcessBuilder script = new ProcessBuilder(command).redirectErrorStream(true);
        script.environment().put("RAFTKMS_SSH", ssh.toString());
        Process process = script.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output, Files.readAllLines(steps));
    }
}
