package io.raftkms.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.simulation.Simulation.History;
import io.raftkms.testing.Effort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs fixed seeds. With {@code -Draftkms.simulation.seconds=N} it runs new seeds for that time, and with
 * {@code -Draftkms.simulation.seed=N} it begins at that seed.
 */
class MarkSimulationTest {
    private static final int FIXED_SEEDS = Effort.count(3, 100);

    private Fixtures fixtures;

    @BeforeEach
    void createFixtures(@TempDir Path directory) throws IOException {
        fixtures = new Fixtures(directory);
    }

    @AfterEach
    void closeFixtures() {
        fixtures.close();
    }

    /** In these histories, a takeover is interrupted after it has unsealed a key that was paused, or lowered. */
    @ParameterizedTest
    @ValueSource(longs = {1799408693181L, 1799408693214L})
    void interruptedTakeoverOfASealedKeyEndsLikeAnUninterruptedOne(long seed) throws IOException {
        assertThat(Simulation.run(fixtures, History.of(seed)).broken()).isEmpty();
    }

    @Test
    void historiesKeepEveryPromise() throws IOException {
        Duration duration = Duration.ofSeconds(Long.getLong("raftkms.simulation.seconds", 0));
        long first = Long.getLong("raftkms.simulation.seed", duration.isZero() ? 0 : System.currentTimeMillis());
        long deadline = System.nanoTime() + duration.toNanos();
        Map<Action, Integer> done = new EnumMap<>(Action.class);
        Map<String, Integer> layouts = new TreeMap<>();
        Map<Event, Integer> events = new EnumMap<>(Event.class);
        Map<Risk, Integer> risks = new EnumMap<>(Risk.class);

        Map<String, Long> firstFailures = new LinkedHashMap<>();
        long seed = first;
        for (; seed < first + FIXED_SEEDS || System.nanoTime() - deadline < 0; seed++) {
            History history = History.of(seed);
            Simulation.Result result = Simulation.run(fixtures, history);
            layouts.merge(history.layout().toString(), 1, Integer::sum);
            if (result.broken().isPresent()) {
                firstFailures.putIfAbsent(result.broken().get(), seed);
            }
            result.done().forEach(action -> done.merge(action, 1, Integer::sum));
            result.events().forEach(event -> events.merge(event, 1, Integer::sum));
            result.risks().forEach(risk -> risks.merge(risk, 1, Integer::sum));
        }
        System.out.println((seed - first) + " histories from seed " + first + "\nwith a layout: " + layouts
                + "\nwith a success: " + done + "\nwith an event: " + events + "\nwith a residual risk: " + risks);
        List<String> reports = new ArrayList<>();
        for (long failed : firstFailures.values()) {
            Simulation.Result shortest = Simulation.shortest(fixtures, History.of(failed));
            reports.add(
                    "\nBroken promise: " + shortest.broken().orElseThrow() + "\n" + String.join("\n", shortest.log())
                            + "\nRepeat: mvn -pl chaos-tests -am test -Dtest=MarkSimulationTest -Dsurefire.failIfNoSpecifiedTests=false -Draftkms.simulation.seed="
                            + failed);
        }
        assertThat(reports).isEmpty();
        if (Effort.isFull() || !duration.isZero()) {
            assertThat(done).containsOnlyKeys(Action.values());
            assertThat(events).containsOnlyKeys(Event.values());
        }
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                1798507980381L, // a removal after a restore
                1798507981342L, // a recovery after a lowering to height 0
                1798507979711L, // a pause before a recovery has sealed a key
                1798507979219L, // a refusal from before a lowering
                1798507983516L, // a second signer, and then a reset
                1798507984673L, // a file from before a reset, for a chain that waits
                1798507984809L, // the same, after a recovery
                1798507985313L, // a second signer with a file from before a reset
                1798513524846L, // a removal after the restore of an unconfirmed takeover
                1798513525871L, // a removal after the restore of a sealed key
                1798513529107L, // a key leaves and returns between two reads of the chain
                1798545315263L, // a resumption after a stale import, while the chain waits
            })
    @Tag("slow")
    void rareHistoryKeepsEveryPromise(long seed) throws IOException {
        assertThat(Simulation.run(fixtures, History.plain(seed)).broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {309, 707, 1309})
    @Tag("slow")
    void historyWithALostStateFileKeepsEveryPromise(long seed) throws IOException {
        History history = History.of(seed);

        assertThat(history.moves().get(0).action()).isEqualTo(Action.LOSE_STATE_FILE);
        assertThat(Simulation.run(fixtures, history).broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                1798906837525L,
                1798924392024L,
                1798947193553L,
                1798947193630L,
                1798949160476L,
                1798949608425L,
                1798954122991L, // a repeated import of the export at height 0
                1798969872195L, // the nodes restart in the tick in which RPC confirms the mark
                1799409885422L, // the status is read between the first vote after a silence and its commit
            })
    @Tag("slow")
    void historyThatOnceFailedKeepsEveryPromise(long seed) throws IOException {
        Simulation.Result result = Simulation.run(fixtures, History.of(seed));

        assertThat(result.broken()).as("%s", result).isEmpty();
    }

    @Test
    @Tag("slow")
    void seedDecidesTheWholeHistory() throws IOException {
        Simulation.Result first = Simulation.run(fixtures, History.of(1));

        assertThat(Simulation.run(fixtures, History.of(2))).isNotEqualTo(first);
        assertThat(Simulation.run(fixtures, History.of(1))).isEqualTo(first);
    }
}
