package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Cluster;
import io.raftkms.chaos.cluster.Cluster.ClusterStatus;
import io.raftkms.chaos.cluster.Cluster.LedgerView;
import io.raftkms.chaos.faults.Machine;
import io.raftkms.chaos.faults.Nemesis.Targets;
import io.raftkms.chaos.faults.Schedule.Victim;
import io.raftkms.chaos.judge.Canonical.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Checks that members recover what they have stored. All members are killed, some majority starts, and its ledger must
 * hold the highest position that was released.
 *
 * <p>The judge's {@code DurabilityCheck} shows that each reservation reached the disks in time. This check shows the
 * other half of S2: snapshots, repairs and the replay turn those bytes back into the mark. It also needs no fault
 * library, so it works in containers.
 *
 * @param random chooses the majority, and which writes without fsync survive
 * @param machines of members whose hosts lose power as well
 */
public record MajorityCheck(Cluster cluster, Random random, Map<String, Machine> machines) {
    public MajorityCheck(Cluster cluster, Random random) {
        this(cluster, random, Map.of());
    }

    /** Returns what is wrong, if anything. Leaves the majority running. */
    public List<String> run(Position released) throws IOException, InterruptedException {
        killAll();
        return ask(() -> Optional.of(released));
    }

    /**
     * Kills every member, the leader last: the others cannot have what it released when it was alone. If there are
     * machines, their hosts lose power, and writes without fsync are lost.
     */
    public void killAll() throws IOException, InterruptedException {
        List<String> leader = Victim.LEADER.choose(cluster, random);
        List<String> leaderLast = new ArrayList<>(cluster.names());
        leaderLast.removeAll(leader);
        leaderLast.addAll(leader);
        for (String member : leaderLast) {
            cluster.kill(member);
        }
        for (String member : cluster.names()) {
            if (machines.containsKey(member)) {
                machines.get(member).losePower(random);
            }
        }
    }

    /**
     * Starts some majority, and leaves it running. Before this, no member may run, and no node may reach one.
     *
     * @param highest the highest position that was released; read last, because until then a signature may have been on
     *     its way to a node
     * @return what is wrong with what the majority knows, if anything
     * @throws ConditionTimeoutException if it has no leader for as long as {@link Run#STUCK}
     */
    public List<String> ask(Supplier<Optional<Position>> highest) throws IOException, InterruptedException {
        return ask(highest, cluster.names().size() / 2 + 1);
    }

    private List<String> ask(Supplier<Optional<Position>> highest, int members)
            throws IOException, InterruptedException {
        List<String> names = new ArrayList<>(cluster.names());
        Collections.shuffle(names, random);
        List<String> majority = names.subList(0, members);
        for (String member : majority) {
            cluster.start(member);
        }
        LedgerView ledger = ledgerOfReadyLeader(cluster, Run.STUCK);
        Optional<Position> released = highest.get();
        if (released.isEmpty()) {
            return List.of("nothing was signed, so nothing was shown");
        }
        return ledger.covers(released.get())
                ? List.of()
                : List.of("S2 broken: released up to " + released.get() + ", but the majority " + majority
                        + " has its mark at "
                        + ledger.highest().map(Position::toString).orElse("none"));
    }

    /**
     * Waits until the leader is ready. A newly elected leader may have applied less than its log holds committed; once
     * it is ready, it has applied all of that.
     */
    public static LedgerView ledgerOfReadyLeader(Cluster cluster, Duration limit) {
        return Awaitility.await("a leader that is ready")
                .atMost(limit)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(
                        () -> {
                            String leader = cluster.awaitLeaderName();
                            ClusterStatus status = cluster.status(leader);
                            return status.ready() && status.isLedBy(leader)
                                    ? Optional.of(cluster.ledger(leader))
                                    : Optional.<LedgerView>empty();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    /**
     * The check under the hardest conditions. Every member is killed while nodes ask, and its host loses power if the run
     * can do that. Then some majority must know every signature that any node received. From the kill on no node reaches
     * a member, so no repeated request can raise what the majority knows. Faults that last at this time are healed before
     * the end, and that starts no member.
     */
    static final class Blackout {
        private final Run run;
        private final Targets targets;
        private final MajorityCheck check;

        Blackout(Run run) {
            this.run = run;
            targets = run.targets();
            check = new MajorityCheck(run.members(), targets.random(), targets.machines());
        }

        /** Kills all members. They stay down until {@link #end}. */
        void begin() throws IOException, InterruptedException {
            check.killAll();
            targets.dark().set(true);
        }

        /**
         * Checks a majority. Afterwards all members run, and nodes ask again.
         *
         * @return broken promises, if any
         * @throws ConditionTimeoutException if something did not come back
         */
        List<String> end() throws IOException, InterruptedException {
            List<String> broken = askMajority(run.members().names().size() / 2 + 1);
            startTheRest();
            return broken;
        }

        /** The first half of {@link #end}: starts this many members, and returns the promises that they have broken. */
        List<String> askMajority(int members) throws IOException, InterruptedException {
            for (String node : targets.nodes()) {
                targets.network().leave(node, true);
            }
            targets.dark().set(false);
            return check.ask(run.released()::highest, members);
        }

        /** Lets the members reach the nodes again. */
        void admitNodes() throws IOException {
            for (String node : targets.nodes()) {
                targets.network().comeBack(node);
            }
        }

        /** The second half of {@link #end}. */
        void startTheRest() throws IOException, InterruptedException {
            run.members().start();
            run.members().awaitRecovery(Run.STUCK);
            admitNodes();
            List<String> waiting = run.nodes().rest(Run.STUCK);
            if (!waiting.isEmpty()) {
                throw new ConditionTimeoutException("without an answer after all were killed: " + waiting);
            }
            run.nodes().wake();
        }
    }
}
