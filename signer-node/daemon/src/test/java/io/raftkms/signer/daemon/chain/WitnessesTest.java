package io.raftkms.signer.daemon.chain;

import static io.raftkms.signer.daemon.chain.WatchedChain.CHAIN;
import static io.raftkms.signer.daemon.chain.WatchedChain.FIRST;
import static io.raftkms.signer.daemon.chain.WatchedChain.reach;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.FakeProvider;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's background work on a chain with an rpc address, and a node behind a relay. */
@Timeout(60)
@Tag("slow")
class WitnessesTest {
    @AutoClose
    private final WatchedChain chain = new WatchedChain();

    private FakeNode rpc;
    private FakeNode relayed;

    enum Fault {
        DEAD,
        STUCK,
        LEAVES_THE_VOTE_OUT
    }

    @BeforeEach
    void begin() throws IOException {
        rpc = chain.node();
        relayed = chain.node();
    }

    @ParameterizedTest
    @EnumSource
    void secondSignerThatOnlyTheRelayShowsPausesTheKey(Fault fault) {
        watch();

        blocks(12, height -> {
            chain.signElsewhere(height, relayed);
            advance(fault, height + 1);
        });

        assertThat(chain.state().pausedForSecondSigner()).isTrue();
        assertThat(chain.commits("foreign")).isPositive();
    }

