package io.raftkms.chaos.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.chaos.cluster.FakeCluster;
import io.raftkms.chaos.faults.Nemesis.Targets;
import io.raftkms.chaos.faults.Network.Conditions;
import io.raftkms.chaos.faults.Schedule.Storm;
import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import io.raftkms.chaos.faults.Schedule.Victim;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StormTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Network network = new Network(Map::of, new Random(1));
    private final Targets targets = new Targets(cluster, network, List.of("v"), new Random(1));
    private final AtomicLong now = new AtomicLong();
    private final List<PastFault> told = new ArrayList<>();

    private List<PastFault> run(String script) throws IOException, InterruptedException {
        Storm storm = new Storm(entry -> entry.fault().on(targets, entry.victim()), now::get, told::add);
        storm.run(Schedule.parse(script), this::pass);
        return told;
    }

    private void pass(Duration since) {
        now.set(Math.max(now.get(), since.toNanos()));
    }

    @Test
    void healsEachFaultInItsTimeAlsoWhileAnotherOneLasts() throws IOException, InterruptedException {
        List<PastFault> events = run("1000 5000 freeze holder\n2000 1000 kill leader\n8000 10 stop all");

        assertThat(cluster.actions().subList(0, 4)).containsExactly("freeze b", "kill a", "start a", "thaw b");
        assertThat(cluster.actions().subList(4, 10))
                .containsExactlyInAnyOrder("stop a", "stop b", "stop c", "start a", "start b", "start c");
        assertThat(events).first().isEqualTo(new PastFault(Fault.KILL, "a", nanos(2000), nanos(3000)));
        assertThat(events).hasSize(3);
    }

    @Test
    void leavesOutWhatBefellNobody() throws IOException, InterruptedException {
        List<PastFault> events = run("1 5000 kill all\n2 10 kill leader");

        assertThat(events).extracting(PastFault::fault).containsExactly(Fault.KILL);
        assertThat(cluster.actions())
                .filteredOn(action -> action.startsWith("start"))
                .hasSize(3);
    }

    @Test
    void lastsAsLongAsItIsToAlsoWhenItsVictimWasHardToFind() throws IOException, InterruptedException {
        Storm storm = new Storm(
                entry -> new Nemesis() {
                    @Override
                    public String begin() {
                        pass(Duration.ofMillis(4000));
                        return "a";
                    }

                    @Override
                    public void heal() {
                        // Nothing was done.
                    }
                },
                now::get,
                told::add);

        storm.run(Schedule.parse("1000 500 cut leader\n1600 100 mute leader"), this::pass);

        // The next fault is delayed as well, and does not overlap with this one.
        assertThat(told)
                .containsExactly(
                        new PastFault(Fault.CUT, "a", nanos(1000), nanos(4500)),
                        new PastFault(Fault.MUTE, "a", nanos(4600), nanos(4700)));
    }

    @Test
    void aFaultThatRunsAloneWaitsForEarlierFaultsAndDelaysLaterOnes() throws IOException, InterruptedException {
        Nemesis.FaultKind alone = new Nemesis.FaultKind() {
            @Override
            public String name() {
                return "ALONE";
            }

            @Override
            public Nemesis on(Targets targets, Schedule.Victim victim) {
                return Fault.STOP.on(targets, victim);
            }

            @Override
            public boolean runsAlone() {
                return true;
            }
        };
        String script = "1000 5000 kill leader\n2000 3000 alone leader\n2500 100 kill leader";
        Storm storm = new Storm(entry -> entry.fault().on(targets, entry.victim()), now::get, told::add);

        storm.run(Schedule.parse(script, word -> word.equals("alone") ? alone : Fault.KILL), this::pass);

        assertThat(told)
                .containsExactly(
                        new PastFault(Fault.KILL, "a", nanos(1000), nanos(6000)),
                        new PastFault(alone, "a", nanos(6000), nanos(6000)),
                        new PastFault(Fault.KILL, "a", nanos(6500), nanos(6600)));
    }

    @Test
    void beginsNothingAfterItsEnd() throws IOException, InterruptedException {
        Storm storm = new Storm(
                entry -> entry.fault().on(targets, entry.victim()), now::get, told::add, Duration.ofSeconds(2));

        storm.run(Schedule.parse("1000 5000 freeze holder\n2001 1 kill leader"), this::pass);

        assertThat(cluster.actions()).containsExactly("freeze b", "thaw b");
    }

    @Test
    void canBeInterruptedHalfWayThroughItsLastFaultAndHealsEverythingAfterThat()
            throws IOException, InterruptedException {
        Storm storm = new Storm(entry -> entry.fault().on(targets, entry.victim()), now::get, told::add);

        storm.run(
                Schedule.parse("1 10 freeze holder\n1000 9000 freeze holder\n2000 400 kill leader"),
                this::pass,
                () -> cluster.actions().add("interrupted at " + now.get() / 1_000_000));

        assertThat(cluster.actions())
                .containsExactly(
                        "freeze b", "thaw b", "freeze b", "kill a", "interrupted at 2200", "start a", "thaw b");
        assertThat(told).extracting(PastFault::healedNanos).containsExactly(nanos(11), nanos(2200), nanos(2200));
    }

    @Test
    void neverStrikesTheLeaderForAFollower() throws IOException, InterruptedException {
        run("1 1 kill follower\n3 1 kill follower\n5 1 kill follower\n7 1 kill follower");

        assertThat(cluster.actions()).hasSize(8).doesNotContain("kill a");
    }

    @Test
    void cutsEveryWayToAndFromItsVictimForAsLongAsItLasts() throws IOException, InterruptedException {
        List<String> silent = new ArrayList<>();
        Storm storm = new Storm(entry -> entry.fault().on(targets, entry.victim()), now::get, told::add);

        storm.run(Schedule.parse("1 10 cut leader\n2 5 mute holder"), since -> {
            for (String from : cluster.names()) {
                for (String to : cluster.names()) {
                    if (!from.equals(to) && isSilent(from, to)) {
                        silent.add(since.toMillis() + " " + from + to);
                    }
                }
            }
        });

        // Looked at before each step: after 1 ms the leader is cut off, after 2 ms the member with the link is mute as
        // well.
        assertThat(silent)
                .containsExactly(
                        "2 ab", "2 ac", "2 ba", "2 ca", "7 ab", "7 ac", "7 ba", "7 bc", "7 ca", "11 ab", "11 ac",
                        "11 ba", "11 ca");
        assertThat(isSilent("a", "b")).isFalse();
    }

    @Test
    void aHostThatVanishesIsSilentToValidatorNodesToo() throws IOException, InterruptedException {
        Nemesis gone = Fault.VANISH.on(targets, Victim.LEADER);

        assertThat(gone.begin()).isEqualTo("a");
        assertThat(isSilent("a", "v")).isTrue();
        assertThat(isSilent("v", "a")).isTrue();
        assertThat(isSilent("v", "b")).isFalse();

        gone.heal();
        assertThat(isSilent("a", "v")).isFalse();
    }

    @Test
    void nodesThatHangAreSilentToEveryMember() throws IOException, InterruptedException {
        Nemesis hanging = Fault.NODES_HANG.on(targets, Victim.LEADER);

        assertThat(hanging.begin()).isEqualTo("v");
        assertThat(cluster.names()).allMatch(member -> isSilent("v", member) && isSilent(member, "v"));
        assertThat(isSilent("a", "b")).isFalse();

        hanging.heal();
        hanging.heal();
        assertThat(cluster.names()).noneMatch(member -> isSilent("v", member) || isSilent(member, "v"));
    }

    private boolean isSilent(String from, String to) {
        return network.route(from, to).now().equals(Conditions.SILENT);
    }

    @Test
    void healsWhatHasBegunWhenAFaultFails() {
        Storm storm = new Storm(
                entry -> entry.fault() == Fault.STOP
                        ? new Unwilling()
                        : entry.fault().on(targets, entry.victim()),
                now::get,
                told::add);

        assertThatThrownBy(() -> storm.run(Schedule.parse("1 9000 kill leader\n2 1 stop leader"), since -> {}))
                .isInstanceOf(IOException.class);

        assertThat(cluster.actions()).containsExactly("kill a", "unwilling healed", "start a");
    }

    @Test
    void tellsWhatFailedFirstWhenHealingFailsToo() {
        Storm storm = new Storm(
                entry -> entry.fault() == Fault.STOP
                        ? new Incurable()
                        : entry.fault().on(targets, entry.victim()),
                now::get,
                told::add);

        assertThatThrownBy(() -> storm.run(Schedule.parse("1 9000 kill leader\n2 1 stop leader"), since -> {}))
                .isInstanceOf(IOException.class)
                .hasMessage("no")
                .hasSuppressedException(new IllegalStateException("never"));

        assertThat(cluster.actions()).containsExactly("kill a", "start a");
    }

    private final class Unwilling implements Nemesis {
        @Override
        public String begin() throws IOException {
            throw new IOException("no");
        }

        @Override
        public void heal() {
            cluster.actions().add("unwilling healed");
        }
    }

    private static final class Incurable implements Nemesis {
        @Override
        public String begin() throws IOException {
            throw new IOException("no");
        }

        @Override
        public void heal() {
            throw new IllegalStateException("never");
        }
    }

    private static long nanos(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }
}
