package io.raftkms.chaos.faults;

import io.raftkms.chaos.cluster.Cluster;
import io.raftkms.chaos.faults.Machine.Call;
import io.raftkms.chaos.faults.Machine.DiskError;
import io.raftkms.chaos.faults.Machine.Moment;
import io.raftkms.chaos.faults.Nemesis.FaultKind;
import io.raftkms.chaos.faults.Nemesis.Targets;
import io.raftkms.chaos.faults.Network.Conditions;
import io.raftkms.chaos.faults.Network.Route;
import io.raftkms.chaos.faults.Schedule.Victim;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Kinds of faults, by their words in scripts. */
public enum Fault implements FaultKind {
    /** SIGKILL; healed by a start. */
    KILL,
    /** SIGTERM; healed by a start. */
    STOP,
    /** SIGSTOP; healed by SIGCONT. */
    FREEZE,
    /** Nothing gets through between the victims and the other members, and connections stay open. */
    CUT,
    /** As {@link #CUT}, and nothing gets through to and from validator nodes either, as if hosts were gone. */
    VANISH,
    /** Nothing from the victims arrives anywhere, but they receive everything. */
    MUTE,
    /** Nothing arrives at the victims, but what they send arrives. */
    DEAF,
    /** Everything to and from the victims takes 150 to 300 ms longer. */
    SLOW,
    /** Connections to and from the victims carry 8,000 bytes a second. */
    NARROW,
    /** All connections between members, and to validator nodes, are reset once. */
    RESET,
    /** The leader is told again and again to hand over. */
    TRANSFERS,
    /** Validator nodes end and come back later: their connections end by FIN or RST, and dials are refused. */
    NODES_AWAY,
    /** Validator nodes hang: they accept connections, but then send nothing and read nothing. */
    NODES_HANG,
    /** SIGKILL when entries are in the log's file, but before their fsync; healed by a start. */
    KILL_APPENDED,
    /** SIGKILL when an entry is committed but not signed yet. */
    KILL_COMMITTED,
    /** SIGSTOP when an entry is committed but not signed yet; healed by SIGCONT. */
    FREEZE_COMMITTED,
    /** Power loss: writes without fsync are lost, or by chance are not; healed by a start. */
    POWER,
    /** Input/output errors, either of writes or of fsyncs. */
    EIO,
    /** The same with "No space left on device". */
    ENOSPC,
    /** An fsync takes 50 to 800 ms longer. */
    CRAWL,
    /** The wall clock jumps by a second to a day, ahead or back; healed by a jump. */
    JUMP,
    /** The wall clock runs up to a tenth too fast or too slow; healed by a jump. */
    DRIFT,
    /** The wall clock jumps past the end of every certificate; healed by a jump back. */
    EXPIRE;

    private static final Duration SHORTEST_JUMP = Duration.ofSeconds(1);
    private static final Duration LONGEST_JUMP = Duration.ofDays(1);
    private static final int MOST_DRIFT = 100_000;
    private static final Duration BEYOND_CERTIFICATES = Duration.ofDays(50 * 365);
    private static final int SHORTEST_CRAWL = 50;
    private static final int LONGEST_CRAWL = 800;

    /** How long to wait for a moment. Under load a member comes to each of them many times, without a leader to none. */
    private static final Duration COMES = Duration.ofSeconds(1);

    private static final Conditions LATE = Conditions.slow(Duration.ofMillis(150), Duration.ofMillis(150));
    private static final Conditions THIN = Conditions.narrow(8_000);

