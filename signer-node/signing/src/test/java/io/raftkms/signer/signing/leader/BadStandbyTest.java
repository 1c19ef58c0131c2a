package io.raftkms.signer.signing.leader;

import static io.raftkms.protocol.signbytes.BlockId.NIL;
import static io.raftkms.protocol.signbytes.Step.PRECOMMIT;
import static io.raftkms.protocol.signbytes.Step.PREVOTE;
import static io.raftkms.protocol.signbytes.Step.PROPOSAL;
import static io.raftkms.signer.signing.leader.Requests.BLOCK;
import static io.raftkms.signer.signing.leader.ScriptedNodes.OTHER_BLOCK;
import static io.raftkms.signer.signing.leader.ScriptedNodes.proposal;
import static io.raftkms.signer.signing.leader.ScriptedNodes.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.leader.ScriptedNodes.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures what a bad standby costs. The chain has 5 s blocks, and the validator proposes every fifth. Alone, the healthy
 * node gets 12 proposals and 120 votes signed in 60 heights.
 */
@Tag("slow")
class BadStandbyTest {
    private static final int HEIGHTS = 60;
    private static final long BLOCK_MS = 5_000;
    private static final long PREVOTE_MS = 500;
    private static final long PRECOMMIT_MS = 1_000;
    private static final long LONGEST_MS = NodePreference.LONGEST.toMillis();
    private static final String HEALTHY = "relay:one";
    private static final String STANDBY = "relay:two";
    private static final DeclaredNodes TWO = (chain, link) -> 1;

    private ScriptedNodes nodes = new ScriptedNodes(TWO);
    private final List<CompletableFuture<?>> asked = new ArrayList<>();

    enum Fault {
        /** Twice in ten heights it has no peers for a height, and asks for nil or proposes. */
        CUT_OFF,
        /** It receives the votes but never the block, so it votes for nil. */
        LACKS_BLOCKS,
        LAGS_TWO_SECONDS,
        LAGS_TWENTY_BLOCKS,
        /** It restarts after every second height, and has no peers for the first height after that. */
        RESTARTS
    }

    @ParameterizedTest
    @CsvSource({
        "CUT_OFF, 6, 12",
        "LACKS_BLOCKS, 12, 118",
        "LAGS_TWO_SECONDS, 0, 0",
        "LAGS_TWENTY_BLOCKS, 0, 0",
        "RESTARTS, 6, 30"
    })
    void costsNothingWithThePreference(Fault fault, long proposalsWithout, long votesWithout) {
        for (long leadMs : List.of(1L, 100L, LONGEST_MS - 1)) {
            play(DeclaredNodes.NONE, fault, leadMs);
            assertThat(List.of(lost(PROPOSAL), lost(PREVOTE) + lost(PRECOMMIT)))
                    .as("proposals and votes lost without the preference, standby %d ms ahead", leadMs)
                    .containsExactly(proposalsWithout, votesWithout);

            play(TWO, fault, leadMs);
            assertThat(nodes.answers)
                    .as("with the preference, standby %d ms ahead", leadMs)
                    .allMatch(answer -> answer.waitedMillis() <= LONGEST_MS)
                    .filteredOn(answer -> answer.node().equals(HEALTHY))
                    .hasSize(132)
                    .allMatch(answer -> answer.signed() && answer.waitedMillis() == 0);
            assertThat(nodes.alarms).isEmpty();
        }
    }

    @Test
    void standbyThatIsFurtherAheadThanTheLimitStillWins() {
        inStep(HEALTHY, 1, 2);
        CompletableFuture<Answer> nil = ask(start(3), STANDBY, vote(PREVOTE, 3, NIL));
        CompletableFuture<Answer> block = ask(start(3) + LONGEST_MS + 1, HEALTHY, vote(PREVOTE, 3, BLOCK));
        send(start(3) + 900, STANDBY, vote(PRECOMMIT, 3, NIL));
        CompletableFuture<Answer> precommit = ask(start(3) + 1_000, HEALTHY, vote(PRECOMMIT, 3, BLOCK));
        play();

        assertThat(nil.join().signed()).isTrue();
        assertThat(nil.join().waitedMillis()).isEqualTo(LONGEST_MS);
        assertThat(block.join().signed()).isFalse();
        assertThat(precommit.join().signed()).isTrue();
    }

