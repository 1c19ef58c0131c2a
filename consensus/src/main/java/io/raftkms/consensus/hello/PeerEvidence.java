package io.raftkms.consensus.hello;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberStart;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.PeerRecord;
import io.raftkms.consensus.storage.PeersFile;
import io.raftkms.consensus.storage.PeersStore;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Records what is durable on the disks of other members, to detect later that one of them lost data. A new start of
 * another member is recorded durably before it is accepted. If two copies of that member are started, one is therefore
 * always refused, even if this member crashes. The recorded log positions are fsynced every second.
 *
 * <p>An acknowledgement or a Raft vote names the start that has sent it, and is recorded only while that start is the
 * accepted one. A newer start may take part in Raft long before its greeting is evaluated here. That greeting describes
 * the disk at the beginning of the start, so it must not be compared with the start's own replies.
 */
public final class PeerEvidence {
    /** A member that answered within this time is considered reachable. */
    private static final Duration ANSWERS = Duration.ofSeconds(3);

    /** Longer than a member needs to connect again after any restart. */
    private static final Duration UNCALLED = Duration.ofSeconds(8);

    /** Members greet every second. */
    private static final Duration UNNAMED_KNOWN_FOR = Duration.ofMillis(1500);

    private final PeersStore peers;
    private final LongSupplier nanoTime;
    /** The accepted start id of each member, unless another start has been heard from since. */
    private final Map<MemberId, KnownStart> heard = new ConcurrentHashMap<>();

    /** The last start of each member that has named itself in a reply. */
    private final Map<MemberId, String> named = new ConcurrentHashMap<>();

    /** An accepted start, and the time at which it last greeted or answered. */
    private record KnownStart(String startId, long at) {}
    /**
     * Buffers evidence, because the applying thread adds to it for every entry, and each update of {@link PeersStore}
     * copies all records.
     */
    private final Map<MemberStart, Evidence> told = new ConcurrentHashMap<>();

    private final Map<MemberId, ContactTimes> calls = new ConcurrentHashMap<>();

    private volatile Runnable acknowledgements = () -> {};

    /**
     * The time at which a member last answered this process, and the time at which that member's own greeting last
     * arrived. Until a greeting arrives, {@code called} is the time of the first answer.
     */
    private record ContactTimes(long answered, long called) {}

    /** The latest Raft vote and acknowledgement from one start of a member. */
    private record Evidence(long term, Optional<LogPosition> entry) {
        Evidence mergedWith(Evidence later) {
            boolean further =
                    later.entry.isPresent() && (entry.isEmpty() || entry.get().compareTo(later.entry.get()) < 0);
            return new Evidence(Math.max(term, later.term), further ? later.entry : entry);
        }
    }

    public PeerEvidence(PeersStore peers, LongSupplier nanoTime) {
        this.peers = peers;
        this.nanoTime = nanoTime;
    }

    /**
     * Records a start that was accepted. Does nothing if this member is not formed itself, because such records could
     * only block other members wrongly. The fact that a member was in the membership is recorded permanently, so it is
     * taken only from a committed entry.
     */
    void accepted(HelloFacts by, MembershipRole.Found place) {
        PeersFile own = peers.current();
        if (!own.formed()) {
            return;
        }
        Optional<PeerRecord> known = own.known(by.member());
        boolean news = known.isEmpty()
                || !known.get().startId().equals(by.startId())
                || known.get().formed() != by.formed()
                || (place.listed() && !known.get().listed());
        if (news) {
            peers.updateDurably(file -> file.with(by.member(), of(by, place, file.known(by.member()))));
        } else {
            peers.update(file -> file.with(by.member(), of(by, place, file.known(by.member()))));
        }
        heard.put(by.member(), new KnownStart(by.startId(), now()));
    }

    /**
     * True if this member has accepted the current start of the given member. Always false while this member is not
     * formed.
     */
    boolean accepts(MemberId member) {
        return heard.containsKey(member);
    }

    private long now() {
        return nanoTime.getAsLong();
    }

    /** Called when a greeting arrives, before it is evaluated. */
    void greeted(HelloFacts by) {
        heard.computeIfPresent(
                by.member(),
                (_, accepted) -> accepted.startId().equals(by.startId()) ? new KnownStart(by.startId(), now()) : null);
    }

    /** Called when a member answers a greeting. */
    void answered(HelloFacts by) {
        greeted(by);
        long now = now();
        calls.merge(by.member(), new ContactTimes(now, now), (old, _) -> new ContactTimes(now, old.called()));
    }

    /** Called when the greeting of a member arrives. */
    void reachedBy(MemberId by) {
        calls.computeIfPresent(by, (_, old) -> new ContactTimes(old.answered(), now()));
    }

    /**
     * The members that answer this member's greetings but whose own greetings have not arrived for a while. Members
     * greet every second, so either this member's peer port is blocked or they use a different address for it.
     */
    public Set<MemberId> membersUnableToCall() {
        long now = now();
        return calls.entrySet().stream()
                .filter(one -> now - one.getValue().answered() < ANSWERS.toNanos()
                        && now - one.getValue().called() > UNCALLED.toNanos())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    public void acknowledged(MemberStart by, LogPosition entry) {
        told(by, new Evidence(0, Optional.of(entry)));
    }

    /**
     * Records that another member granted this member its Raft vote. That member's vote file must never show an older
     * term again.
     */
    public void voted(MemberStart by, long term) {
        told(by, new Evidence(term, Optional.empty()));
    }

    private void told(MemberStart by, Evidence evidence) {
        if (by.startId().equals(MemberStart.UNNAMED)) {
            presumedStart(by.member()).ifPresent(start -> told.merge(start, evidence, Evidence::mergedWith));
        } else {
            named.put(by.member(), by.startId());
            told.merge(by, evidence, Evidence::mergedWith);
        }
    }

    /**
     * The start that has probably sent a reply of 0.4.0. Without this guess, a restored member would go unnoticed during
     * a rolling upgrade. The guess can be wrong only if the member restarts as 0.4.0 again.
     */
    private Optional<MemberStart> presumedStart(MemberId member) {
        return Optional.ofNullable(heard.get(member))
                .filter(last -> now() - last.at() < UNNAMED_KNOWN_FOR.toNanos())
                .filter(last -> !last.startId().equals(named.get(member)))
                .map(last -> new MemberStart(member, last.startId()));
    }

    /** @param take records the acknowledgements that Raft currently knows */
    public void setAcknowledgementSource(Runnable take) {
        acknowledgements = take;
    }

    /** Records the current acknowledgements in memory. Thread-safe. Does not wait for the disk. */
    public void take() {
        acknowledgements.run();
    }

    /** Adds all recorded acknowledgements and votes to the records in {@link PeersStore}. */
    public synchronized void saveEvidence() {
        take();
        for (MemberStart start : told.keySet()) {
            Evidence by = told.remove(start);
            if (by != null) {
                peers.update(file -> file.known(start.member())
                        .filter(known -> known.startId().equals(start.startId()))
                        .map(known -> file.with(start.member(), known.with(by.term(), by.entry())))
                        .orElse(file));
            }
        }
    }

    private static PeerRecord of(HelloFacts told, MembershipRole.Found place, Optional<PeerRecord> known) {
        PeerRecord now = new PeerRecord(
                told.firstStartId(),
                told.startNumber(),
                told.startId(),
                told.formed(),
                place.listed() || known.map(PeerRecord::listed).orElse(false),
                told.now().voteTerm(),
                told.now().end());
        return known.map(before -> now.with(before.voteTerm(), before.forced())).orElse(now);
    }
}
