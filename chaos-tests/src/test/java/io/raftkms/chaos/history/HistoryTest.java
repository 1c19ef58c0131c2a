package io.raftkms.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryTest {
    private static final Path ROOT = Path.of("..");
    private static final List<History> SAMPLE =
            LongStream.range(0, 200).mapToObj(History::of).toList();

    /** Commands that change nothing in a cluster. A group stands for all of its commands. */
    private static final Pattern CHANGES_NOTHING = Pattern.compile(
            "(softsign|yubihsm|ledger|audit|notify|log|config|bench|drill|demo|conformance|doctor|top|version|init|start)\\b.*"
                    + "|.* (show|list|status|inspect|verify|run)");

    @Test
    void aSeedFixesAHistoryThatSurvivesItsText() {
        for (int seed = 0; seed < SAMPLE.size(); seed++) {
            assertThat(History.parse(History.of(seed).toString())).isEqualTo(SAMPLE.get(seed));
        }
        assertThat(SAMPLE).doesNotHaveDuplicates();
    }

    @Test
    void seedsReachEveryLayoutOperationAndFault() {
        List<Step> steps =
                SAMPLE.stream().flatMap(history -> history.steps().stream()).toList();
        List<Step> commands =
                steps.stream().filter(step -> step.operation().commands() > 0).toList();

        assertThat(SAMPLE.stream().flatMap(history -> history.layout().stream()))
                .containsAll(
                        EnumSet.complementOf(EnumSet.of(Trait.FORTY_CHAINS, Trait.OLD_BUNDLE, Trait.AUDIT_BLOCKED)));
        assertThat(steps).extracting(Step::operation).contains(Operation.values());
        assertThat(steps).extracting(Step::mishap).contains(Mishap.values());
        assertThat(100
                        * commands.stream()
                                .filter(step -> step.mishap().isInCluster())
                                .count()
                        / commands.size())
                .isBetween(45L, 55L);
    }

    @Test
    void readsCommentsAndWindowsLineEndings() {
        assertThat(History.parse("# why\r\nlayout relay\r\n\r\n pause a pick=4 fault=partition # done\r\n"))
                .isEqualTo(new History(
                        Set.of(Trait.RELAY), List.of(new Step(Operation.PAUSE, "a", Mishap.PARTITION, 4)), List.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause", "pause quiet", "recover a", "pause a fault=flood", "layout huge", "dance"})
    void namesAWrongLine(String line) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> History.parse(line))
                .withMessageContaining(line);
    }

    @Test
    void onlyKnownFailuresAreExpectedToFail() throws IOException {
        assertThat(Histories.read(ROOT.resolve(Histories.REPLAYS)))
                .isNotEmpty()
                .allSatisfy((name, history) -> assertThat(!history.fails().isEmpty())
                        .isEqualTo(Files.exists(ROOT.resolve(Histories.REPLAYS)
                                .resolve("known-failures")
                                .resolve(name))));
    }

    @Test
    void everyCommandThatChangesAClusterIsInAProcedure() throws IOException {
        StringBuilder procedures = new StringBuilder();
        try (Stream<Path> sources = Files.list(Path.of("src/test/java/io/raftkms/chaos/history"))) {
            for (Path source :
                    sources.filter(file -> !file.endsWith("HistoryTest.java")).toList()) {
                procedures.append(Files.readString(source));
            }
        }
        List<String> commands = Pattern.compile("(?m)^\\| `([^`]+)` \\|")
                .matcher(Files.readString(ROOT.resolve("docs/reference/commands.md")))
                .results()
                .map(row -> row.group(1))
                .filter(CHANGES_NOTHING.asMatchPredicate().negate())
                .toList();

        assertThat(commands)
                .contains("chain take-over")
                .filteredOn(command -> procedures.indexOf("\"" + command) < 0)
                .isEmpty();
    }
}
