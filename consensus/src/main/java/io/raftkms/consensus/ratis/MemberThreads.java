package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.MessageCode;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The threads that Ratis starts for a member. If one of them dies of an exception, the process exits. */
public final class MemberThreads extends ThreadGroup {
    /** Extra room in the list, because threads may start between counting and listing them. */
    private static final int SPARE = 64;

    /**
     * The name of a thread that runs an election; {@link #ASKS} is the suffix in the names of the threads that request
     * votes for it.
     */
    private static final Pattern ELECTION = Pattern.compile("LeaderElection\\d+$");

    private static final Pattern ASKS = Pattern.compile("(?<=LeaderElection\\d{1,9})-\\d+$");
    private static final String STARTS = "changeToCandidate";
    private static final String ROUND = "askForVotes";
    private static final String WAITS = "waitForResults";
    private static final String TIMER = "-FollowerState";

    private final FailStop failStop;

    public MemberThreads(MemberId self, FailStop failStop) {
        super("raft-" + self);
        this.failStop = failStop;
    }

    /**
     * True if an election on this member, other than the calling thread's election, may be writing its Raft vote now.
     * This includes an election that was already canceled, because Ratis does not wait until its disk write ends. An
     * election cannot be writing while it waits for votes, nor between two rounds, because it checks for cancellation
     * before the next round. Relies on the thread and method names of Ratis 3.3.
     */
    public boolean otherElectionWrites() {
        String own = ASKS.matcher(Thread.currentThread().getName()).replaceFirst("");
        return someThread(thread -> ELECTION.matcher(thread.getName()).find()
                && !thread.getName().equals(own)
                && mayWrite(thread.getStackTrace()));
    }

    static boolean mayWrite(StackTraceElement[] election) {
        Set<String> methods =
                Arrays.stream(election).map(StackTraceElement::getMethodName).collect(Collectors.toSet());
        return methods.contains(ROUND) && !methods.contains(WAITS);
    }

    /** True while a Ratis thread runs an election for this member. Recognizes it by the thread name in Ratis 3.3. */
    public boolean isElectionRunning() {
        return someThread(thread -> thread.getName().contains("LeaderElection"));
    }

    /**
     * True while Ratis prepares an election. The member is a candidate by then, but the election's thread starts last:
     * after its classes are loaded and, in a leadership transfer, after the Raft vote is written. Threads outside the
     * group do this too, so the call reads every stack of the process and is expensive. Relies on the method name in
     * Ratis 3.3.
     */
    static boolean isElectionStarting() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals(STARTS));
    }

    /**
     * The election timers: threads that detect the loss of the leader while this member is a follower or a listener.
     * Recognizes them by the thread name in Ratis 3.3.
     */
    public List<Thread> timers() {
        return Arrays.stream(all())
                .filter(thread -> thread.getName().endsWith(TIMER))
                .toList();
    }

    private boolean someThread(Predicate<Thread> is) {
        return Arrays.stream(all()).anyMatch(is);
    }

    /**
     * All live threads of this group. If the array fills up, some threads may be missing, so the enumeration is
     * repeated.
     */
    private Thread[] all() {
        while (true) {
            Thread[] threads = new Thread[activeCount() + SPARE];
            int found = enumerate(threads);
            if (found < threads.length) {
                return Arrays.copyOf(threads, found);
            }
        }
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        failStop.halt(MessageCode.RAFT_WORKER_DEAD, "Thread " + thread.getName() + " died", failure);
    }
}
