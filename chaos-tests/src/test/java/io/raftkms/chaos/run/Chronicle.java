package io.raftkms.chaos.run;

import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import io.raftkms.chaos.judge.Checker.Digest;
import io.raftkms.chaos.judge.Durability;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import io.raftkms.chaos.run.Soak.SoakPlan;
import io.raftkms.chaos.run.SoakResult.FaultEffect;
import io.raftkms.chaos.run.Verdict.Impact;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What is kept of a run while it goes on: numbers, faults and long waits, but no single votes. Not thread-safe. */
final class Chronicle {
    /** A recovery that took longer is shown. */
    static final Duration SLOW = Duration.ofSeconds(30);

    final Outages outages = new Outages();

    private final long beginNanos;
    private final Predicate<Observation> honest;
    private final Refusals refusals = new Refusals();
    private final List<Integer> signed = new ArrayList<>();
    private final List<FaultEffect> faults = new ArrayList<>();
    private final List<SoakResult.Pause> waits = new ArrayList<>();
    private final List<SoakResult.Span> checks = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final List<String> slow = new ArrayList<>();
    private Optional<String> brokeOff = Optional.empty();
    private Waits chapter = new Waits();
    private long signatures;
    private long signaturesChecked;
    private long releasedEarly;
    private long lost;
    private long refused;
    private long longestWithMajorityMillis;

    /**
     * Begins empty.
     *
     * @param beginNanos of the run, nanoseconds since the Unix epoch
     * @param honest accepts observations of nodes that follow the chain
     */
    Chronicle(long beginNanos, Predicate<Observation> honest) {
        this.beginNanos = beginNanos;
        this.honest = honest;
    }

    /** Takes one observation of the chapter that is being read. */
    void see(Observation seen) {
        refusals.see(seen);
        if (seen.isSignedVote()) {
            signatures++;
        }
        if (honest.test(seen)) {
            chapter.see(seen);
            if (seen.event() == Observation.Event.LOST) {
                lost++;
            } else if (seen.event() == Observation.Event.REFUSAL && seen.kind().isVoteOrProposal()) {
                refused++;
            } else if (seen.isSignedVote()) {
                count(seen.endNanos());
            }
        }
    }

    private void count(long nanos) {
        int second = (int) Math.max(0, TimeUnit.NANOSECONDS.toSeconds(nanos - beginNanos));
        while (signed.size() <= second) {
            signed.add(0);
        }
        signed.set(second, signed.get(second) + 1);
    }

    /**
     * Ends a chapter, after all of its observations.
     *
     * @param events its faults
     * @param alone whether each of them began only when the one before had no more effect
     */
    void closeChapter(List<PastFault> events, boolean alone) {
        for (PastFault event : events) {
            outages.note(event);
            Impact impact = chapter.felt(event.beginNanos(), event.healedNanos());
            long from = millis(event.beginNanos());
            long to = millis(event.healedNanos());
            boolean cutShort = whenAllWereKilled(from, to + impact.recovery().toMillis());
            Impact felt = cutShort ? new Impact(Duration.ZERO, Duration.ZERO, 0) : impact;
            faults.add(new FaultEffect(
                    event.fault().name().toLowerCase(Locale.ROOT),
                    event.on(),
                    from,
                    to,
                    felt.gap().toMillis(),
                    felt.recovery().toMillis(),
                    felt.lost(),
                    alone,
                    cutShort));
        }
        chapter.over().stream()
                .filter(wait -> wait.lost() || wait.length().compareTo(SoakResult.LONG_WAIT) > 0)
                .map(wait -> new SoakResult.Pause(
                        wait.node(), millis(wait.fromNanos()), millis(wait.toNanos()), wait.lost()))
                .filter(wait -> !whenAllWereKilled(wait.fromMillis(), wait.toMillis()))
                .forEach(waits::add);
        for (Wait wait : chapter.over()) {
            if (wait.length().toMillis() > longestWithMajorityMillis) {
                Duration part = outages.withMajority(wait.fromNanos(), wait.toNanos());
                longestWithMajorityMillis = Math.max(longestWithMajorityMillis, part.toMillis());
            }
        }
        chapter = new Waits();
    }

    /** Whether all members were killed in this time, which is no fault of the schedule. */
    private boolean whenAllWereKilled(long fromMillis, long toMillis) {
        return checks.stream().anyMatch(check -> check.fromMillis() <= toMillis && check.toMillis() >= fromMillis);
    }

    /** Notes when all members were killed and started again. */
    void checked(long fromNanos, long toNanos) {
        outages.allDown(fromNanos, toNanos);
        checks.add(new SoakResult.Span(millis(fromNanos), millis(toNanos)));
    }

    /** Notes what the check of S2 has found since the run began. */
    void judged(Durability durability) {
        signaturesChecked = durability.signaturesChecked();
        releasedEarly = durability.releasedEarly();
        violated(durability.faults());
    }

    void violated(List<String> found) {
        violations.addAll(found);
    }

    /** Notes how long members and nodes needed after faults until they worked as before. Short times are not kept. */
    void recovered(String after, Duration took) {
        if (took.compareTo(SLOW) > 0) {
            slow.add(took.toSeconds() + " s after " + after);
        }
    }

    /** Notes why the run ends before its time. That is a fault of the run, and breaks no promise. */
    void brokeOff(String why) {
        brokeOff = brokeOff.or(() -> Optional.of(why));
    }

    boolean goesOn() {
        return violations.isEmpty() && brokeOff.isEmpty();
    }

