package io.raftkms.signer.signing.leader;

import static io.raftkms.protocol.signbytes.Step.PREVOTE;
import static io.raftkms.signer.signing.leader.Requests.BLOCK;
import static io.raftkms.signer.signing.leader.ScriptedNodes.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.signing.leader.ScriptedNodes.Answer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The key has signed at height 90, and its mark was then lowered to 0. */
@NullMarked
class OldChainGuardTest {
    private static final String RESET = "relay:one";
    private static final String FORGOTTEN = "relay:two";
    private static final String STANDBY = "relay:three";

    private ScriptedNodes nodes = lowered((chain, link) -> 1);

    @Test
    void forgottenNodeNeverRaisesTheMarkWhileTheNewChainRuns() {
        for (long height = 1; height <= 80; height++) {
            assertThat(signs(height * 5, FORGOTTEN, 90 + height)).isFalse();
            assertThat(signs(height * 5, RESET, height)).isTrue();
            if (height == 40) {
                nodes.changeLeader();
            }
        }
    }

    @Test
    void forgottenNodeThatHadFallenBehindIsRefusedToo() {
        assertThat(signs(1, FORGOTTEN, 85)).isFalse();
        assertThat(signs(1, RESET, 20)).isTrue();
    }

    @Test
    void nodeThatStoppedEarlyIsRefusedWhileTheOtherVotesForBlocks() {
        climbTo(10);

        assertThat(signs(1, FORGOTTEN, 30)).isFalse();
        assertThat(signs(2, RESET, 11)).isTrue();
        assertThat(signs(31, FORGOTTEN, 30)).isFalse();
        assertThat(signs(32, FORGOTTEN, 30)).as("the other node has died").isTrue();
    }

    @Test
    void newChainPassesTheOldMark() {
        climbTo(88);
        assertThat(signs(2, RESET, 90)).isTrue();
        assertThat(signs(3, FORGOTTEN, 200)).isTrue();
    }

    @Test
    void secondNodeAtTheOldHeightsEndsTheRefusal() {
        assertThat(signs(1, FORGOTTEN, 95)).isFalse();
        assertThat(signs(1, RESET, 95)).isTrue();
        assertThat(signs(2, FORGOTTEN, 96)).isTrue();
    }

    @Test
    void nodeThatIsAloneWaitsASecondForEachSkippedHeight() {
        climbTo(80);
        assertThat(signs(31, FORGOTTEN, 100)).isFalse();
        assertThat(signs(50, FORGOTTEN, 100)).isFalse();
        assertThat(signs(51, FORGOTTEN, 100)).isTrue();
    }

    @Test
    void refusalEndsAfterTenMinutes() {
        assertThat(signs(0, RESET, 1)).isTrue();
        assertThat(signs(31, FORGOTTEN, 5_000)).isFalse();
        assertThat(signs(630, FORGOTTEN, 5_000)).isFalse();
        assertThat(signs(631, FORGOTTEN, 5_000)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void standbyAheadOfASlowNodeSignsOnceTheChainHasSettledBelowAMistypedHeight(boolean newLeader) {
        lowerFrom(26_000, 0);
        climbTo(OldChainGuard.SETTLED - 2);
        assertThat(signs(1, STANDBY, OldChainGuard.SETTLED + 30)).isFalse();
        if (newLeader) {
            nodes.changeLeader();
        }
        assertThat(signs(2, RESET, OldChainGuard.SETTLED)).isTrue();

        assertThat(signs(3, STANDBY, OldChainGuard.SETTLED + 30)).isTrue();
    }

    @Test
    void standbySignsWhileTheSettledChainPassesAMistypedHeight() {
        lowerFrom(300, 0);
        climbTo(290);
        nodes.changeLeader();

        assertThat(signs(1, STANDBY, 310)).isTrue();
    }

    @Test
    void forgottenNodeFarAboveASettledChainIsStillRefused() {
        lowerFrom(26_000, 0);
        climbTo(200);

        assertThat(signs(1, FORGOTTEN, 201 + OldChainGuard.SETTLED)).isFalse();
        nodes.changeLeader();
        assertThat(signs(2, FORGOTTEN, 26_001)).isFalse();
    }

    @Test
    void guardEndsAtTheSameMarkForEveryLeader() {
        lowerFrom(26_000_000, 1_000);
        long end = 1_000 + OldChainGuard.ENDED;
        assertThat(signs(0, RESET, end - 2)).isTrue();
        assertThat(signs(0, RESET, end - 1)).isTrue();
        assertThat(signs(1, STANDBY, end + 500)).isFalse();

        nodes.changeLeader();
        assertThat(signs(2, RESET, end)).isTrue();

        assertThat(signs(3, STANDBY, end + 500)).isTrue();
    }

    @Test
    void onlyNodeIsNeverRefused() {
        nodes = lowered(DeclaredNodes.NONE);

        assertThat(signs(1, RESET, 95)).isTrue();
    }

    private void lowerFrom(long oldMark, long newMark) {
        nodes.raiseTo(oldMark);
        nodes.lowerTo(newMark);
    }

    private void climbTo(long height) {
        for (long next = 2; next <= height; next += 2) {
            assertThat(signs(0, RESET, next)).isTrue();
        }
    }

    private static ScriptedNodes lowered(DeclaredNodes declared) {
        ScriptedNodes nodes = new ScriptedNodes(declared);
        CompletableFuture<Answer> old = nodes.ask(0, RESET, vote(PREVOTE, 90, BLOCK));
        nodes.play();
        assertThat(old.join().signed()).isTrue();
        nodes.lowerTo(0);
        return nodes;
    }

    private boolean signs(long second, String node, long height) {
        CompletableFuture<Answer> answer = nodes.ask(second * 1_000, node, vote(PREVOTE, height, BLOCK));
        nodes.play();
        return answer.join().signed();
    }
}
