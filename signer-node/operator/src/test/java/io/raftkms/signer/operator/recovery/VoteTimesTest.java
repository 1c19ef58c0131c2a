package io.raftkms.signer.operator.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.operator.recovery.RecoverySource.SeenKey;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VoteTimesTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final Instant LAST = Instant.parse("2026-11-22T12:00:00Z");

    private final VoteTimes votes = new VoteTimes();

    @Test
    void chainIsEstimatedFromItsBlockTimeThoughItHaltedMeanwhile() {
        vote(80, LAST.minus(Duration.ofDays(3)));
        for (int height = 81; height <= 90; height++) {
            vote(height, LAST.minusSeconds(6L * (90 - height)));
        }

        VoteTimes.Estimate hour =
                votes.estimate("chain-1", LAST.plusSeconds(3600)).orElseThrow();

        assertThat(hour.last()).isEqualTo(90);
        assertThat(hour.block()).isEqualTo(Duration.ofSeconds(6));
        assertThat(hour.height()).isEqualTo(90 + 660);
        assertThat(votes.estimate("chain-1", LAST.minusSeconds(9)).orElseThrow().height())
                .as("a clock that is behind")
                .isEqualTo(90);
        assertThat(votes.estimate("chain-2", LAST)).isEmpty();
    }

    @Test
    void fewOrHastyVotesMakeNoChainFasterThanAny() {
        vote(5, LAST);
        assertThat(votes.estimate("chain-1", LAST.plusSeconds(100))
                        .orElseThrow()
                        .height())
                .isEqualTo(115);
        for (int height = 6; height < 20; height++) {
            vote(height, LAST);
        }
        assertThat(votes.estimate("chain-1", LAST).orElseThrow().block()).isEqualTo(Duration.ofMillis(250));
    }

    @Test
    void marginThatTheChainHasOutgrownIsRefusedUnlessSomebodyKnowsBetter() {
        vote(90, LAST);
        List<RecoverySource> sources = List.of(source(false));
        Floors floors = Floors.of(sources, 1000);
        Instant dayLater = LAST.plus(Duration.ofDays(1));

        floors.comparedWithChains(sources, LAST.plusSeconds(60), "chain-1", OptionalLong.empty());
        assertThatThrownBy(() -> floors.comparedWithChains(sources, dayLater, "chain-1", OptionalLong.empty()))
                .hasMessageContaining("chain-1 is probably at height 95130 by now")
                .isInstanceOfSatisfying(CommandException.class, refused -> {
                    assertThat(refused.failures().get(0).code()).isEqualTo(MessageCode.RECOVERY_MARGIN_SMALL);
                    assertThat(refused.failures().get(0).toDo().orElseThrow()).contains("--margin 95040 or more");
                });
        floors.comparedWithChains(sources, dayLater, "chain-1", OptionalLong.of(1090));
        assertThatThrownBy(() -> floors.comparedWithChains(sources, LAST, "chain-1", OptionalLong.of(1091)))
                .hasMessageContaining("chain-1 is at height 1091");
        Floors.of(List.of(source(true)), 1)
                .comparedWithChains(List.of(source(true)), dayLater, "chain-1", OptionalLong.empty());
    }

    @Test
    void aChainThatHasOutrunTheMarginRaisesNoOtherFloor() {
        vote(90, LAST);
        List<RecoverySource> sources = List.of(source(false));
        Floors.RecoveredKey outrun = Floors.of(sources, 1000).keys().get(0);
        Floors.RecoveredKey other = new Floors.RecoveredKey(
                new KeyId("chain-2", outrun.key().publicKey()),
                outrun.highest(),
                outrun.highestFrom(),
                outrun.floor(),
                false,
                Optional.empty(),
                false,
                Optional.empty());

        Floors compared = new Floors(List.of(outrun, other), List.of())
                .comparedWithChains(sources, LAST.plus(Duration.ofDays(30)), null, OptionalLong.empty());

        assertThat(compared.keys()).containsExactly(outrun.asLowerBound(), other);
    }

    private RecoverySource source(boolean sealed) {
        return new RecoverySource(
                Path.of("a"),
                RecoverySource.Kind.DATA_DIRECTORY,
                "cluster-1",
                "a#0123456789abcdef",
                "00",
                "entry 1",
                List.of(new SeenKey(KEY, HeightRoundStep.endOf(90), sealed, Optional.empty())),
                List.of(),
                List.of(),
                List.of(),
                votes,
                Set.of(),
                List.of(),
                1,
                -1);
    }

    private void vote(long height, Instant at) {
        votes.add(new CanonicalVote(2, height, 0, BlockId.NIL, at, "chain-1").signBytes());
    }
}
