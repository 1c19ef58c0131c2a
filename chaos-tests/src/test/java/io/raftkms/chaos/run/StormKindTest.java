package io.raftkms.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkms.chaos.cluster.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StormKindTest {
    private static StormRun storm(String options) throws IOException {
        return StormRun.of(Program.of(Path.of("")), Path.of("unused"), System.out, options.split(" "));
    }

    @Test
    void neighbouringSeedsGiveEveryKindAndAlwaysTurbulence() {
        assertThat(LongStream.range(0, 200).mapToObj(StormKind::drawn).distinct())
                .hasSize(12)
                .allMatch(StormKind::turbulence);
    }

    @Test
    void anOptionChangesOnlyItsOwnPartOfTheKind() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            StormKind drawn = StormKind.drawn(seed);

            assertThat(storm("--members 5 --turbulence no --seed " + seed).kind())
                    .isEqualTo(new StormKind(5, drawn.smallLogs(), drawn.changes(), false));
        }
    }

    @Test
    void theCommandThatRepeatsAStormNamesItsWholeKind() throws IOException {
        StormRun first = storm("--small-logs yes");
        String again = first.plan().again();

        StormRun second = storm(again.substring(again.indexOf("--")));

        assertThat(again).contains("--members", "--small-logs yes", "--changes", "--turbulence yes");
        assertThat(second.kind()).isEqualTo(first.kind());
        assertThat(second.plan()).isEqualTo(first.plan());
    }

    @Test
    void fourMembersHaveThreeOfFourShares() throws IOException {
        StormKind kind = storm("--members 4").kind();

        assertThat(kind.threshold()).isEqualTo(3);
        assertThat(kind.sharing()).containsExactly("--threshold", "3", "--allow-even");
    }

    @Test
    void refusesValuesThatItDoesNotKnow() {
        assertThatIllegalArgumentException().isThrownBy(() -> storm("--members 6"));
        assertThatIllegalArgumentException().isThrownBy(() -> storm("--changes true"));
    }
}
