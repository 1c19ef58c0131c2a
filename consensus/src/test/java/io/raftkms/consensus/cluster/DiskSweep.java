package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.SweptCluster.PARTNER;
import static io.raftkms.consensus.cluster.SweptCluster.THIRD;
import static io.raftkms.consensus.cluster.SweptCluster.VICTIM;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.cluster.SweptCluster.Exit;
import io.raftkms.consensus.cluster.SweptCluster.Run;
import io.raftkms.consensus.cluster.SweptCluster.State;
import io.raftkms.consensus.cluster.Trials.Trial;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Injects each kind of fault at every file call of one {@link SweptEvent}. After each fault, the victim must work or exit.
 * It must then start from the files that it has left, still have every committed entry, catch up, and commit an entry
 * with one other member. {@link DiskSweepTest} runs this program with the fault library.
 *
 * <p>No process is killed. A kill is an image of the data directories between two calls, so one run yields all kills
 * and power losses, and all members start in one warm JVM. Every image goes through the start checks and their
 * repairs. Raft then restarts once for each layout of the repaired files, or always with {@code RAFTKMS_ALL=yes}. All
 * this uses {@link PortlessMember}. Finally, complete members restart once from each layout.
 *
 * <p>Each fsync is also stalled, in one {@link StallTrial} for each kind of election. {@link BareMajorities} must sign
 * after a power loss of all members at each call and in each stall. {@link GroupSweep} adds the changes of membership.
 */
@NullMarked
final class DiskSweep {
    private static final int EIO = 5;
    private static final int ENOSPC = 28;
    /** Longer than an election timeout, so that the partner stands meanwhile. */
    private static final Duration DELAY = Duration.ofSeconds(1);
    /** The trials mostly wait for timeouts. */
    private static final int SIDE_BY_SIDE = 8;

    /** A stall needs three complete members, whose elections must not starve. */
    private static final int STALLS_SIDE_BY_SIDE = 4;

    /** How many more commits may be needed to reach a call. */
    private static final int SPARE_COMMITS = 20;

    /** Calls of the timer that runs every second. They have no fixed place in an event, so one event covers them. */
    private static final List<String> TIMED_CALLS =
            List.of("fsync watermark", "write .new-run.json", "fsync .new-run.json", "rename run.json");

    private static final boolean RESTARTS_ALWAYS = "yes".equals(System.getenv("RAFTKMS_ALL"));

    enum Fault {
        /** A kill or a power loss after the call. The power loss may tear a write to the log. */
        CRASH,
        /** The call fails once. */
        FAILURE,
        /** The call fails with ENOSPC, and so does every later write for a while. An exit must allow a restart. */
        FULL_DISK,
        DELAY
    }

    /** The n-th call with this description since the event began. */
    private record Point(String call, int number) {
        boolean needsSpace() {
            return !call.matches("(unlink|rmdir|truncate) .*");
        }

        @Override
        public String toString() {
            return call + " #" + number;
        }
    }

    private record Crash(String name, State left) {}

    private final SweptEvent event;
    private final SweptCluster cluster;
    private final State before;
    private final List<Point> points = new CopyOnWriteArrayList<>();
    /** For each shape the last crash, after which the most entries must survive. */
    private final Map<String, Crash> crashes = new LinkedHashMap<>();

    /** The power losses of all members, by the shapes of their disks. */
    private final Map<String, Crash> powerLosses = new LinkedHashMap<>();

    /** One state for each layout of the repaired files. */
    private final Map<String, State> layouts = new ConcurrentHashMap<>();

    private final Trials outcomes;
    private final BareMajorities majorities;

    private DiskSweep(SweptEvent event, SweptCluster cluster, State formed, Trials outcomes, BareMajorities majorities)
            throws IOException, MemberFaultException {
        this.outcomes = outcomes;
        this.majorities = majorities;
        this.event = event;
        this.cluster = cluster;
        before = event.prepare(cluster, formed);
    }

