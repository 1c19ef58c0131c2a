package io.raftkms.signer.daemon.admin;

import static io.raftkms.signer.daemon.admin.TestPlans.importing;
import static io.raftkms.signer.daemon.admin.TestPlans.init;
import static io.raftkms.signer.daemon.admin.TestPlans.raise;
import static io.raftkms.signer.daemon.admin.TestPlans.stateFile;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolRequest;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.api.ImportRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.RaiseRequest;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.ForwardedCommand;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.plan.Claims;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One member of a cluster in which the others still run 0.4.0. */
@Timeout(60)
@NullMarked
class PreviousReleaseTest {
    private static final String CHAIN = "chain-1";
    private static final RecordedKey KEY = new RecordedKey(1);
    private static final KeyId ID = new KeyId(CHAIN, KEY.publicKey());
    private static final String HEX = KEY.publicKey().hex();

    private final FakeMember member = new FakeMember();
    private final List<ChainSettings> chains = new ArrayList<>();
    private final List<Gate.Cleared> audit = new ArrayList<>();

    @AutoClose
    private FakeNode node;

    private TestPlans plans;

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        node = new FakeNode(CHAIN, ConsensusAddress.of(KEY.publicKey()).hex());
        member.commitAtOnce();
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        Planning planning = new Planning(
                member, () -> FirstMarks.ANY, TestParts.readers(() -> chains), Runnable::run, Clock.systemUTC());
        LedgerCommands ledger = new LedgerCommands(
                member,
                TestLedger.view(member, List::of),
                () -> List.of(ID),
                planning,
                (key, cleared) -> audit.add(cleared));
        plans = TestPlans.of(member, ledger, directory);
    }

    @Nested
    class AsLeader {
        private final Vertx vertx = AdminTransport.vertx();
        private final Router router = Router.router(vertx);

        @BeforeEach
        void lead() {
            member.lead(1);
            plans.commands().addTo(router);
        }

        @AfterEach
        void close() throws Exception {
            vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
        }

        @Test
        void enrollsANewChain() {
            call(AdminRoute.INIT, EnrolRequest.newChain(CHAIN, HEX, 7L));

            assertThat(submitted()).containsExactly(new Command.Enrol(ID, new Enrolment.NewChain(7)));
        }

        @Test
        void enrollsATypedPositionWithoutTrust() {
            call(AdminRoute.INIT, new EnrolRequest(CHAIN, HEX, null, 5L, 1, "prevote"));

            assertEnrolledWithoutTrust(new HeightRoundStep(5, 1, Step.PREVOTE));
        }

        @Test
        void importsAFileAndRaisesByAFileOnlyOnRequest() {
            call(AdminRoute.IMPORT, new ImportRequest(CHAIN, HEX, stateFile(12), false, false, false));
            assertFails(
                    () -> call(AdminRoute.IMPORT, new ImportRequest(CHAIN, HEX, stateFile(90), false, false, false)),
                    MessageCode.ENROLMENT_REFUSED);
            call(AdminRoute.IMPORT, new ImportRequest(CHAIN, HEX, stateFile(90), false, true, false));

            assertThat(submitted())
                    .containsExactly(
                            new Command.Enrol(ID, Claims.floor(precommit(12))),
                            new Command.Raise(ID, Claims.floor(precommit(90))));
        }

        @Test
        void leavesAHeightToRpcThatOnlyTheFollowerCanRead() {
            call(AdminRoute.IMPORT, ImportRequest.withoutFile(CHAIN, HEX, 500, false));

            assertThat(submitted()).containsExactly(Command.Enrol.withoutFile(ID, endOf(500)));
        }

        @Test
        void leavesAHeightToTheNodeIfTheFollowerSaysSo() {
            call(AdminRoute.IMPORT, ImportRequest.withoutFile(CHAIN, HEX, 500, true));

            assertEnrolledWithoutTrust(HeightRoundStep.endOf(500));
        }

        @Test
        void raisesAndAnswersWithTheReportOfThatRelease() {
            member.commit(new Command.Enrol(ID, endOf(20)));

            MarkReport report = call(AdminRoute.RAISE, new RaiseRequest(CHAIN, HEX, 500L, null, null, false));

            assertThat(report.mark()).isEqualTo(LedgerReport.Mark.of(HeightRoundStep.endOf(500)));
            assertThat(submitted()).containsExactly(new Command.Raise(ID, endOf(500)));
        }

        @ParameterizedTest
        @CsvSource({"nobody was heard", ","})
        void opensAHaltedHeightOnTheFollowersGroundAndAuditsOnlyAWord(String word) {
            member.commit(new Command.Enrol(ID, endOf(20)));

            call(AdminRoute.RAISE, new RaiseRequest(CHAIN, HEX, 500L, null, null, true, word));

            assertThat(submitted()).containsExactly(Command.Raise.forWaitingChain(ID, endOf(500)));
            assertThat(audit.getFirst().operatorsWord().isPresent()).isEqualTo(word != null);
        }

        @Test
        void refusesEachRequestBelowASignatureOrFarAboveTheChain() {
            readsANodeAt500WithSignaturesUpTo(490);

            assertFails(
                    () -> call(AdminRoute.INIT, EnrolRequest.newChain(CHAIN, HEX, 1L)),
                    MessageCode.MARK_BELOW_SIGNATURE);
            assertFails(() -> call(AdminRoute.IMPORT, file(480)), MessageCode.MARK_BELOW_SIGNATURE);
            assertFails(() -> call(AdminRoute.IMPORT, file(9000)), MessageCode.IMPORT_REFUSED);
            assertFails(
                    () -> call(AdminRoute.IMPORT, ImportRequest.withoutFile(CHAIN, HEX, 9000, false)),
                    MessageCode.IMPORT_REFUSED);
            assertFails(
                    () -> call(AdminRoute.INIT, new EnrolRequest(CHAIN, HEX, null, 9000L, null, null)),
                    MessageCode.ENROLMENT_REFUSED);
            member.commit(new Command.Enrol(ID, endOf(20)));
            assertFails(() -> call(AdminRoute.RAISE, raiseTo(480, false)), MessageCode.MARK_BELOW_SIGNATURE);
            assertFails(() -> call(AdminRoute.RAISE, raiseTo(495, true)), MessageCode.CHAIN_NOT_WAITING);
            assertThat(member.submitted).isEmpty();
        }

        /** A follower of 0.4.0 sends such a raise only after the override, which its request cannot carry. */
        @Test
        void takesARaiseFarAboveTheChain() {
            readsANodeAt500WithSignaturesUpTo(490);
            member.commit(new Command.Enrol(ID, endOf(20)));

            assertThat(call(AdminRoute.RAISE, raiseTo(9000, false)).mark().height())
                    .isEqualTo(9000);
        }

        @ParameterizedTest
        @CsvSource({
            "1,5,,",
            "1,,0,",
            "1,,,prevote",
            ",,,",
            ",,1,prevote",
            ",5,1,",
            ",5,,prevote",
            ",5,1,none",
            ",5,1,PREVOTE",
            ",5,-1,prevote",
            ",0,,",
            ",-1,,",
            "0,,,",
            "-5,,,"
        })
        void doubtfulRequestIsRefusedAndNothingIsEnrolled(Long initial, Long height, Integer round, String step) {
            EnrolRequest request = new EnrolRequest("chain-1", null, initial, height, round, step);

            assertFails(() -> call(AdminRoute.INIT, request), MessageCode.USAGE);
            assertThat(member.submitted).isEmpty();
        }

        @Test
        void importWithoutAFileOrAsADryRunIsRefused() {
            assertFails(
                    () -> call(AdminRoute.IMPORT, new ImportRequest(CHAIN, null, null, false, false, false)),
                    MessageCode.USAGE);
            assertFails(
                    () -> call(AdminRoute.IMPORT, new ImportRequest(CHAIN, null, stateFile(12), true, false, false)),
                    MessageCode.USAGE);
            assertThat(member.submitted).isEmpty();
        }

        private void assertEnrolledWithoutTrust(HeightRoundStep at) {
            assertThat(submitted()).hasExactlyElementsOfTypes(Command.Enrol.class, Command.Resume.class);
            assertThat(submitted().getFirst()).isEqualTo(new Command.Enrol(ID, Claims.floor(at), true));
        }

        private List<Command> submitted() {
            return member.submitted.stream().map(FakeMember.Submitted::command).toList();
        }

        private <Q, R> R call(AdminRoute<Q, R> route, Q request) {
            AdminReply reply = new ForwardedCommands(member, router, (from, path) -> {})
                    .answer(FakeMember.B, new ForwardedCommand(route.path(), AdminJson.bytes(request)))
                    .join();
            if (reply.status() != AdminReply.OK) {
                throw AdminJson.read(reply.body(), FailureReport.class).toException();
            }
            return AdminJson.read(reply.body(), route.reply());
        }
    }

    /** The leader has not taken the submit route, so the follower's own handler gets the request. */
    @Nested
    class AsFollower {
        @BeforeEach
        void follow() {
            member.follow(FakeMember.B, 1);
        }

        @Test
        void newChainBecomesAnInit() {
            assertThat(calls(TestPlans.newChain(7)))
                    .containsExactly(line(AdminRoute.INIT, EnrolRequest.newChain(CHAIN, HEX, 7L)));
        }

        @Test
        void typedPositionBecomesAnInitAtTheLiftedMark() {
            plans.plan(importing(stateFile(505), false).intent());

            assertThat(calls(init(HeightRoundStep.endOf(500))))
                    .containsExactly(line(AdminRoute.INIT, new EnrolRequest(CHAIN, HEX, null, 505L, 0, "precommit")));
        }

        @Test
        void fileBecomesAnImport() {
            assertThat(calls(importing(stateFile(500), false))).containsExactly(line(AdminRoute.IMPORT, file(500)));
        }

        @Test
        void fileThatRaisesStaysAnImport() {
            member.commit(new Command.Enrol(ID, endOf(499)));

            assertThat(calls(importing(stateFile(500), true)))
                    .containsExactly(
                            line(AdminRoute.IMPORT, new ImportRequest(CHAIN, HEX, stateFile(500), false, true, false)));
        }

        @Test
        void lateFileStaysAnImport() {
            member.commit(Command.Enrol.withoutFile(ID, endOf(499)));

            assertThat(calls(importing(stateFile(500), false))).containsExactly(line(AdminRoute.IMPORT, file(500)));
        }

        @Test
        void fileForAWaitingChainBecomesAnImportAndARaise() {
            List<String> calls = calls(SubmitRequest.of(
                    CHAIN,
                    null,
                    TestPlans.files(stateFile(500), false),
                    Statement.OLD_SIGNER_STOPPED,
                    Statement.CHAIN_WAITS,
                    Statement.HALTED_HEIGHT,
                    Statement.IGNORE_RPC));

            assertThat(calls).hasSize(2).startsWith(line(AdminRoute.IMPORT, file(500)));
            assertOpensOnWord(precommit(500));
        }

        @Test
        void heightWithoutRpcBecomesAnImportThatTheNodeConfirms() {
            assertThat(calls(byHeight(500)))
                    .containsExactly(line(AdminRoute.IMPORT, ImportRequest.withoutFile(CHAIN, HEX, 500, true)));
        }

        @Test
        void heightZeroLeavesTheVotesOfTheFirstHeightOpen() {
            HeightRoundStep lowest = new HeightRoundStep(1, 0, Step.PROPOSAL);

            assertThat(calls(byHeight(0)))
                    .containsExactly(
                            line(AdminRoute.IMPORT, ImportRequest.withoutFile(CHAIN, HEX, 0, true)),
                            line(AdminRoute.RAISE, RaiseRequest.of(CHAIN, HEX, lowest, false)));
        }

        @Test
        void heightWithRpcBecomesAnImportThatOnlyRpcConfirms() {
            readsANodeAt500WithSignaturesUpTo(Long.MAX_VALUE);
            node.times(500, Instant.now(), Duration.ofMinutes(1));

            assertThat(calls(byHeight(500)))
                    .containsExactly(line(AdminRoute.IMPORT, ImportRequest.withoutFile(CHAIN, HEX, 500, false)));
        }

        @Test
        void heightThatAFileLiftsIntoAHeightBecomesAnImportAndARaise() {
            plans.plan(importing(stateFile(505), false).intent());

            assertThat(calls(byHeight(500)))
                    .containsExactly(
                            line(AdminRoute.IMPORT, ImportRequest.withoutFile(CHAIN, HEX, 504, true)),
                            line(AdminRoute.RAISE, RaiseRequest.of(CHAIN, HEX, precommit(505), false)));
        }

        @Test
        void raiseStaysARaise() {
            member.commit(new Command.Enrol(ID, endOf(499)));

            assertThat(calls(raise(500))).containsExactly(line(AdminRoute.RAISE, raiseTo(500, false)));
        }

        @Test
        void raiseForAWaitingChainCarriesTheOperatorsWord() {
            member.commit(new Command.Enrol(ID, endOf(20)));

            assertThat(calls(raise(500, Statement.CHAIN_WAITS, Statement.IGNORE_RPC)))
                    .hasSize(1);
            assertOpensOnWord(HeightRoundStep.endOf(500));
        }

        @Test
        void whatTheOwnGateRefusesNeverReachesTheLeader() {
            member.commit(new Command.Enrol(ID, endOf(20)));
            assertFails(() -> plans.submit(raise(9000)), MessageCode.RAISE_REFUSED);

            member.commit(new Command.Seal(ID));
            assertFails(() -> plans.submit(importing(stateFile(500), false)), MessageCode.NOT_THE_LEADER);
            assertThat(sent()).isEmpty();
        }

        @Test
        void refusalOfTheLeaderComesBackAndEndsTheCalls() {
            plans.plan(importing(stateFile(505), false).intent());
            SubmitRequest planned = planned(byHeight(500));
            leaderAnswers(
                    AdminReply.CONFLICT,
                    FailureReport.of(new CommandException(MessageCode.MARK_BELOW_SIGNATURE, "no")));

            assertFails(() -> plans.submit(planned), MessageCode.MARK_BELOW_SIGNATURE);
            assertThat(sent()).extracting(ForwardedCommand::path).containsExactly(AdminRoute.IMPORT.path());
        }

        private void assertOpensOnWord(HeightRoundStep at) {
            ForwardedCommand last = sent().getLast();
            RaiseRequest request = AdminJson.read(last.body(), RaiseRequest.class);
            assertThat(last.path()).isEqualTo(AdminRoute.RAISE.path());
            assertThat(request.operatorsWord()).isNotBlank();
            assertThat(request.onWord(Optional.empty())).isEqualTo(RaiseRequest.of(CHAIN, HEX, at, true));
        }

        private List<String> calls(SubmitRequest request) {
            SubmitRequest planned = planned(request);
            leaderAnswers(AdminReply.OK, Map.of());
            plans.submit(planned);
            assertThat(member.submitted).isEmpty();
            return sent().stream()
                    .map(call -> call.path() + " " + new String(call.body(), StandardCharsets.UTF_8))
                    .toList();
        }

        private SubmitRequest planned(SubmitRequest request) {
            PlanReport plan = plans.plan(request.intent());
            assertThat(plan.cleared()).as("%s", plan).isNotNull();
            return new SubmitRequest(request.intent(), plan.cleared());
        }

        private void leaderAnswers(int status, Object body) {
            member.answerStatus(FakeMember.B, AdminJson.bytes(new AdminReply(status, AdminJson.bytes(body))));
        }

        private List<ForwardedCommand> sent() {
            return member.statusCalls.stream()
                    .filter(call -> new String(call.request(), StandardCharsets.UTF_8).startsWith("command "))
                    .map(call ->
                            AdminJson.read(PeerCalls.COMMAND.marker().bodyOf(call.request()), ForwardedCommand.class))
                    .toList();
        }

        private static <Q> String line(AdminRoute<Q, ?> route, Q request) {
            return route.path() + " " + new String(AdminJson.bytes(request), StandardCharsets.UTF_8);
        }

        private static SubmitRequest byHeight(long height) {
            return SubmitRequest.of(
                    CHAIN, null, new Claim.ChainHeight(Optional.of(height)), Statement.OLD_SIGNER_STOPPED);
        }
    }

    private void readsANodeAt500WithSignaturesUpTo(long last) {
        node.makes(0);
        node.isAt(500);
        node.signedIn(
                height -> height <= last,
                height -> new CanonicalVote(
                        Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, CHAIN),
                bytes -> KEY.sign(bytes, Duration.ZERO).join());
        chains.add(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(node.uri(), false))));
    }

    private static ImportRequest file(long height) {
        return new ImportRequest(CHAIN, HEX, stateFile(height), false, false, false);
    }

    private static RaiseRequest raiseTo(long height, boolean chainWaits) {
        return RaiseRequest.of(CHAIN, HEX, HeightRoundStep.endOf(height), chainWaits);
    }

    private static Enrolment.Floor endOf(long height) {
        return Claims.floor(HeightRoundStep.endOf(height));
    }

    private static HeightRoundStep precommit(long height) {
        return new HeightRoundStep(height, 0, Step.PRECOMMIT);
    }

    private static void assertFails(ThrowingCallable command, MessageCode code) {
        assertThatThrownBy(command)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().getFirst().code())
                                .as(refused.getMessage())
                                .isEqualTo(code));
    }
}
