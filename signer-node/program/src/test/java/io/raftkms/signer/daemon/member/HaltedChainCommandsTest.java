package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.TestEnvironment;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands around an unconfirmed mark, on a running member. Its chain is halted at height 501, unless a test says so. */
@Timeout(120)
@Tag("slow")
class HaltedChainCommandsTest {
    @TempDir
    private Path directory;

    @AutoClose
    private TestMembers members;

    @AutoClose
    private FakeNode node;

    private String name;
    private String address;

    @BeforeEach
    void startAMember() throws Exception {
        members = new TestMembers(directory, 1, List.of("tcp://127.0.0.1:1"));
        members.start(members.names());
        name = members.leader();
        address = ConsensusAddress.of(members.key().publicKey()).hex();
        node = new FakeNode(TestMembers.CHAIN, address);
        node.hasOnePartOf(2);
        node.usesTheKey();
        node.haltsAfter(500);
        node.hasVote(FakeNode.OTHER, 501, 0, Step.PREVOTE);
        node.times(500, Instant.now().minusSeconds(3600), Duration.ofMillis(100));
    }

    @Test
    void chainWaitsFindsTheHeightAsksAndLetsTheKeySignThere() {
        run(0, "state init --height 20");
        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isFalse();

        assertThat(run(22, "state raise --chain-waits"))
                .contains("RK-2517", "no sign that chain " + TestMembers.CHAIN + " is halted");
        assertThat(run(22, "state raise --chain-waits --rpc " + node.uri()))
                .contains("halted at height 501", "RK-2518", "--height HEIGHT");
        assertThat(run(2, "state raise --chain-waits --yes --rpc " + node.uri()))
                .contains("needs --height");
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(20));
        assertThat(run(0, "state raise --chain-waits --height 500 --rpc " + node.uri()))
                .contains("at or below height 500", "Restart the validator node");

        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isTrue();
        assertThat(state().doubt()).isPresent();
    }

    @Test
    void takeOverWithoutRpcPrintsACommandThatEnrollsTheKeyWithoutOpeningAHeight() {
        String takeOver = "chain take-over " + TestMembers.CHAIN;
        String options = " --no-wait --old-signer-stopped --height ";

        assertThat(runAsIs(22, takeOver + " --no-wait")).contains("RK-2206", options + "HEIGHT");
        runAsIs(0, takeOver + options + 500);

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(500));
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.NONE);
        assertThat(state().paused()).isFalse();

        assertThat(runAsIs(22, takeOver + options + "500 --chain-waits")).contains("RK-2518", "--ignore-rpc");
        assertThat(signs(501, Step.PREVOTE, Requests.BLOCK)).isFalse();

        runAsIs(0, takeOver + options + "500 --chain-waits --ignore-rpc");
        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isTrue();
        runAsIs(0, takeOver + options + "500 --chain-waits");
    }

    @Test
    void withoutRpcNeitherInitNorChainWaitsOpensAHeight() {
        run(0, "state init --height 500");
        assertThat(run(22, "state raise --height 500 --chain-waits --yes")).contains("RK-2518", "--ignore-rpc");

        assertThat(signs(501, Step.PREVOTE, Requests.BLOCK)).isFalse();
    }

    @Test
    void stateFileOfTmkmsBoundsATypedMark() throws IOException {
        Files.writeString(
                members.configuration(name).home().resolve(TestMembers.CHAIN + "_priv_validator_state.json"),
                "{\"height\":\"99\",\"round\":\"0\",\"step\":1,\"block_id\":null}");

        assertThat(run(22, "state init --height 23")).contains("RK-2516");
        run(0, "state init --height 95");
        run(0, "state init --height 95");

        assertThat(state().mark()).isEqualTo(new HeightRoundStep(99, 0, Step.PREVOTE));
    }

    @Test
    void overrideSetsAWrongStateFileAside() throws IOException {
        Path file = Files.writeString(directory.resolve("state.json"), "{\"height\":\"9000\",\"round\":0,\"step\":3}");
        run(22, "state import " + file);
        Files.writeString(file, "{\"height\":\"500\",\"round\":0,\"step\":3}");
        String takeOver = "chain take-over " + TestMembers.CHAIN + " --no-wait --old-signer-stopped --state " + file;

        assertThat(runAsIs(22, takeOver)).contains("RK-2516", "9000/0/precommit");
        runAsIs(0, takeOver + " --ignore-higher-state");

        assertThat(state().mark()).isEqualTo(new HeightRoundStep(500, 0, Step.PRECOMMIT));
    }

    @Test
    void takeOverPrintsTheStateFileThatTmkmsHasLeft() throws Exception {
        Path home = members.configuration(name).home();
        Path file = Files.writeString(
                home.resolve(TestMembers.CHAIN + "_priv_validator_state.json"),
                "{\"height\":\"500\",\"round\":\"0\",\"step\":2,\"block_id\":null}");
        String takeOver = "chain take-over " + TestMembers.CHAIN + " --no-wait --old-signer-stopped";

        assertThat(runAsIs(22, takeOver))
                .contains("RK-2206", "500/0/precommit", "--old-signer-stopped --state " + file, "--height HEIGHT");
        runAsIs(0, takeOver + " --state " + file);

        assertThat(state().mark()).isEqualTo(new HeightRoundStep(500, 0, Step.PRECOMMIT));
    }

    @Test
    void scriptNeedsAnOverrideBesideAStateFileThatIsNoEvidence() throws IOException {
        Path file = Files.writeString(directory.resolve("state.json"), "{\"height\":\"20\",\"round\":0,\"step\":3}");
        String takeOver = "chain take-over " + TestMembers.CHAIN + " --no-wait --old-signer-stopped ";
        runAsIs(0, takeOver + "--height 500");
        String waits = takeOver + "--chain-waits --yes --state " + file;
        String raise = "state raise --height 500 --chain-waits";

        // An override vouches for a height, so the script has to name that height.
        assertThat(runAsIs(22, waits)).contains("RK-2518", "--height HEIGHT --chain-waits");
        assertThat(runAsIs(22, waits + " --ignore-rpc")).contains("RK-2518", "--height HEIGHT --chain-waits");
        assertThat(run(22, raise)).contains("RK-2518", SigningTwice.from(501), "--ignore-rpc");
        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isFalse();

        run(0, raise + " --ignore-rpc");
        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isTrue();
    }

    @Test
    void chainWaitsKeepsAMarkThatIsAlreadyInThatHeightAndRefusesOneThatClosesIt() {
        run(0, "state init --height 501 --round 0 --step proposal");
        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isFalse();

        assertThat(run(0, "state raise --height 500 --chain-waits --ignore-rpc"))
                .contains("at or below 501/0/proposal");
        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isTrue();

        assertThat(run(22, "state raise --height 501 --rpc " + node.uri())).contains("RK-2518", "--ignore-rpc");
        assertThat(state().mark()).isEqualTo(new HeightRoundStep(501, 0, Step.PREVOTE));
        assertThat(run(0, "state raise --height 501 --ignore-rpc --rpc " + node.uri()))
                .contains(
                        "warning: chain " + TestMembers.CHAIN + " is halted at height 501", "50 % of the voting power");
        assertThat(run(22, "state raise --height 500 --chain-waits")).contains("RK-2501");
    }

    /** A member that is behind does not see an enrolment, while the leader would raise the mark. */
    @Test
    void chainWaitsIsNotSubmittedIfThisMembersLedgerLacksTheKey() {
        node.hasVote(address, 501, 0, Step.PREVOTE);

        assertThat(run(22, "state raise --height 500 --chain-waits --rpc " + node.uri()))
                .contains("RK-2501");
    }

    @Test
    void chainWaitsIsRefusedIfRpcContradictsIt() {
        run(0, "state init --height 20");
        node.hasVote(address, 501, 0, Step.PREVOTE);

        assertThat(run(22, "state raise --height 400 --chain-waits --rpc " + node.uri()))
                .contains("RK-2517", "height 401", "block 500");
        assertThat(run(22, "state raise --height 501 --chain-waits --rpc " + node.uri()))
                .contains("RK-2517", "but at 501");
        assertThat(run(22, "state raise --height 500 --chain-waits --rpc " + node.uri()))
                .contains("RK-2516", "HEIGHT with 501", "--height HEIGHT --round 0 --step prevote --chain-waits");
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(20));
        run(0, "state raise --height 501 --round 0 --step prevote --chain-waits --rpc " + node.uri());

        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isFalse();
        assertThat(signs(501, Step.PRECOMMIT, BlockId.NIL)).isTrue();
    }

    @Test
    void aMarkAboveAChainThatNeedsThisValidatorIsRefusedOrWarnedOf() {
        run(0, "state init --height 20");
        node.makes(1);

        assertThat(run(22, "state raise --height 9000 --rpc " + node.uri())).contains("RK-2501");
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(20));
        assertThat(run(0, "state raise --height 9000 --ignore-rpc --rpc " + node.uri()))
                .contains("the chain halts");
    }

    @Test
    void anImportTakesTheSameOption() throws IOException {
        Path file = Files.writeString(directory.resolve("state.json"), "{\"height\":\"499\",\"round\":0,\"step\":3}");

        assertThat(run(0, "state import --old-signer-stopped --chain-waits --yes --rpc " + node.uri() + " " + file))
                .contains("at or below height 500", "Restart the validator node");

        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isTrue();
    }

    @Test
    void aChainInTheFileIsTakenOverAndADryRunHasTheSameGuards() throws IOException {
        Path file = Files.writeString(directory.resolve("state.json"), "{\"height\":\"500\",\"round\":0,\"step\":3}");
        String takeOver = "chain take-over " + TestMembers.CHAIN + " --old-signer-stopped --no-wait --state " + file;
        node.hasVote(address, 501, 0, Step.PREVOTE);

        assertThat(runAsIs(22, takeOver + " --dry-run --rpc " + node.uri())).contains("RK-2516");
        assertThat(runAsIs(MessageCode.FILE_MISSING.exitCode().code(), takeOver + ".lost"))
                .doesNotContain("state init");

        Files.writeString(file, "{\"height\":\"501\",\"round\":0,\"step\":2}");
        runAsIs(0, takeOver);
        runAsIs(0, takeOver);
        assertThat(state().mark()).isEqualTo(new HeightRoundStep(501, 0, Step.PREVOTE));
    }

    @Test
    void aTakeOverThatDoesNotWaitFailsIfTheAlarmPausesTheKeyMeanwhile() {
        run(0, "state init --height 20");
        CompletableFuture<String> takeOver = CompletableFuture.supplyAsync(
                () -> runAsIs(22, "chain take-over " + TestMembers.CHAIN + " --no-wait --rpc " + node.uri()));
        // Only the leader's confirmation reads the chain, after the command has seen the key unpaused.
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !node.asked.isEmpty());

        members.member(name)
                .member()
                .submit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty(), true)))
                .join();

        assertThat(takeOver.join()).contains("RK-2546");
    }

    @Test
    void anImportThatRpcContradictsEnrolsNothing() throws IOException {
        Path file = Files.writeString(directory.resolve("state.json"), "{\"height\":\"500\",\"round\":0,\"step\":3}");
        node.hasVote(address, 501, 0, Step.PREVOTE);

        for (String options : List.of("", "--chain-waits --yes ")) {
            assertThat(run(22, "state import --old-signer-stopped " + options + "--rpc " + node.uri() + " " + file))
                    .contains("RK-2516", "501/0/prevote");
        }
        assertThat(run(22, "state import --old-signer-stopped --chain-waits " + file))
                .contains("RK-2518");

        assertThat(members.member(name).member().ledger().keys()).isEmpty();
    }

    @Test
    void votesThatCannotBeReadRefuseChainWaitsUnlessRpcIsIgnored() {
        run(0, "state init --height 20");
        node.fail("/consensus_state");
        String raise = "state raise --height 500 --chain-waits --rpc " + node.uri();

        assertThat(run(22, raise)).contains("RK-2510", "--ignore-rpc");
        run(0, raise + " --ignore-rpc");

        assertThat(signs(501, Step.PREVOTE, BlockId.NIL)).isTrue();
    }

    @Test
    void aNodeThatHasHeardNobodyNeedsTheOperatorsWordWhichIsAudited() throws IOException {
        Path file = Files.writeString(directory.resolve("state.json"), "{\"height\":\"20\",\"round\":0,\"step\":3}");
        run(0, "state import --old-signer-stopped " + file);
        node.haltsAfter(501);
        String raise = "state raise --height 501 --chain-waits --yes --rpc " + node.uri();

        assertThat(run(22, raise)).contains("RK-2510", "50 %");
        assertThat(signs(502, Step.PREVOTE, BlockId.NIL)).isFalse();

        assertThat(run(0, raise + " --ignore-rpc")).contains("50 %");
        assertThat(signs(502, Step.PREVOTE, BlockId.NIL)).isTrue();
        Awaitility.await()
                .untilAsserted(() -> assertThat(auditLines())
                        .filteredOn(line -> line.contains("\"kind\":\"override\""))
                        .singleElement()
                        .asString()
                        .contains(TestMembers.CHAIN, "height 502", "50 %"));
    }

    private List<String> auditLines() throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.list(members.configuration(name).audit().directory())) {
            for (Path file : files.toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines;
    }

    @Test
    void anotherValidatorsNodeDoesNotStandForTheNodeInTheFile() throws IOException {
        run(0, "state init --height 20");
        try (FakeNode foreign = new FakeNode(TestMembers.CHAIN, address)) {
            foreign.haltsAfter(500);
            String raise = "state raise --height 500 --chain-waits --rpc " + foreign.uri();

            assertThat(run(22, raise)).contains("RK-2510", "(127.0.0.1:1)");
            run(0, raise + " --rpc " + node.uri());
        }
    }

    @Test
    void typedMarkSignsNothingUntilTheNodeInTheFileIsRead() throws IOException {
        try (FakeNode foreign = new FakeNode(TestMembers.CHAIN, address)) {
            foreign.haltsAfter(500);
            Path file = members.configuration(name).file();
            Files.writeString(
                    file,
                    Files.readString(file).replace("[[chain]]\n", "[[chain]]\nrpc = \"" + foreign.uri() + "\"\n"));
            runAsIs(0, "reload");
            String raise = "state raise --height 500 --chain-waits";

            assertThat(run(0, "state init --height 500 --not-rolled-back")).contains("--chain-waits");
            run(0, "state init --height 500");
            assertThat(run(22, raise)).contains("RK-2510");
            assertThat(signs(501, Step.PREVOTE, Requests.BLOCK)).isFalse();

            run(0, raise + " --rpc " + node.uri());
            assertThat(signs(501, Step.PREVOTE, Requests.BLOCK)).isTrue();
        }
    }

    @Test
    void confirmSaysWhatItWaitsForAndSucceedsOnceTheChainGoesOn() {
        run(0, "state init --height 20");
        assertThat(run(22, "state confirm")).contains("RK-2513", " has no rpc in the leader's configuration");
        assertThat(run(2, "state confirm --rpc ftp://example")).contains("http://HOST:PORT");
        assertThat(run(22, "state confirm --wait 0 --rpc " + node.uri()))
                .contains("RK-2514", " has not confirmed the high-water mark yet: ", "waiting for block 502");

        node.times(height -> Instant.now());
        node.isAt(502);
        assertThat(run(0, "state confirm --rpc " + node.uri())).contains("the key signs above height 502");

        assertThat(signs(503, Step.PRECOMMIT, BlockId.NIL)).isTrue();
    }

    @Test
    void anUnconfirmedMarkIsNotHandedToAnotherSignerUnlessTheOperatorVouchesForIt() {
        run(0, "state init --height 20");
        run(0, "state raise --height 20 --chain-waits --ignore-rpc");
        assertThat(signs(21, Step.PREVOTE, Requests.BLOCK)).isTrue();

        assertThat(run(22, "state export --final --yes --out a.json"))
                .contains("RK-2519", " has not confirmed the high-water mark ", "nothing was sealed");
        assertThat(state().sealed()).isFalse();
        run(0, "state export --final --yes --format bundle --out bundle.json");
        assertThat(run(22, "state export --final --yes --format tmkms --out a.json"))
                .contains("RK-2519");
        assertThat(directory.resolve("a.json")).doesNotExist();

        assertThat(run(0, "state export --final --yes --accept-unconfirmed --out a.json"))
                .contains("the chain has not confirmed this mark");
    }

    /** A move that is called off: the file holds only what the operator gave. */
    @Test
    void theMarkOfAnEnrolmentCanBeTakenBack() throws IOException {
        Path file = Files.writeString(directory.resolve("state.json"), "{\"height\":\"20\",\"round\":0,\"step\":3}");
        run(0, "state import --old-signer-stopped " + file);

        assertThat(run(0, "state export --final --yes --out a.json")).contains("the chain has not confirmed this mark");
    }

    @Test
    void theSameConfigurationMayBeNamedTwiceButNoOther() {
        runAsIs(
                0,
                "state show -c "
                        + directory.relativize(members.configuration(name).file()));
        assertThat(runAsIs(2, "state show -c " + directory)).contains("--config");
    }

    private boolean signs(long height, Step step, BlockId block) {
        CanonicalVote vote = new CanonicalVote(step.messageType(), height, 0, block, Requests.TIME, TestMembers.CHAIN);
        Command reserve =
                new Command.Reserve(members.key(), new Reservation(vote.at().orElseThrow(), vote.signBytes()));
        Submission.Applied applied = (Submission.Applied)
                members.member(name).member().submit(reserve).join();
        return ((Answer.Decided) applied.answer()).decision() instanceof Decision.Reserve;
    }

    private KeyState state() {
        return members.member(name).member().ledger().key(members.key()).orElseThrow();
    }

    private String run(int exitCode, String line) {
        return runAsIs(exitCode, line + " --chain-id " + TestMembers.CHAIN);
    }

    /** Returns everything that the command printed. */
    private String runAsIs(int exitCode, String line) {
        String[] arguments = (line + " -c " + members.configuration(name).file()).split(" ");
        StringWriter printed = new StringWriter();
        CommandLine command = Program.commandLine(
                TestEnvironment.of(Clock.systemUTC(), new SecureRandom(), Map.of(), directory), arguments);
        command.setOut(new PrintWriter(printed));
        command.setErr(new PrintWriter(printed));
        assertThat(command.execute(arguments)).as(printed::toString).isEqualTo(exitCode);
        return printed.toString();
    }
}
