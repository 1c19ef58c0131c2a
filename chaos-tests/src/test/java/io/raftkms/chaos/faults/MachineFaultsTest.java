package io.raftkms.chaos.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.chaos.cluster.FakeCluster;
import io.raftkms.chaos.faults.Fault.BadDisk;
import io.raftkms.chaos.faults.Machine.DiskError;
import io.raftkms.chaos.faults.Nemesis.Targets;
import io.raftkms.chaos.faults.Schedule.Victim;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the order in which faults act on members and their machines. Member a leads. */
class MachineFaultsTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Network network = new Network(Map::of, new Random(1));

    private Nemesis fault(Fault fault, Victim victim, long seed) {
        Map<String, Machine> machines = new HashMap<>();
        cluster.names().forEach(name -> machines.put(name, new FakeMachine(name, cluster.actions())));
        return fault.on(new Targets(cluster, network, List.of(), new Random(seed), machines), victim);
    }

    @ParameterizedTest
    @CsvSource({
        "KILL_APPENDED, hold fsync, kill, start",
        "KILL_COMMITTED, hold write, kill, start",
        "FREEZE_COMMITTED, hold write, freeze, thaw"
    })
    void strikesWhereTheCallIsHeldAndLetsGoAfterwards(Fault fault, String held, String action, String healed)
            throws Exception {
        Nemesis nemesis = fault(fault, Victim.LEADER, 1);

        assertThat(nemesis.begin()).isEqualTo("a");
        nemesis.heal();

        assertThat(cluster.actions()).containsExactly(held + " a", "held a", action + " a", "let go a", healed + " a");
    }

    @Test
    void allLosePowerAtOneMomentAndBeforeAnyStarts() throws Exception {
        var moments = new TreeSet<String>();
        for (int seed = 0; seed < 30; seed++) {
            cluster.actions().clear();
            Nemesis nemesis = fault(Fault.POWER, Victim.ALL, seed);
            nemesis.begin();
            nemesis.heal();
            List<String> actions = cluster.actions().stream()
                    .map(action -> action.replaceAll(" [abc]$", ""))
                    .filter(action -> !action.equals("held") && !action.equals("let go"))
                    .toList();
            moments.add(actions.get(0));
            assertThat(actions.subList(actions.size() - 9, actions.size()))
                    .as("seed " + seed)
                    .containsExactly(
                            "kill", "kill", "kill", "no power", "no power", "no power", "start", "start", "start");
        }

        assertThat(moments).containsExactly("hold fsync", "hold synced", "hold write", "kill");
    }

    @Test
    void aDiskFailsWritesOrFsyncsAndIsGoodAgain() throws Exception {
        var calls = new TreeSet<String>();
        for (int seed = 0; seed < 20; seed++) {
            cluster.actions().clear();
            Nemesis nemesis = fault(Fault.EIO, Victim.LEADER, seed);
            nemesis.begin();
            nemesis.heal();
            calls.add(cluster.actions().get(0));
            assertThat(cluster.actions()).hasSize(2).last().isEqualTo("good disk a");
        }

        assertThat(calls).containsExactly("EIO of fsync a", "EIO of write a");
    }

    @Test
    void aMemberThatLivesOnAfterAFailedFsyncIsAFault() throws Exception {
        FakeMachine machine = new FakeMachine("a", cluster.actions());
        Targets targets = new Targets(cluster, network, List.of(), new Random(1), Map.of("a", machine));
        Nemesis nemesis = new BadDisk(targets, Victim.LEADER, DiskError.EIO, Duration.ZERO);
        nemesis.begin();
        machine.failsOn("peers.json", "audit-1.jsonl");

        assertThatThrownBy(nemesis::heal).hasMessageContaining("a lives on").hasMessageContaining("peers.json");
    }

    @Test
    void aMemberLivesOnWithoutItsAudit() throws Exception {
        FakeMachine machine = new FakeMachine("a", cluster.actions());
        Targets targets = new Targets(cluster, network, List.of(), new Random(1), Map.of("a", machine));
        Nemesis nemesis = new BadDisk(targets, Victim.LEADER, DiskError.EIO, Duration.ZERO);
        nemesis.begin();
        machine.failsOn("audit-1.jsonl");

        nemesis.heal();

        assertThat(cluster.actions()).endsWith("good disk a");
    }

    /** That is possible because the disk may be good again by then. */
    @Test
    void aMemberLivesOnIfVoteAndGroupWereWrittenAfterAll() throws Exception {
        FakeMachine machine = new FakeMachine("a", cluster.actions());
        Targets targets = new Targets(cluster, network, List.of(), new Random(1), Map.of("a", machine));
        Nemesis nemesis = new BadDisk(targets, Victim.LEADER, DiskError.EIO, Duration.ZERO);
        nemesis.begin();
        machine.failsOn("raft-meta.tmp", "raft-meta.conf.tmp");

        nemesis.heal();

        machine.failsOn("raft-meta.conf.tmp", ".new-raft-meta.conf");
        assertThatThrownBy(nemesis::heal).hasMessageContaining("a lives on");
    }

    /** A member tries whether there is space, and gives up leadership if there is none. Any other failure ends it. */
    @Test
    void aMemberMayLiveOnThatFoundNoRoomForAWrite() throws Exception {
        var livesOn = new TreeSet<String>();
        for (int seed = 0; seed < 20; seed++) {
            cluster.actions().clear();
            FakeMachine machine = new FakeMachine("a", cluster.actions());
            machine.failsOn(".probe-0");
            Targets targets = new Targets(cluster, network, List.of(), new Random(seed), Map.of("a", machine));
            for (DiskError error : List.of(DiskError.ENOSPC, DiskError.EIO)) {
                Nemesis nemesis = new BadDisk(targets, Victim.LEADER, error, Duration.ZERO);
                nemesis.begin();
                String action = cluster.actions().get(cluster.actions().size() - 1);
                try {
                    nemesis.heal();
                    livesOn.add(action);
                } catch (IllegalStateException mustEnd) {
                    assertThat(mustEnd).hasMessageContaining("a lives on");
                }
            }
        }

        assertThat(livesOn).containsExactly("ENOSPC of fsync a", "ENOSPC of write a");
    }

    @Test
    void aMemberThatABadDiskEndedIsStartedOnAGoodOne() throws Exception {
        Nemesis nemesis = fault(Fault.ENOSPC, Victim.LEADER, 1);
        nemesis.begin();
        cluster.kill("a");

        nemesis.heal();

        assertThat(cluster.actions()).endsWith("good disk a", "start a");
    }

    @Test
    void clocksJumpBothWaysAndComeBack() throws Exception {
        var jumps = new TreeSet<String>();
        for (int seed = 0; seed < 20; seed++) {
            cluster.actions().clear();
            Nemesis nemesis = fault(Fault.JUMP, Victim.LEADER, seed);
            nemesis.begin();
            nemesis.heal();
            jumps.add(cluster.actions().get(0));
            assertThat(cluster.actions()).last().isEqualTo("right clock a");
        }

        assertThat(jumps).containsExactly("clock ahead a", "clock back a");
    }

    @Test
    void saysWhenItsMachinesAreInNobodysHand() {
        for (Fault fault : Fault.ofMachines()) {
            Nemesis nemesis = fault.on(new Targets(cluster, network, List.of("v"), new Random(1)), Victim.LEADER);

            assertThatThrownBy(nemesis::begin)
                    .as("%s", fault)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("the disk and the clock of a");
        }
    }
}
