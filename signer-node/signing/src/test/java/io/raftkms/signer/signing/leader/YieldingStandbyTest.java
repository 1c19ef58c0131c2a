package io.raftkms.signer.signing.leader;

import static io.raftkms.protocol.signbytes.BlockId.NIL;
import static io.raftkms.protocol.signbytes.Step.PRECOMMIT;
import static io.raftkms.protocol.signbytes.Step.PREVOTE;
import static io.raftkms.signer.signing.leader.Requests.BLOCK;
import static io.raftkms.signer.signing.leader.ScriptedNodes.OTHER_BLOCK;
import static io.raftkms.signer.signing.leader.ScriptedNodes.proposal;
import static io.raftkms.signer.signing.leader.ScriptedNodes.vote;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.signer.signing.leader.RequestTurns.Yielding;
import io.raftkms.signer.signing.leader.ScriptedNodes.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The chain has 5 s blocks. A healthy node prevotes at the start of a height, and precommits 200 ms later. */
@NullMarked
class YieldingStandbyTest {
    private static final long BLOCK_MS = 5_000;
    private static final long PRECOMMIT_MS = 200;
    private static final long LIMIT_MS = NodePreference.LONGEST.toMillis();
    private static final String HEALTHY = "relay:one";
    private static final String STANDBY = "relay:two";

