package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Checker.Digest;
import io.raftkms.chaos.judge.DiskJournal.Event;
import io.raftkms.chaos.judge.Durability.Breach;
import io.raftkms.chaos.judge.Durability.Kind;
import io.raftkms.chaos.judge.LogEntry.Id;
import io.raftkms.chaos.judge.MajorityLog.Stored;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Checks S2 for every signature: nothing counts before it is on disk. It replays the {@link DiskJournal}s of all members,
 * and learns their ids and the memberships from them. For use by one thread.
 *
 * <table>
 *   <caption>What must have been fsynced</caption>
 *   <tr><th>when<th>what<th>by whom
 *   <tr><td>a node receives a signed vote or proposal<td>an entry that reserves or guesses exactly these bytes
 *       <td>a majority, as {@link MajorityLog} defines it
 *   <tr><td>a member records an entry as applied<td>that entry<td>a majority
 *   <tr><td>the same<td>that entry, or a snapshot that includes it<td>the member, which must still have it
 *   <tr><td>a member records that a peer has an entry<td>the same<td>the peer, at any earlier time
 * </table>
 *
 * <p>An extension is signed together with its precommit, and raw bytes need no reservation. A gap in a journal can only
 * make entries look less durable, and a run without signatures or without any kind of {@link Claim} fails.
 */
public final class DurabilityCheck {
    private final Path machines;
    private final long epochOfTickZero;
    private final LongSupplier ticks;
    private final DiskJournal journals = new DiskJournal();
    private final Map<Path, RecordedDisk> disks = new HashMap<>();
    private final Map<Path, String> owners = new HashMap<>();
    private final Map<String, RecordedDisk> disksOfMembers = new HashMap<>();
    private final Map<String, Reach> reaches = new HashMap<>();
    private final MajorityLog majority = new MajorityLog();
    private final List<Observation> unchecked = new ArrayList<>();
    private final Map<Claim.Source, Long> claims = new EnumMap<>(Claim.Source.class);
    private final List<Breach> breaches = new ArrayList<>();
    private long signatures;

    /**
     * @param machines each subdirectory that has a journal stands for one disk; more may appear during the run
     * @param epochOfTickZero the time of an observation minus that of the monotonic clock
     * @param ticks the monotonic clock
     */
    public DurabilityCheck(Path machines, long epochOfTickZero, LongSupplier ticks) {
        this.machines = machines;
        this.epochOfTickZero = epochOfTickZero;
        this.ticks = ticks;
    }

    /** Takes an observation for the next {@link #judge()}. The order does not matter. */
    public void see(Observation seen) {
        if (seen.isSignedVote()) {
            unchecked.add(seen);
        }
    }

    /** Takes these observations, and judges. */
    public Durability judge(List<Observation> observations) throws IOException, MalformedException {
        observations.forEach(this::see);
        return judge();
    }

    /**
     * Judges the run up to now. The members may still run.
     *
     * @throws MalformedException if a journal is damaged, or has a file in a format that the judge does not know
     */
    public Durability judge() throws IOException, MalformedException {
        long now = ticks.getAsLong();
        journals.read(DiskJournal.below(machines), now, this::replay);
        unchecked.forEach(this::checkSignature);
        unchecked.clear();
        breaches.sort(Comparator.comparingLong(Breach::nanos));
        long claimed = claims.values().stream().mapToLong(Long::longValue).sum();
        return new Durability(signatures, claimed, List.copyOf(breaches), missing());
    }

    private void replay(Event event) throws MalformedException {
        RecordedDisk disk = disks.computeIfAbsent(event.journal(), first -> new RecordedDisk());
        switch (event.kind()) {
            case RESET -> disk.reset();
            case SYNCED -> disk.synced(event);
            case NAMES -> disk.names(event);
            case WROTE -> {
                checkWrite(event, disk);
                return;
            }
        }
        changed(event, disk);
    }

    private void changed(Event event, RecordedDisk disk) {
        String owner = owners.get(event.journal());
        if (owner != null) {
            reaches.computeIfAbsent(owner, first -> new Reach()).extend(disk);
            majority.update(disksOfMembers, event.nanos());
        }
    }