    /** Each argument is {@code EVENT=PATTERN}. The pattern selects trials by the beginning of their names. */
    public static void main(String[] arguments) {
        int failed = 1;
        try {
            failed = sweepAll(arguments);
        } catch (Exception | AssertionError | LinkageError e) {
            e.printStackTrace(System.out);
        } finally {
            Runtime.getRuntime().halt(failed == 0 ? 0 : 1);
        }
    }

    /** @return the number of failed trials */
    private static int sweepAll(String[] selections) throws IOException, MemberFaultException {
        Path directory = Path.of(Objects.requireNonNull(System.getenv("RAFTKMS_FAULT_BELOW")));
        Path socket = Path.of(Objects.requireNonNull(System.getenv("RAFTKMS_FAULT_STEPS")));
        SweptCluster cluster = new SweptCluster(directory, new DiskSteps(socket));
        State formed = cluster.form();
        List<DiskSweep> sweeps = new ArrayList<>();
        List<Trials> all = new ArrayList<>();
        BareMajorities majorities = new BareMajorities(cluster);
        for (String selection : selections) {
            String[] parts = selection.split("=", 2);
            Pattern selected = Pattern.compile(parts[1]);
            Trials outcomes = new Trials(parts[0]);
            all.add(outcomes);
            if (Stream.of(SweptChange.values()).anyMatch(change -> change.name().equals(parts[0]))) {
                GroupSweep sweep = new GroupSweep(SweptChange.valueOf(parts[0]), cluster, outcomes, majorities);
                outcomes.attempt("the sweep", () -> sweep.sweep(selected));
            } else {
                DiskSweep sweep = new DiskSweep(SweptEvent.valueOf(parts[0]), cluster, formed, outcomes, majorities);
                outcomes.attempt("the sweep", () -> sweep.sweep(selected));
                sweeps.add(sweep);
            }
            System.out.println("sweep: total " + selection + ": " + outcomes);
        }
        Set<String> restarted = new HashSet<>();
        for (DiskSweep sweep : sweeps) {
            sweep.layouts.forEach((layout, state) -> {
                if (restarted.add(layout)) {
                    sweep.outcomes.attempt("RESTART " + layout, () -> sweep.restartComplete(state));
                }
            });
        }
        return all.stream().mapToInt(Trials::failures).sum();
    }

    private void sweep(Pattern selected) throws IOException, MemberFaultException {
        record();
        Map<String, Trial> trials = new LinkedHashMap<>();
        for (Crash crash : crashes.values()) {
            trials.put(Fault.CRASH + " " + crash.name() + ", image " + trials.size(), () -> recover(crash.left()));
        }
        for (Point point : points) {
            for (Fault fault : List.of(Fault.FAILURE, Fault.FULL_DISK, Fault.DELAY)) {
                if (event.covers(point.call(), point.number()) && (fault != Fault.FULL_DISK || point.needsSpace())) {
                    trials.put(fault + " " + point, () -> recover(inject(fault, point)));
                }
            }
        }
        for (String call : TIMED_CALLS) {
            Point point = new Point(call, 1);
            if (event == SweptEvent.VOTE) {
                trials.put(Fault.FULL_DISK + " " + point, () -> recover(inject(Fault.FULL_DISK, point)));
            }
        }
        Map<String, Trial> stalls = stalls();
        Map<String, Trial> starts = new LinkedHashMap<>();
        for (Crash loss : powerLosses.values()) {
            String name = "MAJORITY after " + loss.name() + ", image " + starts.size();
            starts.put(name, () -> majorities.startFounders(loss.left(), event.tuning(), outcomes));
        }
        starts.keySet().removeIf(name -> !selected.matcher(name).lookingAt());
        trials.keySet().removeIf(name -> !selected.matcher(name).lookingAt());
        stalls.keySet().removeIf(name -> !selected.matcher(name).lookingAt());
        assertThat(trials.size() + stalls.size() + starts.size())
                .as("trials that match %s", selected)
                .isPositive();
        outcomes.attemptAll(trials, SIDE_BY_SIDE);
        outcomes.attemptAll(starts, STALLS_SIDE_BY_SIDE);
        outcomes.attemptAll(stalls, STALLS_SIDE_BY_SIDE);
        if (!stalls.isEmpty()) {
            assertThat(outcomes.counts()).as("outcomes of the stalls").containsKey(StallTrial.STALLED);
        }
    }

