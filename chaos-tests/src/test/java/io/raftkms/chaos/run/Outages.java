package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Cluster;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * When members were down, so that a run can tell a slow failover from a missing majority. Times are nanoseconds since the
 * Unix epoch. Thread-safe.
 */
@NullMarked
final class Outages {
    private static final int MEMBERS = 3;

    /** A member with one of these faults still counts as up. */
    private static final Set<Fault> STILL_UP =
            EnumSet.of(Fault.SLOW, Fault.NARROW, Fault.RESET, Fault.TRANSFERS, Fault.CRAWL, Fault.JUMP, Fault.DRIFT);

    /** @param total whether no node can be served, whatever the members do */
    private record Outage(List<String> members, boolean total, long from, long to) {}

    private final List<Outage> outages = new CopyOnWriteArrayList<>();

    void note(PastFault fault) {
        if (!STILL_UP.contains(fault.fault())) {
            boolean ofNodes = fault.fault() == Fault.NODES_AWAY || fault.fault() == Fault.NODES_HANG;
            outages.add(
                    new Outage(List.of(fault.on().split(" ", -1)), ofNodes, fault.beginNanos(), fault.healedNanos()));
        }
    }

    void down(String member, long from, long to) {
        outages.add(new Outage(List.of(member), false, from, to));
    }

    void allDown(long from, long to) {
        outages.add(new Outage(List.of(), true, from, to));
    }

    /** The longest uninterrupted part of a wait during which a majority was up. */
    Duration withMajority(long from, long to) {
        List<Outage> during = outages.stream()
                .filter(outage -> outage.from() < to && outage.to() > from)
                .toList();
        long[] edges = LongStream.concat(
                        LongStream.of(from, to),
                        during.stream().flatMapToLong(outage -> LongStream.of(outage.from(), outage.to())))
                .filter(edge -> edge >= from && edge <= to)
                .distinct()
                .sorted()
                .toArray();
        long longest = 0;
        long part = 0;
        for (int i = 1; i < edges.length; i++) {
            part = hasMajority(during, edges[i - 1]) ? part + edges[i] - edges[i - 1] : 0;
            longest = Math.max(longest, part);
        }
        return Duration.ofNanos(longest);
    }

    private static boolean hasMajority(List<Outage> outages, long time) {
        List<Outage> open = outages.stream()
                .filter(outage -> outage.from() <= time && time < outage.to())
                .toList();
        return open.stream().noneMatch(Outage::total)
                && open.stream()
                                .flatMap(outage -> outage.members().stream())
                                .distinct()
                                .count()
                        <= MEMBERS / 2;
    }

    /**
     * Returns a check to repeat, which counts a member as down from the end of its process until it answers again. A fault
     * counts as healed as soon as the new process is launched, and a member can also exit by itself.
     */
    Runnable restartWatch(Cluster cluster, String member, LongSupplier clockNanos) {
        AtomicLong since = new AtomicLong();
        return () -> {
            long now = clockNanos.getAsLong();
            if (!cluster.isAlive(member)) {
                since.compareAndSet(0, now);
            } else if (since.get() != 0 && answers(cluster, member)) {
                down(member, since.getAndSet(0), now);
            }
        };
    }

    private static boolean answers(Cluster cluster, String member) {
        try {
            cluster.status(member);
            return true;
        } catch (RuntimeException starting) {
            return false;
        } catch (InterruptedException over) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
