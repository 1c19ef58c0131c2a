package io.raftkms.chaos.faults;

import io.raftkms.chaos.cluster.Cluster;
import io.raftkms.chaos.cluster.Cluster.ClusterStatus;
import io.raftkms.chaos.faults.Nemesis.FaultKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * A list of faults, with the time at which each begins and how long it lasts. As text, it has one line for each fault;
 * what follows # is a comment:
 *
 * <pre>
 * AT  LASTING  FAULT  VICTIM        milliseconds from the begin of the run, milliseconds, and two words
 * 1500  3000  kill  leader
 * </pre>
 */
public record Schedule(List<Entry> entries) {
    private static final int WORDS = 4;
    private static final int SHORTEST = 100;
    private static final int LONGEST = 8_000;
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(4);

    /**
     * One fault.
     *
     * @param at since the begin of the run
     */
    public record Entry(Duration at, Duration lasting, FaultKind fault, Victim victim) {
        public Entry at(Duration other) {
            return new Entry(other, lasting, fault, victim);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%d %d %s %s",
                    at.toMillis(),
                    lasting.toMillis(),
                    fault.name().toLowerCase(Locale.ROOT),
                    victim.name().toLowerCase(Locale.ROOT));
        }
    }

    public Schedule {
        entries = entries.stream().sorted(Comparator.comparing(Entry::at)).toList();
    }

    /**
     * Random faults until the time is up, some short and some long. Some follow one another, some overlap.
     *
     * @param seed gives the same schedule again
     * @param faults kinds to choose from; their order in the set does not matter
     */
    public static Schedule random(long seed, Duration length, Set<Fault> faults) {
        return random(seed, length, faults, LONGEST_PAUSE);
    }

    /** Like {@link #random(long, Duration, Set)}, with the longest time from the end of one fault to the next fault. */
    public static Schedule random(long seed, Duration length, Set<Fault> faults, Duration longestPause) {
        return draw(seed, length, faults.stream().sorted().toList(), longestPause);
    }

    /** Like {@link #random(long, Duration, Set)}, with any kinds of faults. Their order matters. */
    public static Schedule random(long seed, Duration length, List<? extends FaultKind> kinds) {
        return draw(seed, length, kinds, LONGEST_PAUSE);
    }

    private static Schedule draw(long seed, Duration length, List<? extends FaultKind> kinds, Duration longestPause) {
        int pauses = Math.max(1, Math.toIntExact(longestPause.toMillis()));
        Random random = new Random(seed);
        Victim[] victims = Victim.values();
        List<Entry> entries = new ArrayList<>();
        Duration at = Duration.ofMillis(random.nextInt(pauses));
        while (at.compareTo(length) < 0) {
            // Half of them last less than 0.9 s: short interruptions find other errors than long ones.
            double exponent = random.nextDouble();
            long lasting = (long) (SHORTEST * Math.pow((double) LONGEST / SHORTEST, exponent));
            entries.add(new Entry(
                    at,
                    Duration.ofMillis(lasting),
                    kinds.get(random.nextInt(kinds.size())),
                    victims[random.nextInt(victims.length)]));
            // Every third fault begins while the last one lasts.
            long pause = random.nextInt(pauses);
            at = at.plusMillis(random.nextInt(3) == 0 ? random.nextInt((int) lasting) : lasting + pause);
        }
        return new Schedule(entries);
    }

    /**
     * Reads a script.
     *
     * @throws IllegalArgumentException naming the line
     */
    public static Schedule parse(String script) {
        return parse(script, word -> Fault.valueOf(word.toUpperCase(Locale.ROOT)));
    }

    /**
     * Reads a script with other words for faults.
     *
     * @param kinds finds a kind by the word in the script; IllegalArgumentException if there is none
     * @throws IllegalArgumentException naming the line
     */
    public static Schedule parse(String script, Function<String, FaultKind> kinds) {
        List<Entry> entries = new ArrayList<>();
        int number = 0;
        for (String line : script.lines().toList()) {
            number++;
            String text = line.replaceFirst("#.*", "").strip();
            if (!text.isEmpty()) {
                entries.add(entry(text, "line " + number + ": ", kinds));
            }
        }
        return new Schedule(entries);
    }

    private static Entry entry(String text, String where, Function<String, FaultKind> kinds) {
        List<String> words = List.of(text.split("\\s+", -1));
        if (words.size() != WORDS) {
            throw new IllegalArgumentException(where + "\"" + text + "\" is not AT LASTING FAULT VICTIM");
        }
        try {
            return new Entry(
                    Duration.ofMillis(Long.parseLong(words.get(0))),
                    Duration.ofMillis(Long.parseLong(words.get(1))),
                    kinds.apply(words.get(2)),
                    Victim.valueOf(words.get(3).toUpperCase(Locale.ROOT)));
        } catch (IllegalArgumentException unknown) {
            throw new IllegalArgumentException(where + unknown.getMessage(), unknown);
        }
    }

    public String script() {
        return entries.stream().map(Entry::toString).collect(Collectors.joining("\n", "", "\n"));
    }

    /** The members that a fault hits. They are chosen when it begins, because roles move. */
    public enum Victim {
        /** The leader, or any member if nobody knows a leader. */
        LEADER,
        /** The member that a validator node talks to, or any member if there is none. */
        HOLDER,
        FOLLOWER,
        TWO,
        ALL;

        /** Names of running members; fewer than the word says if fewer run. */
        public List<String> choose(Cluster cluster, Random random) throws InterruptedException {
            List<String> living = new ArrayList<>(
                    cluster.names().stream().filter(cluster::isAlive).toList());
            // The seed decides, not the order of names.
            Collections.shuffle(living, random);
            return switch (this) {
                case LEADER -> first(living, leader(cluster, living));
                case HOLDER -> first(living, holder(cluster, living));
                case FOLLOWER -> {
                    Optional<String> leader = leader(cluster, living);
                    yield living.stream()
                            .filter(name -> leader.isEmpty() || !name.equals(leader.get()))
                            .limit(1)
                            .toList();
                }
                case TWO -> living.stream().limit(2).toList();
                case ALL -> living;
            };
        }

        private static List<String> first(List<String> living, Optional<String> wanted) {
            return wanted.map(List::of).orElseGet(() -> living.stream().limit(1).toList());
        }

        private static Optional<String> leader(Cluster cluster, List<String> living) throws InterruptedException {
            for (String name : living) {
                if (cluster.status(name).leader().filter(name::equals).isPresent()) {
                    return Optional.of(name);
                }
            }
            return Optional.empty();
        }

        private static Optional<String> holder(Cluster cluster, List<String> living) throws InterruptedException {
            for (String name : living) {
                ClusterStatus status = cluster.status(name);
                if (status.admitted().contains(name)) {
                    return Optional.of(name);
                }
            }
            return Optional.empty();
        }
    }

    /** Carries out a schedule, and heals everything at its end, also after an error. */
    public static final class Storm {
        private static final Duration NEVER = Duration.ofSeconds(Long.MAX_VALUE / 2);

        private final Function<Schedule.Entry, Nemesis> faults;
        private final LongSupplier clockNanos;
        private final Consumer<PastFault> told;
        private final Duration end;

        public Storm(Function<Schedule.Entry, Nemesis> faults, LongSupplier clockNanos, Consumer<PastFault> told) {
            this(faults, clockNanos, told, NEVER);
        }

        /**
         * @param faults makes the fault of an entry
         * @param clockNanos the clock of the observations
         * @param told receives each fault when it is healed, but not those that hit nobody
         * @param end since the begin of a schedule; a delayed fault that has not begun by then is left out
         */
        public Storm(
                Function<Schedule.Entry, Nemesis> faults,
                LongSupplier clockNanos,
                Consumer<PastFault> told,
                Duration end) {
            this.faults = faults;
            this.clockNanos = clockNanos;
            this.told = told;
            this.end = end;
        }

        /**
         * A fault that has begun and is not healed yet.
         *
         * @param until when to heal it, since the begin of the schedule
         */
        private record Lasting(Schedule.Entry entry, Nemesis nemesis, String on, long begin, Duration until) {}

        /** Something that hits all members while faults last. */
        @FunctionalInterface
        public interface Interruption {
            void run() throws IOException, InterruptedException;
        }

        public void run(Schedule schedule, Pace pace) throws IOException, InterruptedException {
            carryOut(schedule, pace, open -> healUntil(NEVER, open, pace));
        }

        /**
         * The same, with an interruption half way through the last fault. After it, all remaining faults are healed at
         * once.
         */
        public void run(Schedule schedule, Pace pace, Interruption interruption)
                throws IOException, InterruptedException {
            carryOut(schedule, pace, open -> {
                Optional<Lasting> last = open.stream().max(Comparator.comparingLong(Lasting::begin));
                if (last.isPresent()) {
                    Duration half = last.get()
                            .until()
                            .minus(last.get().entry().lasting().dividedBy(2));
                    healUntil(half, open, pace);
                    pace.until(half);
                }
                interruption.run();
                while (!open.isEmpty()) {
                    heal(open.remove());
                }
            });
        }

        /** What to do with the remaining faults after the last one has begun. */
        @FunctionalInterface
        private interface Ending {
            void of(PriorityQueue<Lasting> open) throws IOException, InterruptedException;
        }

        private void carryOut(Schedule schedule, Pace pace, Ending ending) throws IOException, InterruptedException {
            long zero = clockNanos.getAsLong();
            // Finding a victim may take longer than the fault is to last. Everything after it is then delayed by as
            // much.
            Duration late = Duration.ZERO;
            PriorityQueue<Lasting> open = new PriorityQueue<>(Comparator.comparing(Lasting::until));
            try {
                for (Schedule.Entry entry : schedule.entries()) {
                    Duration at = entry.at().plus(late);
                    if (at.compareTo(end) > 0) {
                        break;
                    }
                    healUntil(entry.fault().runsAlone() ? NEVER : at, open, pace);
                    pace.until(at);
                    Nemesis nemesis = faults.apply(entry);
                    long begin = clockNanos.getAsLong();
                    // Noted before it begins, because half a fault must be healed as well.
                    Lasting lasting = new Lasting(entry, nemesis, "", begin, at.plus(entry.lasting()));
                    open.add(lasting);
                    String on = nemesis.begin();
                    open.remove(lasting);
                    Duration there = Duration.ofNanos(clockNanos.getAsLong() - zero);
                    Duration since = there.compareTo(at) > 0 ? there : at;
                    late = since.minus(entry.at());
                    Duration until = entry.fault().runsAlone() ? since : since.plus(entry.lasting());
                    open.add(new Lasting(entry, nemesis, on, begin, until));
                }
                ending.of(open);
            } catch (IOException | InterruptedException | RuntimeException | Error failed) {
                healAll(open, failed);
                throw failed;
            }
        }

        /** Heals each of them, even if healing another one fails. */
        private static void healAll(PriorityQueue<Lasting> open, Throwable cause) {
            while (!open.isEmpty()) {
                try {
                    open.remove().nemesis().heal();
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    cause.addSuppressed(interrupted);
                } catch (IOException | RuntimeException alsoFailed) {
                    cause.addSuppressed(alsoFailed);
                }
            }
        }

        private void healUntil(Duration limit, PriorityQueue<Lasting> open, Pace pace)
                throws IOException, InterruptedException {
            while (!open.isEmpty() && open.peek().until().compareTo(limit) <= 0) {
                pace.until(open.peek().until());
                heal(open.remove());
            }
        }

        private void heal(Lasting over) throws IOException, InterruptedException {
            over.nemesis().heal();
            if (!over.on().isEmpty()) {
                told.accept(new PastFault(over.entry().fault(), over.on(), over.begin(), clockNanos.getAsLong()));
            }
        }

        /** Lets the time of a schedule pass. */
        @FunctionalInterface
        public interface Pace {
            /** Returns when this much time has passed since the begin. */
            void until(Duration sinceBegin) throws InterruptedException;

            static Pace fromNow() {
                long begin = System.nanoTime();
                return sinceBegin -> {
                    long wait = begin + sinceBegin.toNanos() - System.nanoTime();
                    if (wait > 0) {
                        TimeUnit.NANOSECONDS.sleep(wait);
                    }
                };
            }
        }

        /**
         * A fault that happened.
         *
         * @param on names of those that it hit
         * @param beginNanos when it began, nanoseconds since the Unix epoch
         * @param healedNanos when it was healed, likewise
         */
        public record PastFault(FaultKind fault, String on, long beginNanos, long healedNanos) {
            public Duration lasted() {
                return Duration.ofNanos(healedNanos - beginNanos);
            }
        }
    }
}
