package io.raftkms.signer.marks.confirm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.chain.RpcEvidence;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.marks.confirm.SecondSignerRule.Facts;
import io.raftkms.signer.marks.confirm.SecondSignerRule.Watch;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The watch began at block 100, and the cluster has signed from height 110 on. */
class SecondSignerRuleTest {
    private static final Instant BEGAN = Instant.parse("2030-01-01T00:00:00Z");
    private static final Optional<Watch> WATCH =
            Optional.of(new Watch(new RpcEvidence(BEGAN, 100), OptionalLong.of(110)));

    @ParameterizedTest
    @CsvSource(textBlock = """
            # author, height, seconds after the start, mark, lowered, finding
            OWN,     120, 1, 100, false, NOTHING
            FOREIGN, 103, 1, 200, false, SECOND_SIGNER
            FOREIGN, 103, 1, 200, true,  SECOND_SIGNER
            FOREIGN, 102, 1, 101, false, ABOVE_MARK
            FOREIGN, 102, 1, 102, false, NOTHING
            FOREIGN, 109, 0, 100, false, ABOVE_MARK
            FOREIGN, 110, 0, 200, false, SECOND_SIGNER
            FOREIGN, 110, 0, 100, true,  NOTHING
            UNKNOWN, 120, 1, 200, false, NOTHING
            UNKNOWN, 120, 1, 100, false, ABOVE_MARK
            """)
    void followsItsTable(Authorship author, long height, int seconds, long mark, boolean lowered, VoteFinding finding) {
        Facts doubting = new Facts(HeightRoundStep.endOf(mark), WATCH, false, lowered);
        Facts trusting = new Facts(HeightRoundStep.endOf(mark), WATCH, true, lowered);

        assertThat(SecondSignerRule.judge(vote(height, seconds, false), author, doubting))
                .isEqualTo(finding);
        assertThat(SecondSignerRule.judge(vote(height, seconds, true), author, trusting))
                .isEqualTo(finding);
        assertThat(SecondSignerRule.judge(vote(height, seconds, true), author, doubting))
                .isEqualTo(finding == VoteFinding.NOTHING ? finding : VoteFinding.UNPROVEN);
    }

    @Test
    void withoutAWatchAVoteOnlyBoundsTheMark() {
        Facts facts = Facts.beforeSigning(HeightRoundStep.endOf(100), Optional.empty());

        assertThat(SecondSignerRule.judge(vote(120, 1, false), Authorship.FOREIGN, facts))
                .isEqualTo(VoteFinding.ABOVE_MARK);
    }

    private static SeenVote vote(long height, int seconds, boolean onlyClaimed) {
        return new SeenVote(
                new HeightRoundStep(height, 0, Step.PRECOMMIT),
                ByteString.EMPTY,
                BEGAN.plusSeconds(seconds),
                true,
                onlyClaimed);
    }
}