    @Override
    public Nemesis on(Targets targets, Victim victim) {
        Cluster cluster = targets.cluster();
        Random random = targets.random();
        List<String> members = cluster.names();
        List<String> everybody =
                Stream.concat(members.stream(), targets.nodes().stream()).toList();
        return switch (this) {
            case KILL -> new OnEach(targets, victim, always(cluster::kill), targets::startAgain);
            case STOP -> new OnEach(targets, victim, always(cluster::stop), targets::startAgain);
            case FREEZE -> new OnEach(targets, victim, always(cluster::freeze), cluster::thaw);
            case CUT -> new Disturbed(targets, victim, members, Conditions.SILENT, Conditions.SILENT);
            case VANISH -> new Disturbed(targets, victim, everybody, Conditions.SILENT, Conditions.SILENT);
            case MUTE -> new Disturbed(targets, victim, members, Conditions.SILENT, Conditions.CLEAR);
            case DEAF -> new Disturbed(targets, victim, members, Conditions.CLEAR, Conditions.SILENT);
            case SLOW -> new Disturbed(targets, victim, members, LATE, LATE);
            case NARROW -> new Disturbed(targets, victim, members, THIN, THIN);
            case RESET -> new OnAll(members, targets.network()::resetAll, () -> {});
            case TRANSFERS -> new Transfers(targets);
            case NODES_AWAY ->
                // Members only know a node's proxy, so this takes the proxies away.
                new OnAll(
                        targets.nodes(),
                        () -> {
                            boolean byReset = random.nextBoolean();
                            for (String node : targets.nodes()) {
                                targets.network().leave(node, byReset);
                            }
                        },
                        () -> {
                            for (String node : targets.nodes()) {
                                targets.network().comeBack(node);
                            }
                        });
            case NODES_HANG -> new Disturbed(targets, targets::nodes, members, Conditions.SILENT, Conditions.SILENT);
            case KILL_APPENDED ->
                new OnEach(targets, victim, at(Moment.APPENDED, targets, cluster::kill), targets::startAgain);
            case KILL_COMMITTED ->
                new OnEach(targets, victim, at(Moment.COMMITTED, targets, cluster::kill), targets::startAgain);
            case FREEZE_COMMITTED ->
                new OnEach(targets, victim, at(Moment.COMMITTED, targets, cluster::freeze), cluster::thaw);
            case POWER -> new Powerless(targets, victim);
            case EIO -> new BadDisk(targets, victim, DiskError.EIO, BadDisk.END);
            case ENOSPC -> new BadDisk(targets, victim, DiskError.ENOSPC, BadDisk.END);
            case CRAWL -> {
                Duration longer = Duration.ofMillis(SHORTEST_CRAWL + random.nextInt(LONGEST_CRAWL - SHORTEST_CRAWL));
                yield new OnEach(
                        targets,
                        victim,
                        always(member -> targets.machine(member).diskTakes(longer)),
                        member -> targets.machine(member).diskTakes(Duration.ZERO));
            }
            case JUMP -> {
                // Half of the jumps are shorter than five minutes.
                double times =
                        Math.pow((double) LONGEST_JUMP.toMillis() / SHORTEST_JUMP.toMillis(), random.nextDouble());
                Duration by = Duration.ofMillis((long) (SHORTEST_JUMP.toMillis() * times));
                Duration jump = random.nextBoolean() ? by : by.negated();
                yield wrongClock(targets, victim, machine -> machine.clockJumps(jump));
            }
            case DRIFT -> {
                int rate = random.nextInt(2 * MOST_DRIFT) - MOST_DRIFT;
                yield wrongClock(targets, victim, machine -> machine.clockDrifts(rate));
            }
            case EXPIRE -> wrongClock(targets, victim, machine -> machine.clockJumps(BEYOND_CERTIFICATES));
        };
    }

    /** Faults of a member's disk or clock, or at a chosen moment. They need {@link Targets#machines}. */
    public static Set<Fault> ofMachines() {
        return EnumSet.range(KILL_APPENDED, EXPIRE);
    }

    private interface ClockAction {
        void on(Machine machine) throws IOException;
    }

    private static Nemesis wrongClock(Targets targets, Victim victim, ClockAction action) {
        return new OnEach(
                targets,
                victim,
                always(member -> action.on(targets.machine(member))),
                member -> targets.machine(member).clockIsRight());
    }

    @FunctionalInterface
    interface MemberAction {
        void apply(String member) throws IOException, InterruptedException;
    }

    /** An action that may not happen, because its moment does not come. Returns whether it did. */
    @FunctionalInterface
    interface Attempt {
        boolean apply(String member) throws IOException, InterruptedException;
    }

    private static Attempt always(MemberAction action) {
        return member -> {
            action.apply(member);
            return true;
        };
    }

    /**
     * Acts on a member at a chosen moment, and at no other: the call that comes to this moment is held until the action
     * is done.
     */
    private static Attempt at(Moment moment, Targets targets, MemberAction action) {
        return member -> {
            Machine machine = targets.machine(member);
            machine.holdAt(moment);
            try {
                boolean held = machine.awaitHeld(COMES);
                if (held) {
                    action.apply(member);
                }
                return held;
            } finally {
                machine.letGo();
            }
        };
    }

    /** Acts on the victims, one after the other, and later helps each of them up again. */
    private static final class OnEach implements Nemesis {
        private final Targets targets;
        private final Victim victim;
        private final Attempt action;
        private final MemberAction help;
        private List<String> struck = List.of();

