package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.faults.Machine;
import io.raftkms.chaos.faults.Machine.Call;
import io.raftkms.chaos.faults.Machine.Moment;
import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.faults.Schedule.Victim;
import io.raftkms.chaos.run.MemberChanges.Planned;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Plays each {@link Episode} of a storm. When an episode returns, all members are started and no call is held. */
@NullMarked
final class Episodes {
    private static final String MEMBERS = "*members.json";

    /**
     * Shell patterns for the files that a member fsyncs again and again besides its log, and for their temporary files.
     * The last pattern matches the files in {@code given-shares}.
     */
    private static final List<String> PERIODIC =
            List.of("*peers.json", "*run.json", "watermark", MEMBERS, "guesses", "[0-9a-f]".repeat(16) + "*");

    /** Most periodic fsyncs come once a second. */
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /** Until a member's page answers. A build without a class archive needs half a minute on a slow machine. */
    private static final Duration START = Duration.ofSeconds(90);

    /** A held fsync may keep a started member from becoming ready. The rolling restart then goes on without waiting. */
    private static final Duration READY = Duration.ofSeconds(10);

    /** A held fsync may also keep a change from completing. It is released after this time. */
    private static final Duration CHANGE = Duration.ofSeconds(45);

    private static final int POLL_MILLIS = 100;

    private final Run run;
    private final ProcessCluster cluster;
    private final Random random;
    private final Liveness liveness;
    private final MemberChanges changes;
    private final PrintStream out;

    Episodes(Run run, Liveness liveness, MemberChanges changes, PrintStream out) {
        this.run = run;
        this.cluster = run.members();
        this.random = run.targets().random();
        this.liveness = liveness;
        this.changes = changes;
        this.out = out;
    }

    /** The whole episode happens in {@link Nemesis#begin}, which delays the rest of the schedule. */
    Nemesis nemesis(Episode episode, Schedule.Entry entry) {
        return new Nemesis() {
            @Override
            public String begin() throws IOException, InterruptedException {
                liveness.requireSignature("before " + episode);
                return switch (episode) {
                    case HELD_FSYNC -> heldFsync(entry.victim());
                    case HUNG_LOGS -> hungLogs(entry.lasting());
                    case POWER_AT_CHANGE -> changes.hasBegun() ? powerAtChange() : "";
                };
            }

            @Override
            public void heal() {
                // The episode has healed its own faults.
            }
        };
    }

    private String heldFsync(Victim victim) throws IOException, InterruptedException {
        Optional<String> held = holdSomeFsync(victim);
        if (held.isEmpty()) {
            return "";
        }
        String stalled = held.get();
        try {
            List<Member> others = new ArrayList<>(cluster.members());
            others.removeIf(member -> member.name().equals(stalled) || !member.isAlive());
            Collections.shuffle(others, random);
            for (Member other : others) {
                restart(other);
            }
        } finally {
            machine(stalled).letGo();
        }
        // What has queued up behind the fsync takes effect before the next fault can hide it.
        TimeUnit.MILLISECONDS.sleep(PERIOD.toMillis());
        liveness.requireSignature("after the held fsync");
        return stalled;
    }

    /**
     * Tries the files in random order, because a member fsyncs some of them only with certain features. Only the leader
     * fsyncs {@code peers.json} regularly, so the leader is tried after the victim.
     *
     * @return the member whose fsync is held
     */
    private Optional<String> holdSomeFsync(Victim victim) throws IOException, InterruptedException {
        List<String> members = Stream.concat(
                        victim.choose(cluster, random).stream().limit(1),
                        Victim.LEADER.choose(cluster, random).stream())
                .distinct()
                .toList();
        List<String> files = new ArrayList<>(PERIODIC);
        Collections.shuffle(files, random);
        for (String file : files) {
            for (String member : members) {
                machine(member).holdAt(new Moment(Call.FSYNC, file));
                if (machine(member).awaitHeld(PERIOD)) {
                    out.println("holding the fsync of " + file + " on " + member);
                    return Optional.of(member);
                }
                machine(member).letGo();
            }
        }
        return Optional.empty();
    }

    /** Restarts a member as an operator does, who waits until it is ready and then a little longer. */
    private void restart(Member member) throws IOException, InterruptedException {
        cluster.stop(member.name());
        cluster.start(member.name());
        long end = System.nanoTime() + START.toNanos();
        while (member.isAlive() && !member.answers() && System.nanoTime() < end) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        end = System.nanoTime() + READY.toNanos();
        while (member.isAlive() && !member.saysReady() && System.nanoTime() < end) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        TimeUnit.MILLISECONDS.sleep(PERIOD.toMillis());
    }

    /**
     * A hung fsync leaves its own entry in the page cache, and later entries only in the member's memory. One node has
     * only one entry under way, so a held write stands for the second case.
     */
    private String hungLogs(Duration lasting) throws IOException, InterruptedException {
        changes.pause();
        Moment moment = new Moment(random.nextBoolean() ? Call.FSYNC : Call.WRITE, Moment.APPENDED.names());
        boolean powerFails = random.nextBoolean();
        List<String> members = cluster.names();
        try {
            for (String member : members) {
                machine(member).holdAt(moment);
            }
            TimeUnit.MILLISECONDS.sleep(lasting.toMillis());
            cluster.kill();
        } finally {
            for (String member : members) {
                machine(member).letGo();
            }
        }
        out.println("killed all members during a " + moment.call() + " of the log; power loss: " + powerFails);
        if (powerFails) {
            losePower();
        }
        liveness.returnMajorityFirst(List.of());
        changes.resume();
        return String.join(" ", members);
    }

    /** One member that stays has a held fsync during the change, and is among the first to return. */
    private String powerAtChange() throws IOException, InterruptedException {
        changes.pause();
        Planned change = changes.draw();
        List<String> staying = new ArrayList<>(cluster.names());
        staying.remove(change.leaving());
        String stalled = staying.get(random.nextInt(staying.size()));
        String file = random.nextBoolean() ? MEMBERS : PERIODIC.get(random.nextInt(PERIODIC.size()));
        Machine machine = machine(stalled);
        out.println("holding any fsync of " + file + " on " + stalled + " during " + change.change());
        try {
            machine.holdAt(new Moment(Call.FSYNC, file));
            changes.carryOutNow(change, CHANGE, machine::letGo);
            cluster.kill();
            cluster.killRetired();
        } finally {
            machine.letGo();
        }
        losePower();
        liveness.returnMajorityFirst(List.of(stalled));
        changes.resume();
        return String.join(" ", cluster.names());
    }

    private void losePower() throws IOException {
        for (String member : cluster.names()) {
            machine(member).losePower(random);
        }
    }

    private Machine machine(String member) {
        return Objects.requireNonNull(run.targets().machines().get(member), member);
    }
}
