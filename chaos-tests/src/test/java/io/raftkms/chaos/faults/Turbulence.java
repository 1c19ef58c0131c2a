package io.raftkms.chaos.faults;

import io.raftkms.chaos.faults.Nemesis.Targets;
import io.raftkms.chaos.faults.Network.Conditions;
import io.raftkms.chaos.faults.Network.Route;
import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Continuous faults beneath those of a schedule. One thread delays single fsyncs, and another thread cuts and resets
 * connections between members. Neither knows of the other, so elections, resent entries and truncations meet slow fsyncs
 * in every order.
 *
 * <p>If nothing is signed for a while, both threads pause until the next signature. On a busy machine, elections would
 * otherwise fail until the storm is over, and the judge would have no signatures to check.
 *
 * <p>The seed gives the same sequence of conditions again. The leader, and the fsyncs and connections that are hit, depend
 * on timing.
 */
@NullMarked
public final class Turbulence implements AutoCloseable {
    /** The chance that an fsync is delayed, and the range of its delay. */
    record Stutter(int percent, int leastMillis, int mostMillis) {
        void applyTo(Machine machine) throws IOException {
            machine.stutter(percent, Duration.ofMillis(leastMillis), Duration.ofMillis(mostMillis));
        }
    }

    /** Its chance is above zero, because zero would also end the delays that have begun. */
    private static final Stutter NEARLY_STEADY = new Stutter(1, 1, 50);

    private static final List<Stutter> STUTTERS = List.of(
            NEARLY_STEADY,
            NEARLY_STEADY,
            NEARLY_STEADY,
            new Stutter(50, 1, 40),
            new Stutter(15, 200, 2_500),
            new Stutter(100, 100, 600),
            new Stutter(50, 300, 4_000));

    /** What happens between one member and the others. */
    enum Cut {
        NONE,
        /** Nothing arrives in either direction until the cut ends. */
        SILENT,
        /** The member receives requests, but its entries and replies arrive only when the cut ends. */
        MUTE,
        /** Connections are reset at once, and what was under way is lost. */
        REFUSED,
        /** The same towards only one other member. */
        ONE_LINK
    }

    private static final List<Cut> CUTS =
            List.of(Cut.NONE, Cut.NONE, Cut.NONE, Cut.SILENT, Cut.MUTE, Cut.REFUSED, Cut.REFUSED, Cut.ONE_LINK);

    /**
     * The network for a while.
     *
     * @param member chooses the member that is cut off, unless that is the leader
     * @param other chooses the other end of {@link Cut#ONE_LINK}
     */
    record Spell(Cut cut, boolean ofLeader, int member, int other, List<Step> steps) {
        /** @param resets whether about half of all connections between members are reset at the end of this step */
        record Step(int millis, boolean resets) {}

        static Spell draw(SplittableRandom random) {
            List<Step> steps = new ArrayList<>();
            for (int left = random.nextInt(2, 5); left > 0; left--) {
                steps.add(new Step(random.nextInt(300, 1_200), random.nextInt(3) == 0));
            }
            return new Spell(
                    CUTS.get(random.nextInt(CUTS.size())),
                    random.nextInt(3) > 0,
                    random.nextInt(Integer.MAX_VALUE),
                    random.nextInt(Integer.MAX_VALUE),
                    steps);
        }
    }

    /** Tells whether signing has stalled. Thread-safe. */
    static final class Progress {
        /** Longer than the longest delay of an fsync, and than any cut. */
        static final Duration STALL = Duration.ofSeconds(5);

        private final LongSupplier signatures;
        private final LongSupplier clockNanos;
        private long signed = -1;
        private long sinceNanos;

        Progress(LongSupplier signatures, LongSupplier clockNanos) {
            this.signatures = signatures;
            this.clockNanos = clockNanos;
        }

        synchronized boolean hasStalled() {
            long now = clockNanos.getAsLong();
            long count = signatures.getAsLong();
            if (count != signed) {
                signed = count;
                sinceNanos = now;
            }
            return now - sinceNanos > STALL.toNanos();
        }
    }

    private static final int PAUSE_MILLIS = 500;

    @FunctionalInterface
    private interface Round {
        void play() throws IOException, InterruptedException;
    }

    private final Targets targets;
    private final Consumer<PastFault> told;
    private final Progress progress;
    private final SplittableRandom disks;
    private final SplittableRandom spells;
    private final SplittableRandom connections;
    private final CountDownLatch over = new CountDownLatch(1);
    private final List<FutureTask<Boolean>> threads = new ArrayList<>();

    /**
     * Does nothing before {@link #begin}.
     *
     * @param targets with a machine for each member
     * @param signatures the number of signatures that nodes have received so far
     * @param told receives each cut when it has ended, from another thread
     */
    public Turbulence(Targets targets, long seed, LongSupplier signatures, Consumer<PastFault> told) {
        progress = new Progress(signatures, System::nanoTime);
        this.targets = targets;
        this.told = told;
        SplittableRandom random = new SplittableRandom(seed);
        disks = random.split();
        spells = random.split();
        connections = random.split();
    }

