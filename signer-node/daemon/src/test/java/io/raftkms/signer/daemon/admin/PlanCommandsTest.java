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
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.api.Wanted;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.plan.Claims;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A follower plans, and the leader judges the same intent. The chain is at block 500. */
@Timeout(60)
@Tag("slow")
@NullMarked
class PlanCommandsTest {
    private static final String CHAIN = "chain-1";
    private static final RecordedKey KEY = new RecordedKey(1);
    private static final KeyId ID = new KeyId(CHAIN, KEY.publicKey());

    /** @param entriesBefore how many commands the leader had submitted at that moment */
    private record Audited(List<Statement> statements, boolean onWord, int entriesBefore) {}

    private final FakeMember follower = new FakeMember();
    private final FakeMember leader = new FakeMember();
    private final List<ChainSettings> chainsOfLeader = new ArrayList<>();
    private final List<Audited> audit = new ArrayList<>();

    @AutoClose
    private FakeNode node;

    private TestPlans asked;
    private TestPlans judge;

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        node = new FakeNode(CHAIN, ConsensusAddress.of(KEY.publicKey()).hex());
        node.makes(0);
        node.isAt(500);
        follower.follow(FakeMember.B, 1);
        leader.lead(1);
        leader.commitAtOnce();
        commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        asked = plans(follower, List.of(), Files.createDirectory(directory.resolve("follower")));
        judge = plans(leader, chainsOfLeader, Files.createDirectory(directory.resolve("leader")));
    }

    @Test
    void statementThatWaivedAFindingWaivesItOnTheLeaderToo() {
        enrol(500);
        leaderReadsTheNode();
        SubmitRequest planned = cleared(withNode(raise(9000, Statement.IGNORE_RPC)));

        assertRefused(new SubmitRequest(withNode(raise(9000)), planned.cleared()), MessageCode.RAISE_REFUSED);

        assertThat(forward(planned).mark().height()).isEqualTo(9000);
        assertThat(audit).containsExactly(new Audited(List.of(Statement.IGNORE_RPC), false, 0));
    }

    @Test
    void replyCountsOnTheLeaderAndIsAuditedBeforeTheEntry() {
        PlanRequest unanswered = intent(TestPlans.files(stateFile(500), false));
        SubmitRequest planned = cleared(answer(unanswered, Statement.OLD_SIGNER_STOPPED, Statement.STOPPED));

        assertRefused(new SubmitRequest(unanswered, planned.cleared()), MessageCode.NOT_CONFIRMED);

        assertThat(forward(planned).action()).isEqualTo(EnrolmentReport.ENROL);
        assertThat(audit).containsExactly(new Audited(List.of(Statement.OLD_SIGNER_STOPPED), false, 0));
        assertThat(leader.submitted).hasSize(1);
    }

    @Test
    void operatorsWordOfTheFollowersPlanIsAuditedOnTheLeader() {
        enrol(20);

        forward(cleared(raise(500, Statement.CHAIN_WAITS, Statement.IGNORE_RPC).intent()));

        assertThat(audit).containsExactly(new Audited(List.of(Statement.CHAIN_WAITS, Statement.IGNORE_RPC), true, 0));
    }

    @Test
    void stateFileThatOnlyTheFollowerKnowsBoundsTheLeadersMark() {
        asked.plan(intent(TestPlans.files(stateFile(505), false)));

        forward(cleared(init(HeightRoundStep.endOf(500)).intent()));

        assertThat(state().mark()).isEqualTo(new HeightRoundStep(505, 0, Step.PRECOMMIT));
    }

    @Test
    void leaderRefusesOnASignatureThatTheFollowerHasNotSeen() {
        signsIn(height -> height <= 480);
        leaderReadsTheNode();

        assertRefused(cleared(importing(stateFile(470), false).intent()), MessageCode.MARK_BELOW_SIGNATURE);
    }

    @Test
    void leaderRefusesAMarkFarAboveTheChainThatTheFollowerCannotRead() {
        leaderReadsTheNode();

        assertRefused(cleared(init(HeightRoundStep.endOf(9000)).intent()), MessageCode.ENROLMENT_REFUSED);
    }

    @Test
    void leaderRefusesToOpenAHeightThatTheChainHasPassedSinceThePlan() {
        enrol(20);
        halts();
        leaderReadsTheNode();
        SubmitRequest planned = cleared(withNode(raise(500, Statement.CHAIN_WAITS)));
        node.haltsAfter(501);

        assertRefused(planned, MessageCode.CHAIN_NOT_WAITING);
    }

    @Test
    void leaderDoesNotAskAgainBecauseTheChainHasMovedOn() {
        leaderReadsTheNode();
        SubmitRequest planned = byTypedHeight();
        node.isAt(900);

        forward(planned);

        assertThat(state().mark().height()).isGreaterThanOrEqualTo(900);
        assertThat(state().lacksStateFile()).isTrue();
    }

    @Test
    void leaderThatCannotReadTheOperatorsNodeStillLeavesTheMarkToRpc() {
        SubmitRequest planned = byTypedHeight();
        long calls = node.calls.get();

        forward(planned);

        assertThat(state().mark())
                .isEqualTo(Objects.requireNonNull(planned.cleared()).floor().position());
        assertThat(state().lacksStateFile()).isTrue();
        assertThat(node.calls).hasValue(calls);
    }

    @Test
    void groundFromTheOperatorsNodeCountsOnTheLeaderOnlyForTheSameHeight() {
        enrol(20);
        halts();
        SubmitRequest planned = cleared(withNode(raise(500, Statement.CHAIN_WAITS)));
        node.fail();

        assertRefused(
                new SubmitRequest(withNode(raise(499, Statement.CHAIN_WAITS)), planned.cleared()),
                MessageCode.HALT_NOT_CONFIRMED);

        forward(planned);
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(500));
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.WAITING_CHAIN);
        assertThat(audit).extracting(Audited::onWord).containsExactly(false);
    }

    @Test
    void dryRunIsNotCarriedOut() {
        PlanRequest dry = TestPlans.newChain(1).intent().dryRunIf(true);

        assertRefused(new SubmitRequest(dry, asked.plan(dry).cleared()), MessageCode.USAGE);
    }

    /** The operator takes the key from a signer that still votes, and has no state file. */
    private SubmitRequest byTypedHeight() {
        signsIn(height -> true);
        node.makes(1);
        PlanRequest first = withNode(SubmitRequest.of(CHAIN, null, new Claim.ChainHeight(Optional.empty())));
        PlanRequest typed = answer(first, Statement.CHAIN_HEIGHT, "500");
        return cleared(answer(typed, Statement.OLD_SIGNER_STOPPED, Statement.STOPPED));
    }

    private PlanRequest answer(PlanRequest request, Statement expected, String typed) {
        PlanReport plan = asked.plan(request);
        PlanReport.Question question = Objects.requireNonNull(plan.question(), plan::toString);
        assertThat(question.statement()).isEqualTo(expected.name());
        return request.answering(question, typed);
    }

    private SubmitRequest cleared(PlanRequest request) {
        PlanReport plan = asked.plan(request);
        assertThat(plan.cleared()).as("%s", plan).isNotNull();
        return new SubmitRequest(request, plan.cleared());
    }

    private EnrolmentReport forward(SubmitRequest request) {
        SubmitRequest received = AdminJson.read(AdminJson.bytes(request), SubmitRequest.class);
        return TestPlans.joined(judge.commands().submit(received, true));
    }

    private void assertRefused(SubmitRequest request, MessageCode code) {
        assertThatThrownBy(() -> forward(request))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().getFirst().code())
                                .as(refused.getMessage())
                                .isEqualTo(code));
        assertThat(leader.submitted).isEmpty();
        assertThat(audit).isEmpty();
    }

    private static PlanRequest intent(Claim.NewMark claim) {
        return SubmitRequest.of(CHAIN, null, claim).intent();
    }

    /** The same intent with {@code --rpc}. */
    private PlanRequest withNode(SubmitRequest request) {
        Wanted wanted = request.intent().wanted();
        Statement[] stated =
                request.intent().stated().stream().map(Statement::valueOf).toArray(Statement[]::new);
        return PlanRequest.of(
                        CHAIN,
                        null,
                        wanted,
                        RpcAddresses.parse(List.of(node.uri().toString()), null))
                .stating(Set.of(stated));
    }

    private void leaderReadsTheNode() {
        chainsOfLeader.add(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(node.uri(), false))));
    }

    /** The other validator has prevoted at height 501, and waits for this one. */
    private void halts() {
        node.hasOnePartOf(2);
        node.usesTheKey();
        node.haltsAfter(500);
        node.hasVote(FakeNode.OTHER, 501, 0, Step.PREVOTE);
        node.times(500, Instant.now().minusSeconds(3600), Duration.ofMillis(100));
    }

    private void signsIn(LongPredicate blocks) {
        node.signedIn(
                blocks,
                height -> new CanonicalVote(
                        Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, CHAIN),
                bytes -> KEY.sign(bytes, Duration.ZERO).join());
    }

    private void enrol(long height) {
        commit(new Command.Enrol(ID, Claims.floor(HeightRoundStep.endOf(height))));
    }

    private void commit(Command command) {
        follower.commit(command);
        leader.commit(command);
    }

    private KeyState state() {
        return leader.ledger().key(ID).orElseThrow();
    }

    private TestPlans plans(FakeMember member, List<ChainSettings> chains, Path directory) {
        LedgerCommands ledger = new LedgerCommands(
                member,
                TestLedger.view(member, List::of),
                () -> List.of(ID),
                new Planning(
                        member,
                        () -> FirstMarks.ANY,
                        TestParts.readers(() -> chains),
                        Runnable::run,
                        Clock.systemUTC()),
                (key, cleared) -> audit.add(new Audited(
                        cleared.statements(), cleared.operatorsWord().isPresent(), member.submitted.size())));
        return TestPlans.of(member, ledger, directory);
    }
}
