package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Printed;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Program.Outcome;
import io.raftkms.chaos.faults.Network;
import io.raftkms.chaos.faults.Network.Conditions;
import io.raftkms.chaos.run.FinalExits.Excuse;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/**
 * An operator who adds, replaces and removes members during a storm, with the commands of the manual. The operator knows
 * nothing of the faults, which also hit a new member, and repeats each command until it succeeds. The last change must
 * succeed after the faults are healed.
 */
@NullMarked
final class MemberChanges implements AutoCloseable {
    enum Change {
        ADD,
        REPLACE,
        REMOVE;

        /** The changes that leave three to five members, and more members than the key's threshold. */
        static List<Change> possibleWith(int members, int threshold) {
            if (members >= 5) {
                return List.of(REMOVE);
            }
            return members > Math.max(3, threshold + 1) ? List.of(ADD, REPLACE, REMOVE) : List.of(ADD, REPLACE);
        }
    }

    /** @param leaving the name of the member that is replaced or removed; empty for an addition */
    record Planned(Change change, String leaving) {}

    /** Ends a fault. */
    @FunctionalInterface
    interface Relief {
        void give() throws IOException;
    }

    /** An unexpected error, wrong arguments and a lack of memory. No fault of a storm excuses them. */
    private static final Set<Integer> NEVER_EXPECTED = Set.of(1, 2, 3);
    /** Longer than the limits of the commands themselves, which wait for a leader and for the group. */
    private static final Duration COMMAND = Duration.ofMinutes(5);

    private static final int RETRY_MILLIS = 500;
    private static final Duration POLL = Duration.ofSeconds(1);

    /** @param fingerprint the host fingerprint that {@code join} has printed */
    private record Newcomer(Member member, Place place, String fingerprint) {
        String argument() {
            return place.name() + "=127.0.0.1:" + place.ports().raft() + ","
                    + place.ports().peer();
        }
    }

    private final Run run;
    private final Liveness liveness;
    private final ProcessCluster cluster;
    private final Program program;
    private final Program build;
    private final List<Place> places;
    private final PrintStream out;
    private final SplittableRandom changes;
    /** Separate, because the number of attempts depends on timing, and must not affect which changes are drawn. */
    private final SplittableRandom hosts;

    private final CountDownLatch last = new CountDownLatch(1);
    private final FutureTask<Boolean> work = new FutureTask<>(this::changeAgain);
    private final Thread thread = new Thread(work, "member-changes");
    /** The operator's thread holds this permit during each change; {@link #pause} takes it away. */
    private final Semaphore turn = new Semaphore(1, true);

    private final List<Change> done = new CopyOnWriteArrayList<>();
    private volatile String leavingName = "";
    private volatile String lastFailure = "no command has failed";

    /**
     * Does nothing before {@link #begin}.
     *
     * @param program for commands
     * @param build for new members
     * @param places of the first members
     * @param out receives a line for each change and for each failed attempt
     */
    MemberChanges(Liveness liveness, Program program, Program build, List<Place> places, long seed, PrintStream out) {
        this.run = liveness.run();
        this.liveness = liveness;
        this.cluster = run.members();
        this.program = program;
        this.build = build;
        this.places = new ArrayList<>(places);
        this.out = out;
        // The complement gives other numbers than the turbulence has with the same seed.
        changes = new SplittableRandom(~seed);
        hosts = changes.split();
    }

    /** Call this while the cluster works. At least one change follows. */
    void begin() {
        // An invited member gets only those chains that the cluster defines.
        cluster.onLeader("chain", "adopt", "--yes");
        thread.setDaemon(true);
        thread.start();
    }

    boolean hasBegun() {
        return thread.getState() != Thread.State.NEW;
    }

    private boolean changeAgain() throws Exception {
        int pauseMillis;
        do {
            turn.acquire();
            carryOut(draw());
            pauseMillis = changes.nextInt(500, 5_000);
            turn.release();
        } while (!last.await(pauseMillis, TimeUnit.MILLISECONDS));
        return true;
    }

