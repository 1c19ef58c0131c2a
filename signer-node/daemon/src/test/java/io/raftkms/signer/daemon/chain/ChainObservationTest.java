package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader observes of a chain whose block 100 has just appeared, with a block every second. */
@Timeout(120)
@Tag("slow")
class ChainObservationTest {
    private static final String CHAIN = "chain-1";
    private static final Instant NOW = FakeNode.GENESIS.plusSeconds(100);
    private static final BlockId ANOTHER_BLOCK = new BlockId(Requests.BLOCK.partsHash(), 1, Requests.BLOCK.hash());

    private final FakeMember member = new FakeMember();
    private final AtomicLong nanos = new AtomicLong();
    private final KeyId key = new KeyId(CHAIN, new RecordedKey(1).publicKey());
    private final String address = ConsensusAddress.of(key.publicKey()).hex();
    private final SignerMetrics metrics = new SignerMetrics();
    private final List<URI> addresses = new ArrayList<>();
    private final CommitWatch watch = InlineWatch.of(
            member,
            TestParts.readers(() -> List.of(chain(CHAIN, addresses))),
            metrics,
            nanos::get,
            Clock.fixed(NOW, ZoneOffset.UTC));

    @AutoClose
    private FakeNode node;

    @AutoClose
    private FakeNode other;

    @BeforeEach
    void begin() throws IOException {
        node = new FakeNode(CHAIN, address);
        other = new FakeNode(CHAIN, address);
        node.haltsAfter(100);
        other.haltsAfter(100);
        addresses.add(node.uri());
        member.commit(new Command.Enrol(key, new Enrolment.Floor(HeightRoundStep.endOf(99), Optional.empty())));
        member.lead(1);
    }

    @Test
    void runningChainIsObservedByTheLeaderAlone() throws Exception {
        node.signedIn(100L, 101L);
        lookAt(100);
        sign(103);
        lookAt(104);
        nanos.addAndGet(Duration.ofMillis(300).toNanos());

        ChainObservation expected = new ChainObservation(
                CHAIN,
                104L,
                300L,
                false,
                null,
                false,
                null,
                List.of(new KeyObservation(address, true, 0.1, 4, 2, 1, 2, 1, false, 0, 1, 0)),
                null,
                new NodeFacts(null, null, false, false, false, false, 1000, false));
        assertThat(seen()).isEqualTo(expected);
        assertThat(Json.LENIENT.writeValueAsString(seen()))
                .contains("\"missed_in_a_row\":2,\"signed_but_missing_in_a_row\":1,")
                .contains(
                        "\"votes_not_counted\":false,\"proposals_lost_in_a_row\":0,\"gaps\":1,\"present_in_a_row\":0}");
        assertThat(Json.LENIENT.readValue(Json.LENIENT.writeValueAsBytes(seen()), ChainObservation.class))
                .isEqualTo(expected);

        member.follow(FakeMember.B, 2);
        assertThat(watch.observations()).isEmpty();
    }

    @Test
    void tallyIncludesTheBlocksOfEarlierLeaders() throws Exception {
        watch.countWith(own ->
                new BlockStrip(CHAIN, own.height(), "?-.XPn" + own.marks().replace("?", ""), 0));
        lookAt(100);
        lookAt(104);

        assertThat(seen().recent()).isEqualTo(new ChainObservation.Tally(5, 8));
        assertThat(Json.LENIENT.readValue(Json.LENIENT.writeValueAsBytes(seen()), ChainObservation.class))
                .isEqualTo(seen());
    }

    @Test
    void haltIsSeenAndEndsWithTheNextBlock() {
        lookAt(100);
        watchFor(5);
        assertThat(seen().halted()).isFalse();

        watchFor(5);
        assertThat(seen().halted()).isTrue();
        assertThat(seen().waitsAt()).isEqualTo(101);
        assertThat(seen().blockAgeMillis()).isEqualTo(10_000);

        lookAt(101);
        assertThat(seen().halted()).isFalse();
        assertThat(seen().waitsAt()).isNull();
    }

