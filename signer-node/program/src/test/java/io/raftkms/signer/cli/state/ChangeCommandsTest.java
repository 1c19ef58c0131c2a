package io.raftkms.signer.cli.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.DrainReport;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.SampleShares;
import io.raftkms.signer.admin.report.SampleStatus;
import io.raftkms.signer.admin.report.SpareShares;
import io.raftkms.signer.program.AdminAnswers;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that change a running cluster. Member a answers, as leader of a, b and c. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
@Tag("slow")
class ChangeCommandsTest {
    private static final GroupReport CHANGED =
            new GroupReport(9, List.of("a", "b", "c"), List.of(), 5, false, List.of());
    private static final GroupReport UNCHANGED =
            new GroupReport(9, List.of("a", "b", "c"), List.of(), 0, true, List.of());
    private static final LedgerReport.Mark MARK = new LedgerReport.Mark(7, 0, "precommit");

    @TempDir
    private Path directory;

    private final Map<String, Object> answers = new HashMap<>();
    private Home home;

    @BeforeEach
    void makeAHome() throws IOException {
        Home.cluster(directory.resolve("cluster"));
        home = new Home(directory.resolve("cluster/a"));
        answers.put("/api/status", SampleStatus.ready("00", "admitted"));
    }

    @Test
    void aRemovalMayBeRepeated() throws IOException {
        answers.put("/v1/group/remove", UNCHANGED);

        CommandRun run = run("cluster remove d");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).startsWith("no member is named d: nothing to remove. Voters: a, b, c");
    }

    /** The second run of {@code cluster replace d c#0c=…}: c has taken the place of d. */
    @Test
    void aReplacementMayBeRepeated() throws IOException {
        answers.put("/v1/group/add", UNCHANGED);
        answers.put("/v1/group/remove", UNCHANGED);

        CommandRun run = run("cluster replace d c#000000000000000c=10.0.0.13:26670,26671");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out())
                .startsWith("c is already a member, and no member is named d: nothing to replace. Voters: a, b, c");
    }

    @Test
    void nobodyIsAddedInPlaceOfAMemberThatDoesNotExist() throws IOException {
        answers.put("/v1/group/add", CHANGED);
        answers.put("/v1/group/remove", CHANGED);

        CommandRun run = run("cluster replace bb e#000000000000000e=10.0.0.14:26670,26671");

        assertThat(run.exitCode()).isEqualTo(22);
        assertThat(run.err())
                .startsWith("RK-2701 ")
                .contains("no member is named bb; nothing was changed")
                .contains("raftkms cluster add 'e#000000000000000e=10.0.0.14:26670,26671' -c "
                        + directory.resolve("cluster/a/raftkms.toml"));
    }

    @Test
    void memberBelowTheFloorIsRefused() throws IOException {
        String json = AdminJson.text(SampleStatus.ready("00", "parked")).replace("0.4.0", "0.3.0");
        answers.put("/api/status", AdminJson.read(json.getBytes(StandardCharsets.UTF_8), ClusterReport.class));

        CommandRun run = run("cluster status");

        assertThat(run.exitCode()).isEqualTo(15);
        assertThat(run.err()).startsWith("RK-1503 ").contains(UpgradeFloor.refusal("member a"));
    }

    @Test
    void noWitnessIsAddedInPlaceOfTheLastSpareShare() throws IOException {
        ClusterReport status = SampleShares.of(2, "a b c");
        answers.put("/api/status", status);
        answers.put(AdminRoute.CHECK_REMOVAL.path(), (AdminAnswers.Computed) body -> FailureReport.of(assertThrows(
                CommandException.class,
                () -> SpareShares.requireInAdvance(status, AdminJson.read(body, RemoveMemberRequest.class)))));

        CommandRun run = run("cluster replace c w#" + SampleShares.WITNESS_NONCE + "=10.0.0.14:26670,26671");

        assertThat(run.err())
                .startsWith("RK-1224 ")
                .contains("c cannot be removed: a signature needs 2 shares", "--allow-no-spare");
    }

    @Test
    void aMemberWhoseShareIsNeededIsDrainedOnlyWithConsent() throws IOException {
        answers.put("/api/status", SampleShares.of(2, "a b c:old"));
        answers.put(AdminRoute.DRAIN.path(), new DrainReport("a", true, "b"));

        CommandRun refused = run("cluster drain");
        CommandRun allowed = run("cluster drain --allow-outage");
        answers.put("/api/status", SampleShares.of(2, "a b c"));
        CommandRun repaired = run("cluster drain");

        assertThat(refused.exitCode()).isEqualTo(22);
        assertThat(refused.err())
                .startsWith("RK-2705 ")
                .contains("signing stops while a is down", "cluster drain -c ", ".toml --allow-outage");
        assertThat(allowed.exitCode()).isZero();
        assertThat(allowed.err()).startsWith("WARNING: signing stops while a is down");
        assertThat(repaired.exitCode()).isZero();
        assertThat(repaired.err()).isEmpty();
    }

    @Test
    void aLoweringThatWouldBeRefusedAsksNothing() throws IOException {
        answers.put("/v1/state/lower/check", refusal(MessageCode.LOWER_REFUSED, "only while the key is paused"));

        CommandRun run = run("state lower --chain-id chain-1 --height 5");

        assertThat(run.exitCode()).isEqualTo(22);
        assertThat(run.err()).startsWith("RK-2502 ").contains("only while the key is paused");
    }

    @Test
    void aLoweringAsksNothingOnAMemberThatDoesNotLead() throws IOException {
        home = new Home(directory.resolve("cluster/b"));
        answers.put("/api/status", SampleStatus.askedOf("b"));

        CommandRun run = run("state lower --chain-id chain-1 --height 5");

        assertThat(run.exitCode()).isEqualTo(15);
        assertThat(run.err()).startsWith("RK-1502 ").contains("member a is the leader", "state lower -c ");
    }

    @Test
    void aLoweringThatIsPossibleIsConfirmed() throws IOException {
        answers.put("/v1/state/lower/check", new MarkReport("chain-1", "00", MARK, 0, false, null, 0L));

        CommandRun run = run("state lower --chain-id chain-1 --height 5");

        assertThat(run.exitCode()).isEqualTo(22);
        assertThat(run.err()).contains("RK-2504", "no terminal");
    }

    @Test
    void anImportThatAsksDescribesTheFileOnce() throws Exception {
        Path script = Path.of("/usr/bin/script");
        Assumptions.assumeTrue(Files.isExecutable(script), "no program that gives a terminal");
        Path file = Files.writeString(directory.resolve("state.json"), "{\"height\":\"5\",\"round\":0,\"step\":3}");
        answers.put(EmptyLedgerPlans.PATH, new EmptyLedgerPlans(new RecordedKey(1).publicKey()));
        answers.put(
                "/v1/marks/submit",
                new EnrolmentReport(
                        "chain-1", "00".repeat(32), MARK, EnrolmentReport.ENROL, false, true, "of a node", null));
        String line = String.join(
                " ",
                ProcessHandle.current().info().command().orElseThrow(),
                "-cp '" + System.getProperty("java.class.path") + "' io.raftkms.signer.Main state import -c",
                home.configuration().toString(),
                "--chain-id chain-1",
                file.toString());

        String shown;
        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), answers)) {
            Process asked = new ProcessBuilder(script.toString(), "-qec", line, "/dev/null")
                    .redirectErrorStream(true)
                    .start();
            asked.getOutputStream().write("stopped\n".getBytes(StandardCharsets.UTF_8));
            asked.getOutputStream().flush();
            shown = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(asked.waitFor()).as(shown).isZero();
        }

        assertThat(shown)
                .contains("Type \"stopped\"")
                .containsOnlyOnce(file + ": ")
                .contains("last changed ");
    }

    private static FailureReport refusal(MessageCode code, String text) {
        return new FailureReport(List.of(new FailureReport.One(code.code(), text, null, List.of())));
    }

    private CommandRun run(String line) throws IOException {
        Files.deleteIfExists(home.data("admin.sock"));
        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), answers)) {
            return CommandRun.line(directory, line + " -c " + home.configuration());
        }
    }
}