    @Test
    void preferredNodeThatIsCutOffCostsOneProposalAndLosesItsPlace() {
        inStep(STANDBY, 1, 4);
        inStep(HEALTHY, 2, 9);
        inStep(STANDBY, 6, 9);
        for (long height : List.of(5L, 10L)) {
            send(start(height) - 1, STANDBY, proposal(height, OTHER_BLOCK));
            send(start(height), HEALTHY, proposal(height, BLOCK));
        }
        play();

        assertThat(lost(PROPOSAL)).isEqualTo(1);
    }

    @Test
    void onlyNodeNeverWaits() {
        inStep(HEALTHY, 1, 2);
        send(start(3), HEALTHY, proposal(3, BLOCK));
        asked.add(nodes.ask(start(3) + 1, HEALTHY, 2, vote(PREVOTE, 3, NIL), SigningMember.HOLD));
        play();

        assertThat(nodes.answers).allMatch(answer -> answer.signed() && answer.waitedMillis() == 0);
    }

    @Test
    void nothingWaitsForANodeThatIsKnownToBeGone() {
        nodes.turns.watchLinks((chain, link) -> link.equals(HEALTHY));

        assertThat(waitsAfterTheOtherNodeHasStopped()).containsExactly(0L, 0L, 0L);
    }

    @Test
    void oneRequestWaitsForANodeThatHasStoppedUnnoticed() {
        assertThat(waitsAfterTheOtherNodeHasStopped()).containsExactly(LONGEST_MS, 0L, 0L);
    }

    private List<Long> waitsAfterTheOtherNodeHasStopped() {
        inStep(STANDBY, 1, 3);
        inStep(HEALTHY, 2, 3);
        List<CompletableFuture<Answer>> answers = List.of(
                ask(start(4), HEALTHY, proposal(4, BLOCK)),
                ask(start(4) + PREVOTE_MS, HEALTHY, vote(PREVOTE, 4, NIL)),
                ask(start(4) + PRECOMMIT_MS, HEALTHY, vote(PRECOMMIT, 4, NIL)));
        play();
        assertThat(nodes.answers).allMatch(Answer::signed);
        return answers.stream().map(answer -> answer.join().waitedMillis()).toList();
    }

    @Test
    void nilIsSignedAsSoonAsBothNodesAskForIt() {
        inStep(HEALTHY, 1, 2);
        inStep(STANDBY, 1, 2);
        CompletableFuture<Answer> first = ask(start(3), STANDBY, vote(PREVOTE, 3, NIL));
        CompletableFuture<Answer> second = ask(start(3) + 20, HEALTHY, vote(PREVOTE, 3, NIL));
        play();

        assertThat(nodes.answers).allMatch(Answer::signed);
        assertThat(List.of(first.join().waitedMillis(), second.join().waitedMillis()))
                .containsExactly(20L, 0L);
    }

    @Test
    void waitingProposalIsSignedBeforeTheOtherNodesVote() {
        inStep(STANDBY, 1, 4);
        inStep(HEALTHY, 2, 4);
        CompletableFuture<Answer> proposed = ask(start(5), HEALTHY, proposal(5, BLOCK));
        send(start(5) + 10, STANDBY, vote(PREVOTE, 5, NIL));
        send(start(5) + 50, HEALTHY, vote(PREVOTE, 5, BLOCK));
        play();

        assertThat(proposed.join().waitedMillis()).isEqualTo(10);
        assertThat(lost(PROPOSAL) + lost(PREVOTE)).isZero();
    }

    @Test
    void repeatedRequestSharesTheWaitAndOneThatWasHeldElsewhereHasNone() {
        inStep(HEALTHY, 1, 2);
        send(start(3), STANDBY, vote(PREVOTE, 3, NIL));
        CompletableFuture<Answer> copy = ask(start(3) + 30, STANDBY, vote(PREVOTE, 3, NIL));
        send(start(3) + PREVOTE_MS, HEALTHY, vote(PREVOTE, 3, NIL));
        CompletableFuture<Answer> held =
                nodes.ask(start(3) + PRECOMMIT_MS, STANDBY, 1, vote(PRECOMMIT, 3, NIL), Duration.ofSeconds(2));
        play();

        assertThat(copy.join().waitedMillis()).isEqualTo(LONGEST_MS - 30);
        assertThat(held.join().waitedMillis()).isZero();
    }

