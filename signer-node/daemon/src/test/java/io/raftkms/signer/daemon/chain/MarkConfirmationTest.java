package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.chain.MarkConfirmation.Progress.Kind;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.TestRpc;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A leader with the real ledger, and a chain that makes a block each second. The leader's clock shows a moment while the
 * chain decides height 501.
 */
@Timeout(60)
@Tag("slow")
class MarkConfirmationTest {
    private static final String CHAIN = "chain-1";
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final long FAR = 300_000;

    private final FakeMember member = new FakeMember();
    private final RecordedKey key = new RecordedKey(1);
    private final KeyId keyId = new KeyId(CHAIN, key.publicKey());
    private final AtomicLong nanos = new AtomicLong();
    private final List<ChainSettings> configured = new ArrayList<>();
    private final AbsentRpc absent = new AbsentRpc();
    private Clock clock = Clock.fixed(NOW, ZoneOffset.UTC);

    @AutoClose("shutdownNow")
    private final ExecutorService readers = Executors.newCachedThreadPool();

    @AutoClose
    private FakeNode node;

    @BeforeEach
    void begin() throws IOException {
        node = new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex());
        node.makes(0);
        node.isAt(500);
        node.times(MarkConfirmationTest::headerTime);
        member.lead(1);
        member.commitAtOnce();
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
    }

    @Test
    void confirmsAtTheSecondNewBlock() throws InterruptedException {
        MarkConfirmation confirmation = enrolledAt(20);

        read(confirmation, 500, 501);
        assertThat(state().doubt()).isPresent();
        read(confirmation, 502, 502);

        assertThat(state().doubt()).isEmpty();
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(502));
    }

    @Test
    void aNodeThatLagsConfirmsOnlyOnceItHasABlockFromAfterTheImport() throws InterruptedException {
        MarkConfirmation confirmation = enrolledAt(20);

        read(confirmation, 490, 500);
        assertThat(confirmation.progress().kind()).isEqualTo(Kind.WAITING);
        nanos.addAndGet(MarkConfirmation.PATIENCE.toNanos());
        read(confirmation, 501, 501);
        assertThat(state().doubt()).isPresent();
        assertThat(confirmation.progress().kind()).isEqualTo(Kind.BLOCKED);
        assertThat(confirmation.progress().sentence()).contains("host's clock");
        read(confirmation, 502, 502);

        assertThat(state().doubt()).isEmpty();
    }

    @Test
    void theStoppedSignersLastVotesOnALaggingNodeRaiseTheMarkAndNoAlarm() throws InterruptedException {
        signedElsewhere(height -> height <= 500);
        MarkConfirmation confirmation = enrolledAt(20);

        read(confirmation, 490, 503);
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(500));
        assertThat(state().doubt()).as("each raise begins the evidence again").isPresent();
        read(confirmation, 504, 504);

        assertThat(state().pause()).isEmpty();
        assertThat(state().doubt()).isEmpty();
    }

    @Test
    void aClockThatIsBehindRaisesNoAlarmAboutTheStoppedSigner() throws InterruptedException {
        clock = Clock.fixed(NOW.minusSeconds(3600), ZoneOffset.UTC);
        signedElsewhere(height -> height <= 501);
        MarkConfirmation confirmation = enrolledAt(501);

        read(confirmation, 500, 504);

        assertThat(state().pause()).isEmpty();
        assertThat(state().doubt()).isEmpty();
    }

    /** The chain discarded a minute of blocks after the key's vote in block 488, and the takeover could not read it. */
    @Test
    void aMarkFromTheChainsHeightIsNotConfirmedUntilTheChainHasPassedWhatARollbackCanHaveDiscarded()
            throws InterruptedException {
        MarkConfirmation confirmation = takenOverAfterAStandstill(488);

        read(confirmation, 500, 550);
        assertThat(state().lacksStateFile()).isTrue();
        assertThat(confirmation.progress().kind()).isEqualTo(Kind.ROLLBACK);

        read(confirmation, 551, 551);
        assertThat(state().doubt()).isEmpty();
    }

    @Test
    void theOperatorCanRuleARollbackOut() throws InterruptedException {
        MarkConfirmation confirmation = takenOverAfterAStandstill(488);
        read(confirmation, 500, 503);

        confirmation.ruleOutRollback();
        read(confirmation, 504, 504);

        assertThat(state().doubt()).isEmpty();
    }

    @Test
    void aSearchForTheLastVoteThatFailsIsRepeated() throws InterruptedException {
        MarkConfirmation confirmation = takenOverAfterAStandstill(488);
        node.beforeCommit(height -> {
            if (height == 497) {
                node.fail("/commit");
            }
        });
        read(confirmation, 500, 500);
        assertThat(confirmation.progress().readFailed()).isTrue();

        node.beforeCommit(height -> {});
        node.recover();
        read(confirmation, 501, 505);

        assertThat(confirmation.progress().kind()).isEqualTo(Kind.ROLLBACK);
    }

    @Test
    void theNodeCannotConfirmATypedMarkAfterAStandstill() throws InterruptedException {
        standStillAfter(488);
        member.commit(
                new Command.Enrol(keyId, new Enrolment.Floor(HeightRoundStep.endOf(500), Optional.empty()), true));
        member.commit(new Command.Resume(new KeySelection.One(keyId)));
        MarkConfirmation confirmation = confirmation();

        read(confirmation, 500, 505);
        nanos.addAndGet(MarkConfirmation.PATIENCE.toNanos());

        assertThat(state().doubt()).isPresent();
        assertThat(confirmation.admitsNode(state(), 506)).isFalse();
    }

    @Test
    void aSealAboveTheChainDoesNotHideAStandstill() throws InterruptedException {
        standStillAfter(488);
        member.commit(new Command.Enrol(keyId, new Enrolment.Floor(HeightRoundStep.endOf(520), Optional.empty())));
        member.commit(new Command.Seal(keyId));
        member.commit(
                Command.Unseal.withoutFile(keyId, new Enrolment.Floor(HeightRoundStep.endOf(500), Optional.empty())));
        MarkConfirmation confirmation = confirmation();

        read(confirmation, 500, 505);

        assertThat(confirmation.progress().kind()).isEqualTo(Kind.ROLLBACK);
    }

    @Test
    void aTakeoverDuringTheHaltIsHeldWhenTheNewBlocksShowTheGap() throws InterruptedException {
        MarkConfirmation confirmation = takenOverAfterAStandstill(500);
        read(confirmation, 500, 505);
        assertThat(state().lacksStateFile()).isTrue();
        assertThat(confirmation.progress().kind()).isEqualTo(Kind.ROLLBACK);

        confirmation.ruleOutRollback();
        read(confirmation, 506, 506);

        assertThat(state().doubt()).isEmpty();
    }

    @Test
    void missingVotesWithoutAStandstillDelayNothing() throws InterruptedException {
        MarkConfirmation confirmation = takenOverAfterAStandstill(450);
        node.times(MarkConfirmationTest::headerTime);

        read(confirmation, 500, 502);

        assertThat(state().doubt()).isEmpty();
    }

    private void standStillAfter(long lastVote) {
        signedElsewhere(height -> height <= lastVote);
        node.times(height -> headerTime(height).minusSeconds(height <= lastVote + 1 ? 60 : 0));
    }

    private MarkConfirmation takenOverAfterAStandstill(long lastVote) {
        standStillAfter(lastVote);
        member.commit(
                Command.Enrol.withoutFile(keyId, new Enrolment.Floor(HeightRoundStep.endOf(500), Optional.empty())));
        return confirmation();
    }

    @Test
    void aSignerThatStillRunsPausesTheKey() throws InterruptedException {
        signedElsewhere(height -> true);

        assertPausedBy(504, enrolledAt(20));
    }

    /** The cluster would begin to sign beside it at height 1501. */
    @Test
    void aSignerThatStillRunsBelowTheMarkPausesTheKeyToo() throws InterruptedException {
        signedElsewhere(height -> true);

        assertPausedBy(504, enrolledAt(1500));
    }

    @Test
    void theClustersOwnVotesAreNoOtherSigner() throws InterruptedException {
        signedElsewhere(height -> true);
        MarkConfirmation confirmation = enrolledAt(500);
        read(confirmation, 500, 500);
        member.commit(new Command.Reserve(keyId, request(Step.PRECOMMIT, 501)));
        member.commit(new Command.Reserve(keyId, request(Step.PRECOMMIT, 502)));

        read(confirmation, 501, 502);

        assertThat(state().pause()).isEmpty();
        assertThat(state().doubt()).isEmpty();
    }

    @Test
    void commitsThatCannotBeReadOrAreNotCompleteConfirmNothingAndAreReadAgain() throws InterruptedException {
        MarkConfirmation confirmation = enrolledAt(20);
        read(confirmation, 500, 500);

        node.fail("/commit");
        read(confirmation, 501, 503);
        node.recover();
        node.notFinalFrom(502);
        read(confirmation, 503, 503);
        assertThat(state().doubt()).isPresent();
        node.notFinalFrom(503);
        read(confirmation, 503, 503);

        assertThat(state().doubt()).isEmpty();
    }

    @Test
    void aNodeOfAnotherChainConfirmsNothing() throws InterruptedException {
        node.network("chain-2");
        MarkConfirmation confirmation = enrolledAt(20);

        read(confirmation, 500, 505);

        assertThat(state().doubt()).isPresent();
        assertThat(confirmation.progress().sentence()).contains("chain-2");
    }

    @Test
    void theNodesRequestsCountOnceTheCommitsWereCompared() throws InterruptedException {
        MarkConfirmation confirmation = enrolledAt(20);
        assertThat(confirmation.admitsNode(state(), 503)).isFalse();

        read(confirmation, 500, 500);

        assertThat(confirmation.admitsNode(state(), 503)).isTrue();
    }

    @Test
    void aChainThatCannotBeReadHoldsTheNodesRequestsBackOnlyForAWhile() throws InterruptedException {
        node.fail();
        MarkConfirmation confirmation = enrolledAt(20);
        read(confirmation, 500, 500);
        assertThat(confirmation.admitsNode(state(), 503)).isFalse();

        nanos.addAndGet(MarkConfirmation.PATIENCE.toNanos());

        assertThat(confirmation.admitsNode(state(), 503)).isTrue();
    }

    @Test
    void confirmsAJumpToWhereTheChainIs() throws InterruptedException {
        read(enrolledAt(20), 500, 502);
        member.commit(new Command.Reserve(keyId, request(Step.PRECOMMIT, FAR)));

        read(confirmation(), FAR, FAR + 2);

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(FAR + 2));
    }

    @Test
    void aJumpFarAboveTheChainStaysRefusedInBothWays() throws InterruptedException {
        read(enrolledAt(20), 500, 502);
        member.commit(new Command.Reserve(keyId, request(Step.PRECOMMIT, FAR)));
        MarkConfirmation confirmation = confirmation();

        read(confirmation, 503, 510);
        nanos.addAndGet(MarkConfirmation.PATIENCE.toNanos());

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(502));
        assertThat(confirmation.admitsNode(state(), FAR + 2)).isFalse();
        assertThat(confirmation.progress().kind()).isEqualTo(Kind.BLOCKED);
    }

    @Test
    void aNodeThatHasBeenStuckForLongDoesNotHoldAJumpBack() throws InterruptedException {
        read(enrolledAt(20), 500, 502);
        member.commit(new Command.Reserve(keyId, request(Step.PRECOMMIT, FAR)));
        clock = Clock.fixed(headerTime(FAR), ZoneOffset.UTC);
        MarkConfirmation confirmation = confirmation();

        read(confirmation, 510, 510);

        assertThat(confirmation.admitsNode(state(), FAR + 2)).isTrue();
    }

    @Test
    void theNodesRequestsDoNotCountWhileAnotherSignerMayRun() throws InterruptedException {
        signedElsewhere(height -> true);
        MarkConfirmation confirmation = enrolledAt(502);

        read(confirmation, 500, 502);

        assertThat(confirmation.admitsNode(state(), 505)).isFalse();
    }

    @Test
    void aStrayNodeConfirmsNoJumpBetweenTwoVotesOfAKeyThatIsInUse() throws InterruptedException {
        read(enrolledAt(20), 500, 502);
        for (long height = 503; height <= 510; height++) {
            member.commit(new Command.Reserve(keyId, request(Step.PRECOMMIT, height)));
        }
        Reservation stray = request(Step.PREVOTE, FAR);

        clock = Clock.fixed(headerTime(513), ZoneOffset.UTC);
        assertThat(confirmations().counts(state(), stray)).isFalse();
        clock = Clock.fixed(headerTime(530), ZoneOffset.UTC);
        assertThat(confirmations().counts(state(), stray)).isTrue();
    }

    @Test
    void theLeaderReadsAConfiguredChainByItselfButNotWhileTheKeyIsPaused() {
        configured.add(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(List.of(node.uri()), false))));
        enrolledAt(20);
        member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        node.makes(1);
        MarkConfirmations confirmations = confirmations();

        confirmations.check();
        assertThat(confirmations.progress(keyId)).isEmpty();
        member.commit(new Command.Resume(new KeySelection.Every()));
        confirmations.check();

        await().until(() -> state().doubt().isEmpty());
    }

    @Test
    void anAddressThatAnOperatorGaveIsReadUntilThisMemberStopsLeading() {
        enrolledAt(20);
        MarkConfirmations confirmations = confirmations();
        assertThat(confirmations.confirm(keyId, RpcAddresses.of())).isEmpty();

        var ended = confirmations.confirm(keyId, RpcAddresses.of(node.uri())).orElseThrow();
        confirmations.check();
        await().until(() -> confirmations.progress(keyId).orElseThrow().contains("waiting for block 502"));
        member.follow(FakeMember.B, 2);

        ended.join();
        assertThat(state().doubt()).isPresent();
    }

    @Test
    void aNewLeaderBeginsWithTheBlockOfItsFirstCheck() {
        configured.add(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(List.of(node.uri()), false))));
        enrolledAt(500);
        MarkConfirmations confirmations = confirmations();
        member.follow(FakeMember.B, 2);
        confirmations.check();
        assertThat(confirmations.progress(keyId)).isEmpty();

        node.isAt(501);
        member.lead(3);
        confirmations.check();
        await().until(() -> confirmations.progress(keyId).orElseThrow().contains("waiting for block 503"));
        node.isAt(503);

        await().until(() -> state().doubt().isEmpty());
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(503));
    }

    @Test
    void aRelaysRpcThatNobodyAskedForDelaysNothingWhileItIsAbsent() {
        enrolledAt(20);
        MarkConfirmations confirmations = behindRelay(RelayNode.USUAL_RPC);

        await().until(() -> confirmations.counts(state(), request(Step.PREVOTE, 503)));

        nanos.addAndGet(MarkConfirmation.PATIENCE.toNanos());
        awaitTwoMoreReads();
        assertThat(confirmations.warnings()).isEmpty();
    }

    @Test
    void aRelaysRpcThatAnOperatorNamedIsWaitedForAndMissed() {
        enrolledAt(20);
        MarkConfirmations confirmations = behindRelay(36_657);
        confirmations.check();
        awaitTwoMoreReads();
        assertThat(confirmations.counts(state(), request(Step.PREVOTE, 503))).isFalse();

        nanos.addAndGet(MarkConfirmation.PATIENCE.toNanos());

        await().untilAsserted(() -> assertThat(confirmations.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("127.0.0.1:36657 behind relay host: " + AbsentRpc.WHY, "--relay-rpc PORT"));
    }

    @Test
    void fortyRecoveredChainsAreConfirmedByTwoBlocksEachWhileAnotherChainHangs() throws IOException {
        Map<KeyId, FakeNode> nodes = new HashMap<>();
        try {
            node.hang();
            recover(keyId, node);
            for (int i = 0; i < 40; i++) {
                KeyId id = new KeyId("recovered-" + i, key.publicKey());
                FakeNode one = new FakeNode(
                        id.chainId(), ConsensusAddress.of(key.publicKey()).hex());
                nodes.put(id, one);
                one.makes(0);
                one.isAt(500);
                one.times(MarkConfirmationTest::headerTime);
                recover(id, one);
            }
            MarkConfirmations confirmations = confirmations();
            member.commit(new Command.Resume(new KeySelection.Every()));

            confirmations.check();
            await().atMost(Duration.ofSeconds(25))
                    .until(() -> nodes.values().stream().noneMatch(one -> one.read.isEmpty()));
            nodes.values().forEach(one -> one.isAt(502));

            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(member.ledger().keys())
                            .filteredOn(one -> one.doubt().isEmpty())
                            .extracting(KeyState::mark)
                            .hasSize(40)
                            .containsOnly(HeightRoundStep.endOf(502)));
            assertThat(state().lacksStateFile()).isTrue();
        } finally {
            nodes.values().forEach(FakeNode::close);
        }
    }

    private void recover(KeyId id, FakeNode rpc) {
        configured.add(new ChainSettings(
                id.chainId(), new KeyFormat.Hex(), false, Optional.of(TestParts.commits(rpc.uri(), true))));
        member.commit(
                new Command.Enrol(id, new Enrolment.Floor(HeightRoundStep.endOf(500), Optional.empty()), true, true));
    }

    private MarkConfirmations behindRelay(int rpcPort) {
        return new MarkConfirmations(member, absent.readers(keyId, rpcPort), readers, clock, nanos::get);
    }

    private void awaitTwoMoreReads() {
        int before = absent.questions();
        await().until(() -> absent.questions() >= before + 2);
    }

    private void assertPausedBy(long block, MarkConfirmation confirmation) throws InterruptedException {
        read(confirmation, 500, block);

        assertThat(state().doubt()).isPresent();
        assertThat(state().pause()).map(Pause::copiedKey).contains(true);
        assertThat(confirmation.progress().kind()).isEqualTo(Kind.ALARM);
        assertThat(confirmation.progress().sentence()).contains("RK-2515", "Another signer");
    }

    private MarkConfirmation enrolledAt(long height) {
        member.commit(new Command.Enrol(keyId, new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty())));
        return confirmation();
    }

    private MarkConfirmation confirmation() {
        ChainRpc chain = TestRpc.chain(CHAIN, List.of(node.uri()));
        long since = state().awaitsConfirmation().orElseThrow();
        return new MarkConfirmation(
                keyId, since, chain, Witnesses.NONE, false, new LedgerCalls(member), clock, nanos::get);
    }

    private MarkConfirmations confirmations() {
        return new MarkConfirmations(member, TestParts.readers(() -> configured), readers, clock, nanos::get);
    }

    /** One step at each of these newest blocks. */
    private void read(MarkConfirmation confirmation, long from, long to) throws InterruptedException {
        for (long block = from; block <= to; block++) {
            node.isAt(block);
            confirmation.step(state().awaitsConfirmation().orElseThrow());
        }
    }

    private void signedElsewhere(LongPredicate blocks) {
        node.signedIn(
                blocks,
                height -> vote(Step.PRECOMMIT, height),
                bytes -> key.sign(bytes, Duration.ofSeconds(1)).join());
    }

    /** The time of the precommits for the block before. */
    private static Instant headerTime(long height) {
        return NOW.plusSeconds(height - 501).minusMillis(500);
    }

    private static CanonicalVote vote(Step step, long height) {
        return new CanonicalVote(step.messageType(), height, 0, Requests.BLOCK, headerTime(height + 1), CHAIN);
    }

    private static Reservation request(Step step, long height) {
        return new Reservation(
                new HeightRoundStep(height, 0, step), vote(step, height).signBytes());
    }

    private KeyState state() {
        return member.ledger().key(keyId).orElseThrow();
    }
}