    /** @param heights how many heights the believed node goes through again and again */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void nodeThatRepeatsHeightsWithLaterTimesDoesNotHideASecondSigner(int heights) {
        watch();

        blocks(20, height -> {
            rpc.times(any -> FakeNode.GENESIS.plusSeconds(FIRST).plusMillis(height));
            reach(FIRST + height % heights, rpc);
            chain.signElsewhere(height, relayed);
            reach(height + 1, relayed);
        });

        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void lookThatRunsDuringARollbackDeliversItsVotesAndIsRepeated() throws Exception {
        List<Runnable> looks = new ArrayList<>();
        ChainReaders readers = chain.readers(List.of(rpc.uri()), List.of(relayed.uri()));
        Witnesses witnesses = Witnesses.of(readers.sources(CHAIN), readers, looks::add, chain.nanos::get);
        chain.signElsewhere(FIRST - 1, relayed);
        List<Long> offered = new ArrayList<>();

        for (int look = 0; look < 3; look++) {
            witnesses.look(List.of(chain.keyId), 2, height -> true, Duration.ZERO);
            if (look == 0) {
                witnesses.readAgain();
            }
            looks.remove(0).run();
            witnesses.offer(sighting -> offered.add(sighting.vote().at().height()));
        }

        assertThat(offered).containsExactly(FIRST - 1, FIRST - 1);
    }

    @Test
    void deadAddressIsReportedWhileTheRelayAnswers() {
        watch();

        blocks(20, height -> {
            chain.sign(height, relayed);
            advance(Fault.DEAD, height + 1);
        });

        assertThat(relayed.read).isNotEmpty();
        assertThat(chain.codes()).containsExactly("spare_rpc_failing");
        assertThat(chain.warnings().get(0)).contains(rpc.uri().getAuthority());
        assertThat(chain.seen().trouble()).isNull();
        assertThat(chain.seen().height()).isEqualTo(FIRST + 20);
        assertThat(chain.blocks().get(0).marks()).endsWith(".".repeat(15));
        assertThat(chain.state().pause()).isEmpty();
    }

    @Test
    void healthyChainCostsTheRelayNoCall() {
        watch();

        blocks(8, height -> {
            chain.sign(height, rpc, relayed);
            reach(height + 1, rpc, relayed);
        });

        assertThat(relayed.asked).isEmpty();
    }

    @Test
    void lookAtASilentNodeDoesNotMakeItsCommitsBeReadAgain() {
        watch();

        blocks(30, height -> reach(height + 1, rpc, relayed));

        assertThat(Collections.frequency(relayed.read, FIRST + 2))
                .as("as the newest commit, and as a final one")
                .isBetween(1, 2);
    }

    @Test
    void relayThatInventsBlocksAndVotesChangesNothing() {
        chain.key.signWrongly();
        watch();

        blocks(8, height -> {
            chain.signElsewhere(height + 5000, relayed);
            reach(height + 5001, relayed);
        });

        assertThat(relayed.read).contains(FIRST + 5000);
        assertThat(chain.member.submitted).isEmpty();
        assertThat(chain.seen().height()).isEqualTo(FIRST);
    }

    @Test
    void oldVotesOfAStoppedSignerRaiseTheMarkButNoAlarm() {
        watch();

        blocks(10, height -> {
            if (height < FIRST + 4) {
                chain.signElsewhere(height, relayed);
            }
            advance(Fault.DEAD, height + 1);
        });

        assertThat(chain.state().mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 3));
        assertThat(chain.state().pause()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstOfTwoRelayedNodesDoesNotStallTheWatch(boolean stopped) throws IOException {
        FakeNode first = chain.node();
        chain.watch(List.of(), List.of(first.uri(), relayed.uri()));
        if (stopped) {
            first.close();
        }

        blocks(12, height -> {
            chain.sign(height, relayed);
            reach(height + 1, relayed);
        });

        assertThat(chain.commits("in_time")).isEqualTo(12);
        assertThat(chain.seen().halted()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstOfTwoRelayedNodesDoesNotStallAConfirmation(boolean stopped) throws Exception {
        FakeNode first = chain.node();
        MarkConfirmation confirmation = confirmation(List.of(), List.of(first.uri(), relayed.uri()), Runnable::run);
        if (stopped) {
            first.close();
        }

        steps(confirmation, 3, height -> reach(height, relayed));

        assertThat(chain.state().doubt()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void secondSignerThatOnlyTheRelayShowsPreventsAConfirmation(Fault fault) throws Exception {
        MarkConfirmation confirmation = confirmation(Runnable::run);

        steps(confirmation, 5, height -> {
            chain.signElsewhere(height, relayed);
            advance(fault, height);
        });

        assertThat(chain.state().doubt()).isPresent();
        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void relayConfirmsNothingWhileTheAddressIsDead() throws Exception {
        MarkConfirmation confirmation = confirmation(Runnable::run);

        steps(confirmation, 12, height -> advance(Fault.DEAD, height));

        assertThat(chain.state().doubt()).isPresent();
        assertThat(confirmation.progress().kind()).isEqualTo(MarkConfirmation.Progress.Kind.BLOCKED);
    }

    @Test
    void relayThatNeverAnswersDoesNotPreventAConfirmation() throws Exception {
        MarkConfirmation confirmation = confirmation(look -> {});

        steps(confirmation, 3, height -> reach(height, rpc));

        assertThat(chain.state().doubt()).isEmpty();
    }

    @Test
    void aggregatedVoteFromTheRelayCountsForNothing() throws Exception {
        relayed.aggregates();
        MarkConfirmation confirmation = confirmation(Runnable::run);

        steps(confirmation, 3, height -> {
            chain.signElsewhere(height, relayed);
            reach(height, rpc, relayed);
        });

        assertThat(chain.state().doubt()).isEmpty();
    }

    @Test
    void nodeOnAnAbandonedChainDoesNotUndoALowering() throws Exception {
        MarkConfirmation confirmation = confirmation(Runnable::run);
        chain.member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        chain.member.commit(new Command.Lower(chain.keyId, HeightRoundStep.endOf(10), true, "the chain was restarted"));
        chain.member.commit(new Command.Resume(new KeySelection.Every()));
        chain.member.commit(new Command.Distrust(chain.keyId));
        chain.signElsewhere(50, relayed);
        reach(51, relayed);

        steps(confirmation, 1, height -> reach(10, rpc));

        assertThat(relayed.read).contains(50L);
        assertThat(chain.state().mark()).isEqualTo(HeightRoundStep.endOf(10));
    }

    /** The clock is behind the chain, so only the count of blocks protects the mark. */
    @Test
    void firstAnswerOfAStuckNodeDoesNotShortenAConfirmation() throws Exception {
        try (FakeProvider provider = new FakeProvider(rpc)) {
            provider.sendsToStuck(chain.node(), FIRST, 1, 5);
            MarkConfirmation confirmation = confirmation(List.of(provider.uri()), List.of(), Runnable::run);

            steps(confirmation, 6, height -> reach(FIRST + 50, rpc));
            assertThat(chain.state().doubt()).isPresent();

            steps(confirmation, 1, height -> reach(FIRST + 52, rpc));
            assertThat(chain.state().doubt()).isEmpty();
        }
    }

    @Test
    void cachedUnfinishedCommitsDoNotPreventAConfirmation() throws Exception {
        try (FakeProvider provider = new FakeProvider(rpc)) {
            provider.caches(FakeProvider.Urls.KEPT_APART, "/commit");
            MarkConfirmation confirmation = confirmation(List.of(provider.uri()), List.of(), Runnable::run);

            for (long height = FIRST; height <= FIRST + 2; height++) {
                reach(height, rpc);
                provider.isAskedFor("/commit?height=" + height);
                confirmation.step(chain.state().awaitsConfirmation().orElseThrow());
            }

            assertThat(chain.state().doubt()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void voteFromBeforeARestartOfTheChainDoesNotStopAKeyInUse(Fault fault) {
        watch();

        blocks(12, height -> {
            chain.sign(height, rpc);
            advance(fault, height + 1);
            showOldVoteAt(5000);
        });

        assertThat(chain.state().pause()).isEmpty();
        assertThat(chain.state().mark().height()).isEqualTo(FIRST + 11);
    }

    @ParameterizedTest
    @ValueSource(longs = {5000, 5_000_000})
    void voteFromBeforeARestartOfTheChainDoesNotRaiseAnUnconfirmedMark(long old) throws Exception {
        MarkConfirmation confirmation = confirmation(Runnable::run);
        showOldVoteAt(old);

        steps(confirmation, 3, height -> reach(height, rpc));

        assertThat(chain.state().doubt()).isEmpty();
        assertThat(chain.state().mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 2));
    }

    @Test
    void voteBelowTheMarkWithALateTimeIsNoAlarm() throws Exception {
        MarkConfirmation confirmation = confirmation(Runnable::run);
        rpc.fail();

        steps(confirmation, 10, step -> {
            long height = step - FIRST + 5;
            chain.show(WatchedChain.precommit(height, 1_000_000), relayed);
            reach(height, relayed);
        });

        assertThat(chain.state().pause()).isEmpty();
    }

    @Test
    void oldVotesOfASyncingNodeBeginAConfirmationAgainOnlyOnce() throws Exception {
        MarkConfirmation confirmation = confirmation(Runnable::run);

        steps(confirmation, 4, height -> {
            chain.signElsewhere(height - 50, relayed);
            reach(height - 50, relayed);
            reach(height, rpc);
        });

        assertThat(chain.state().doubt()).isEmpty();
    }

    @Test
    void foreignVoteThatTwoRelaysShowIsCountedOnce() throws IOException {
        FakeNode second = chain.node();
        chain.watch(List.of(rpc.uri()), List.of(relayed.uri(), second.uri()));
        chain.signElsewhere(FIRST + 6, relayed, second);

        blocks(12, height -> {
            chain.sign(height);
            reach(height + 1, rpc, relayed, second);
        });

        assertThat(chain.commits("foreign")).isEqualTo(1);
    }

    @Test
    void witnessesAreNotHeardForAKeyWhoseMarkIsConfirmed() throws Exception {
        MarkConfirmation confirmation = confirmation(Runnable::run);
        long since = chain.state().awaitsConfirmation().orElseThrow();
        steps(confirmation, 3, height -> reach(height, rpc));
        relayed.asked.clear();

        reach(FIRST + 3, rpc);
        confirmation.step(since + 1);

        assertThat(relayed.asked).isEmpty();
    }

    private void showOldVoteAt(long height) {
        chain.show(
                new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, FakeNode.GENESIS, CHAIN),
                relayed);
        reach(height, relayed);
    }

    private void watch() {
        chain.watch(List.of(rpc.uri()), List.of(relayed.uri()));
    }

    private void advance(Fault fault, long height) {
        reach(height, relayed);
        switch (fault) {
            case DEAD -> rpc.fail();
            case STUCK -> {}
            case LEAVES_THE_VOTE_OUT -> reach(height, rpc);
        }
    }

    private void blocks(int count, LongConsumer decide) {
        for (long height = FIRST; height < FIRST + count; height++) {
            decide.accept(height);
            chain.checkAfterASecond();
        }
    }

    private MarkConfirmation confirmation(Executor threads) {
        return confirmation(List.of(rpc.uri()), List.of(relayed.uri()), threads);
    }

    private MarkConfirmation confirmation(List<URI> addresses, List<URI> behindRelays, Executor threads) {
        chain.enrolUnconfirmed(20);
        ChainReaders readers = chain.readers(addresses, behindRelays);
        RpcSources sources = readers.sources(CHAIN);
        return new MarkConfirmation(
                chain.keyId,
                chain.state().awaitsConfirmation().orElseThrow(),
                readers.reader(sources, NodeRpc.CALL),
                Witnesses.of(sources, readers, threads, chain.nanos::get),
                false,
                new LedgerCalls(chain.member),
                WatchedChain.CLOCK,
                chain.nanos::get);
    }

    private void steps(MarkConfirmation confirmation, int count, LongConsumer decide) throws InterruptedException {
        for (long height = FIRST; height < FIRST + count; height++) {
            decide.accept(height);
            chain.passSecond();
            confirmation.step(chain.state().awaitsConfirmation().orElseThrow());
        }
    }
}
