package io.raftkms.signer.cli.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ConfirmReport;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.report.SampleStatus;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.program.AdminAnswers;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code state import --rpc}: nobody signs now, but the chain has signatures of the key up to block 90. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
@Tag("slow")
class ImportWithRpcTest {
    private final RecordedKey key = new RecordedKey(1);

    @TempDir
    private Path directory;

    @AutoClose
    private FakeNode node;

    @BeforeEach
    void serve() throws IOException {
        Home.cluster(directory.resolve("cluster"));
        node = new FakeNode("chain-1", ConsensusAddress.of(key.publicKey()).hex());
        node.signedIn(
                height -> height <= 90,
                height -> new CanonicalVote(
                        Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, "chain-1"),
                bytes -> key.sign(bytes, Duration.ZERO).join());
    }

    @Test
    void fileThatIsOlderThanTheLastSignatureIsRefused() throws IOException {
        CommandRun run = imports(89);

        assertThat(run.exitCode()).isEqualTo(22);
        assertThat(run.err())
                .contains("RK-2516", "the commit of block 90 on chain chain-1", "above 89/0/precommit")
                .contains("import the state file");
    }

    @Test
    void fileOfTheLastSignatureIsImported() throws IOException {
        CommandRun run = imports(90);

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.err()).contains("The chain has confirmed the mark.");
    }

    @Test
    void ageIsThatOfTheLastSignatureAndNotOfTheFile() throws IOException {
        ByteString bytes = new CanonicalVote(
                        Step.PRECOMMIT.messageType(),
                        90,
                        0,
                        Requests.BLOCK,
                        CommandRun.NOW.minus(Duration.ofDays(9)),
                        "chain-1")
                .signBytes();
        StateFile.PrivValidatorStateFile state = new StateFile.PrivValidatorStateFile(
                new HeightRoundStep(90, 0, Step.PRECOMMIT),
                Optional.of(new StateFile.PrivValidatorStateFile.Signed(
                        bytes, key.sign(bytes, Duration.ZERO).join())));

        assertThat(imports(90, state.encode()).out()).contains("last signature 9 d ago");
    }

    private CommandRun imports(long height) throws IOException {
        return imports(
                height, ("{\"height\":\"" + height + "\",\"round\":0,\"step\":3}").getBytes(StandardCharsets.UTF_8));
    }

    private CommandRun imports(long height, byte[] content) throws IOException {
        Home home = new Home(directory.resolve("cluster/a"));
        Path file = Files.write(directory.resolve("state.json"), content);
        EnrolmentReport plan = new EnrolmentReport(
                "chain-1",
                key.publicKey().hex(),
                new LedgerReport.Mark(height, 0, "precommit"),
                EnrolmentReport.ENROL,
                false,
                false,
                "of a node",
                null);
        Map<String, Object> answers = Map.of(
                "/api/status",
                SampleStatus.ready("00", "admitted"),
                EmptyLedgerPlans.PATH,
                new EmptyLedgerPlans(ConsensusPublicKey.ofHex(plan.publicKey())),
                "/v1/marks/submit",
                plan,
                "/v1/state/confirm",
                new ConfirmReport("chain-1", plan.publicKey(), plan.mark(), true, null));
        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), answers)) {
            return CommandRun.line(
                    directory,
                    "state import --chain-id chain-1 --old-signer-stopped --watch-blocks 1 --rpc " + node.uri() + " -c "
                            + home.configuration() + " " + file);
        }
    }
}