        /** @param help must be harmless to a member that the healing of another fault has already helped */
        OnEach(Targets targets, Victim victim, Attempt action, MemberAction help) {
            this.targets = targets;
            this.victim = victim;
            this.action = action;
            this.help = help;
        }

        @Override
        public String begin() throws IOException, InterruptedException {
            List<String> chosen = victim.choose(targets.cluster(), targets.random());
            // Noted before the first action, because half a fault must be healed as well.
            struck = new ArrayList<>(chosen);
            for (String member : chosen) {
                if (!action.apply(member)) {
                    struck.remove(member);
                }
            }
            return String.join(" ", struck);
        }

        @Override
        public void heal() throws IOException, InterruptedException {
            for (String member : struck) {
                help.apply(member);
            }
        }
    }

    /** Something that befalls the network of all of them at once. */
    private record OnAll(List<String> names, Work begun, Work healed) implements Nemesis {
        private interface Work {
            void run() throws IOException;
        }

        @Override
        public String begin() throws IOException {
            begun.run();
            return String.join(" ", names);
        }

        @Override
        public void heal() throws IOException {
            healed.run();
        }
    }

    /** Connections between those that it hits and others are disturbed for a while, also between two that it hits. */
    private static final class Disturbed implements Nemesis {
        private interface Hit {
            List<String> choose() throws InterruptedException;
        }

        private record Way(Route route, Conditions conditions) {}

        private final Targets targets;
        private final Hit hit;
        private final List<String> others;
        private final Conditions from;
        private final Conditions to;
        private final List<Way> disturbed = new ArrayList<>();

        /**
         * @param from conditions on the way from those that it hits
         * @param to conditions on the way to them
         */
        Disturbed(Targets targets, Hit hit, List<String> others, Conditions from, Conditions to) {
            this.targets = targets;
            this.hit = hit;
            this.others = others;
            this.from = from;
            this.to = to;
        }

        Disturbed(Targets targets, Victim victim, List<String> others, Conditions from, Conditions to) {
            this(targets, () -> victim.choose(targets.cluster(), targets.random()), others, from, to);
        }

        @Override
        public String begin() throws InterruptedException {
            List<String> struck = hit.choose();
            for (String one : struck) {
                for (String other : others) {
                    if (!other.equals(one)) {
                        disturb(targets.network().route(one, other), from);
                        disturb(targets.network().route(other, one), to);
                    }
                }
            }
            return String.join(" ", struck);
        }

        private void disturb(Route route, Conditions conditions) {
            route.impose(conditions);
            disturbed.add(new Way(route, conditions));
        }

        @Override
        public void heal() {
            disturbed.forEach(way -> way.route().heal(way.conditions()));
            disturbed.clear();
        }
    }

    /**
     * Hosts that lose power together, at any moment or at a chosen one of the first member. Afterwards only those writes
     * are certain to be there that were followed by an fsync.
     */
    private static final class Powerless implements Nemesis {
        private static final List<Moment> MOMENTS = List.of(Moment.APPENDED, Moment.SYNCED, Moment.COMMITTED);

        private final Targets targets;
        private final Victim victim;
        private List<String> struck = List.of();

        Powerless(Targets targets, Victim victim) {
            this.targets = targets;
            this.victim = victim;
        }

        @Override
        public String begin() throws IOException, InterruptedException {
            struck = victim.choose(targets.cluster(), targets.random());
            if (struck.isEmpty()) {
                return "";
            }
            int moment = targets.random().nextInt(MOMENTS.size() + 1);
            String first = struck.get(0);
            if (moment == MOMENTS.size()
                    || !at(MOMENTS.get(moment), targets, this::killAll).apply(first)) {
                killAll(first);
            }
            for (String member : struck) {
                targets.machine(member).losePower(targets.random());
            }
            return String.join(" ", struck);
        }

        private void killAll(String first) throws IOException, InterruptedException {
            for (String member : struck) {
                targets.cluster().kill(member);
            }
        }

        @Override
        public void heal() throws IOException, InterruptedException {
            for (String member : struck) {
                targets.startAgain(member);
            }
        }
    }

