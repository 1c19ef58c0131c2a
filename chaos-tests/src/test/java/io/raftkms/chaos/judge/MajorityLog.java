package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Checker.Digest;
import io.raftkms.chaos.judge.LogEntry.Id;
import io.raftkms.chaos.judge.LogEntry.Voters;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The entries that a majority of their voters has had on disk at one moment, and since when. An entry stays here when
 * members purge it or leave. It goes only if a majority stores another entry at its index, or at an earlier index.
 *
 * <p>The voters of an entry are those of the last membership up to that entry. Ratis begins each term with a membership,
 * so that membership has the entry's term. A joint membership needs a majority of the old and of the new voters. Once it
 * is stored itself, the new voters suffice: the leader may then append the new membership at any time and count by it,
 * and nobody can be elected without a majority of the new voters.
 *
 * <p>Snapshots do not count. A snapshot has only committed entries, which the logs of a majority must have had before.
 */
final class MajorityLog {
    private final NavigableMap<Long, Stored> stored = new TreeMap<>();
    private final Map<Digest, Stored> reservations = new HashMap<>();
    /** By term, and then by index. */
    private final Map<Long, NavigableMap<Long, Voters>> memberships = new HashMap<>();

    /** @param sinceNanos by the monotonic clock */
    record Stored(Id id, long sinceNanos) {}

    /**
     * Finds the entries that have reached a majority. Call it after each change of a disk.
     *
     * @param disks by the ids of their members
     */
    void update(Map<String, RecordedDisk> disks, long nowNanos) {
        for (RecordedDisk disk : disks.values()) {
            for (LogEntry entry : notYetStored(disk)) {
                entry.voters()
                        .ifPresent(voters -> memberships
                                .computeIfAbsent(entry.id().term(), term -> new TreeMap<>())
                                .put(entry.id().index(), voters));
                if (isOnMajority(entry.id(), disks)) {
                    store(entry, nowNanos);
                }
            }
        }
    }

    private Deque<LogEntry> notYetStored(RecordedDisk disk) {
        Deque<LogEntry> tail = new ArrayDeque<>();
        Optional<LogEntry> entry = disk.at(disk.lastIndex());
        while (entry.isPresent() && !has(entry.get().id())) {
            tail.addFirst(entry.get());
            entry = disk.at(entry.get().id().index() - 1);
        }
        return tail;
    }

    private boolean isOnMajority(Id id, Map<String, RecordedDisk> disks) {
        NavigableMap<Long, Voters> ofTerm = memberships.get(id.term());
        Map.Entry<Long, Voters> membership = ofTerm == null ? null : ofTerm.floorEntry(id.index());
        if (membership == null) {
            return false;
        }
        Voters voters = membership.getValue();
        boolean needsOld = !voters.old().isEmpty() && !has(new Id(id.term(), membership.getKey()));
        return mostHave(voters.current(), id, disks) && (!needsOld || mostHave(voters.old(), id, disks));
    }

    private static boolean mostHave(Set<String> voters, Id id, Map<String, RecordedDisk> disks) {
        long holders = voters.stream()
                .map(disks::get)
                .filter(disk -> disk != null && disk.logHas(id))
                .count();
        return 2 * holders > voters.size();
    }

    private void store(LogEntry entry, long nowNanos) {
        Stored now = new Stored(entry.id(), nowNanos);
        if (stored.put(entry.id().index(), now) != null) {
            stored.tailMap(entry.id().index(), false).clear();
        }
        entry.reserved().filter(bytes -> reservation(bytes).isEmpty()).ifPresent(bytes -> reservations.put(bytes, now));
    }

    boolean has(Id id) {
        Stored there = stored.get(id.index());
        return there != null && there.id.equals(id);
    }

    /** The first entry that reserves or guesses these sign bytes. */
    Optional<Stored> reservation(Digest signBytes) {
        return Optional.ofNullable(reservations.get(signBytes))
                .filter(first -> first.equals(stored.get(first.id.index())));
    }

    /** The members that vote in any membership that a disk has had. */
    Set<String> voters() {
        Set<String> all = new TreeSet<>();
        for (NavigableMap<Long, Voters> ofTerm : memberships.values()) {
            ofTerm.values().forEach(voters -> all.addAll(voters.current()));
        }
        return all;
    }
}