    List<String> faults() {
        return Stream.concat(violations.stream(), brokeOff.stream()).toList();
    }

    private long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - beginNanos);
    }

    /**
     * The result of the run.
     *
     * @param of the plan of the run
     * @param endNanos when it was over
     */
    SoakResult result(SoakPlan of, long endNanos) {
        return new SoakResult(
                of.commit(),
                of.plan().seed(),
                of.plan().distance().profile(),
                of.plan().again(),
                of.began(),
                of.machine(),
                of.minutes(),
                TimeUnit.NANOSECONDS.toSeconds(endNanos - beginNanos),
                of.plan().honest(),
                of.plan().hostile(),
                of.plan().rate(),
                signatures,
                signaturesChecked,
                releasedEarly,
                refusals.conflicts(),
                refusals.others(),
                refused,
                lost,
                List.copyOf(faults),
                List.copyOf(waits),
                List.copyOf(signed),
                List.copyOf(checks),
                List.copyOf(violations),
                List.copyOf(slow),
                brokeOff.orElse(""),
                longestWithMajorityMillis);
    }

    /**
     * Counts refusals. A refusal is a conflict if other bytes had been signed for the same position: a signature would have
     * been the second one.
     */
    static final class Refusals {
        private final Map<Digest, Digest> signed = new HashMap<>();
        private long conflicts;
        private long others;

        void see(Observation seen) {
            if (seen.kind() == Kind.EXTENSION) {
                return;
            }
            Digest place = Digest.of(seen.publicKey(), seen.chainId(), seen.at().toString());
            Digest bytes = Digest.of(seen.signBytes());
            if (seen.event() == Observation.Event.SIGNATURE) {
                signed.putIfAbsent(place, bytes);
            } else if (seen.event() == Observation.Event.REFUSAL) {
                Digest before = signed.get(place);
                if (before != null && !before.equals(bytes)) {
                    conflicts++;
                } else {
                    others++;
                }
            }
        }

        /** Requests with other bytes for a position that a signature had been released for. */
        long conflicts() {
            return conflicts;
        }

        /** Requests below the mark or beyond the jump limit, impossible ones, and raw bytes. */
        long others() {
            return others;
        }
    }

    /**
     * From a node's first request for something until it knew the outcome.
     *
     * @param fromNanos nanoseconds since the Unix epoch
     * @param toNanos likewise
     * @param outcome how it ended
     */
    public record Wait(String node, long fromNanos, long toNanos, Observation.Event outcome) {
        public Duration length() {
            return Duration.ofNanos(toNanos - fromNanos);
        }

        boolean lost() {
            return outcome == Observation.Event.LOST;
        }
    }

    /**
     * The waits of nodes, from their observations in the order in which they were written. A node asks for one thing at a
     * time, and a retry asks for the same bytes again. Each node is measured by itself: the pauses between the signatures
     * of all nodes would hide that one node waits while another is served.
     */
    static final class Waits {
        private record Asked(String signBytes, long begin) {}

        private final Map<String, Asked> open = new HashMap<>();
        private final List<Wait> over = new ArrayList<>();
        /**
         * Waits for the public key, during which a node does not vote. Members answer them without a majority, so they do
         * not show that the cluster has recovered.
         */
        private final List<Wait> keys = new ArrayList<>();

        void see(Observation seen) {
            if (seen.event() == Observation.Event.KEY) {
                keys.add(new Wait(seen.validator(), seen.beginNanos(), seen.endNanos(), seen.event()));
            }
            if (!seen.kind().isVoteOrProposal()) {
                return;
            }
            Asked asked = open.get(seen.validator());
            if (seen.event() == Observation.Event.REQUEST) {
                if (asked == null || !asked.signBytes().equals(seen.signBytes())) {
                    open.put(seen.validator(), new Asked(seen.signBytes(), seen.beginNanos()));
                }
            } else {
                open.remove(seen.validator());
                long from = asked == null ? seen.beginNanos() : asked.begin();
                over.add(new Wait(seen.validator(), from, seen.endNanos(), seen.event()));
            }
        }

        /** All votes with an outcome, in the order in which it was seen, and after them the requests for the key. */
        List<Wait> over() {
            return Stream.concat(over.stream(), keys.stream()).toList();
        }

        /**
         * The effect of a fault on nodes. The gap is the longest wait of any node that overlaps the fault. The recovery is
         * the time from its end until each node had a signature again; a refusal does not count, because it may need no
         * majority. Votes that were lost until then are counted.
         *
         * @param begin nanoseconds since the Unix epoch
         * @param end likewise
         */
        Impact felt(long begin, long end) {
            long gap = 0;
            Map<String, Long> answered = new HashMap<>();
            for (Wait wait : over()) {
                if (wait.toNanos() >= begin && wait.fromNanos() <= end) {
                    gap = Math.max(gap, wait.toNanos() - wait.fromNanos());
                }
            }
            for (Wait wait : over) {
                if (wait.outcome() == Observation.Event.SIGNATURE && wait.toNanos() >= end) {
                    answered.merge(wait.node(), wait.toNanos(), Math::min);
                }
            }
            long recovered =
                    answered.values().stream().mapToLong(Long::longValue).max().orElse(end);
            long lost = over.stream()
                    .filter(wait -> wait.lost() && wait.toNanos() >= begin && wait.toNanos() <= recovered)
                    .count();
            return new Impact(Duration.ofNanos(gap), Duration.ofNanos(recovered - end), lost);
        }
    }
}
