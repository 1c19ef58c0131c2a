package io.raftkms.chaos.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.FakeCluster;
import io.raftkms.chaos.faults.Nemesis.Targets;
import io.raftkms.chaos.faults.Network.Conditions;
import io.raftkms.chaos.faults.Network.Route;
import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import io.raftkms.chaos.faults.Turbulence.Cut;
import io.raftkms.chaos.faults.Turbulence.Progress;
import io.raftkms.chaos.faults.Turbulence.Spell;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
@Timeout(30)
class TurbulenceTest {
    private static List<Spell> spells(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return Stream.generate(() -> Spell.draw(random)).limit(100).toList();
    }

    @Test
    void aSeedGivesTheSameSpellsAgainWithEveryKindOfCut() {
        assertThat(spells(1)).isEqualTo(spells(1)).isNotEqualTo(spells(2));
        assertThat(spells(1)).extracting(Spell::cut).contains(Cut.values());
    }

    @Test
    void signingHasStalledFromAWhileAfterASignatureUntilTheNextSignature() {
        AtomicLong signatures = new AtomicLong();
        AtomicLong nanos = new AtomicLong();
        Progress progress = new Progress(signatures::get, nanos::get);
        assertThat(progress.hasStalled()).isFalse();

        nanos.addAndGet(Progress.STALL.toNanos());
        assertThat(progress.hasStalled()).isFalse();
        nanos.incrementAndGet();
        assertThat(progress.hasStalled()).isTrue();

        signatures.incrementAndGet();
        assertThat(progress.hasStalled()).isFalse();
    }

    @Test
    void leavesNoCutAndNoStutterBehind() throws IOException {
        List<PastFault> cuts = new CopyOnWriteArrayList<>();
        for (int seed = 0; seed < 50; seed++) {
            FakeCluster cluster = new FakeCluster();
            List<String> disks = new CopyOnWriteArrayList<>();
            Map<String, Machine> machines = Map.of(
                    "a",
                    new FakeMachine("a", disks),
                    "b",
                    new FakeMachine("b", disks),
                    "c",
                    new FakeMachine("c", disks));
            Network network = new Network(Map::of, new Random(1));

            Turbulence.begin(
                            new Targets(cluster, network, List.of(), new Random(1), machines), seed, () -> 0, cuts::add)
                    .close();

            assertThat(disks).hasSizeGreaterThan(3);
            assertThat(disks.get(0)).contains("stuttering disk");
            assertThat(disks.subList(disks.size() - 3, disks.size()))
                    .doesNotHaveDuplicates()
                    .allMatch(action -> action.contains("steady disk"));
            for (String from : cluster.names()) {
                for (String to : cluster.names()) {
                    Route route = network.route(from, to);
                    assertThat(route.now()).as("seed %d", seed).isEqualTo(Conditions.CLEAR);
                    assertThat(route.opens(() -> {})).as("seed %d", seed).isTrue();
                }
            }
        }
        assertThat(cuts).extracting(PastFault::fault).contains(Fault.CUT, Fault.MUTE);
    }
}