    private Map<String, Trial> stalls() {
        List<Point> stalled = new ArrayList<>(points);
        stalled.removeIf(point -> !event.stalls(point.call(), point.number()));
        if (event == SweptEvent.VOTE) {
            TIMED_CALLS.stream()
                    .filter(call -> call.startsWith("fsync "))
                    .forEach(call -> stalled.add(new Point(call, 1)));
        }
        Map<String, Trial> trials = new LinkedHashMap<>();
        for (Point point : stalled) {
            for (StallTrial.Election election : StallTrial.Election.values()) {
                trials.put("STALL " + point + " " + election, () -> stall(point, election));
            }
        }
        return trials;
    }

    private void stall(Point point, StallTrial.Election election) throws IOException, MemberFaultException {
        List<State> losses = new ArrayList<>();
        try (Run run = cluster.restore(before, event.tuning(), VICTIM, PARTNER, THIRD)) {
            Points counter = new Points(run, TIMED_CALLS);
            Predicate<DiskSteps.Call> isPoint = call -> counter.next(call).equals(Optional.of(point));
            if (!StallTrial.run(cluster, run, event.candidate, isPoint, election, this::count, losses)) {
                count("not reached: STALL " + point);
            }
        }
        for (State loss : losses) {
            majorities.startFounders(loss, event.tuning(), outcomes);
        }
    }

    private void restartComplete(State state) throws IOException, MemberFaultException {
        try (Run run = cluster.restore(state, event.tuning(), VICTIM, PARTNER)) {
            run.startComplete();
            run.commitVotes(1);
        }
    }

    private void count(String outcome) {
        outcomes.count(outcome);
    }

    /** Lets the event happen without a fault, and collects its points and what a crash would leave at each of them. */
    private void record() throws IOException, MemberFaultException {
        try (Run run = cluster.restore(before, event.tuning(), VICTIM, PARTNER);
                PosixDisk disk = new PosixDisk(run.home(VICTIM));
                PosixDisk partner = new PosixDisk(run.home(PARTNER))) {
            Points counter = new Points(run, List.of());
            AtomicBoolean over = new AtomicBoolean();
            run.disk = (call, perform) -> {
                synchronized (run) {
                    perform.accept(0);
                    if (over.get()) {
                        return;
                    }
                    if (call.name().equals("fsync")) {
                        (call.file().startsWith(run.home(VICTIM)) ? disk : partner).synced(call.file());
                    }
                    Optional<Point> point = counter.next(call);
                    if (point.isPresent()) {
                        points.add(point.get());
                        count("calls");
                        addCrashes(point.get().toString(), run.state(), disk, partner.fsynced());
                    }
                }
            };
            event.happen(run);
            for (int more = 0;
                    more < SPARE_COMMITS
                            && points.stream().noneMatch(point -> point.call().equals(event.typicalCall));
                    more++) {
                run.commitVotes(1);
            }
            synchronized (run) {
                over.set(true);
                addCrashes("the event", run.state(), disk, partner.fsynced());
            }
        }
        assertThat(points).as("points of %s", event).extracting(Point::call).contains(event.typicalCall);
    }

    private void addCrashes(String after, State state, PosixDisk disk, DiskImage partner) throws IOException {
        crashes.put(state.of(VICTIM).shape(), new Crash("kill after " + after, state));
        for (DiskImage image : disk.afterPowerLoss()) {
            crashes.put(image.shape(), new Crash("power loss after " + after, state.with(VICTIM, image)));
            powerLosses.put(
                    image.shape() + partner.shape(),
                    new Crash(after, state.with(VICTIM, image).with(PARTNER, partner)));
        }
        disk.afterTornWrite().forEach((sectors, images) -> {
            for (DiskImage image : images) {
                String name = "torn write, " + sectors + ", after " + after;
                crashes.put(image.shape() + sectors, new Crash(name, state.with(VICTIM, image)));
            }
        });
    }