    @Test
    void oneNodeCorroboratesAHaltOnlyWhileNewRoundsBegin() {
        node.hasVote(FakeNode.OTHER, 101, 0, Step.PREVOTE);
        lookAt(100);
        watchFor(30);
        assertThat(seen().halted()).isTrue();
        assertThat(seen().haltCorroborated())
                .as("the node may have got that vote before it lost its peers")
                .isFalse();

        node.inRound(1);
        watchFor(5);
        assertThat(seen().haltCorroborated()).isTrue();

        watchFor(120);
        assertThat(seen().haltCorroborated()).isFalse();
    }

    @Test
    void secondNodeCorroboratesAHaltOnlyWhileItAnswersWithTheSameBlock() {
        addresses.add(other.uri());
        other.isAt(90);
        lookAt(100);
        watchFor(10);
        assertThat(seen().halted()).isTrue();
        assertThat(seen().haltCorroborated()).isFalse();

        other.isAt(100);
        watchFor(5);
        assertThat(seen().haltCorroborated()).isTrue();

        other.fail();
        watchFor(5);
        assertThat(seen().haltCorroborated()).isFalse();
    }

    @Test
    void ownNodesTogetherCorroborateNoHalt() {
        addresses.add(other.uri());
        node.usesTheKey();
        other.usesTheKey();
        node.hasVote(address, 101, 0, Step.PRECOMMIT);
        lookAt(100);
        sign(101);
        watchFor(15);

        assertThat(seen().halted()).isTrue();
        assertThat(seen().haltCorroborated()).isFalse();
        assertThat(seen().nodes().voteDelivered()).isFalse();
    }

    @Test
    void voteIsNotDeliveredToANodeThatHearsNoOtherValidator() {
        node.hasVote(address, 101, 0, Step.PRECOMMIT);
        lookAt(100);
        sign(101);
        watchFor(15);
        assertThat(seen().nodes().voteDelivered()).isFalse();

        node.hasVote(FakeNode.OTHER, 101, 0, Step.PREVOTE);
        watchFor(6);
        assertThat(seen().nodes().voteDelivered()).isTrue();
    }

    @Test
    void voteThatOnlyTheOwnNodeHasIsValidButNotDelivered() {
        addresses.add(other.uri());
        node.usesTheKey();
        node.hasVote(address, 101, 0, Step.PRECOMMIT);
        lookAt(100);
        sign(101);
        watchFor(20);

        assertThat(seen().halted()).isTrue();
        assertThat(own().votesNotCounted()).isFalse();
        assertThat(seen().nodes().voteDelivered()).isFalse();
    }

    @Test
    void nodeOfNoValidatorShowsAnIdleChainOnlyForAWhile() {
        node.validators(Map.of(address, 1L, "E".repeat(40), 9L));
        lookAt(100);
        lookAt(101);
        node.waitsForTransactions();
        watchFor(15);
        assertThat(seen().nodes().idle()).isTrue();

        watchFor(600);
        assertThat(seen().nodes().idle()).isFalse();
    }

    @Test
    void firstHeightIsKnownAlthoughTheNodeListsNoValidators() {
        node.beginsAt(101);
        node.fail("/validators");
        node.hasVote(FakeNode.OTHER, 101, 0, Step.PREVOTE);
        node.hasVote(address, 101, 0, Step.PRECOMMIT);
        sign(101);
        watchFor(20);

        assertThat(seen().trouble()).isNull();
        assertThat(seen().waitsAt()).isEqualTo(101);
        assertThat(seen().nodes().voteDelivered()).isTrue();
    }

    @Test
    void separateRowsOfMissedCommitsAreCounted() {
        node.signedIn(100L, 103L, 105L, 106L, 108L, 109L, 110L);
        lookAt(100);
        lookAt(111);

        assertThat(List.of(own().missed(), own().gaps(), own().presentInARow())).containsExactly(4, 3, 3);
    }