    public static Turbulence begin(Targets targets, long seed, LongSupplier signatures, Consumer<PastFault> told) {
        Turbulence turbulence = new Turbulence(targets, seed, signatures, told);
        turbulence.begin();
        return turbulence;
    }

    public void begin() {
        repeat("turbulent-disks", this::changeOneDisk, this::steadyAllDisks);
        repeat("turbulent-network", () -> play(Spell.draw(spells)), () -> {});
    }

    private void repeat(String name, Round round, Round pause) {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            do {
                if (progress.hasStalled()) {
                    pause.play();
                    lasts(PAUSE_MILLIS);
                } else {
                    round.play();
                }
            } while (over.getCount() > 0);
            return true;
        });
        threads.add(task);
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Each disk changes every 2.5 s on average, however many members there are. */
    private void changeOneDisk() throws IOException, InterruptedException {
        List<String> members = targets.cluster().names();
        String member = members.get(disks.nextInt(Integer.MAX_VALUE) % members.size());
        Stutter stutter = STUTTERS.get(disks.nextInt(STUTTERS.size()));
        // A new member has no machine until just before its first start.
        Machine machine = targets.machines().get(member);
        if (machine != null) {
            stutter.applyTo(machine);
        }
        lasts(disks.nextInt(1_000, 4_000) / members.size());
    }

    private void steadyAllDisks() throws IOException {
        for (Machine machine : targets.machines().values()) {
            NEARLY_STEADY.applyTo(machine);
        }
    }

    private void play(Spell spell) throws InterruptedException {
        List<String> others = new ArrayList<>(targets.cluster().names());
        String member = victim(spell, others);
        others.remove(member);
        long begin = nowNanos();
        List<Runnable> healing = new ArrayList<>();
        try {
            for (String other : spell.cut() == Cut.ONE_LINK ? List.of(pick(others, spell.other())) : others) {
                Network network = targets.network();
                healing.addAll(cut(spell.cut(), network.route(member, other), network.route(other, member)));
            }
            for (Spell.Step step : spell.steps()) {
                if (lasts(step.millis()) && step.resets()) {
                    resetSomeConnections();
                }
            }
        } finally {
            healing.forEach(Runnable::run);
        }
        if (spell.cut() != Cut.NONE) {
            told.accept(new PastFault(spell.cut() == Cut.MUTE ? Fault.MUTE : Fault.CUT, member, begin, nowNanos()));
        }
    }

    private String victim(Spell spell, List<String> members) throws InterruptedException {
        if (spell.ofLeader() && spell.cut() != Cut.NONE) {
            for (String member : members) {
                if (targets.cluster().saysLeader(member)) {
                    return member;
                }
            }
        }
        return pick(members, spell.member());
    }

    private static String pick(List<String> members, int drawn) {
        return members.get(drawn % members.size());
    }

    /** Returns the actions that heal the cut. */
    private static List<Runnable> cut(Cut cut, Route out, Route in) {
        return switch (cut) {
            case NONE -> List.of();
            case SILENT -> List.of(silence(out), silence(in));
            case MUTE -> List.of(silence(out));
            case REFUSED, ONE_LINK -> List.of(refuse(out), refuse(in));
        };
    }

    private static Runnable silence(Route route) {
        route.impose(Conditions.SILENT);
        return () -> route.heal(Conditions.SILENT);
    }

    private static Runnable refuse(Route route) {
        route.refuse();
        return route::accept;
    }

    /** Entries and heartbeats have separate connections, so entries can be resent while the leader stays in office. */
    private void resetSomeConnections() {
        List<String> members = targets.cluster().names();
        for (String from : members) {
            for (String to : members) {
                targets.network().route(from, to).reset(connections::nextBoolean);
            }
        }
    }

    /** Lets the time pass. Returns false as soon as the turbulence is over. */
    private boolean lasts(int millis) throws InterruptedException {
        return !over.await(millis, TimeUnit.MILLISECONDS);
    }

    private static long nowNanos() {
        return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
    }

    /**
     * Ends the turbulence. Afterwards no connection is cut and no fsync is delayed by it. A second call does nothing.
     *
     * @throws IOException if one of the threads has failed, because the run then had fewer faults than it claims
     */
    @Override
    public void close() throws IOException {
        over.countDown();
        List<FutureTask<Boolean>> running = List.copyOf(threads);
        threads.clear();
        try {
            for (FutureTask<Boolean> thread : running) {
                thread.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException("the turbulence has failed", failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted before the turbulence had ended", interrupted);
        }
        if (!running.isEmpty()) {
            for (Machine machine : targets.machines().values()) {
                machine.stutter(0, Duration.ZERO, Duration.ZERO);
            }
        }
    }
}
