package io.raftkms.signer.marks.plan;

import static io.raftkms.signer.admin.api.Statement.ALREADY_STOPPED;
import static io.raftkms.signer.admin.api.Statement.CHAIN_HEIGHT;
import static io.raftkms.signer.admin.api.Statement.CHAIN_WAITS;
import static io.raftkms.signer.admin.api.Statement.HALTED_HEIGHT;
import static io.raftkms.signer.admin.api.Statement.IGNORE_RPC;
import static io.raftkms.signer.admin.api.Statement.NEVER_SIGNED;
import static io.raftkms.signer.admin.api.Statement.NO_STATE_FILE;
import static io.raftkms.signer.admin.api.Statement.OLD_SIGNER_STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Observation;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.reason.HeightLookup;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The gate's dialogs, with the real ledger and a scripted chain. */
class GateTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final String ADDRESS = ConsensusAddress.of(KEY.publicKey()).hex();
    private static final Claim FROM_CHAIN = new Claim.ChainHeight(Optional.empty());
    private static final Claim DETECTED = new Claim.HigherMark(Optional.empty());
    private static final Claim END_OF_100 = new Claim.HigherMark(Optional.of(HeightRoundStep.endOf(100)));
    private static final Claim NEW_CHAIN = new Claim.FirstMark(new Enrolment.NewChain(1));
    private static final Optional<Failure> OBSTACLE = Optional.of(Failure.of(MessageCode.TAKE_OVER_REFUSED, "absent"));

    private final ScriptedChain chain = new ScriptedChain(ADDRESS);
    private LedgerState ledger = LedgerState.EMPTY;
    private Holders holders = Holders.READY;
    private Optional<String> remoteLeader = Optional.empty();
    private Optional<ShownPosition> shown = Optional.empty();
    private Optional<HorcruxCosigners> horcrux = Optional.empty();
    private Optional<Observation> observed = Optional.empty();
    private long index;

    @BeforeEach
    void upgrade() {
        apply(new Command.FinalizeUpgrade(KnownVersions.newest()));
    }

    static Stream<Intent> marksThatSignAtOnce() {
        return Stream.of(NEW_CHAIN, new Claim.FirstMark(floor(90)), file(90))
                .flatMap(claim -> Stream.of(
                        Intent.of(KEY, claim, OLD_SIGNER_STOPPED), Intent.takeOver(KEY, claim, OLD_SIGNER_STOPPED)))
                .flatMap(intent -> Stream.of(Stage.values()).map(intent::at));
    }

    @ParameterizedTest
    @MethodSource("marksThatSignAtOnce")
    void guardsDependOnTheTrustAndNotOnTheCommand(Intent intent) {
        chain.votesUpTo = intent.claim().equals(NEW_CHAIN) ? 0 : 90;
        assertThat(plan(intent)).isInstanceOf(Gate.Cleared.class);

        chain.signed = precommit(95);
        assertRefused(intent, MessageCode.MARK_BELOW_SIGNATURE);

        chain.signed = null;
        chain.vote = precommit(101);
        assertRefused(intent, MessageCode.MARK_BELOW_SIGNATURE);

        chain.unreadable = true;
        assertThat(plan(intent)).isInstanceOf(Gate.Cleared.class);
        assertThat(planned(intent).unchecked()).isPresent();
    }

    @Test
    void absenceThatWasReadBeforeTheCommandProvesNothing() {
        chain.readAt = Instant.EPOCH.minusSeconds(1);

        assertThat(planned(Intent.of(KEY, NEW_CHAIN)).unchecked()).isPresent();
        assertRefused(answer(Intent.takeOver(KEY, FROM_CHAIN), ALREADY_STOPPED, ""), MessageCode.TAKE_OVER_REFUSED);
    }

    @Test
    void takeOverAsksForTheHeightThenForTheStopAndNothingRefusesItAfterThat() {
        chain.signed = precommit(100);
        Intent intent = answer(Intent.takeOver(KEY, FROM_CHAIN), CHAIN_HEIGHT, "100");
        chain.newest = 104;
        intent = answer(intent, OLD_SIGNER_STOPPED, Statement.STOPPED);
        chain.unreadable = true;
        holders = new Holders(OBSTACLE, OBSTACLE, List.of(), List.of(), List.of());

        carryOut(intent);

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(104));
        assertThat(state().lacksStateFile()).isTrue();
        assertThat(plan(intent)).isEqualTo(new Plan.Done());
    }

    @ParameterizedTest
    @CsvSource({"90, 120", "100, 120", "130, 130"})
    void typedHeightCanRaiseTheFloorButNeverLowersIt(String typed, long floor) {
        chain.votesUpTo = 100;
        Intent intent = answer(Intent.takeOver(KEY, FROM_CHAIN, OLD_SIGNER_STOPPED), CHAIN_HEIGHT, typed + " ");
        chain.newest = 120;

        carryOut(intent);

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(floor));
    }

    @ParameterizedTest
    @CsvSource({"100, 89", "100, 111", "100, 99999999999999999999", "5, yes", "5, -1", "5, ''"})
    void answerThatIsNotCloseToTheChainsHeightIsRefused(long newest, String typed) {
        chain.votesUpTo = 100;
        chain.newest = newest;

        assertRefused(answer(Intent.takeOver(KEY, FROM_CHAIN), CHAIN_HEIGHT, typed), MessageCode.NOT_CONFIRMED);
    }

    @Test
    void wrongKeyIsRefusedWhileTheOldSignerRuns() {
        chain.powers = Map.of(ScriptedChain.OTHER, 9L);

        for (Claim claim : List.of(FROM_CHAIN, file(100))) {
            assertRefused(Intent.takeOver(KEY, claim), MessageCode.TAKE_OVER_REFUSED);
            assertRefused(Intent.takeOver(KEY, claim).at(Stage.DRY_RUN), MessageCode.TAKE_OVER_REFUSED);
            assertThat(plan(Intent.takeOver(KEY, claim, CHAIN_HEIGHT, OLD_SIGNER_STOPPED)))
                    .isInstanceOf(Gate.Cleared.class);
        }
        assertThat(plan(Intent.takeOver(KEY, NEW_CHAIN))).isInstanceOf(Gate.Cleared.class);
        assertThat(planned(Intent.takeOver(KEY, NEW_CHAIN)).notes())
                .anyMatch(note -> note.sentence().contains(ADDRESS));
    }

    @Test
    void jailedValidatorPassesWithItsOwnNodeAndWithAStrangersFullNode() {
        chain.powers = Map.of(ScriptedChain.OTHER, 9L);

        for (String nodeKey : List.of(ADDRESS, "A".repeat(40), "")) {
            chain.nodeKey = nodeKey;
            assertThat(plan(Intent.takeOver(KEY, FROM_CHAIN))).isEqualTo(new Plan.Ask(CHAIN_HEIGHT, 100));
        }
    }

    @Test
    void absentRelayHoldsUpOnlyATakeOverWhoseOldSignerRuns() {
        holders = new Holders(Optional.empty(), OBSTACLE, List.of(), List.of(), List.of());

        assertThat(plan(Intent.takeOver(KEY, FROM_CHAIN))).isInstanceOf(Plan.Wait.class);
        assertThat(plan(Intent.takeOver(KEY, file(100), OLD_SIGNER_STOPPED))).isInstanceOf(Gate.Cleared.class);
        assertThat(plan(Intent.takeOver(KEY, NEW_CHAIN))).isInstanceOf(Gate.Cleared.class);
    }

    @Test
    void missingKeyHoldsUpOnlyATakeOver() {
        holders = new Holders(OBSTACLE, Optional.empty(), List.of(), List.of(), List.of());

        assertThat(plan(Intent.takeOver(KEY, NEW_CHAIN))).isInstanceOf(Plan.Wait.class);
        assertThat(plan(Intent.of(KEY, NEW_CHAIN))).isInstanceOf(Gate.Cleared.class);
    }

    @Test
    void takeOverByHeightNeedsTheStateFileOrAnOverrideIfTheKeyIsAbsentAsAfterARollback() {
        chain.votesUpTo = 0;
        Intent intent = Intent.takeOver(KEY, FROM_CHAIN);
        Plan.Refuse declined = (Plan.Refuse) plan(answer(intent, Statement.NOT_ROLLED_BACK, ""));
        assertThat(declined.failure().advice().remedies())
                .flatExtracting(Remedy::arguments)
                .contains("--state");
        assertThat(plan(answer(intent, Statement.NOT_ROLLED_BACK, Statement.NEVER)))
                .isEqualTo(new Plan.Ask(CHAIN_HEIGHT, 100));

        chain.signed = precommit(100);
        assertThat(planned(intent).notes()).flatExtracting(Advice::remedies).isEmpty();
    }

    @Test
    void chainThatNeedsTheKeyAsksForTheStateFile() {
        chain.needsKey = "it has half of the power";

        Plan.Refuse refusal = (Plan.Refuse) plan(answer(Intent.takeOver(KEY, FROM_CHAIN), NO_STATE_FILE, ""));

        assertThat(refusal.failure().advice().remedies())
                .flatExtracting(Remedy::arguments)
                .contains("--state");
        assertThat(plan(Intent.takeOver(KEY, file(100), OLD_SIGNER_STOPPED))).isInstanceOf(Gate.Cleared.class);
    }

    @Test
    void pauseOfASealedKeyIsNamedBeforeTheFirstQuestion() {
        sealAt(90);
        apply(new Command.Pause(new KeySelection.One(KEY), new Pause(OptionalLong.empty())));

        assertThat(planned(Intent.takeOver(KEY, file(100))).notes())
                .flatExtracting(Advice::remedies)
                .extracting(remedy -> String.join(" ", remedy.command()))
                .containsExactly("resume");

        carryOut(Intent.of(KEY, new Claim.Resumption()));
        assertThat(state().sealed()).isTrue();
        assertThat(planned(Intent.takeOver(KEY, file(100))).notes())
                .flatExtracting(Advice::remedies)
                .isEmpty();
        carryOut(Intent.takeOver(KEY, file(100), OLD_SIGNER_STOPPED));
        assertThat(state().sealed() || state().paused()).isFalse();
    }

    @Test
    void advisedResumptionLeavesAnotherKeyOfTheChainPaused() {
        sealAt(90);
        apply(new Command.Enrol(new KeyId(KEY.chainId(), new RecordedKey(2).publicKey()), floor(90)));
        apply(new Command.Pause(new KeySelection.One(KEY), new Pause(OptionalLong.empty())));

        assertThat(planned(Intent.takeOver(KEY, file(100))).notes())
                .flatExtracting(Advice::remedies)
                .singleElement()
                .satisfies(resume -> assertThat(resume.words())
                        .containsSequence("--public-key", KEY.publicKey().hex()));
    }

    @Test
    void adviceForAResetChainNamesTheKeyInEveryCommand() {
        sealAt(5_000_000);
        apply(new Command.Enrol(new KeyId(KEY.chainId(), new RecordedKey(2).publicKey()), floor(90)));

        assertThat(planned(Intent.takeOver(KEY, FROM_CHAIN)).notes())
                .flatExtracting(Advice::remedies)
                .hasSize(3)
                .allSatisfy(step -> assertThat(step.words())
                        .containsSequence("--public-key", KEY.publicKey().hex()));
    }

    @Test
    void resetChainIsNamedBeforeTheFirstQuestionAndLowersNothing() {
        chain.votesUpTo = 100;
        sealAt(5_000_000);

        assertThat(planned(Intent.takeOver(KEY, FROM_CHAIN)).notes())
                .flatExtracting(Advice::remedies)
                .extracting(remedy -> String.join(" ", remedy.command()))
                .containsExactly("pause", "state lower", "resume");

        carryOut(Intent.takeOver(KEY, FROM_CHAIN, CHAIN_HEIGHT, OLD_SIGNER_STOPPED));
        assertThat(state().mark().height()).isEqualTo(5_000_000);
    }

    @Test
    void resetChainWithoutABlockReturnsAtItsSealOnceTheOldSignerIsStopped() {
        sealAt(5000);
        chain.newest = 0;
        chain.needsKey = "no commit yet";
        assertRefused(Intent.takeOver(KEY, file(1), OLD_SIGNER_STOPPED), MessageCode.IMPORT_REFUSED);
        assertRefused(Intent.takeOver(KEY, FROM_CHAIN), MessageCode.TAKE_OVER_REFUSED);

        carryOut(Intent.takeOver(KEY, FROM_CHAIN, CHAIN_HEIGHT, OLD_SIGNER_STOPPED));

        assertThat(state().mark().height()).isEqualTo(5000);
        assertThat(state().lacksStateFile()).isTrue();
    }

    @Test
    void chainCanWaitAtItsFirstHeight() {
        chain.newest = 0;
        apply(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        apply(new Command.Distrust(KEY));

        carryOut(Intent.of(KEY, new Claim.HigherMark(Optional.of(HeightRoundStep.endOf(0))), CHAIN_WAITS));

        assertThat(state().mark()).isEqualTo(new HeightRoundStep(1, 0, Step.PROPOSAL));
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.WAITING_CHAIN);
    }

    @Test
    void onlyTheLeadersSocketUnsealsAndARepetitionIsDone() {
        sealAt(50);
        Intent intent = Intent.of(KEY, new Claim.FromFiles(file(100).files(), false), OLD_SIGNER_STOPPED);
        remoteLeader = Optional.of("b");

        assertRefused(intent, MessageCode.NOT_THE_LEADER);
        observed = Optional.of(observation());
        assertRefused(intent, MessageCode.NOT_THE_LEADER);
        observed = Optional.empty();
        assertRefused(Intent.takeOver(KEY, FROM_CHAIN), MessageCode.NOT_THE_LEADER);
        assertThat(plan(intent.at(Stage.DRY_RUN))).isInstanceOf(Gate.Cleared.class);

        remoteLeader = Optional.empty();
        carryOut(intent);
        assertThat(plan(intent)).isEqualTo(new Plan.Done());
    }

    @Test
    void haltedHeightMustBeTypedAndAnInterruptedImportIsFinished() {
        chain.halted = true;
        Intent asked = Intent.takeOver(KEY, file(99), OLD_SIGNER_STOPPED, CHAIN_WAITS);
        assertRefused(answer(asked, HALTED_HEIGHT, "100"), MessageCode.HALT_NOT_CONFIRMED);
        Intent intent = answer(asked, HALTED_HEIGHT, "101");
        apply(((Gate.Cleared) plan(intent)).commands().getFirst());

        carryOut(intent);

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(100));
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.WAITING_CHAIN);
    }

    @Test
    void chainThatWentOnWithTheKeysVotesEndsTheTakeOver() {
        chain.halted = true;
        Intent intent = Intent.takeOver(KEY, file(100), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT);
        apply(((Gate.Cleared) plan(intent)).commands().getFirst());
        chain.halted = false;
        chain.newest = 101;
        assertRefused(intent, MessageCode.CHAIN_NOT_WAITING);

        CanonicalVote vote =
                new CanonicalVote(Step.PRECOMMIT.messageType(), 101, 0, Requests.BLOCK, Requests.TIME, KEY.chainId());
        apply(new Command.Reserve(KEY, new Reservation(precommit(101), vote.signBytes())));

        assertThat(plan(intent)).isEqualTo(new Plan.Done());
    }

    @Test
    void leaderThatCannotReadTheLaggingNodeStillTakesAVerifiedVoteAboveIt() {
        ByteString bytes = new CanonicalVote(
                        Step.PRECOMMIT.messageType(), 160, 0, Requests.BLOCK, Requests.TIME, KEY.chainId())
                .signBytes();
        ByteString signature =
                new RecordedKey(1).sign(bytes, Duration.ofSeconds(1)).join();
        byte[] content = new PrivValidatorStateFile(
                        precommit(160), Optional.of(new PrivValidatorStateFile.Signed(bytes, signature)))
                .encode();
        Intent intent = Intent.of(
                KEY, new Claim.FromFiles(List.of(new SignerFile("state.json", content)), true), OLD_SIGNER_STOPPED);
        observed = Optional.of(planned(intent).observation().orElseThrow());
        chain.unreadable = true;

        assertThat(plan(intent)).isInstanceOf(Gate.Cleared.class);
        assertThat(planned(Intent.of(KEY, file(160), OLD_SIGNER_STOPPED)).open().map(Planned.Open::finding))
                .contains(new Finding.FarAboveChain(100, true));
    }

    @Test
    void importIsRefusedAsAWholeIfItsRaiseWouldBe() {
        chain.halted = true;

        assertRefused(
                Intent.of(KEY, file(105), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT), MessageCode.RAISE_REFUSED);
    }

    @Test
    void hiddenVotesRefuseOnlyTheStatementThatTheChainWaits() {
        chain.hidesVotes = true;
        carryOut(Intent.of(KEY, file(99), OLD_SIGNER_STOPPED));
        Claim higher = new Claim.HigherMark(Optional.of(HeightRoundStep.endOf(100)));

        assertRefused(Intent.of(KEY, higher, CHAIN_WAITS), MessageCode.WATCH_NOT_DONE);
        assertThat(plan(Intent.of(KEY, higher, CHAIN_WAITS, IGNORE_RPC))).isInstanceOf(Gate.Cleared.class);
    }

    @Test
    void openVoteRefusesAResumptionUntilTheMarkIsRaised() {
        apply(new Command.Enrol(KEY, floor(100)));
        apply(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        chain.vote = precommit(101);
        Intent resume = Intent.of(KEY, new Claim.Resumption());
        assertRefused(resume, MessageCode.MARK_BELOW_SIGNATURE);

        carryOut(Intent.of(KEY, new Claim.HigherMark(Optional.of(chain.vote))));
        carryOut(resume);

        assertThat(state().paused()).isFalse();
    }

    @Test
    void onlyARecoveryEndsItsOwnPause() {
        apply(new Command.Enrol(KEY, floor(50), true, true));

        assertRefused(Intent.of(KEY, new Claim.Resumption()), MessageCode.PAUSE_REFUSED);
        assertRefused(Intent.of(KEY, file(100)), MessageCode.ENROLMENT_ELSEWHERE);
        assertRefused(Intent.takeOver(KEY, FROM_CHAIN), MessageCode.ENROLMENT_ELSEWHERE);
    }

    @Test
    void unreadableChainRefusesATakeOverUnlessTheOldSignerIsAlreadyStopped() {
        chain.unreadable = true;
        Intent intent = Intent.takeOver(KEY, FROM_CHAIN);

        assertRefused(intent.at(Stage.DRY_RUN), MessageCode.TAKE_OVER_REFUSED);
        assertRefused(answer(intent, ALREADY_STOPPED, "no"), MessageCode.TAKE_OVER_REFUSED);

        holders = new Holders(Optional.empty(), OBSTACLE, List.of(), List.of(), List.of());
        Intent stopped = answer(intent, ALREADY_STOPPED, Statement.STOPPED);
        assertRefused(answer(answer(stopped, CHAIN_HEIGHT, "0"), NO_STATE_FILE, ""), MessageCode.NOT_CONFIRMED);
        carryOut(answer(stopped, CHAIN_HEIGHT, "77"));

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(77));
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.WITHOUT_FILE);
    }

    @Test
    void runningOldSignerGetsEveryCheckIfRpcReturnsDuringTheQuestion() {
        chain.unreadable = true;
        Intent intent = answer(Intent.takeOver(KEY, FROM_CHAIN), ALREADY_STOPPED, "");
        chain.unreadable = false;
        chain.needsKey = "it has half of the power";

        assertRefused(answer(intent, NO_STATE_FILE, ""), MessageCode.TAKE_OVER_REFUSED);
    }

    @Test
    void rpcThatReturnsDuringTheQuestionChecksTheTypedHeight() {
        chain.unreadable = true;
        Intent stopped = answer(Intent.takeOver(KEY, FROM_CHAIN), ALREADY_STOPPED, Statement.STOPPED);
        Intent tooHigh = answer(stopped, CHAIN_HEIGHT, "1000");
        Intent tooLow = answer(stopped, CHAIN_HEIGHT, "10");
        chain.unreadable = false;

        assertRefused(tooHigh, MessageCode.NOT_CONFIRMED);
        carryOut(tooLow);
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(100));
    }

    @Test
    void firstHeightStaysOpenIfRpcReturnsWithoutABlock() {
        chain.unreadable = true;
        Intent stopped = answer(Intent.takeOver(KEY, FROM_CHAIN), ALREADY_STOPPED, Statement.STOPPED);
        Intent typed = answer(stopped, CHAIN_HEIGHT, "0");
        chain.unreadable = false;
        chain.newest = 0;

        assertRefused(answer(typed, NO_STATE_FILE, ""), MessageCode.NOT_CONFIRMED);
        carryOut(answer(typed, NO_STATE_FILE, Statement.LOST));
        assertThat(state().mark()).isEqualTo(RecoveryRule.LOWEST);
        assertThat(trust()).isEqualTo(MarkTrust.NONE);
    }

    @Test
    void takeOverWithoutRpcAsksForTheHeightBeforeTheStopAndNeedsNoOverride() {
        chain.hasRpc = false;
        chain.unreadable = true;
        Intent intent = answer(
                answer(Intent.takeOver(KEY, FROM_CHAIN), CHAIN_HEIGHT, "100"), OLD_SIGNER_STOPPED, Statement.STOPPED);

        assertThat(word(intent)).isEmpty();
        observed = planned(intent).observation();
        chain.hasRpc = true;
        carryOut(intent);
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(100));
        assertThat(state().paused()).isFalse();
        assertThat(trust()).isEqualTo(MarkTrust.NONE);
        assertThat(plan(intent)).isEqualTo(new Plan.Done());
    }

    @Test
    void leaderWithoutTheOperatorsRpcAddressLeavesTheMarkToRpc() {
        chain.votesUpTo = 100;
        Intent intent = Intent.takeOver(KEY, FROM_CHAIN, CHAIN_HEIGHT, OLD_SIGNER_STOPPED);
        observed = planned(intent).observation();
        chain.hasRpc = false;
        chain.unreadable = true;
        carryOut(intent);
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(100));

        assertThat(trust()).isEqualTo(MarkTrust.WITHOUT_FILE);
    }

    @ParameterizedTest
    @CsvSource({"100, true, false", "101, true, true", "101, false, false", "1010, false, true"})
    void typedHeightThatMayKeepTheChainHaltedNeedsAConfirmation(long typed, boolean nodeWaits, boolean asks) {
        chain.hasRpc = false;
        chain.unreadable = true;
        holders = new Holders(
                Optional.empty(), Optional.empty(), List.of(), List.of(101L), nodeWaits ? List.of(101L) : List.of());

        Plan plan = plan(Intent.takeOver(KEY, new Claim.ChainHeight(Optional.of(typed)), OLD_SIGNER_STOPPED));

        assertThat(plan).isInstanceOf(asks ? Plan.Ask.class : Gate.Cleared.class);
    }

    @Test
    void scriptThatWouldCloseTheWaitingHeightIsRefusedBeforeTheEnrollment() {
        chain.votesUpTo = 100;
        chain.halted = true;
        Claim halted = new Claim.ChainHeight(Optional.of(101L));

        assertRefused(
                Intent.takeOver(KEY, halted, OLD_SIGNER_STOPPED, NO_STATE_FILE, IGNORE_RPC),
                MessageCode.CHAIN_NOT_WAITING);
    }

    @Test
    void heightFromBeforeARollbackCanBeTypedIfTheStateFileIsLost() {
        chain.votesUpTo = 100;
        chain.halted = true;
        Intent lost = answer(Intent.takeOver(KEY, FROM_CHAIN, OLD_SIGNER_STOPPED), NO_STATE_FILE, Statement.LOST);

        carryOut(answer(answer(lost, CHAIN_HEIGHT, "160"), Statement.ACCEPT_HALT, Statement.CONTINUE));

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(160));
    }

    @Test
    void refusalAdvisesNoCommandThatWouldIgnoreTheGivenNodes() {
        chain.halted = true;
        chain.hasGivenNodes = true;

        Plan.Refuse refusal = (Plan.Refuse) plan(answer(Intent.takeOver(KEY, FROM_CHAIN), NO_STATE_FILE, ""));

        assertThat(refusal.failure().advice().remedies())
                .extracting(Remedy::command)
                .doesNotContain(List.of("state", "init"));
    }

    @Test
    void scriptCannotOpenAHeightThatANodeHasLeft() {
        chain.hasRpc = false;
        chain.unreadable = true;
        holders = new Holders(Optional.empty(), Optional.empty(), List.of(), List.of(), List.of(103L));
        Intent script = Intent.takeOver(KEY, new Claim.ChainHeight(Optional.of(100L)), OLD_SIGNER_STOPPED);
        carryOut(script);

        assertRefused(script.statingIf(true, NO_STATE_FILE), MessageCode.CHAIN_NOT_WAITING);
    }

    @Test
    void lostStateFileLeadsToAMarkThatOnlyEvidenceOpens() {
        chain.votesUpTo = 100;
        chain.needsKey = "it has half of the power";
        chain.halted = true;
        Intent lost = answer(Intent.takeOver(KEY, FROM_CHAIN), NO_STATE_FILE, Statement.LOST);

        carryOut(answer(answer(lost, CHAIN_HEIGHT, "100"), OLD_SIGNER_STOPPED, Statement.STOPPED));

        assertThat(trust()).isEqualTo(MarkTrust.NONE);
        Intent waits = Intent.of(KEY, END_OF_100, CHAIN_WAITS);
        chain.heard = List.of();
        assertRefused(waits, MessageCode.WATCH_NOT_DONE);
        chain.heard = List.of(ScriptedChain.OTHER);
        assertThat(word(waits)).isEmpty();
    }

    @Test
    void sealedKeyReturnsWithItsMarkToAChainWithoutABlock() {
        sealAt(90);
        chain.unreadable = true;

        carryOut(answer(Intent.takeOver(KEY, FROM_CHAIN, OLD_SIGNER_STOPPED), CHAIN_HEIGHT, "0"));

        assertThat(state().sealed()).isFalse();
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(90));
        assertThat(state().lacksStateFile()).isTrue();
    }

    @Test
    void scriptMustGiveTheHeightOfAnUnreadableChain() {
        chain.unreadable = true;

        assertRefused(
                Intent.takeOver(KEY, FROM_CHAIN, OLD_SIGNER_STOPPED, CHAIN_HEIGHT), MessageCode.TAKE_OVER_REFUSED);
        carryOut(Intent.takeOver(KEY, new Claim.ChainHeight(Optional.of(77L)), OLD_SIGNER_STOPPED));

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(77));
        assertThat(state().lacksStateFile()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void voteThatOnlyASecondNodeHasRefusesEveryWayToTheHaltedHeight(boolean trusted) {
        chain.halted = true;
        chain.secondNodeHas(precommit(101), trusted);
        assertRefused(
                Intent.of(KEY, file(100), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT),
                MessageCode.MARK_BELOW_SIGNATURE);

        apply(new Command.Enrol(KEY, floor(90)));
        assertRefused(Intent.of(KEY, DETECTED, CHAIN_WAITS), MessageCode.MARK_BELOW_SIGNATURE);
        chain.unreadable = true;
        assertRefused(Intent.of(KEY, END_OF_100, CHAIN_WAITS, IGNORE_RPC), MessageCode.MARK_BELOW_SIGNATURE);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void silentNodeRefusesTheHaltedHeightUntilItAnswersOrIsGivenUp(boolean trusted) {
        apply(new Command.Enrol(KEY, floor(90)));
        chain.halted = true;
        chain.thirdNodeIsSilent(trusted);
        Intent detected = Intent.of(KEY, DETECTED, CHAIN_WAITS);

        assertRefused(Intent.of(KEY, END_OF_100, CHAIN_WAITS), MessageCode.WATCH_NOT_DONE);
        assertRefused(detected, MessageCode.WATCH_NOT_DONE);
        Failure refusal = ((Plan.Refuse) plan(detected)).failure();
        assertThat(refusal.detail()).contains("node third");
        assertThat(refusal.advice().sentence()).contains(HeightLookup.ofBlockBefore(101));
        assertThat(refusal.advice().remedies())
                .singleElement()
                .satisfies(remedy -> assertThat(remedy.words())
                        .containsSequence("--height", "HEIGHT", "--chain-waits", "--ignore-rpc"));
        assertThat(plan(Intent.of(KEY, END_OF_100, CHAIN_WAITS, IGNORE_RPC))).isInstanceOf(Gate.Cleared.class);

        chain.silentNodes.clear();
        carryOut(answer(detected, HALTED_HEIGHT, "101"));
    }

    @Test
    void stateFileMakesUpForASilentNode() {
        chain.halted = true;
        chain.thirdNodeIsSilent(true);
        Intent intent = Intent.takeOver(KEY, file(100), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT);

        assertThat(planned(intent).notes()).anyMatch(note -> note.sentence().contains("node third"));
        assertThat(plan(intent)).isInstanceOf(Gate.Cleared.class);
    }

    @Test
    void neitherAHeightNorYesMakesUpForTheOnlyNode() {
        apply(new Command.Enrol(KEY, floor(90)));
        chain.unreadable = true;
        holders = new Holders(Optional.empty(), Optional.empty(), List.of(), List.of(101L), List.of());

        assertRefused(Intent.of(KEY, DETECTED, CHAIN_WAITS, HALTED_HEIGHT), MessageCode.USAGE);
        assertRefused(Intent.of(KEY, DETECTED, CHAIN_WAITS), MessageCode.WATCH_NOT_DONE);
        assertRefused(Intent.of(KEY, END_OF_100, CHAIN_WAITS, HALTED_HEIGHT), MessageCode.WATCH_NOT_DONE);
        assertThat(word(Intent.of(KEY, END_OF_100, CHAIN_WAITS, IGNORE_RPC))).isPresent();
    }

    @Test
    void nodeWithoutPeersOpensNoHeightUntilItHearsTheOthers() {
        chain.votesUpTo = 100;
        chain.halted = true;
        chain.heard = List.of();

        carryOut(Intent.of(KEY, new Claim.FirstMark(floor(100))));
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.NONE);
        assertRefused(Intent.of(KEY, END_OF_100, CHAIN_WAITS), MessageCode.WATCH_NOT_DONE);

        chain.heard = List.of(ScriptedChain.OTHER);
        assertThat(word(Intent.of(KEY, END_OF_100, CHAIN_WAITS))).isEmpty();
    }

    @Test
    void stateFileBelowATypedMarkIsAGroundOnlyIfTheCommitsAgree() {
        chain.votesUpTo = 98;
        chain.halted = true;
        chain.heard = List.of();
        carryOut(Intent.of(KEY, new Claim.FirstMark(floor(100))));
        Intent intent = Intent.takeOver(KEY, file(99), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT);
        assertThat(word(intent)).isEmpty();

        chain.earliest = 100;
        assertRefused(
                Intent.takeOver(KEY, file(98), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT),
                MessageCode.WATCH_NOT_DONE);

        chain.signed = precommit(100);
        assertRefused(intent, MessageCode.WATCH_NOT_DONE);
        chain.unreadable = true;
        assertRefused(intent, MessageCode.WATCH_NOT_DONE);
        chain.hasRpc = false;
        Intent asked = Intent.takeOver(KEY, file(99), OLD_SIGNER_STOPPED, CHAIN_WAITS);
        assertThat(word(answer(answer(asked, NEVER_SIGNED, Statement.NEVER), HALTED_HEIGHT, "101")))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({"true, 1, false", "false, 1, false", "true, 2, false", "true, 1, true"})
    void stateFileThatIsNoEvidenceNeverBecomesAnOverrideByItself(boolean takeOver, int nodes, boolean imported) {
        haltWithoutRpcAt(101);
        chain.linked = new LinkedNodes(List.of(), nodes);
        if (imported) {
            carryOut(Intent.of(KEY, file(99), OLD_SIGNER_STOPPED));
        }
        Set<Statement> stated = Set.of(OLD_SIGNER_STOPPED, CHAIN_WAITS);
        Intent intent = new Intent(KEY, file(99), takeOver, Stage.PREPARATION, stated, Map.of());

        assertThat(plan(intent)).isEqualTo(new Plan.Ask(NEVER_SIGNED, 101));
        assertThat(plan(intent.at(Stage.REPETITION))).isEqualTo(new Plan.Ask(NEVER_SIGNED, 101));
        assertThat(planned(intent).notes()).anyMatch(note -> note.sentence().contains(SigningTwice.from(101)));
        assertRefused(answer(intent, NEVER_SIGNED, ""), MessageCode.HALT_NOT_CONFIRMED);
        assertRefused(answer(intent, NEVER_SIGNED, "yes"), MessageCode.HALT_NOT_CONFIRMED);
        assertThat(word(answer(answer(intent, NEVER_SIGNED, Statement.NEVER), HALTED_HEIGHT, "101")))
                .isPresent();
        Intent overridden = intent.statingIf(true, IGNORE_RPC);
        assertThat(word(answer(overridden, HALTED_HEIGHT, "101"))).isPresent();
        assertRefused(overridden.statingIf(true, HALTED_HEIGHT), MessageCode.HALT_NOT_CONFIRMED);
    }

    @Test
    void stateFileThatEndsTheLastBlockNeedsNoOverrideWithoutRpc() {
        haltWithoutRpcAt(101);

        assertThat(word(Intent.takeOver(KEY, file(100), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT)))
                .isEmpty();
    }

    @Test
    void statementThatNobodyElseHasUsedTheKeyIsAnOverrideOnlyForASealedKey() {
        haltWithoutRpcAt(101);
        Intent unused = Intent.of(
                KEY, file(90), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT, Statement.NEVER_USED_ELSEWHERE);
        assertRefused(unused, MessageCode.HALT_NOT_CONFIRMED);

        carryOut(Intent.of(KEY, file(90), OLD_SIGNER_STOPPED));
        apply(new Command.Seal(KEY));
        assertThat(word(unused)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"PREPARATION", "DRY_RUN"})
    void statementThatTheChainWaitsIsWarnedOfBeforeTheLastQuestion(Stage stage) {
        haltWithoutRpcAt(101);

        Planned first = planned(Intent.takeOver(KEY, new Claim.ChainHeight(Optional.of(100L)), NO_STATE_FILE)
                .at(stage));

        assertThat(first.notes()).anyMatch(note -> note.sentence().contains(SigningTwice.from(101)));
    }

    @Test
    void haltThatOnlyTheCommandSuspectsNeedsTheOverrideForThatHeight() {
        haltWithoutRpcAt(101);
        apply(new Command.Enrol(KEY, floor(90)));
        Intent suspected = Intent.of(KEY, DETECTED, CHAIN_WAITS);
        Intent never = answer(suspected, NEVER_SIGNED, Statement.NEVER);

        assertThat(word(answer(never, HALTED_HEIGHT, "101"))).isPresent();
        haltWithoutRpcAt(95);
        assertRefused(never, MessageCode.HALT_NOT_CONFIRMED);
    }

    @Test
    void newChainThatWasEnrolledWithoutItsInitialHeightNeedsNoSecondOverride() {
        chain.newest = 0;
        chain.firstHeight = 1000;
        chain.hidesValidators = true;
        Intent waits = Intent.of(KEY, new Claim.HigherMark(Optional.of(HeightRoundStep.endOf(999))), CHAIN_WAITS);
        carryOut(Intent.takeOver(KEY, NEW_CHAIN));
        assertThat(word(waits)).isPresent();

        chain.vote = new HeightRoundStep(1000, 0, Step.PREVOTE);
        assertRefused(waits, MessageCode.MARK_BELOW_SIGNATURE);

        chain.vote = null;
        chain.newest = 999;
        assertRefused(waits, MessageCode.WATCH_NOT_DONE);

        chain.newest = 0;
        apply(new Command.Distrust(KEY));
        assertRefused(waits, MessageCode.WATCH_NOT_DONE);
    }

    private void haltWithoutRpcAt(long height) {
        chain.hasRpc = false;
        chain.unreadable = true;
        holders = new Holders(Optional.empty(), Optional.empty(), List.of(), List.of(height), List.of(height));
    }

    @Test
    void repeatedTakeOverDoesNotTrustAFileThatTheCommitsRefute() {
        chain.unreadable = true;
        carryOut(Intent.takeOver(KEY, file(99), OLD_SIGNER_STOPPED));
        chain.unreadable = false;
        chain.halted = true;
        chain.heard = List.of();
        chain.signed = precommit(100);

        assertRefused(
                Intent.takeOver(KEY, file(99), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT),
                MessageCode.WATCH_NOT_DONE);
    }

    @Test
    void stateFileBelowAKnownVoteIsNoGround() {
        chain.votesUpTo = 100;
        chain.halted = true;
        chain.heard = List.of();
        carryOut(Intent.of(KEY, new Claim.FirstMark(Claims.floor(new HeightRoundStep(101, 1, Step.PREVOTE)))));

        assertRefused(
                Intent.takeOver(KEY, file(101), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT),
                MessageCode.WATCH_NOT_DONE);
    }

    @ParameterizedTest
    @CsvSource({"100", "101"})
    void withoutANodeTheHeightOfTheFilesPrecommitStaysOpen(String typed) {
        chain.unreadable = true;

        carryOut(answer(Intent.takeOver(KEY, file(100), OLD_SIGNER_STOPPED, CHAIN_WAITS), HALTED_HEIGHT, typed));

        assertThat(state().mark()).isEqualTo(precommit(100));
    }

    @ParameterizedTest
    @CsvSource({"100, true", "99, false"})
    void verifiedFileThatWasImportedEarlierIsAGroundForItsNextHeight(long height, boolean opens) {
        chain.halted = true;
        chain.heard = List.of();
        CanonicalVote last = new CanonicalVote(
                Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, KEY.chainId());
        apply(new Command.Enrol(KEY, new Enrolment.Floor(precommit(height), Optional.of(last.signBytes()))));

        assertThat(plan(Intent.of(KEY, END_OF_100, CHAIN_WAITS)))
                .isInstanceOf(opens ? Gate.Cleared.class : Plan.Refuse.class);
    }

    @Test
    void newChainAndAChainWithoutRpcRestOnTheOperatorsWord() {
        assertThat(word(Intent.of(KEY, NEW_CHAIN))).isPresent();

        chain.hasRpc = false;
        chain.unreadable = true;
        carryOut(Intent.of(KEY, new Claim.FirstMark(floor(100))));
        assertThat(trust()).isEqualTo(MarkTrust.NONE);
        Intent waits = Intent.of(KEY, END_OF_100, CHAIN_WAITS, HALTED_HEIGHT);
        assertRefused(answer(waits, Statement.NEVER_SIGNED, ""), MessageCode.HALT_NOT_CONFIRMED);
        assertThat(word(answer(waits, Statement.NEVER_SIGNED, Statement.NEVER))).isPresent();
    }

    @Test
    void nodeThatIsBehindDoesNotHideTheHaltedHeight() {
        apply(new Command.Enrol(KEY, floor(90)));
        chain.halted = true;
        Intent intent = Intent.of(KEY, DETECTED, CHAIN_WAITS);

        holders = new Holders(Optional.empty(), Optional.empty(), List.of(), List.of(93L, 101L), List.of());
        assertThat(plan(intent)).isEqualTo(new Plan.Ask(HALTED_HEIGHT, 101));
        holders = new Holders(Optional.empty(), Optional.empty(), List.of(), List.of(101L, 108L), List.of());
        assertRefused(intent, MessageCode.CHAIN_NOT_WAITING);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void voteRightAboveAStateFileCountsAlthoughTheTrustedNodeIsDeadOrStuck(boolean dead) {
        chain.unreadable = dead;
        chain.newest = 50;
        chain.secondNodeHas(new HeightRoundStep(101, 0, Step.PREVOTE), false);

        assertRefused(Intent.of(KEY, file(100), OLD_SIGNER_STOPPED), MessageCode.MARK_BELOW_SIGNATURE);

        apply(new Command.Enrol(KEY, floor(50)));
        apply(new Command.Distrust(KEY));
        assertRefused(
                Intent.of(KEY, file(100), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT),
                MessageCode.MARK_BELOW_SIGNATURE);
    }

    @Test
    void noMarkIsAdvisedWhileANodeIsPastTheHaltedHeight() {
        apply(new Command.Enrol(KEY, floor(90)));
        chain.halted = true;
        chain.secondNodeHas(precommit(102), false);

        Plan.Refuse refusal = (Plan.Refuse) plan(Intent.of(KEY, DETECTED, CHAIN_WAITS));

        assertThat(refusal.code()).isEqualTo(MessageCode.WATCH_NOT_DONE);
        assertThat(refusal.failure().advice().remedies())
                .flatExtracting(Remedy::words)
                .contains("--rpc")
                .doesNotContain("--height", "--ignore-rpc");
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void secondNodeWithoutAnRpcAddressRefusesTheHaltedHeightUntilItIsGivenUp(boolean hasRpc, boolean unreadable) {
        apply(new Command.Enrol(KEY, floor(90)));
        chain.halted = true;
        chain.hasRpc = hasRpc;
        chain.unreadable = unreadable;
        assertThat(plan(Intent.of(KEY, END_OF_100, CHAIN_WAITS)))
                .isInstanceOf(hasRpc ? Gate.Cleared.class : Plan.Ask.class);

        chain.linked = LinkedNodes.of(List.of("link-1", "link-2"));

        assertRefused(Intent.of(KEY, END_OF_100, CHAIN_WAITS), MessageCode.WATCH_NOT_DONE);
        carryOut(Intent.of(KEY, END_OF_100, CHAIN_WAITS, IGNORE_RPC));
    }

    @Test
    void nodeThatHasNotReachedTheHaltedHeightShowsNothingAboutIt() {
        apply(new Command.Enrol(KEY, floor(90)));
        chain.newest = 95;
        assertRefused(Intent.of(KEY, END_OF_100, CHAIN_WAITS), MessageCode.WATCH_NOT_DONE);

        chain.newest = 100;
        carryOut(Intent.of(KEY, END_OF_100, CHAIN_WAITS));
    }

    @Test
    void leaderRefusesAVoteThatTheAskedMemberDidNotSee() {
        apply(new Command.Enrol(KEY, floor(90)));
        Intent intent = Intent.of(KEY, END_OF_100, CHAIN_WAITS);
        observed = Optional.of(planned(intent).observation().orElseThrow());
        chain.vote = precommit(101);
        assertRefused(intent, MessageCode.MARK_BELOW_SIGNATURE);
    }

    @Test
    void stateFileFromBeforeTheClustersOwnVotesDoesNotMakeUpForASilentNode() {
        apply(new Command.Enrol(KEY, floor(90)));
        CanonicalVote vote =
                new CanonicalVote(Step.PRECOMMIT.messageType(), 91, 0, Requests.BLOCK, Requests.TIME, KEY.chainId());
        apply(new Command.Reserve(KEY, new Reservation(precommit(91), vote.signBytes())));
        apply(new Command.Distrust(KEY));
        chain.halted = true;
        chain.thirdNodeIsSilent(true);
        Intent intent = Intent.takeOver(KEY, file(90), OLD_SIGNER_STOPPED, CHAIN_WAITS, HALTED_HEIGHT);

        assertRefused(intent, MessageCode.WATCH_NOT_DONE);
        chain.silentNodes.clear();
        assertRefused(intent, MessageCode.HALT_NOT_CONFIRMED);
        carryOut(answer(Intent.takeOver(KEY, file(90), OLD_SIGNER_STOPPED, CHAIN_WAITS), HALTED_HEIGHT, "101"));
    }

    @Test
    void addressThatTheOperatorGivesMustAnswer() {
        apply(new Command.Enrol(KEY, floor(90)));
        chain.unreadable = true;
        chain.hasGivenNodes = true;

        assertRefused(Intent.of(KEY, END_OF_100, CHAIN_WAITS), MessageCode.WATCH_NOT_DONE);
    }

    @ParameterizedTest
    @CsvSource({
        "100, 2, true, false, NONE",
        "110, 2, true, false, NONE",
        "100, 1, true, true, NONE",
        "100, 1, true, false, NEXT_BLOCK",
        "110, 1, true, false, NONE",
        "99, 1, true, false, NONE",
        "100, 1, false, true, NONE"
    })
    void typedMarkGetsNoTrustIfAnUnreadNodeMayHaveVotedAboveIt(
            long height, int nodes, boolean hasRpc, boolean unreadable, MarkTrust trust) {
        chain.linked = new LinkedNodes(List.of(), nodes);
        chain.hasRpc = hasRpc;
        chain.unreadable = unreadable;

        chain.votesUpTo = 99;
        carryOut(Intent.of(KEY, new Claim.FirstMark(floor(height))));

        assertThat(state().paused()).isFalse();
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(trust);
    }

    @Test
    void newChainNeedsNoAnswerOfANode() {
        chain.unreadable = true;

        carryOut(Intent.of(KEY, NEW_CHAIN));

        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.WAITING_CHAIN);
    }

    @Test
    void repeatedEnrolmentLiftsNoPauseButNamesTheCommand() {
        chain.unreadable = true;
        Intent intent = Intent.of(KEY, new Claim.FirstMark(floor(100)));
        apply(((Gate.Cleared) plan(intent)).commands().getFirst());

        carryOut(intent);
        assertThat(state().paused()).isTrue();
        assertThat(planned(intent).notes().stream().flatMap(note -> note.remedies().stream()))
                .containsExactly(Remedy.run("resume").chain(KEY.chainId()).asOptional());

        carryOut(Intent.of(KEY, new Claim.Resumption()));
        assertThat(state().paused()).isFalse();
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.NONE);
    }

    @Test
    void typedMarkOnAHaltedChainSignsNothingUntilEveryNodeIsRead() {
        chain.votesUpTo = 100;
        chain.halted = true;
        chain.thirdNodeIsSilent(true);
        carryOut(Intent.of(KEY, new Claim.FirstMark(floor(100))));
        assertRefused(Intent.of(KEY, END_OF_100, CHAIN_WAITS), MessageCode.WATCH_NOT_DONE);
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.NONE);

        chain.silentNodes.clear();
        carryOut(Intent.of(KEY, END_OF_100, CHAIN_WAITS));

        assertThat(state().paused()).isFalse();
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.WAITING_CHAIN);
    }

    @Test
    void noTakeOverWhileHorcruxHasTheShard() {
        Intent stopped = Intent.takeOver(KEY, file(100), OLD_SIGNER_STOPPED);
        horcrux = Optional.of(new HorcruxCosigners(List.of("a"), 2));

        assertThat(plan(Intent.takeOver(KEY, file(100)))).isEqualTo(new Plan.Ask(OLD_SIGNER_STOPPED));
        assertThat(plan(stopped.at(Stage.DRY_RUN))).isInstanceOf(Gate.Cleared.class);
        assertRefused(stopped, MessageCode.OLD_SIGNER_HAS_KEY);
        assertRefused(Intent.takeOver(KEY, NEW_CHAIN), MessageCode.OLD_SIGNER_HAS_KEY);

        horcrux = Optional.of(new HorcruxCosigners(List.of("a", "c"), 2));
        carryOut(stopped);
    }

    static Stream<Intent> marksFromAHeight() {
        return Stream.of(
                Intent.takeOver(KEY, new Claim.ChainHeight(Optional.of(100L)), OLD_SIGNER_STOPPED),
                Intent.of(KEY, new Claim.FirstMark(floor(100))));
    }

    @ParameterizedTest
    @MethodSource("marksFromAHeight")
    void markFromAHeightIsLiftedToAShownPosition(Intent intent) {
        HeightRoundStep prevote = new HeightRoundStep(101, 0, Step.PREVOTE);
        shown = Optional.of(ShownPosition.of(prevote, "state.json"));

        carryOut(intent);

        assertThat(state().mark()).isEqualTo(prevote);
    }

    @Test
    void repeatedTakeOverLiftsAMarkThatWasConfirmedBelowTheShownPosition() {
        HeightRoundStep prevote = new HeightRoundStep(105, 0, Step.PREVOTE);
        shown = Optional.of(ShownPosition.of(prevote, "state.json"));
        Intent intent = Intent.takeOver(KEY, new Claim.ChainHeight(Optional.of(100L)), OLD_SIGNER_STOPPED);
        apply(Command.Enrol.withoutFile(KEY, floor(104)));
        apply(new Command.Confirm(KEY, state().awaitsConfirmation().orElseThrow(), 102));
        assertThat(state().doubt()).isEmpty();
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(104));

        carryOut(intent);

        assertThat(state().mark()).isEqualTo(prevote);
    }

    @ParameterizedTest
    @MethodSource("marksFromAHeight")
    void greatLiftIsAskedForAndOnlyTheOverrideAvoidsIt(Intent intent) {
        chain.votesUpTo = 100;
        shown = Optional.of(ShownPosition.of(precommit(900), "state.json"));
        LedgerState before = ledger;

        assertRefused(answer(intent, Statement.ACCEPT_HALT, ""), MessageCode.MARK_BELOW_SIGNATURE);
        carryOut(answer(intent, Statement.ACCEPT_HALT, Statement.CONTINUE));
        assertThat(state().mark()).isEqualTo(precommit(900));

        ledger = before;
        carryOut(intent.statingIf(true, Statement.IGNORE_HIGHER_STATE));
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(100));
    }

    @Test
    void shownPositionRefusesALowerFileAndALowerHaltUntilTheMarkWasLoweredPastIt() {
        shown = Optional.of(ShownPosition.of(precommit(900), "state.json"));
        assertRefused(Intent.of(KEY, file(100), OLD_SIGNER_STOPPED), MessageCode.MARK_BELOW_SIGNATURE);

        apply(new Command.Enrol(KEY, floor(90), true));
        Intent waits = Intent.of(KEY, END_OF_100, CHAIN_WAITS, Statement.IGNORE_RPC);
        assertRefused(waits, MessageCode.MARK_BELOW_SIGNATURE);

        apply(new Command.Raise(KEY, floor(900)));
        apply(new Command.Lower(KEY, HeightRoundStep.endOf(100), true, "reset"));
        assertThat(plan(waits)).isInstanceOf(Gate.Cleared.class);
    }

    @Test
    void takeOverAsksBeforeItUsesAFileFarAboveTheChain() {
        Intent far = Intent.takeOver(KEY, file(26_000), OLD_SIGNER_STOPPED);

        assertThat(plan(far)).isEqualTo(new Plan.Ask(Statement.ACCEPT_HALT));
        carryOut(answer(far, Statement.ACCEPT_HALT, Statement.CONTINUE));
        assertThat(state().mark().height()).isEqualTo(26_000);
    }

    @Test
    void loweringHidesNoFileFromTheReturnOfASealedKey() {
        apply(new Command.Enrol(KEY, floor(26_000), true));
        apply(new Command.Lower(KEY, HeightRoundStep.endOf(8), true, "mistyped"));
        apply(new Command.Seal(KEY));
        shown = Optional.of(ShownPosition.of(precommit(105), "state.json"));

        carryOut(Intent.takeOver(KEY, FROM_CHAIN, CHAIN_HEIGHT, OLD_SIGNER_STOPPED));

        assertThat(state().mark()).isEqualTo(precommit(105));
    }

    @Test
    void raiseFarAboveTheChainNeedsConsentWithAndWithoutRpc() {
        apply(new Command.Enrol(KEY, floor(90)));
        Intent far = Intent.of(KEY, new Claim.HigherMark(Optional.of(HeightRoundStep.endOf(111))));

        assertThat(plan(Intent.of(KEY, new Claim.HigherMark(Optional.of(HeightRoundStep.endOf(110))))))
                .isInstanceOf(Gate.Cleared.class);
        assertRefused(answer(far, Statement.ACCEPT_HALT, ""), MessageCode.RAISE_REFUSED);
        assertThat(plan(far.statingIf(true, Statement.IGNORE_RPC))).isInstanceOf(Gate.Cleared.class);

        chain.unreadable = true;
        carryOut(answer(far, Statement.ACCEPT_HALT, Statement.CONTINUE));
    }

    private Intent answer(Intent intent, Statement expected, String typed) {
        Plan.Ask question = (Plan.Ask) plan(intent);
        assertThat(question.statement()).isEqualTo(expected);
        return intent.answering(question, typed);
    }

    private static Observation observation() {
        return new Observation(true, 0, LedgerReport.Mark.of(HeightRoundStep.ZERO), false, null, null, null);
    }

    private Optional<String> word(Intent intent) {
        return ((Gate.Cleared) plan(intent)).operatorsWord();
    }

    private void assertRefused(Intent intent, MessageCode code) {
        assertThat(plan(intent))
                .isInstanceOfSatisfying(
                        Plan.Refuse.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
    }

    private void carryOut(Intent intent) {
        assertThat(plan(intent))
                .isInstanceOfSatisfying(
                        Gate.Cleared.class, submit -> submit.commands().forEach(this::apply));
    }

    private Plan plan(Intent intent) {
        return planned(intent).plan();
    }

    private Planned planned(Intent intent) {
        return Gate.plan(
                intent,
                new Facts(
                        ledger,
                        () -> FirstMarks.ANY,
                        () -> holders,
                        () -> chain.linked,
                        chain,
                        remoteLeader,
                        Instant.EPOCH,
                        shown,
                        horcrux,
                        observed));
    }

    private void sealAt(long height) {
        apply(new Command.Enrol(KEY, floor(height)));
        apply(new Command.Seal(KEY));
    }

    private void apply(Command command) {
        ledger = ledger.apply(new Entry(ledger.version(), command), ++index).next();
    }

    private MarkTrust trust() {
        return state().doubt().orElseThrow().trust();
    }

    private KeyState state() {
        return ledger.key(KEY).orElseThrow();
    }

    private static Enrolment.Floor floor(long height) {
        return Claims.floor(HeightRoundStep.endOf(height));
    }

    private static HeightRoundStep precommit(long height) {
        return new HeightRoundStep(height, 0, Step.PRECOMMIT);
    }

    private static Claim.FromFiles file(long height) {
        byte[] content = ("{\"height\":\"" + height + "\",\"round\":0,\"step\":3}").getBytes(StandardCharsets.UTF_8);
        return new Claim.FromFiles(List.of(new SignerFile("state.json", content)), true);
    }
}