    /** Lets the event happen with a fault, and returns what the victim leaves at its exit or after further commits. */
    private State inject(Fault fault, Point point) throws IOException, MemberFaultException {
        try (Run run = cluster.restore(before, event.tuning(), VICTIM, PARTNER)) {
            Points counter = new Points(run, TIMED_CALLS);
            CompletableFuture<Boolean> passed = new CompletableFuture<>();
            AtomicBoolean reached = new AtomicBoolean();
            run.disk = (call, perform) -> {
                boolean hit = counter.next(call).equals(Optional.of(point));
                if (hit) {
                    reached.set(true);
                    run.letAllStand();
                    passed.completeOnTimeout(
                            true, fault == Fault.FAILURE ? 0 : DELAY.toMillis(), TimeUnit.MILLISECONDS);
                }
                if (hit && fault == Fault.DELAY) {
                    passed.join();
                }
                boolean full = fault == Fault.FULL_DISK
                        && reached.get()
                        && !passed.isDone()
                        && (hit || call.name().equals("write"))
                        && call.file().startsWith(run.home(VICTIM));
                perform.accept(full ? ENOSPC : hit && fault == Fault.FAILURE ? EIO : 0);
            };
            event.happen(run);
            // Runs differ a little, for example in how many entries share an fsync.
            for (int more = 0; more < SPARE_COMMITS && !reached.get(); more++) {
                run.commitVotes(1);
            }
            if (TIMED_CALLS.contains(point.call())) {
                run.await(point.call(), reached::get);
            }
            run.await("the end of the fault", () -> !reached.get() || passed.isDone());
            run.commitVotes(1);
            State left = run.state();
            count(reached.get() ? "kept working" : "not reached: " + fault + " " + point);
            return left;
        } catch (Exit exit) {
            if (!exit.member.equals(VICTIM) || fault == Fault.DELAY) {
                throw exit;
            }
            if (fault == Fault.FULL_DISK) {
                // Ratis hides why the installation of a snapshot has failed. That exit allows a restart too.
                assertThat(exit.fault).as(exit.getMessage()).isIn(MessageCode.DISK_FULL, MessageCode.RAFT_CLOSED);
            } else {
                assertThat(exit.fault).as(exit.getMessage()).isNotEqualTo(MessageCode.DISK_FULL);
            }
            count("exited with " + exit.fault);
            return exit.left;
        }
    }

    private void recover(State state) throws IOException {
        try {
            if (layouts.putIfAbsent(cluster.check(state), state) == null || RESTARTS_ALWAYS) {
                count("restarts");
                try (Run run = cluster.restore(state, event.tuning(), VICTIM, PARTNER)) {
                    run.start(VICTIM);
                    run.letAllStand();
                    run.commitVotes(1);
                }
            }
        } catch (MemberFaultException | RuntimeException | AssertionError e) {
            throw new AssertionError("after a start from " + state.of(VICTIM).shape() + ": " + e, e);
        }
    }

    /** Numbers the victim's calls on Raft's files and on the watermark. Timers write its other files. */
    private final class Points {
        private final Path home;
        private final Map<String, Integer> seen = new HashMap<>();

        private final List<String> timed;

        Points(Run run, List<String> timed) {
            this.timed = timed;
            home = run.home(VICTIM);
        }

        synchronized Optional<Point> next(DiskSteps.Call call) {
            String file = home.relativize(call.file()).toString();
            String name = call.name() + " " + DiskImage.withoutNumbers(file);
            boolean counts = seen.isEmpty()
                    ? name.equals(event.firstCall)
                    : file.startsWith("raft") || name.equals("write watermark") || timed.contains(name);
            return counts ? Optional.of(new Point(name, seen.merge(name, 1, Integer::sum))) : Optional.empty();
        }
    }
}
