package io.raftkms.signer.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.calls.Poller;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The drill lasts from height 100 to 110. */
class DrillBlocksTest {

    private long height = 100;
    private long seconds;

    @Test
    void waitsForTheLastBlockAndCountsOnlyBlocksOfTheDrill() {
        assertThat(count(() -> recorded(
                        1,
                        107 + seconds,
                        Miss.notSeen(5, 9),
                        miss(Miss.BLOCK, 98, 101),
                        miss(Miss.PROPOSAL, 105, 105))))
                .isEqualTo(new DrillBlocks.Count("chain", true, 100, 110, 2L));
    }

    @Test
    void countsTheBlocksAfterTheLastVote() {
        assertThat(count(() -> recorded(1, 130, miss(Miss.BLOCK, 111, 130))).missed())
                .isEqualTo(20);
    }

    @Test
    void blocksThatWereNotSeenAreUnknown() {
        assertThat(count(() -> recorded(1, 110)).missed()).isZero();
        assertThat(count(() -> recorded(1, 110, Miss.notSeen(103, 103))).missed())
                .isNull();
        assertThat(count(() -> recorded(101, 110)).missed()).isNull();
        assertThat(count(() -> recorded(1, 109)).missed()).isNull();
    }

    @Test
    void doesNotWaitWithoutRpcOrForAnOlderMember() {
        assertThat(count(() ->
                        Optional.of(new MissedReport("chain", false, null, 0, 0, 0, List.of(), List.of(), null, null))))
                .isEqualTo(new DrillBlocks.Count("chain", false, 100, 110, null));
        assertThat(count(Optional::empty)).isEqualTo(new DrillBlocks.Count("chain", null, 100, 110, null));
        assertThat(seconds).isZero();
    }

    private DrillBlocks.Count count(Supplier<Optional<MissedReport>> report) {
        height = 100;
        DrillBlocks blocks = new DrillBlocks(() -> Map.of("chain", height), chain -> report.get());
        height = 111;
        Poller poller = new Poller(() -> Duration.ofSeconds(seconds).toNanos(), time -> seconds += time.toSeconds());
        return blocks.count(poller, line -> {}).get(0);
    }

    private static Optional<MissedReport> recorded(long from, long to, Miss... rows) {
        return Optional.of(new MissedReport(
                "chain", true, new HeightRange(from, to), 0, 0, 0, List.of(rows), List.of(), null, null));
    }

    private static Miss miss(String kind, long from, long to) {
        return new Miss(kind, from, to, null, "cluster", List.of(), null, null);
    }
}
