package io.raftkms.consensus.hello;

import io.raftkms.consensus.MemberId;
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
 */
public final class PeerEvidence {
    /**
     * An acknowledgement or a Raft vote is recorded only if the sender was heard from within this time, because it must
     * be attributable to a known start. Members greet every second.
     */
    private static final Duration KNOWN_FOR = Duration.ofMillis(1500);

    /** A member that answered within this time is considered reachable. */
    private static final Duration ANSWERS = Duration.ofSeconds(3);

    /** Longer than a member needs to connect again after any restart. */
    private static final Duration UNCALLED = Duration.ofSeconds(8);

    private final PeersStore peers;
    private final LongSupplier nanoTime;
    private final Map<MemberId, KnownStart> heard = new ConcurrentHashMap<>();
    /**
     * Buffers evidence, because the applying thread adds to it for every entry, and each update of {@link PeersStore}
     * copies all records.
     */
    private final Map<MemberId, Evidence> told = new ConcurrentHashMap<>();

    private final Map<MemberId, ContactTimes> calls = new ConcurrentHashMap<>();

    private volatile Runnable acknowledgements = () -> {};

    /**
     * The last known start of a member, and a time at which that start was definitely running: when its greeting
     * arrived, or when the greeting that it answered was sent.
     */
    private record KnownStart(String startId, long at) {}

    /**
     * The time at which a member last answered this process, and the time at which that member's own greeting last
     * arrived. Until a greeting arrives, {@code called} is the time of the first answer.
     */
    private record ContactTimes(long answered, long called) {}

    /** The latest Raft vote and acknowledgement from one start of a member. */
    private record Evidence(String startId, long term, Optional<LogPosition> entry) {
        Evidence mergedWith(Evidence later) {
            if (!startId.equals(later.startId)) {
                return later;
            }
            boolean further =
                    later.entry.isPresent() && (entry.isEmpty() || entry.get().compareTo(later.entry.get()) < 0);
            return new Evidence(startId, Math.max(term, later.term), further ? later.entry : entry);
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
     *
     * @param arrived the time from {@link #now} at which the greeting arrived
     */
    void accepted(HelloFacts by, MembershipRole.Found place, long arrived) {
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
        heard.put(by.member(), new KnownStart(by.startId(), arrived));
    }

    /**
     * True if this member has accepted the current start of the given member. Always false while this member is not
     * formed.
     */
    boolean accepts(MemberId member) {
        return heard.containsKey(member);
    }

    /** The clock for the times that callers pass to this class. */
    long now() {
        return nanoTime.getAsLong();
    }

    /**
     * Called when a greeting arrives, before it is evaluated. If the greeting is from a new start, later Raft messages
     * may come from that start, so they are no longer attributed to the previous start.
     */
    void greeted(HelloFacts by) {
        heard.computeIfPresent(by.member(), (member, last) -> last.startId().equals(by.startId()) ? last : null);
    }

    /**
     * Called when a member answers a greeting. If the answer comes from the known start, its acknowledgements continue
     * to be recorded.
     *
     * @param asked the time from {@link #now} at which the greeting was sent
     */
    void answered(HelloFacts by, long asked) {
        greeted(by);
        long now = now();
        calls.merge(by.member(), new ContactTimes(now, now), (old, first) -> new ContactTimes(now, old.called()));
        heard.computeIfPresent(
                by.member(), (member, last) -> new KnownStart(last.startId(), Math.max(last.at(), asked)));
    }

    /** Called when the greeting of a member arrives. */
    void reachedBy(MemberId by) {
        calls.computeIfPresent(by, (member, old) -> new ContactTimes(old.answered(), now()));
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

    public void acknowledged(MemberId member, LogPosition entry) {
        told(member, 0, Optional.of(entry));
    }

    /**
     * Records that another member granted this member its Raft vote. That member's vote file must never show an older
     * term again.
     */
    public void voted(MemberId member, long term) {
        told(member, term, Optional.empty());
    }

    private void told(MemberId member, long term, Optional<LogPosition> entry) {
        KnownStart last = heard.get(member);
        if (last != null && now() - last.at() < KNOWN_FOR.toNanos()) {
            told.merge(member, new Evidence(last.startId(), term, entry), Evidence::mergedWith);
        }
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
        for (MemberId member : told.keySet()) {
            Evidence by = told.remove(member);
            if (by != null) {
                peers.update(file -> file.known(member)
                        .filter(known -> known.startId().equals(by.startId()))
                        .map(known -> file.with(member, known.with(by.term(), by.entry())))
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
