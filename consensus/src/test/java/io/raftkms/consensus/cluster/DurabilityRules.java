package io.raftkms.consensus.cluster;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.cluster.SweptCluster.Run;
import io.raftkms.consensus.ratis.Acknowledgements;
import io.raftkms.consensus.ratis.FollowerAppender;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.PeersStore;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.DivisionInfo;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that nothing counts before it is fsynced, by comparing what the members of one run do with their {@link
 * FsyncRecord}s. An fsync is recorded under the same hold of the run's monitor in which it is performed. Every check
 * takes that monitor, so it sees each fsync that the member has seen.
 */
@NullMarked
final class DurabilityRules implements AutoCloseable {
    enum Rule {
        /** A reservation is answered only if a majority has fsynced it. */
        ANSWERED,
        /** A member applies an entry only if a majority has fsynced it. */
        COMMITTED,
        /** A member applies only entries that it has fsynced itself. */
        APPLIED,
        /** A leader counts only entries that the follower has fsynced. */
        ACKNOWLEDGED,
        /** The members record of each other only the entries and terms that are fsynced. */
        ANNOUNCED
    }

    private final Run run;
    private final Map<String, FsyncRecord> records = new HashMap<>();
    private final Map<String, Long> applied = new HashMap<>();
    private final Map<Rule, String> broken = new EnumMap<>(Rule.class);
    private final Set<Rule> checked = EnumSet.noneOf(Rule.class);

    DurabilityRules(Run run, List<String> names) throws IOException {
        this.run = run;
        for (String name : names) {
            records.put(name, new FsyncRecord(run.home(name)));
        }
    }

    /** The caller must have held the run's monitor since before the fsync. */
    void synced(Path file) throws IOException {
        for (String name : records.keySet()) {
            if (file.startsWith(run.home(name))) {
                of(name).synced(file);
            }
        }
    }

    FsyncRecord of(String member) {
        return Objects.requireNonNull(records.get(member));
    }

    void answered(String member, Submission.Applied answer) {
        LogPosition entry = new LogPosition(answer.term(), answer.index());
        check(Rule.ANSWERED, () -> isOnMajority(entry), member + " answered entry " + entry);
    }

    AppliedObserver observer(String member) {
        return new AppliedObserver() {
            @Override
            public void applied(AppliedEntry entry) {
                passed(entry.term(), entry.index());
            }

            @Override
            public void restored(long term, long index) {
                passed(term, index);
            }

            @Override
            public void passed(long term, long index) {
                LogPosition entry = new LogPosition(term, index);
                String what = member + " applied entry " + entry;
                check(Rule.APPLIED, () -> of(member).has(entry), what);
                check(Rule.COMMITTED, () -> isOnMajority(entry), what);
                synchronized (run) {
                    applied.merge(member, index, Math::max);
                }
            }
        };
    }

    /** The index of the last entry that the member has applied in this run; -1 if there is none. */
    long lastApplied(String member) {
        synchronized (run) {
            return applied.getOrDefault(member, -1L);
        }
    }

    /** Checks what this member believes about the disks of the others. May wait for a stalled call. */
    void checkBeliefs(RatisClusterMember member) {
        String believer = member.self().name();
        peers(member).current().peers().forEach((other, record) -> {
            FsyncRecord disk = of(other.name());
            check(
                    Rule.ANNOUNCED,
                    () -> record.forced().stream().allMatch(disk::hasHad) && record.voteTerm() <= disk.term(),
                    believer + " recorded of " + other.name() + " term " + record.voteTerm() + " and entry "
                            + record.forced().map(LogPosition::toString).orElse("none"));
        });
        member.raft().ifPresent(raft -> raft.appenders.values().forEach(one -> checkAcknowledged(believer, raft, one)));
    }

    private void checkAcknowledged(String leader, RunningRaft raft, FollowerAppender appender) {
        DivisionInfo info = raft.division.getInfo();
        long term = info.getCurrentTerm();
        if (!info.isLeader() || !appender.isRunning()) {
            return;
        }
        Optional<LogPosition> entry = Acknowledgements.position(
                raft.division.getRaftLog(), appender.getFollower().getMatchIndex());
        // A deposed leader may have another entry at that index.
        if (entry.isPresent() && appender.isRunning() && info.getCurrentTerm() == term) {
            String follower = GroupLayout.memberId(appender.getFollowerId()).name();
            check(
                    Rule.ACKNOWLEDGED,
                    () -> of(follower).hasHad(entry.get()),
                    follower + " acknowledged entry " + entry.get() + " to " + leader);
        }
    }

    private static PeersStore peers(RatisClusterMember member) {
        try {
            Field peers = RatisClusterMember.class.getDeclaredField("peers");
            peers.setAccessible(true);
            return (PeersStore) peers.get(member);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean isOnMajority(LogPosition entry) {
        return records.values().stream().filter(record -> record.has(entry)).count() > records.size() / 2;
    }

    private void check(Rule rule, BooleanSupplier holds, String what) {
        synchronized (run) {
            checked.add(rule);
            if (!holds.getAsBoolean()) {
                broken.putIfAbsent(rule, what);
            }
        }
    }

    /** The first violation of each rule. */
    Map<Rule, String> broken() {
        synchronized (run) {
            return new EnumMap<>(broken);
        }
    }

    /** The rules that were checked at least once. */
    List<Rule> checked() {
        synchronized (run) {
            return List.copyOf(checked);
        }
    }

    @Override
    public void close() throws IOException {
        for (FsyncRecord record : records.values()) {
            record.close();
        }
    }
}
