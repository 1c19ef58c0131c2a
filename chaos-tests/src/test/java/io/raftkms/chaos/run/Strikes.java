package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.faults.Schedule.Victim;
import io.raftkms.chaos.judge.Observation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Single faults, one after the other, and what the only node of the run feels of each. Before each fault, {@link
 * #arrange} puts leader and link where it needs them.
 *
 * @param pulse of the node
 */
public record Strikes(Run run, Pulse pulse) {
    /** The gap if no signature came within this time. It is long, so that a slow recovery is measured. */
    public static final Duration NO_SIGNATURE = Duration.ofMinutes(4);

    /** Attempts to put leadership where it is needed: on a busy machine it moves by itself. */
    public static final int ARRANGEMENTS = 5;

    /**
     * What the node felt.
     *
     * @param on the member that was hit
     * @param atNanos when, since the Unix epoch
     * @param gap the longest time without a signature, or {@link #NO_SIGNATURE}
     * @param inFlight whether a request was on its way, and was signed afterwards
     */
    public record Felt(String on, long atNanos, Duration gap, boolean inFlight) {}

    /** A look at the member that was hit, before it is helped up again. */
    @FunctionalInterface
    public interface Look {
        void at(Member struck) throws IOException;
    }

    /** Lets a fault happen, waits for the node's next signature, and heals the fault. */
    public Felt strike(Fault fault, Victim victim, Look look) throws IOException, InterruptedException {
        long begin = run.observer().nowNanos();
        Nemesis nemesis = run.nemesis(new Schedule.Entry(Duration.ZERO, Duration.ZERO, fault, victim));
        try {
            String on = nemesis.begin();
            if (on.isEmpty()) {
                throw new IllegalStateException("nobody was there for " + fault);
            }
            look.at(run.members().member(on));
            return new Felt(on, begin, gapSince(begin), pulse.wasOnItsWay(begin));
        } finally {
            nemesis.heal();
        }
    }

    /**
     * Gives leadership to the member with the link, or takes it away from it, and waits for a signature. A relay always asks
     * the leader, so with relays there is nothing to arrange.
     *
     * @return the present time
     */
    public long arrange(boolean leaderHoldsLink) throws InterruptedException {
        ProcessCluster members = run.members();
        for (int i = 0; i < ARRANGEMENTS; i++) {
            members.awaitReady(NO_SIGNATURE);
            Member holder = members.awaitLinkHolder(NO_SIGNATURE);
            if (run.relays().areUsed() || (holder == members.awaitLeader()) == leaderHoldsLink) {
                if (!pulse.awaitAskedAfter(run.observer().nowNanos(), NO_SIGNATURE)) {
                    throw new IllegalStateException("no signature within " + NO_SIGNATURE.toMinutes() + " minutes");
                }
                return run.observer().nowNanos();
            }
            members.transferTo(leaderHoldsLink ? holder : members.other(holder));
        }
        throw new IllegalStateException("leader and link do not stay where they are put");
    }

    /** Waits for the next signature, and returns the longest time without one. */
    public Duration gapSince(long begin) throws InterruptedException {
        long done = run.observer().nowNanos();
        return pulse.awaitAskedAfter(done, NO_SIGNATURE) ? pulse.gap(begin, done) : NO_SIGNATURE;
    }

    /** Records when one node got its signatures. Thread-safe. */
    public static final class Pulse {
        /**
         * A request that was signed: when it was first and last sent, and when the signature came back, in nanoseconds
         * since the Unix epoch.
         */
        private record Beat(long firstNanos, long askedNanos, long signedNanos) {}

        /** Ascending: a node asks for one thing at a time. */
        private final List<Beat> beats = new ArrayList<>();

        private Observation pending;
        private long lost;
        private long refused;

        /** Takes what was observed of the node. */
        public synchronized void see(Observation seen) {
            if (!seen.kind().isVoteOrProposal()) {
                return;
            }
            boolean again = pending != null && pending.at().equals(seen.at());
            switch (seen.event()) {
                case REQUEST -> pending = again ? pending : seen;
                case SIGNATURE -> {
                    long first = again ? pending.beginNanos() : seen.beginNanos();
                    beats.add(new Beat(first, seen.beginNanos(), seen.endNanos()));
                    notifyAll();
                }
                case LOST -> lost++;
                case REFUSAL -> refused++;
                case KEY -> {}
            }
        }

        /** The number of votes and proposals given up so far. */
        public synchronized long lost() {
            return lost;
        }

        /** The number of votes and proposals refused so far. The node does not ask for them again. */
        public synchronized long refused() {
            return refused;
        }

        /**
         * Waits for the first signature that was requested after an instant. A request that was on its way already may
         * still be signed, whatever fault begins at that instant.
         *
         * @return false if none came in time
         */
        synchronized boolean awaitAskedAfter(long nanos, Duration limit) throws InterruptedException {
            long end = System.nanoTime() + limit.toNanos();
            while (beats.isEmpty() || beats.get(beats.size() - 1).askedNanos() <= nanos) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            return true;
        }

        /** Whether a request was on its way at this instant, and was signed after it. */
        synchronized boolean wasOnItsWay(long nanos) {
            return beats.stream().anyMatch(beat -> beat.firstNanos() <= nanos && beat.signedNanos() > nanos);
        }

        /**
         * The longest time between two consecutive signatures, from {@code begin} to the first signature that was
         * requested after {@code end}.
         */
        synchronized Duration gap(long begin, long end) {
            long longest = 0;
            long before = begin;
            for (Beat beat : beats) {
                if (beat.signedNanos() > begin) {
                    longest = Math.max(longest, beat.signedNanos() - before);
                }
                if (beat.askedNanos() > end) {
                    break;
                }
                before = beat.signedNanos();
            }
            return Duration.ofNanos(longest);
        }
    }
}
