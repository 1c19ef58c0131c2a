package io.raftkms.signer.daemon.admin;

import static io.raftkms.signer.daemon.admin.TestPlans.importing;
import static io.raftkms.signer.daemon.admin.TestPlans.init;
import static io.raftkms.signer.daemon.admin.TestPlans.newChain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.MemberPlaceBuilder;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.origin.HomeOrigin;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LedgerCommandsTest {
    private static final KeyId FIRST = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final KeyId SECOND = new KeyId("chain-1", new RecordedKey(2).publicKey());
    private static final KeyId OTHER_CHAIN = new KeyId("chain-2", new RecordedKey(1).publicKey());

    private static final KeyId ML_DSA = new KeyId(
            "chain-1",
            new ConsensusPublicKey(
                    KeyType.ML_DSA_65, ByteString.copyFrom(new byte[KeyType.ML_DSA_65.publicKeyBytes()])));

    private final FakeMember member = new FakeMember();

    @TempDir
    private Path directory;

    private TestPlans plans;

    @BeforeEach
    void lead() {
        plans = plans(member, () -> FirstMarks.ANY, FIRST, OTHER_CHAIN);
        member.lead(1);
        member.commitAtOnce();
    }

    @ParameterizedTest
    @CsvSource({
        "5,,,5,2147483647,PRECOMMIT",
        "5,0,proposal,5,0,PROPOSAL",
        "5,1,prevote,5,1,PREVOTE",
        "9223372036854775807,2147483647,precommit,9223372036854775807,2147483647,PRECOMMIT"
    })
    void floorIsWhereTheOperatorSaid(Long height, Integer round, String step, long h, int r, Step s) {
        plans.submit(init(Arguments.position(height, round, step)));

        assertThat(enrolment()).isEqualTo(new Enrolment.Floor(new HeightRoundStep(h, r, s), Optional.empty()));
    }

    @Test
    void newChainBeginsAtItsInitialHeight() {
        plans.submit(newChain(7));

        assertThat(enrolment()).isEqualTo(new Enrolment.NewChain(7));
    }

    @Test
    void chainWithTwoKeysNeedsTheKeyNamed() {
        TestPlans two = plans(member, () -> FirstMarks.ANY, FIRST, SECOND);
        String hex = SECOND.publicKey().hex();

        assertThatThrownBy(() -> two.submit(newChain(1)))
                .satisfies(failed -> assertCode(failed, MessageCode.USAGE))
                .hasMessageContaining("--public-key");
        two.submit(SubmitRequest.newChain("chain-1", hex.toUpperCase(Locale.ROOT), 1));

        assertThat(((Command.Enrol) member.lastSubmitted().command()).key()).isEqualTo(SECOND);
    }

    @Test
    void firstStateFileMayHaveAVoteWithoutATime() {
        member.commit(new Command.FinalizeUpgrade(KnownVersions.oldestWritten()));
        ByteString vote = new CanonicalVote(Step.PREVOTE.messageType(), 5, 0, BlockId.NIL, Instant.EPOCH, "chain-1")
                .undated()
                .signBytes();
        ByteString signature = new RecordedKey(1).sign(vote, Duration.ZERO).join();
        byte[] file = "{\"height\":\"5\",\"round\":0,\"step\":2,\"signature\":\"%s\",\"signbytes\":\"%s\"}"
                .formatted(
                        Base64.getEncoder().encodeToString(signature.toByteArray()),
                        HexFormat.of().withUpperCase().formatHex(vote.toByteArray()))
                .getBytes(StandardCharsets.UTF_8);

        plans.submit(importing(file, false));

        assertThat(member.ledger().key(FIRST).map(KeyState::enrolment))
                .contains(new Enrolment.Floor(new HeightRoundStep(5, 0, Step.PREVOTE), Optional.of(vote)));
    }

    @Test
    void unknownOutcomeIsReportedAsSuch() {
        FakeMember silent = new FakeMember();
        silent.lead(1);

        CompletableFuture<EnrolmentReport> report =
                plans(silent, () -> FirstMarks.ANY, FIRST).commands().submit(newChain(1), false);

        silent.lastSubmitted().lose("no commit within 1 s");

        assertThatThrownBy(report::join)
                .isInstanceOf(CompletionException.class)
                .satisfies(failed -> assertCode(failed.getCause(), MessageCode.OUTCOME_UNKNOWN))
                .hasMessageContaining("no commit within 1 s");
    }

    @Test
    void dryRunOfAnImportShowsTheFloorOnAnyMemberAndChangesNothing() {
        member.follow(FakeMember.B, 2);

        EnrolmentReport report = plans.dryRun(importing(state("12", 3), false));

        assertThat(report.mark()).isEqualTo(new LedgerReport.Mark(12, 0, "precommit"));
        assertThat(report.note()).contains("only the position, without the last signature");
        assertThat(member.submitted).isEmpty();
    }

    @Test
    void importIsForTheLeader() {
        member.follow(FakeMember.B, 2);

        assertThatThrownBy(() -> plans.submit(importing(state("12", 3), false)))
                .satisfies(failed -> assertCode(failed, MessageCode.NOT_THE_LEADER));
    }

    @Test
    void importEnrolsWithAFloorAtTheFilesPosition() {
        plans.submit(importing(state("12", 2), false));

        assertThat(enrolment())
                .isEqualTo(new Enrolment.Floor(new HeightRoundStep(12, 0, Step.PREVOTE), Optional.empty()));
    }

    @Test
    void stateFileOfHeightZeroIsRefused() {
        assertThatThrownBy(() -> plans.dryRun(importing(state("0", 0), false)))
                .satisfies(failed -> assertCode(failed, MessageCode.IMPORT_HEIGHT_ZERO))
                .hasMessageContaining("the file's height is 0");
    }

    /** Incomplete files, as a crash leaves them. */
    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0\0\0\0\0\0", "{\"height\":\"7712\",\"round\":\"0\",\"st"})
    void withoutAWholeStateFileTheWayOnIsNamed(String content) {
        byte[] file = content.getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> plans.submit(importing(file, false)))
                .satisfies(failed -> assertCode(failed, MessageCode.STATE_FILE_DAMAGED));
        assertThat(List.of(MessageCode.STATE_FILE_DAMAGED, MessageCode.IMPORT_HEIGHT_ZERO))
                .allSatisfy(code -> assertThat(code.toDo()).contains("`raftkms chain take-over CHAIN_ID`"));
        assertThat(member.submitted).isEmpty();
    }

    @Test
    void stateFileOfAnotherValidatorEnrolsNothing() {
        byte[] foreign = new PrivValidatorStateFile(
                        new HeightRoundStep(12, 0, Step.PRECOMMIT),
                        Optional.of(new PrivValidatorStateFile.Signed(
                                ByteString.copyFromUtf8("any bytes"), ByteString.copyFrom(new byte[64]))))
                .encode();

        assertThatThrownBy(() -> plans.submit(importing(foreign, false)))
                .satisfies(failed -> assertCode(failed, MessageCode.IMPORT_FOREIGN))
                .hasMessageContaining("not created by key");
        assertThat(member.submitted).isEmpty();
    }

    @Test
    void keysOfAnotherClusterAreOnlyTakenOverAsTheHomeSays(@TempDir Path home) throws Exception {
        ChainKey key = new ChainKey("chain-1", FIRST.publicKey().hex());
        Files.writeString(
                home.resolve(HomeOrigin.FILE),
                HomeOrigin.of(HomeOrigin.GROW, "cluster", List.of(key)).text());
        TestPlans grown = plans(member, () -> FirstMarks.of(home), FIRST);

        assertThatThrownBy(() -> grown.submit(newChain(1)))
                .satisfies(failed -> assertCode(failed, MessageCode.ENROLMENT_ELSEWHERE));
        assertThatThrownBy(() -> grown.submit(importing(state("12", 3), false)))
                .satisfies(failed -> assertCode(failed, MessageCode.ENROLMENT_ELSEWHERE));
        assertThat(member.submitted).isEmpty();

        member.commit(new Command.Enrol(FIRST, new Enrolment.NewChain(1)));
        assertThat(grown.submit(newChain(1)).already()).isTrue();
    }

    @Test
    void resumptionOfAllChainsLeavesThePauseOfARecovery() {
        Enrolment floor = new Enrolment.Floor(HeightRoundStep.endOf(5), Optional.empty());
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        member.commit(new Command.Enrol(FIRST, floor, true, true));
        member.commit(new Command.Enrol(OTHER_CHAIN, floor, true));

        commands(member, () -> FirstMarks.ANY, FIRST, OTHER_CHAIN)
                .resume(new ResumeRequest(null, null))
                .join();

        assertThat(member.ledger().keys())
                .filteredOn(KeyState::paused)
                .extracting(KeyState::key)
                .containsExactly(FIRST);
    }

    private static byte[] factsOfVersion(int version) {
        MemberPlace place = new MemberPlaceBuilder().entryVersion(version).build();
        return AdminJson.bytes(new MemberFactsBuilder("1").place(place).build());
    }

    private Enrolment enrolment() {
        return member.ledger().keys().get(0).enrolment();
    }

    private TestPlans plans(FakeMember of, Supplier<FirstMarks> marks, KeyId... keys) {
        return TestPlans.of(of, commands(of, marks, keys), directory);
    }

    private static LedgerCommands commands(FakeMember of, Supplier<FirstMarks> marks, KeyId... keys) {
        ClusterView view = TestParts.view(
                of,
                "cluster",
                () -> new MemberFactsBuilder("1").build(),
                () -> List.of(keys),
                () -> true,
                Duration.ofMillis(1500));
        return new LedgerCommands(
                of, view, () -> List.of(keys), TestParts.planningWithoutRpc(of, marks), (id, word) -> {});
    }

    private static byte[] state(String height, int step) {
        return ("{\"height\":\"" + height + "\",\"round\":0,\"step\":" + step + "}").getBytes(StandardCharsets.UTF_8);
    }

    private static void assertCode(Throwable failed, MessageCode code) {
        assertThat(failed).isInstanceOf(CommandException.class);
        assertThat(((CommandException) failed).failures().get(0).code()).isEqualTo(code);
    }
}
