package io.raftkms.consensus.model;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.hello.HelloRule;
import io.raftkms.consensus.hello.HelloRule.HelloReason;
import io.raftkms.consensus.hello.HelloRule.HelloVerdict;
import io.raftkms.consensus.hello.MembershipRole;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.PeerRecord;
import io.raftkms.consensus.storage.PeersFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The records that members keep of each other, with a number for each {@link PeerRecord}, and the verdicts of {@link
 * HelloRule} on greetings. In the model all records are durable at once; in the product, positions become durable
 * within a second.
 */
final class Remembered {
    private static final MemberId INFORMED = new MemberId("a", "00000000000000aa");
    private static final MemberId OTHER = new MemberId("b", "00000000000000bb");
    private static final String CLUSTER = "model";

    private final Setup setup;
    private final List<PeerRecord> records = new ArrayList<>();
    private final Map<PeerRecord, Integer> numbers = new HashMap<>();
    private final Map<Long, Optional<HelloReason>> verdicts = new HashMap<>();
    private final Map<Long, Integer> greeted = new HashMap<>();
    private final Map<Long, Integer> acknowledged = new HashMap<>();
    private final Map<Long, Integer> voted = new HashMap<>();
    private final Map<Integer, Integer> forgotten = new HashMap<>();

    Remembered(Setup setup) {
        this.setup = setup;
        // Number 0 means no record.
        records.add(null);
    }

    /** The record that members have of each other at the formation. */
    int first() {
        return number(new PeerRecord(hex(0, 1), 1, hex(0, 1), true, true, 0, Optional.empty()));
    }

    /** True if a record shows that a member's log and vote once reached this end and term. */
    boolean shows(int known, int end, int term) {
        PeerRecord record = records.get(known);
        return record != null && end(record) >= end && record.voteTerm() >= term;
    }

    private static int end(PeerRecord record) {
        return record.forced()
                .map(p -> Logs.position((int) p.term(), (int) p.index()))
                .orElse(0);
    }

    /** The reason why a member refuses a member; empty if it accepts it. An unformed member refuses nobody. */
    Optional<HelloReason> judge(MemberState informed, int known, MemberState other) {
        long start = start(other);
        long asked = known << 1 | informed.formed;
        long facts =
                asked << 40 | (long) informed.firstStart << 38 | start << 20 | other.begunEnd << 4 | other.begunTerm;
        return verdicts.computeIfAbsent(facts, one -> {
            PeersFile own = PeersFile.first(INFORMED, hex(informed.firstStart, 1));
            if (informed.formed == 1) {
                own = own.formedWith(Map.of(INFORMED, hex(0, 1), OTHER, hex(0, 1)));
            }
            if (known != 0) {
                own = own.with(OTHER, records.get(known));
            }
            HelloVerdict verdict = HelloRule.judge(CLUSTER, own, MembershipRole.VOTER, facts(other));
            return verdict instanceof HelloVerdict.Refuse refuse ? Optional.of(refuse.reason()) : Optional.empty();
        });
    }

    /** The facts that a member reports about its start, in 11 bits. */
    private static long start(MemberState member) {
        return member.starts << 5 | member.life << 3 | member.firstStart << 1 | member.formed;
    }

    private HelloFacts facts(MemberState member) {
        DurableState begun = new DurableState(member.begunTerm, position(member.begunEnd));
        return new HelloFacts(
                CLUSTER,
                OTHER,
                hex(member.firstStart, 1),
                member.starts,
                hex(member.life, member.starts),
                false,
                member.formed == 1,
                Map.of(),
                begun,
                begun);
    }

    /** The record after a member has accepted a greeting, as {@code PeerEvidence} writes it. */
    int greeted(int known, MemberState member) {
        int end = committed(member, member.commit);
        long told = (long) known << 32 | start(member) << 20 | end << 4 | member.savedTerm;
        return greeted.computeIfAbsent(told, one -> number(greeted(known, member, end)));
    }

    private PeerRecord greeted(int known, MemberState member, int end) {
        PeerRecord now = new PeerRecord(
                hex(member.firstStart, 1),
                member.starts,
                hex(member.life, member.starts),
                member.formed == 1,
                true,
                member.savedTerm,
                position(end));
        return known == 0
                ? now
                : now.with(records.get(known).voteTerm(), records.get(known).forced());
    }

    /**
     * When a leader applies entries, and before it releases signatures for them, it records which committed entries
     * each follower has acknowledged.
     */
    void acknowledged(ClusterState state, int leader) {
        if (!setup.bounds.has(Bounds.Option.DISK_RESTORED)) {
            return;
        }
        MemberState informed = state.at(leader);
        for (int f = 0; f < ClusterState.MEMBERS; f++) {
            if (f != leader && informed.match[f] > 0 && informed.known[f] != 0) {
                int known = informed.known[f];
                int end = setup.logs.end(setup.logs.upTo(informed.log, Math.min(informed.match[f], informed.commit)));
                informed.known[f] = acknowledged.computeIfAbsent(
                        (long) known << 16 | end,
                        one -> number(records.get(known).with(0, position(end))));
            }
        }
    }

    /**
     * A candidate records a vote before it counts, because the voter's vote file can never be older than that again.
     */
    void voted(MemberState candidate, int voter, int term) {
        int known = candidate.known[voter];
        if (setup.bounds.has(Bounds.Option.DISK_RESTORED) && known != 0) {
            candidate.known[voter] = voted.computeIfAbsent(
                    (long) known << 8 | term, one -> number(records.get(known).with(term, Optional.empty())));
        }
    }

    /**
     * A member loses its memory, and with it the positions that were not durable. In the product these are at most
     * those of the last second; the model drops all of them, which is worse.
     */
    void forgotten(MemberState informed) {
        for (int j = 0; j < ClusterState.MEMBERS; j++) {
            int known = informed.known[j];
            if (known != 0) {
                informed.known[j] = forgotten.computeIfAbsent(known, one -> number(withoutPositions(records.get(one))));
            }
        }
    }

    private static PeerRecord withoutPositions(PeerRecord record) {
        return new PeerRecord(
                record.firstStartId(),
                record.startNumber(),
                record.startId(),
                record.formed(),
                record.listed(),
                0,
                Optional.empty());
    }

    /** The last entry that is durable and committed, which a running member reports about its disk. */
    private int committed(MemberState member, int commit) {
        int index = Math.min(commit, setup.forcedIndex(member));
        int entry = setup.logs.upTo(member.log, Math.max(index, 0));
        return entry == 0 ? 0 : setup.logs.end(entry);
    }

    private int number(PeerRecord record) {
        return numbers.computeIfAbsent(record, one -> {
            records.add(one);
            return records.size() - 1;
        });
    }

    private static Optional<LogPosition> position(int end) {
        return end == 0 ? Optional.empty() : Optional.of(new LogPosition(end >>> 8, end & 0xff));
    }

    private static String hex(int high, int low) {
        return String.format(Locale.ROOT, "%016x%016x", high, low);
    }
}