    /** Chooses the next change. A thread other than the operator's must {@link #pause} first. */
    Planned draw() {
        List<String> members = cluster.names();
        List<Change> possible = Change.possibleWith(members.size(), liveness.threshold());
        Change change = possible.get(changes.nextInt(possible.size()));
        String old = members.get(changes.nextInt(members.size()));
        return new Planned(change, change == Change.ADD ? "" : old);
    }

    private boolean carryOut(Planned planned) throws Exception {
        leavingName = planned.leaving();
        if (planned.change() == Change.ADD) {
            admit(List.of("cluster", "add"), List.of());
        } else {
            Member old = cluster.member(planned.leaving());
            liveness.exits().excuse(Excuse.REMOVAL, old.name(), old.starts(), Integer.MAX_VALUE);
            if (planned.change() == Change.REPLACE) {
                admit(List.of("cluster", "replace", old.name()), List.of(old));
            } else {
                remove(old);
            }
            // The member that leaves now may not know it yet, so it runs on until the next member leaves.
            cluster.killRetired();
            cluster.retire(old);
        }
        done.add(planned.change());
        out.println(planned.change() + " is complete; the members are " + String.join(" ", cluster.names()));
        return true;
    }

    /**
     * Waits for the change that is under way, and begins no other until {@link #resume}. Call this only while no fault of
     * the schedule lasts.
     */
    void pause() throws InterruptedException {
        if (!await(() -> isFinished(work, Duration.ZERO) || turn.tryAcquire(1, TimeUnit.SECONDS), Run.STUCK)) {
            throw stuck();
        }
    }

    void resume() {
        turn.release();
    }

    /**
     * Carries out a change during a {@link #pause}, and returns as soon as it is complete.
     *
     * @param relief is given if the change is not complete after {@code patience}
     */
    void carryOutNow(Planned planned, Duration patience, Relief relief) throws IOException, InterruptedException {
        FutureTask<Boolean> change = new FutureTask<>(() -> carryOut(planned));
        Thread operator = Thread.ofPlatform().name("member-change").daemon().start(change);
        try {
            if (!await(() -> isFinished(change, POLL), patience)) {
                relief.give();
                awaitEnd(change);
            }
        } finally {
            change.cancel(true);
            operator.join();
        }
    }

