package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Member.Exit;
import io.raftkms.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that a healthy majority signs without an operator's help, and that no intact member exits for good. The first
 * honest node of a storm cannot skip a position, so each of its signatures shows that no earlier position is stuck.
 *
 * @param threshold the number of shares that a signature needs; 1 for a whole key
 * @param out receives the time of each recovery
 */
@NullMarked
public record Liveness(Run run, FinalExits exits, int threshold, PrintStream out) {
    /** The time to sign again. It includes the start of five JVMs on two busy processors. */
    static final Duration LIMIT = Duration.ofSeconds(90);

    /** The first signature may have been on its way since before the fault. */
    private static final int SIGNATURES = 2;

    private static final int POLL_MILLIS = 50;

    /** A breach of the promise. */
    public record Breach(Kind kind, String what) {
        /** The half of the promise that is broken. */
        public enum Kind {
            FINAL_EXIT,
            NO_SIGNATURE
        }
    }

    /** Ends a storm early, because nothing that follows could be judged. */
    static final class BreachException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient List<Breach> breaches;

        BreachException(List<Breach> breaches) {
            super(breaches.toString());
            this.breaches = breaches;
        }

        List<Breach> breaches() {
            return breaches;
        }
    }

    /** The final exits so far that nothing excuses. Call this only while no fault of the schedule lasts. */
    List<Breach> finalExits() {
        List<Exit> all = run.members().everMembers().stream()
                .flatMap(member -> member.exits().stream())
                .toList();
        return exits.unexcused(all).stream()
                .map(exit -> new Breach(
                        Breach.Kind.FINAL_EXIT,
                        "the intact member " + exit.member() + " exited with code " + exit.code() + " in its start "
                                + exit.start() + ", and systemd would not restart it:\n" + exit.lastLines()))
                .toList();
    }

    /**
     * Waits until the position is signed at which the node stands. Call this only while no fault of the schedule lasts.
     *
     * @param situation for the report, such as "after the faults"
     * @throws BreachException after {@link #LIMIT}, or as soon as a member has exited for good
     */
    void requireSignature(String situation) throws InterruptedException {
        long begin = System.nanoTime();
        long enough = run.nodes().persistent().tally().signed() + SIGNATURES;
        do {
            List<Breach> exited = finalExits();
            if (!exited.isEmpty()) {
                throw new BreachException(exited);
            }
            if (System.nanoTime() - begin > LIMIT.toNanos()) {
                String what = run.nodes().persistent().position() + " was not signed within " + LIMIT.toSeconds()
                        + " s " + situation;
                throw new BreachException(List.of(new Breach(Breach.Kind.NO_SIGNATURE, what)));
            }
            run.members().members().forEach(run.members()::restartAfterFault);
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } while (run.nodes().persistent().tally().signed() < enough);
        out.println("signed within " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin) + " ms " + situation);
    }

    /** The fewest of the present members that must be able to sign. */
    int quorum() {
        return Math.max(run.members().names().size() / 2 + 1, threshold);
    }

    /**
     * Starts a bare majority, requires a signature from it, and then starts the other members. No member may run.
     *
     * @param included members that must be in the majority; the seed chooses the rest
     */
    void returnMajorityFirst(List<String> included) throws IOException, InterruptedException {
        ProcessCluster cluster = run.members();
        List<String> names = new ArrayList<>(cluster.names());
        Collections.shuffle(names, run.targets().random());
        names.removeAll(included);
        names.addAll(0, included);
        List<String> majority = names.subList(0, quorum());
        for (String member : majority) {
            cluster.start(member);
        }
        requireSignature("by the majority " + majority + " of " + cluster.names());
        cluster.start();
    }
}