    @Test
    void waitIsAQuarterOfAShortBlockTime() {
        send(300, HEALTHY, vote(PRECOMMIT, 1, BLOCK));
        send(600, HEALTHY, vote(PRECOMMIT, 2, BLOCK));
        CompletableFuture<Answer> nil = ask(700, STANDBY, vote(PREVOTE, 3, NIL));
        play();

        assertThat(nil.join().waitedMillis()).isEqualTo(75);
    }

    private void play(DeclaredNodes declared, Fault fault, long leadMs) {
        nodes = new ScriptedNodes(declared);
        for (long height = 1; height <= HEIGHTS; height++) {
            follow(HEALTHY, 1, height, 0, BLOCK);
            if (height > 1) {
                standby(fault, height, -leadMs);
            }
        }
        play();
    }

    private void standby(Fault fault, long height, long offsetMs) {
        switch (fault) {
            case CUT_OFF -> {
                if (height % 10 == 3 || height % 10 == 5) {
                    withoutPeers(1, height, offsetMs);
                } else if (height % 10 != 0) {
                    follow(STANDBY, 1, height, offsetMs, BLOCK);
                }
            }
            case LACKS_BLOCKS -> follow(STANDBY, 1, height, offsetMs, NIL);
            case LAGS_TWO_SECONDS -> follow(STANDBY, 1, height, 2_000, BLOCK);
            case LAGS_TWENTY_BLOCKS -> follow(STANDBY, 1, height, 20 * BLOCK_MS, BLOCK);
            case RESTARTS -> {
                if (height % 2 == 0) {
                    withoutPeers(height / 2, height, offsetMs);
                } else if (height % 5 != 0) {
                    follow(STANDBY, height / 2, height, offsetMs, BLOCK);
                }
            }
        }
    }

    /** A node prevotes its own block if the proposal was signed, and otherwise nil. It never gets further. */
    private void withoutPeers(long connection, long height, long offsetMs) {
        long start = start(height) + offsetMs;
        CompletableFuture<BlockId> block = height % 5 == 0
                ? nodes.ask(start, STANDBY, connection, proposal(height, OTHER_BLOCK), SigningMember.HOLD)
                        .thenApply(answer -> answer.signed() ? OTHER_BLOCK : NIL)
                : CompletableFuture.completedFuture(NIL);
        asked.add(block.thenCompose(known ->
                nodes.ask(start + PREVOTE_MS, STANDBY, connection, vote(PREVOTE, height, known), SigningMember.HOLD)));
    }

    private void follow(String node, long connection, long height, long offsetMs, BlockId block) {
        long start = start(height) + offsetMs;
        if (height % 5 == 0) {
            BlockId own = node.equals(HEALTHY) ? BLOCK : OTHER_BLOCK;
            asked.add(nodes.ask(start, node, connection, proposal(height, own), SigningMember.HOLD));
        }
        asked.add(nodes.ask(start + PREVOTE_MS, node, connection, vote(PREVOTE, height, block), SigningMember.HOLD));
        asked.add(
                nodes.ask(start + PRECOMMIT_MS, node, connection, vote(PRECOMMIT, height, block), SigningMember.HOLD));
    }

    private void inStep(String node, long firstHeight, long lastHeight) {
        for (long height = firstHeight; height <= lastHeight; height++) {
            send(start(height) + PRECOMMIT_MS, node, vote(PRECOMMIT, height, BLOCK));
        }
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

    private long lost(Step step) {
        return nodes.answers.stream()
                .filter(answer -> answer.node().equals(HEALTHY) && !answer.signed())
                .filter(answer -> answer.request().reservation().at().step() == step)
                .count();
    }

    private static long start(long height) {
        return height * BLOCK_MS;
    }
}