    /**
     * Disks on which writes fail, or fsyncs. A member must end because of that; if it lives on, the run has failed. Once
     * its disk is good again, the member is started.
     */
    static final class BadDisk implements Nemesis {
        /**
         * Prefixes of files that need not end a member if a write fails: its audit; Ratis' lock, which is written again at
         * a start; and vote and group as Ratis writes them. The member reads vote and group again before anything depends
         * on them: it writes a missing group itself, and ends if the vote is still missing. By the next term Ratis has
         * written another vote. Ratis ends the member if the group's file fails while it applies an entry.
         */
        private static final List<String> EXEMPT =
                List.of("audit", "in_use.lock", "raft-meta.tmp", "raft-meta.conf.tmp");
        /**
         * Prefix of files that a member writes to learn whether there is space. If there is none, the member may live
         * on.
         */
        private static final String PROBE = ".probe-";

        /**
         * The files in {@code given-shares}. After a failed write, the member gives no signature share. No signature waits
         * for their fsync.
         */
        private static final Pattern GIVEN_SHARES = Pattern.compile("[0-9a-f]{64}");

        private static final Duration END = Duration.ofSeconds(30);

        private static final long POLL_MILLIS = 20;

        private final Targets targets;
        private final Victim victim;
        private final DiskError error;
        private final Duration end;
        private List<String> struck = List.of();
        private Call call = Call.WRITE;

        /** @param end time within which a member must end */
        BadDisk(Targets targets, Victim victim, DiskError error, Duration end) {
            this.targets = targets;
            this.victim = victim;
            this.error = error;
            this.end = end;
        }

        @Override
        public String begin() throws IOException, InterruptedException {
            struck = victim.choose(targets.cluster(), targets.random());
            call = targets.random().nextBoolean() ? Call.WRITE : Call.FSYNC;
            for (String member : struck) {
                targets.machine(member).diskFails(call, error);
            }
            return String.join(" ", struck);
        }

        @Override
        public void heal() throws IOException, InterruptedException {
            for (String member : struck) {
                Machine machine = targets.machine(member);
                machine.diskFailsNoMore();
                awaitEndOfWhatItFailed(member, machine);
                targets.startAgain(member);
            }
        }

        /** Only a process that met a failure has to end. Another fault may have started the member again meanwhile. */
        private void awaitEndOfWhatItFailed(String member, Machine machine) throws IOException, InterruptedException {
            long latest = System.nanoTime() + end.toNanos();
            while (machine.diskFailuresOutlived().stream().anyMatch(this::endsAMember)) {
                // A member that another fault has frozen cannot end.
                targets.cluster().thaw(member);
                if (System.nanoTime() > latest) {
                    throw new IllegalStateException(
                            member + " lives on after " + error + " on " + machine.diskFailuresOutlived());
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }

        /** On a full disk, a starting member also keeps its lock without the process id in it, and waits for space. */
        private boolean endsAMember(String file) {
            return EXEMPT.stream().noneMatch(file::startsWith)
                    && !GIVEN_SHARES.matcher(file).matches()
                    && !(error == DiskError.ENOSPC && (file.startsWith(PROBE) || file.equals("lock")));
        }
    }

    /** Hands leadership over again and again, as fast as the command can be given. */
    static final class Transfers implements Nemesis {
        private static final long PAUSE_MILLIS = 100;
        /** How long to wait for the last transfer: a frozen leader would hold up the schedule. */
        private static final long LAST_MILLIS = 2_000;

        private final Targets targets;
        private final AtomicBoolean over = new AtomicBoolean();
        private final Random random;
        private final Thread thread = new Thread(this::handOverAgain, "transfers");

        Transfers(Targets targets) {
            this.targets = targets;
            // This thread draws at unpredictable moments, which would change what the run draws.
            this.random = new Random(targets.random().nextLong());
        }

        @Override
        public String begin() {
            thread.setDaemon(true);
            thread.start();
            return String.join(" ", targets.cluster().names());
        }

        private void handOverAgain() {
            try {
                while (!over.get()) {
                    handOver();
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }

        private void handOver() throws InterruptedException {
            try {
                List<String> leader = Victim.LEADER.choose(targets.cluster(), random);
                Optional<String> to = targets.cluster().names().stream()
                        .filter(name -> !leader.contains(name))
                        .skip(random.nextInt(targets.cluster().names().size() - 1))
                        .findFirst();
                if (!leader.isEmpty() && to.isPresent() && targets.cluster().isAlive(to.get())) {
                    targets.cluster().handOver(leader.get(0), to.get());
                }
            } catch (IOException | IllegalStateException leaderGone) {
                // Another fault has hit the leader meanwhile; the next attempt finds the new one.
            }
        }

        /** Waits for the last transfer, so that leadership stays where it is. */
        @Override
        public void heal() throws InterruptedException {
            over.set(true);
            thread.join(LAST_MILLIS);
        }
    }
}
