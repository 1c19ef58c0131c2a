package io.raftkms.signer.cli.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.report.SampleStatus;
import io.raftkms.signer.program.AdminAnswers;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import io.raftkms.signer.program.ShareScene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code state import} with the six files of three cosigners, of which three are a step behind. */
class ImportFromHorcruxTest {
    private static final String WHOLE = "/state/horcrux-1_priv_validator_state.json";
    private static final String PART = "/state/horcrux-1_share_sign_state.json";
    private static final String ALL = "@/cosigner_1" + WHOLE + " @/cosigner_1" + PART + " @/cosigner_2" + WHOLE
            + " @/cosigner_2" + PART + " @/cosigner_3" + WHOLE + " @/cosigner_3" + PART;

    private ShareScene scene;

    @BeforeEach
    void prepare(@TempDir Path directory) throws IOException {
        scene = ShareScene.in(directory);
        scene.works(
                "cluster init --chain-id horcrux-1 --validator tcp://127.0.0.1:11950 --out @/c --member a=127.0.0.1");
    }

    @Test
    void highestFileThatProvesItsSignatureIsImported() throws IOException {
        CommandRun run = imports(ALL);

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).startsWith(scene.file("cosigner_3" + WHOLE) + ": ");
        assertThat(run.err())
                .contains("cosigner_2" + WHOLE + " says 9/0/prevote", "cosigner_2" + PART + " says 9/0/precommit")
                .doesNotContain("a higher position");
    }

    @Test
    void partOfASignatureCountsIfItIsHigher() throws IOException {
        CommandRun run = imports("@/cosigner_2" + WHOLE + " @/cosigner_2" + PART);

        assertThat(run.out()).startsWith(scene.file("cosigner_2" + PART) + ": ");
        assertThat(run.err()).contains("a higher position");
    }

    @Test
    void filesOfSharesAloneProveNoKey() throws IOException {
        assertThat(imports("@/cosigner_3" + PART).err()).contains("a different validator");
        assertThat(imports(ALL).err()).doesNotContain("a different validator");
    }

    @Test
    void damagedFileIsNotPassedOver() throws IOException {
        Home.write(scene.file("cosigner_1" + PART), "");

        CommandRun run = imports(ALL);

        assertThat(run.exitCode()).isEqualTo(22);
        assertThat(run.err()).contains("RK-2205", "cosigner_1" + PART);
    }

    @Test
    void lowerFileOfAnotherChainIsNotPassedOver() throws IOException {
        Path file = scene.file("cosigner_1" + PART);
        // The sign bytes end with the chain's id, in hexadecimal.
        Home.write(file, Files.readString(file).replace("2D31\"", "2D32\""));

        CommandRun run = imports(ALL);

        assertThat(run.exitCode()).isEqualTo(22);
        assertThat(run.err()).contains("RK-2209", "cosigner_1" + PART, "horcrux-2");
    }

    @Test
    void wholeSignatureThatIsNotByTheKeyIsRefusedAloneAndAmongOthers() throws IOException {
        // The signature of a share does not verify under the key, just like that of another validator.
        Home.write(scene.file("cosigner_3" + WHOLE), Files.readString(scene.file("cosigner_3" + PART)));

        for (String files : new String[] {ALL, "@/cosigner_3" + WHOLE}) {
            CommandRun run = imports(files);

            assertThat(run.exitCode()).isEqualTo(22);
            assertThat(run.err()).contains("RK-2209", "cosigner_3" + WHOLE, "different validator");
        }
    }

    private CommandRun imports(String files) throws IOException {
        EnrolmentReport plan = new EnrolmentReport(
                "horcrux-1",
                HexFormat.of().formatHex(Base64.getDecoder().decode(ShareScene.HORCRUX_KEY)),
                new LedgerReport.Mark(9, 0, "precommit"),
                EnrolmentReport.ENROL,
                false,
                false,
                "Horcrux state file",
                null);
        Map<String, Object> answers = Map.of(
                "/api/status",
                SampleStatus.ready("00", "admitted"),
                EmptyLedgerPlans.PATH,
                new EmptyLedgerPlans(ConsensusPublicKey.ofHex(plan.publicKey())),
                "/v1/marks/submit",
                plan);
        Files.deleteIfExists(scene.file("c/a/data/admin.sock"));
        try (AdminAnswers member = new AdminAnswers(scene.file("c/a/data/admin.sock"), answers)) {
            return scene.run("state import --chain-id horcrux-1 --old-signer-stopped -c @/c/a/raftkms.toml " + files);
        }
    }
}