    /** @param leaving the member that is replaced, if any */
    private void admit(List<String> command, List<Member> leaving) throws Exception {
        List<Member> staying = new ArrayList<>(cluster.members());
        staying.removeAll(leaving);
        Newcomer newcomer = invite();
        boolean shares = liveness.threshold() > 1;
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of(newcomer.argument(), "--to", newcomer.fingerprint(), "--wait", shares ? "3" : "20"));
        repeat(String.join(" ", command) + " " + newcomer.place().name(), () -> {
            Outcome outcome = on(anyOf(staying), words);
            if (shares && outcome.exitCode() != 0) {
                consent(staying, newcomer);
            }
            return outcome;
        });
    }

    /** A refusal is harmless, because the command that admits the member fails until the share exists. */
    private void consent(List<Member> holders, Newcomer newcomer) throws IOException, InterruptedException {
        for (Member holder : holders) {
            on(holder, List.of("cluster", "shares", "repair", newcomer.place().name(), "--to", newcomer.fingerprint()));
        }
    }

    private void remove(Member old) throws Exception {
        List<Member> staying = new ArrayList<>(cluster.members());
        staying.remove(old);
        repeat("cluster remove " + old.name(), () -> {
            Member host = anyOf(staying);
            if (cluster.saysLeader(old.name())) {
                cluster.handOver(old.name(), host.name());
            }
            return on(host, List.of("cluster", "remove", old.name()));
        });
    }

    /** Creates the home of a new member, and starts the member behind proxies and on a machine like the others. */
    private Newcomer invite() throws Exception {
        Place place = Place.numbered(places.size());
        List<String> invite = new ArrayList<>(List.of("cluster", "invite", place.argument()));
        invite.addAll(List.of("--ca", cluster.homes().resolve("ca").toString()));
        for (Place known : places) {
            if (cluster.names().contains(known.name())) {
                invite.addAll(List.of("--via", "127.0.0.1:" + known.ports().peer()));
            }
        }
        places.add(place);
        Path invitation = Files.writeString(
                cluster.place().resolve("invitation-" + place.name()),
                program.mustRun(COMMAND, invite.toArray(String[]::new)));
        Path home = cluster.homes().resolve(place.name());
        String joined = repeat(
                "join " + place.name(),
                () -> program.run(COMMAND, "join", invitation.toString(), "--home", home.toString()));

        connect(place);
        Member member = cluster.join(place.name(), home, place.ports().http());
        MemberPorts.withoutWarmUp(member.configuration());
        member.become(build);
        run.equip(member);
        member.start();
        return new Newcomer(member, place, Printed.find("Host fingerprint of " + place.name() + ": (\\S+)", joined));
    }

    private void connect(Place place) throws IOException {
        Network network = run.targets().network();
        InetAddress bound = InetAddress.getByName(place.bound());
        network.proxy(place.name(), place.ports().raft(), bound);
        network.proxy(place.name(), place.ports().peer(), bound);
        Conditions distance =
                network.route(places.get(0).name(), places.get(1).name()).usual();
        for (String other : cluster.names()) {
            network.route(place.name(), other).usually(distance);
            network.route(other, place.name()).usually(distance);
        }
    }

    private Member anyOf(List<Member> members) {
        return members.get(hosts.nextInt(members.size()));
    }

    private Outcome on(Member host, List<String> command) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of("-c", host.configuration().toString()));
        return program.run(COMMAND, words.toArray(String[]::new));
    }

    /** Returns the output of the attempt that succeeds. */
    private String repeat(String what, Callable<Outcome> attempt) throws Exception {
        while (true) {
            Outcome outcome = attempt.call();
            if (outcome.exitCode() == 0) {
                return outcome.output();
            }
            String failure = what + " exited with code " + outcome.exitCode();
            lastFailure = failure + ":\n" + outcome.output() + outcome.errors();
            if (NEVER_EXPECTED.contains(outcome.exitCode())) {
                throw new IllegalStateException(lastFailure);
            }
            out.println(failure + ": " + reason(outcome));
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
    }

    /** The line with the message code. */
    private static String reason(Outcome outcome) {
        return outcome.errors()
                .lines()
                .filter(line -> line.startsWith("RK-"))
                .findFirst()
                .orElse("no message code");
    }

    /**
     * Waits for the change that is under way, and begins no other. Call this after all faults are healed.
     *
     * @throws IllegalStateException if a change has failed, or is not complete after {@link Run#STUCK}
     */
    void finish() throws InterruptedException {
        last.countDown();
        if (hasBegun()) {
            awaitEnd(work);
            cluster.killRetired();
        }
    }

    private void awaitEnd(FutureTask<Boolean> task) throws InterruptedException {
        if (!await(() -> isFinished(task, POLL), Run.STUCK)) {
            throw stuck();
        }
    }

    private IllegalStateException stuck() {
        return new IllegalStateException("a change of the members is stuck: " + lastFailure);
    }

    /** A condition that waits for a moment before it is false. */
    @FunctionalInterface
    private interface Awaited {
        boolean comes() throws InterruptedException;
    }

    /** Keeps the members running, as their service manager would, and returns whether the condition came in time. */
    private boolean await(Awaited condition, Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.comes()) {
            if (System.nanoTime() > end) {
                return false;
            }
            for (Member member : cluster.members()) {
                if (member.name().equals(leavingName)) {
                    // It exits as soon as it is removed, which is before the command returns.
                    cluster.restartAfterFault(member);
                } else {
                    cluster.requireRunning(member);
                }
            }
        }
        return true;
    }

    private static boolean isFinished(FutureTask<Boolean> task, Duration wait) throws InterruptedException {
        try {
            return task.get(wait.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException notYet) {
            return false;
        } catch (ExecutionException failed) {
            throw new IllegalStateException("a change of the members has failed: " + failed.getCause(), failed);
        }
    }

    /** The numbers of complete changes, for the report. */
    String text() {
        return String.format(
                Locale.ROOT,
                "members added %d, replaced %d, removed %d",
                count(Change.ADD),
                count(Change.REPLACE),
                count(Change.REMOVE));
    }

    private long count(Change change) {
        return done.stream().filter(change::equals).count();
    }

    /** Abandons a change that is under way, so that no member starts after the run has ended. */
    @Override
    public void close() {
        work.cancel(true);
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