    @Test
    void nodeWithNewBlocksButNoFinalCommitIsATroubleUntilItGivesOne() {
        lookAt(100);
        node.notFinalFrom(100);
        for (long height = 101; height <= 115; height++) {
            node.isAt(height);
            watchFor(5);
        }
        assertThat(seen().trouble()).contains("no final commit for block 100");

        node.notFinalFrom(Long.MAX_VALUE);
        watchFor(5);
        assertThat(seen().trouble()).isNull();
    }

    @Test
    void haltWithoutOurSignedVoteIsOursUntilTheVoteArrives() {
        lookAt(100);
        sign(101);
        watchFor(10);
        assertThat(own().votesNotCounted()).isTrue();

        node.hasVote(address, 101, 0, Step.PRECOMMIT);
        watchFor(5);
        assertThat(seen().halted()).isTrue();
        assertThat(own().votesNotCounted()).isFalse();
    }

    @Test
    void uncountedVoteIsForgottenWithTheNextBlock() {
        lookAt(100);
        sign(101);
        watchFor(10);

        lookAt(101);

        assertThat(own().votesNotCounted()).isFalse();
    }

    @Test
    void haltIsNotOursWhileNothingIsSignedThereOrTheVoteIsNew() {
        sign(100);
        lookAt(100);
        watchFor(15);
        assertThat(seen().halted()).isTrue();
        assertThat(own().votesNotCounted()).isFalse();

        sign(101);
        watchFor(5);
        assertThat(own().votesNotCounted()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void haltAtAKeySwitchShowsTheValidatorsOfTheOpenHeight(boolean joins) {
        Map<String, Long> ours = Map.of(address, 1L);
        Map<String, Long> theirs = Map.of(FakeNode.OTHER, 1L);
        node.validators(joins ? theirs : ours);
        node.validatorsFrom(101, joins ? ours : theirs);
        node.times(height -> NOW.minusSeconds(100 - height + (height < 98 ? 600 : 0)));
        lookAt(100);
        watchFor(15);

        assertThat(seen().halted()).isTrue();
        assertThat(own().inValidatorSet()).isEqualTo(joins);
    }

    @Test
    void haltIsNotThatOfAJailedValidator() {
        node.jailedFrom(100);
        lookAt(100);
        sign(101);
        watchFor(15);

        assertThat(seen().halted()).isTrue();
        assertThat(own().votesNotCounted()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, PREVOTE, true", "1, PRECOMMIT, false", "2, PREVOTE, false"})
    void withoutVotesOnlyAValidatorThatDecidesAloneAndIsStuckAfterItsPrevoteIsBlamed(
            int parts, Step last, boolean blamed) {
        node.fail("/consensus_state");
        node.hasOnePartOf(parts);
        lookAt(100);
        reserve(new CanonicalVote(last.messageType(), 101, 0, Requests.BLOCK, Requests.TIME, CHAIN));
        watchFor(10);

        assertThat(seen().halted()).isTrue();
        assertThat(own().votesNotCounted()).isEqualTo(blamed);
    }

    @Test
    void chainThatNeverMakesItsFirstBlockIsHaltedOnceTheClusterHasSigned() {
        node.beginsAt(101);
        watchFor(30);
        assertThat(seen().halted()).isNull();

        sign(101);
        watchFor(10);

        assertThat(seen().waitsAt()).isEqualTo(101);
        assertThat(own().votesNotCounted()).isTrue();
    }

    @Test
    void proposalsThatBecomeNoBlocksAreCountedUntilOneDoes() {
        lookAt(100);
        for (long height = 101; height <= 103; height++) {
            decide(height, 0, ANOTHER_BLOCK);
        }
        assertThat(own().proposalsLostInARow()).isEqualTo(3);
        assertThat(watch.warnings()).map(Problem::line).anyMatch(line -> line.contains("3 proposals of " + address));

        decide(104, 1, ANOTHER_BLOCK);
        assertThat(own().proposalsLostInARow()).as("round 0 has decided").isEqualTo(3);

        decide(105, 0, Requests.BLOCK);
        assertThat(own().proposalsLostInARow()).isZero();
        assertThat(watch.warnings()).map(Problem::line).noneMatch(line -> line.contains("proposals"));
    }

    @Test
    void lostProposalsOfAJailedValidatorAreForgotten() {
        node.jailedFrom(102);
        lookAt(100);
        decide(101, 0, ANOTHER_BLOCK);
        assertThat(own().proposalsLostInARow()).isEqualTo(1);

        lookAt(103);

        assertThat(own().proposalsLostInARow()).isZero();
    }

    @Test
    void lostProposalsAreNoLongerRecentAfterAHundredBlocks() {
        OwnProposals proposals = new OwnProposals(CHAIN, address);
        reserve(new CanonicalProposal(101, 0, -1, Requests.BLOCK, Requests.TIME, CHAIN));
        proposals.remember(member.ledger().key(key).orElseThrow());

        List<Long> counts = new ArrayList<>();
        for (long height : List.of(101L, 200L, 201L)) {
            proposals.add(new Commit(height, 0, ANOTHER_BLOCK, NOW, Map.of(), true, 1, "", ""));
            counts.add(proposals.recentlyLostInARow());
        }

        assertThat(counts).containsExactly(1L, 1L, 0L);
    }

    /** The cluster proposes {@link Requests#BLOCK} in a round, and the chain commits a block in round 0. */
    private void decide(long height, int proposedIn, BlockId committed) {
        reserve(new CanonicalProposal(height, proposedIn, -1, Requests.BLOCK, Requests.TIME, CHAIN));
        node.signedIn(
                new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, committed, Requests.TIME, CHAIN),
                ByteString.EMPTY);
        lookAt(height + 1);
    }

    @Test
    void slowChainIsJudgedByItsOwnInterval() {
        node.times(100, NOW, Duration.ofSeconds(12));
        lookAt(100);

        watchFor(55);
        assertThat(seen().halted()).isFalse();
        watchFor(5);
        assertThat(seen().halted()).isTrue();
    }

    @Test
    void newLeaderKnowsNothingOfAnOldBlockUntilItHasWatched() {
        node.times(100, NOW.minusSeconds(3600), Duration.ofSeconds(1));
        lookAt(100);
        assertThat(seen().halted()).isNull();
        assertThat(seen().blockAgeMillis()).isEqualTo(3_600_000);
        assertThat(own().inValidatorSet()).isTrue();

        watchFor(10);
        assertThat(seen().halted()).isTrue();
    }

    @Test
    void chainThatWaitsForATransactionIsNotHaltedUntilItFailsToDecide() {
        node.waitsForTransactions();
        lookAt(100);
        watchFor(60);
        assertThat(seen().halted()).isFalse();

        node.haltsAfter(100);
        watchFor(5);
        assertThat(seen().halted()).isFalse();
        watchFor(5);
        assertThat(seen().halted()).isTrue();
    }

    @Test
    void withoutConsensusStateRegularBlocksShowAHalt() {
        node.fail("/consensus_state");
        lookAt(100);
        watchFor(10);

        assertThat(seen().halted()).isTrue();
    }

    @Test
    void withoutConsensusStateIrregularBlocksShowNothing() {
        node.fail("/consensus_state");
        node.times(height -> NOW.minusSeconds(100 - height + (height < 98 ? 600 : 0)));
        lookAt(100);
        watchFor(30);

        assertThat(seen().halted()).isNull();
    }

    @Test
    void stuckNodeAmongSeveralIsNoHaltEvenWhenTheOtherFails() {
        addresses.add(other.uri());
        for (long height = 100; height <= 104; height++) {
            other.isAt(height);
            watchFor(5);
        }
        assertThat(seen().height()).isEqualTo(104);
        assertThat(seen().halted()).isFalse();

        other.fail();
        watchFor(65);
        assertThat(seen().halted()).isNull();
        assertThat(seen().trouble()).contains("behind the chain");
        assertThat(watch.warnings())
                .map(Problem::line)
                .anyMatch(line -> line.contains("chain chain-1: one rpc address cannot be read: node 127.0.0.1:"));

        other.recover();
        other.isAt(105);
        await().untilAsserted(() -> {
            watch.check();
            assertThat(seen().halted()).isFalse();
        });
        assertThat(watch.warnings()).map(Problem::line).noneMatch(line -> line.contains("node 127.0.0.1"));
    }

    @Test
    void onlyNodeIsStuckIfTheClusterSignsOn() {
        lookAt(100);
        sign(105);
        watchFor(10);

        assertThat(seen().halted()).isNull();
        assertThat(own().inValidatorSet()).isNull();
        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("no block after 100");
    }

    @Test
    void chainThatIsRestartedLowerIsFollowed() {
        node.isAt(5000);
        watch.check();
        lookAt(100);
        lookAt(101);

        assertThat(seen().height()).isEqualTo(101);
        assertThat(seen().halted()).isFalse();
    }

    @Test
    void nodeThatCatchesUpMakesEverythingUnknown() {
        lookAt(100);
        node.catchingUp(true);
        watchFor(30);

        assertThat(seen().halted()).isNull();
        assertThat(own().inValidatorSet()).isNull();
        assertThat(seen().height()).isEqualTo(100);
        assertThat(seen().trouble()).contains("catching up");
    }

    @Test
    void jailedValidatorMissesNothingUntilItIsBack() {
        node.jailedFrom(104);
        node.validatorsFrom(112, Map.of(address, 1L, FakeNode.OTHER, 3L));
        lookAt(100);
        lookAt(104);
        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("4 commits in a row");

        lookAt(112);
        assertThat(own()).isEqualTo(new KeyObservation(address, false, 0.0, 4, 4, 0, 0, 0, false, 0, 1, 0));
        assertThat(watch.warnings()).isEmpty();
        assertThat(metrics.text()).contains("result=\"missing\"} 4");

        lookAt(113);
        assertThat(own()).isEqualTo(new KeyObservation(address, true, 0.25, 5, 5, 0, 1, 0, false, 0, 1, 0));
        assertThat(Collections.frequency(node.asked, "/validators")).isEqualTo(3);
    }

    @Test
    void membershipIsUnknownWhileTheSetCannotBeRead() {
        node.fail("/validators");
        lookAt(100);
        lookAt(102);

        assertThat(own()).isEqualTo(new KeyObservation(address, null, null, 2, 2, 0, 2, 0, false, 0, 1, 0));
    }

    @Test
    void nodeThatHangsDelaysNoOtherChain() {
        other.hang();
        List<ChainSettings> chains = List.of(chain("a-hangs", List.of(other.uri())), chain(CHAIN, addresses));
        CommitWatch both = InlineWatch.withThreads(member, TestParts.readers(() -> chains), metrics, System::nanoTime);

        for (long height = 100; height <= 102; height++) {
            Long newest = height;
            node.isAt(newest);
            await().until(() -> {
                both.check();
                return both.observations().stream().anyMatch(one -> newest.equals(one.height()));
            });
        }

        assertThat(both.observations())
                .as("the first call of the other chain has not ended yet")
                .extracting(ChainObservation::chainId)
                .containsExactly(CHAIN);
        assertThat(other.asked)
                .as("one call, which is repeated once if it stays silent")
                .hasSizeBetween(1, 2);
    }

    private static ChainSettings chain(String id, List<URI> rpc) {
        return new ChainSettings(id, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(rpc, false)));
    }

    private void lookAt(long newest) {
        node.isAt(newest);
        watch.check();
    }

    private void watchFor(int seconds) {
        for (int passed = 0; passed < seconds; passed += 5) {
            nanos.addAndGet(Duration.ofSeconds(5).toNanos());
            watch.check();
        }
    }

    private void sign(long height) {
        reserve(new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, CHAIN));
    }

    private void reserve(CanonicalMessage message) {
        member.commit(new Command.Reserve(key, new Reservation(message.at().orElseThrow(), message.signBytes())));
    }

    private ChainObservation seen() {
        return watch.observations().get(0);
    }

    private KeyObservation own() {
        return seen().key(address).orElseThrow();
    }
}