    private final ScriptedNodes nodes = new ScriptedNodes((chain, link) -> 1);
    private final List<CompletableFuture<Answer>> asked = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {500, 1_000, 3_900})
    void earlyStandbyWinsThreePrevotesAndThenNone(long leadMs) {
        healthy(HEALTHY, 1, 40);
        early(3, 40, leadMs);
        play();

        assertThat(refusedHeights()).containsExactly(3L, 4L, 5L);
        assertThat(waitsOf(HEALTHY)).containsOnly(0L);
        assertThat(nodes.turns.yielding()).containsExactly(new Yielding(Requests.CHAIN, STANDBY, true));
    }

    @Test
    void standbyThatIsEarlyOnlyNowAndThenKeepsYielding() {
        healthy(HEALTHY, 1, 60);
        for (long height = 3; height <= 60; height += 7) {
            early(height, height, 1_000);
        }
        play();

        assertThat(refusedHeights()).containsExactly(3L, 10L, 17L);
    }

    @Test
    void waitOutlastsTheConnectionOfAStandbyThatIsEarlierThanTheHoldTime() {
        yieldingUpTo(5);
        CompletableFuture<Answer> first = nodes.ask(start(6) - 4_500, STANDBY, vote(PREVOTE, 6, NIL));
        CompletableFuture<Answer> repeated =
                nodes.ask(start(6) - 400, STANDBY, 2, vote(PREVOTE, 6, NIL), SigningMember.HOLD);
        healthy(HEALTHY, 6, 6);
        play();

        assertThat(first).as("unanswered").isCompletedExceptionally();
        assertThat(repeated.join().signed()).isFalse();
        assertThat(refusedHeights()).containsExactly(3L, 4L, 5L);
    }

    @Test
    void standbyGetsItsTurnWithinABlockAfterTheHealthyNodeDiesUnnoticed() {
        yieldingUpTo(5);
        CompletableFuture<Answer> first = nodes.ask(start(6) - 1_000, STANDBY, vote(PREVOTE, 6, NIL));
        CompletableFuture<Answer> repeated =
                nodes.ask(start(6) + 3_000, STANDBY, 2, vote(PREVOTE, 6, NIL), SigningMember.HOLD);
        CompletableFuture<Answer> next = ask(start(7), STANDBY, vote(PREVOTE, 7, NIL));
        play();

        assertThat(first).as("unanswered").isCompletedExceptionally();
        assertThat(repeated.join().signed()).isTrue();
        assertThat(4_000 + repeated.join().waitedMillis()).isEqualTo(BLOCK_MS);
        assertThat(next.join().waitedMillis()).isZero();
    }

    @Test
    void waitEndsWhenTheHealthyNodeDisconnects() {
        yieldingUpTo(5);
        CompletableFuture<Answer> nil = ask(start(6) - 1_000, STANDBY, vote(PREVOTE, 6, NIL));
        nodes.at(start(6) - 725, () -> nodes.turns.watchLinks((chain, link) -> link.equals(STANDBY)));
        play();

        assertThat(nil.join().signed()).isTrue();
        assertThat(nil.join().waitedMillis()).isEqualTo(300);
    }

    @Test
    void nilOfAYieldingNodeIsSignedWhenTheHealthyNodeAgrees() {
        yieldingUpTo(5);
        CompletableFuture<Answer> nil = ask(start(6) - 1_000, STANDBY, vote(PREVOTE, 6, NIL));
        send(start(6) + 2_000, HEALTHY, vote(PREVOTE, 6, NIL));
        play();

        assertThat(nil.join().signed()).isTrue();
        assertThat(nil.join().waitedMillis()).isEqualTo(3_000);
        assertThat(waitsOf(HEALTHY)).containsOnly(0L);
    }

    @Test
    void standbyThatBehavesStopsYielding() {
        yieldingUpTo(5);
        long last = 5 + WeakVotes.FORGIVEN;
        healthy(HEALTHY, 6, last);
        healthy(STANDBY, 6, last);
        play();
        assertThat(nodes.turns.yielding()).hasSize(1);

        CompletableFuture<Answer> nil = ask(start(last + 1), STANDBY, vote(PREVOTE, last + 1, NIL));
        play();
        assertThat(nodes.turns.yielding()).isEmpty();
        assertThat(nil.join().waitedMillis()).isEqualTo(LIMIT_MS);
    }

    @Test
    void chainThatNeedsTheValidatorGetsItsVoteInTheFourthRound() {
        healthy(HEALTHY, 1, 2);
        List<CompletableFuture<Answer>> prevotes = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            long start = start(3) + round * 6_000L;
            send(start - 900 - round * 500L, STANDBY, prevote(round, NIL));
            prevotes.add(ask(start, HEALTHY, prevote(round, BLOCK)));
        }
        play();

        assertThat(prevotes).map(answer -> answer.join().signed()).containsExactly(false, false, false, true);
    }

    @Test
    void proposalOfAYieldingNodeComesLastAlthoughItWasInStepFirst() {
        healthy(STANDBY, 1, 2);
        healthy(HEALTHY, 2, 5);
        early(3, 5, 1_000);
        send(start(6) - 100, STANDBY, proposal(6, OTHER_BLOCK));
        CompletableFuture<Answer> proposed = ask(start(6), HEALTHY, proposal(6, BLOCK));
        play();

        assertThat(proposed.join().signed()).isTrue();
        assertThat(proposed.join().waitedMillis()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {-100, 1, 399})
    void filledExtensionGetsAHeadStart(long leadMs) {
        withoutSidecar(10, leadMs);

        assertThat(waitsOf(HEALTHY)).containsOnly(0L);
        assertThat(waitsOf(STANDBY).subList(4, 10)).containsOnly(leadMs + LIMIT_MS);
        assertThat(nodes.answers).allMatch(Answer::signed);
        assertThat(nodes.turns.yielding()).containsExactly(new Yielding(Requests.CHAIN, STANDBY, false));
    }

    @Test
    void emptyExtensionWaitsOnceAfterTheHealthyNodeDies() {
        withoutSidecar(5, 100);
        CompletableFuture<Answer> first = ask(start(6), STANDBY, precommit(6, ""));
        CompletableFuture<Answer> next = ask(start(7), STANDBY, precommit(7, ""));
        play();

        assertThat(nodes.answers).allMatch(Answer::signed);
        assertThat(List.of(first.join().waitedMillis(), next.join().waitedMillis()))
                .containsExactly(LIMIT_MS, 0L);
    }

    @Test
    void yieldingEndsAsSoonAsTheOtherExtensionIsTooLate() {
        withoutSidecar(5, 100);
        CompletableFuture<Answer> held = ask(start(6), STANDBY, precommit(6, ""));
        ask(start(6) + 2 * LIMIT_MS, HEALTHY, precommit(6, "prices"));
        CompletableFuture<Answer> next = ask(start(7), STANDBY, precommit(7, ""));
        play();

        assertThat(List.of(held.join().waitedMillis(), next.join().waitedMillis()))
                .containsExactly(LIMIT_MS, 0L);
        assertThat(nodes.turns.yielding()).isEmpty();
    }

    @Test
    void extensionThatIsTooLateForTheBlockMakesNobodyYield() {
        withoutSidecar(10, LIMIT_MS + 1);

        assertThat(waitsOf(STANDBY)).containsOnly(0L);
        assertThat(nodes.turns.yielding()).isEmpty();
    }

    @Test
    void rareNilVotesAndThoseOfANodeThatCatchesUpMakeNobodyYield() {
        healthy(HEALTHY, 1, 60);
        for (long height = 3; height <= 60; height += WeakVotes.CLOSE + 1) {
            early(height, height, 100);
        }
        for (long height = 55; height <= 60; height++) {
            send(start(61) + height, STANDBY, vote(PRECOMMIT, height, NIL));
        }
        play();

        assertThat(nodes.turns.yielding()).isEmpty();
        assertThat(refusedHeights()).isEmpty();
    }

    private void withoutSidecar(long heights, long leadMs) {
        for (long height = 1; height <= heights; height++) {
            send(start(height), STANDBY, precommit(height, ""));
            send(start(height) + leadMs, HEALTHY, precommit(height, "prices"));
        }
        play();
    }

    private void yieldingUpTo(long height) {
        healthy(HEALTHY, 1, height);
        early(3, height, 1_000);
    }

    private void healthy(String node, long first, long last) {
        for (long height = first; height <= last; height++) {
            send(start(height), node, vote(PREVOTE, height, BLOCK));
            send(start(height) + PRECOMMIT_MS, node, vote(PRECOMMIT, height, BLOCK));
        }
    }

    private void early(long first, long last, long leadMs) {
        for (long height = first; height <= last; height++) {
            send(start(height) - leadMs, STANDBY, vote(PREVOTE, height, NIL));
            send(start(height) + PRECOMMIT_MS, STANDBY, vote(PRECOMMIT, height, BLOCK));
        }
    }

    private static PrivvalRequest.Sign prevote(int round, BlockId block) {
        return Requests.request(new Vote(PREVOTE.messageType(), 3, round, block, Requests.TIME, ByteString.EMPTY));
    }

    private static PrivvalRequest.Sign precommit(long height, String extension) {
        return Requests.request(
                new Vote(PRECOMMIT.messageType(), height, 0, BLOCK, Requests.TIME, ByteString.copyFromUtf8(extension)));
    }

    private CompletableFuture<Answer> ask(long millis, String node, PrivvalRequest.Sign request) {
        CompletableFuture<Answer> answer = nodes.ask(millis, node, request);
        asked.add(answer);
        return answer;
    }

    private void send(long millis, String node, PrivvalRequest.Sign request) {
        asked.add(nodes.ask(millis, node, request));
    }

    private void play() {
        nodes.play();
        assertThat(asked).allSatisfy(answer -> assertThat(answer).isCompleted());
    }

    private List<Long> refusedHeights() {
        return nodes.answers.stream()
                .filter(answer -> answer.node().equals(HEALTHY) && !answer.signed())
                .map(answer -> answer.request().reservation().at().height())
                .toList();
    }

    private List<Long> waitsOf(String node) {
        return nodes.answers.stream()
                .filter(answer -> answer.node().equals(node))
                .map(Answer::waitedMillis)
                .toList();
    }

    private static long start(long height) {
        return height * BLOCK_MS;
    }
}