    private void checkWrite(Event event, RecordedDisk disk) throws MalformedException {
        Claim.Written written = Claim.read(event.name(), event.bytes());
        written.writer().ifPresent(writer -> own(event, disk, writer));
        String writer = owners.getOrDefault(event.journal(), event.journal().toString());
        for (Claim claim : written.claims()) {
            claims.merge(claim.source(), 1L, Long::sum);
            if (claim.peer().isPresent()) {
                checkAnnounced(claim.peer().get(), claim.entry(), writer, event.nanos());
            } else {
                checkApplied(writer, claim, disk, event.nanos());
            }
        }
    }

    /** A disk has a new owner when a member is replaced in the same directory. */
    private void own(Event event, RecordedDisk disk, String member) {
        String former = owners.put(event.journal(), member);
        if (!member.equals(former)) {
            disksOfMembers.remove(former);
            disksOfMembers.put(member, disk);
            changed(event, disk);
        }
    }

    private void checkApplied(String member, Claim claim, RecordedDisk disk, long nanos) {
        Id entry = claim.entry();
        String applied = member + " wrote to " + claim.source().file + " that it applied " + entry;
        if (!disk.logHas(entry) && disk.snapshotIndex() < entry.index()) {
            String last =
                    disk.at(disk.lastIndex()).map(end -> end.id().toString()).orElse("no entry");
            breach(Kind.APPLIED_EARLY, nanos, applied + ", while its durable log ended with " + last);
        }
        if (!majority.has(entry)) {
            breach(Kind.COMMITTED_EARLY, nanos, applied + ", which no majority had fsynced");
        }
    }

    private void checkAnnounced(String peer, Id entry, String writer, long nanos) {
        Reach reach = reaches.get(peer);
        if (reach == null || !reach.includes(entry)) {
            breach(
                    Kind.ANNOUNCED_EARLY,
                    nanos,
                    peer + " told " + writer + " that it had " + entry + " before its fsync");
        }
    }

    private void checkSignature(Observation signed) {
        signatures++;
        long received = signed.endNanos() - epochOfTickZero;
        Optional<Stored> stored = majority.reservation(Digest.of(signed.signBytes()));
        String had = signed.validator() + " had the signature of " + signed;
        if (stored.isEmpty()) {
            breach(Kind.RELEASED_EARLY, received, had + ", but no majority has stored its reservation");
        } else if (stored.get().sinceNanos() > received) {
            long micros = TimeUnit.NANOSECONDS.toMicros(stored.get().sinceNanos() - received);
            String early = " " + micros + " microseconds before a majority had fsynced ";
            breach(Kind.RELEASED_EARLY, received, had + early + stored.get().id());
        }
    }

    private void breach(Kind kind, long tick, String what) {
        long nanos = epochOfTickZero + tick;
        breaches.add(new Breach(kind, nanos, "at " + Instant.EPOCH.plusNanos(nanos) + ", " + what));
    }

    private List<String> missing() {
        List<String> missing = new ArrayList<>();
        if (signatures == 0) {
            missing.add("no node received a signature");
        }
        for (Claim.Source source : Claim.Source.values()) {
            if (!claims.containsKey(source)) {
                missing.add("no journal has an entry that a member wrote to " + source.file);
            }
        }
        for (String voter : majority.voters()) {
            if (!reaches.containsKey(voter)) {
                missing.add("the voter " + voter + " has no journal");
            }
        }
        return missing;
    }

    /** All entries that a member has ever had on disk. A peer may record an entry that the member has since dropped. */
    private static final class Reach {
        private final Map<Long, Long> lastIndexOfTerm = new HashMap<>();
        private long snapshotIndex = -1;

        void extend(RecordedDisk disk) {
            snapshotIndex = Math.max(snapshotIndex, disk.snapshotIndex());
            List<Id> added = new ArrayList<>();
            Optional<Id> entry = disk.at(disk.lastIndex()).map(LogEntry::id);
            while (entry.isPresent() && !includes(entry.get())) {
                added.add(entry.get());
                entry = disk.at(entry.get().index() - 1).map(LogEntry::id);
            }
            added.forEach(id -> lastIndexOfTerm.merge(id.term(), id.index(), Math::max));
        }

        boolean includes(Id entry) {
            return entry.index() <= Math.max(snapshotIndex, lastIndexOfTerm.getOrDefault(entry.term(), -1L));
        }
    }
}
