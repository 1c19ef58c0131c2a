package io.raftkms.signer.marks.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.marks.plan.Ground.Gap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the network counts as heard. The chain is deciding height 101. */
class OpenHeightRuleTest {
    private static final String US = "A".repeat(40);
    private static final String SILENT = "B".repeat(40);

    private final ScriptedChain chain = new ScriptedChain(US);
    private HeightRoundStep floor = HeightRoundStep.endOf(100);

    @ParameterizedTest
    @CsvSource({"1, 1, 1, false", "34, 33, 33, true", "40, 26, 34, false", "90, 1, 9, true"})
    void heardPowerAndOursMustExceedTwoThirds(long ours, long heard, long silent, boolean enough) {
        chain.powers = Map.of(US, ours, ScriptedChain.OTHER, heard, SILENT, silent);

        if (enough) {
            assertThat(ground()).isEqualTo(new Ground.NetworkHeard(silent, 100, false));
        } else {
            assertMissing(Gap.TOO_FEW_VOTES);
        }
    }

    @Test
    void onlyASoleValidatorNeedsNoOtherVote() {
        chain.heard = List.of();
        chain.powers = Map.of(US, 99L, SILENT, 1L);
        assertMissing(Gap.TOO_FEW_VOTES);

        chain.powers = Map.of(SILENT, 1L);
        assertMissing(Gap.TOO_FEW_VOTES);

        chain.powers = Map.of(US, 99L);
        assertThat(ground()).isEqualTo(new Ground.NetworkHeard(0, 99, true));
    }

    @Test
    void neitherOurOwnVoteNorAStrangersIsAnotherValidators() {
        chain.powers = Map.of(US, 99L, SILENT, 1L);
        chain.vote = new HeightRoundStep(101, 0, Step.PREVOTE);
        floor = chain.vote;

        assertMissing(Gap.TOO_FEW_VOTES);
    }

    @Test
    void secondReadMustShowTheSame() {
        chain.gossip = () -> chain.vote = new HeightRoundStep(101, 0, Step.PREVOTE);
        assertMissing(Gap.STILL_CHANGING);

        chain.vote = null;
        chain.gossip = () -> chain.round++;
        assertMissing(Gap.STILL_CHANGING);

        chain.round = 0;
        chain.gossip = () -> chain.hidesVotes = true;
        assertMissing(Gap.STILL_CHANGING);

        chain.hidesVotes = false;
        chain.gossip = () -> chain.heard = List.of();
        assertMissing(Gap.TOO_FEW_VOTES);
    }

    @Test
    void ownNodeBelowTheHeightIsUnreadUntilItCatchesUp() {
        chain.secondNodeIsAt(100);
        assertMissing(Gap.NODE_UNREAD);
        floor = new HeightRoundStep(100, 0, Step.PRECOMMIT);
        assertMissing(Gap.NODE_UNREAD);

        chain.otherNodes.clear();
        chain.secondNodeIsAt(101);
        assertThat(ground()).isInstanceOf(Ground.NetworkHeard.class);
    }

    @Test
    void votesWithoutTheirPowerAreNotEnough() {
        chain.hidesValidators = true;

        assertMissing(Gap.VALIDATORS_UNREAD);
    }

    @Test
    void votesOfAnEarlierRoundShowNothing() {
        chain.round = 1;

        assertMissing(Gap.TOO_FEW_VOTES);
    }

    @Test
    void roundThatIsOverShowsNothingAboutTheNext() {
        chain.powers = Map.of(US, 9L, ScriptedChain.OTHER, 1L);
        chain.vote = new HeightRoundStep(101, 0, Step.PRECOMMIT);

        assertMissing(Gap.STILL_CHANGING);
    }

    private Ground ground() {
        return new OpenHeightRule(chain, chain.linked, floor).byNetwork();
    }

    private void assertMissing(Gap gap) {
        assertThat(ground())
                .isInstanceOfSatisfying(
                        Ground.Missing.class,
                        missing -> assertThat(missing.gap()).isEqualTo(gap));
    }
}
