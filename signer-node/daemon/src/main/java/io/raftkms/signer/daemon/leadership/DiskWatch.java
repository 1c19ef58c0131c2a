package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.storage.DataSpace.FreeSpace;
import io.raftkms.consensus.storage.SpaceSource;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.config.DiskSettings;
import io.raftkms.signer.daemon.PeriodicCheck;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the disk of the data directory: its free space, and how fast it forces the log.
///
/// What happens at each level of free space:
///
/// | if                           | then                                                                       |
/// |------------------------------|----------------------------------------------------------------------------|
/// | below the warning level      | a WARN line, once each time                                                |
/// | below the floor              | an alarm; leadership moves to a member with space, and this one stands for |
/// |                              |   election only if no better one leads: [Candidacy]                        |
/// | no more files can be created | the same, but it never stands for election until they can                  |
/// | the directory cannot be      | the process ends                                                           |
/// |   written for another reason |                                                                            |
///
/// A member that does not stand for election still votes and replicates: its copy of the log counts. If all members
/// have little space, the present leader goes on signing, and if it ends, another member takes over. So little space
/// alone never stops a cluster; only a failed write does.
///
/// An entry is committed only after the leader itself has forced it, so a leader with a slow disk delays every vote,
/// and it still sends heartbeats, so nobody else stands for election. A leader whose disk hangs gives up by itself, in
/// `StalledLeader`. This class raises the alarm, and keeps leadership away until the disk has proved to be fast.
///
/// What happens after a slow fsync:
///
/// | if                                       | then                                                 |
/// |------------------------------------------|------------------------------------------------------|
/// | one took longer than [#SLOW]             | nothing: that happens on shared volumes              |
/// | the next one did, too, or one has not    | an alarm, and a reason against this member as leader |
/// |   returned for [#STUCK]                  |                                                      |
/// | {@value #FAST_AGAIN} in a row were fast, | no reason any more                                   |
/// |   and none was slow for [#PROBATION]     |                                                      |
public final class DiskWatch {
    static final Duration SLOW = Duration.ofSeconds(1);
    /** A validator has waited this long already, and a transfer takes a tenth of a second. */
    static final Duration STUCK = Duration.ofSeconds(2);

    static final Duration PROBATION = Duration.ofSeconds(30);
    static final int FAST_AGAIN = 20;
    private static final int SLOW_IN_A_ROW = 2;
    private static final Duration SPEED_CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Duration SPACE_CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration LEADERLESS_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final long MEGABYTE = 1024L * 1024;
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    private enum Level {
        OK,
        LOW,
        FLOOR
    }

    private record Seen(FreeSpace space, Level level) {}

    private final Candidacy candidacy;
    private final SpaceSource source;
    private final DiskSettings limits;
    private final FailStop failStop;
    private final Supplier<Duration> underWay;
    private final LongSupplier nanoTime;
    private volatile Seen seen;
    private int slowInARow;
    private int fastInARow;
    private long lastSlow;
    private Duration slowest = Duration.ZERO;
    private volatile boolean slow;

    /** @param underWay how long the present fsync of the log has taken; zero if there is none */
    public DiskWatch(
            Candidacy candidacy,
            SpaceSource source,
            DiskSettings limits,
            FailStop failStop,
            Supplier<Duration> underWay,
            LongSupplier nanoTime) {
        this.candidacy = candidacy;
        this.source = source;
        this.limits = limits;
        this.failStop = failStop;
        this.underWay = underWay;
        this.nanoTime = nanoTime;
    }

    /**
     * Checks the space once before it returns, so that a member without space never stands for election.
     *
     * @param checks may wait for the disk
     * @param ticks may not
     */
    public void start(ScheduledExecutorService checks, ScheduledExecutorService ticks) {
        PeriodicCheck.runAndStart(checks, SPACE_CHECK_INTERVAL, "the disk space check", this::checkSpace);
        PeriodicCheck.start(checks, LEADERLESS_CHECK_INTERVAL, "the disk space check", this::checkSpaceWithoutLeader);
        PeriodicCheck.start(ticks, SPEED_CHECK_INTERVAL, "the disk speed check", this::checkSpeed);
    }

    /** The free space, as it is reported; null if it was never read. */
    public MemberFacts.Disk space() {
        Seen now = seen;
        return now == null
                ? null
                : new MemberFacts.Disk(
                        now.space().bytes(),
                        now.level().name().toLowerCase(Locale.ROOT),
                        spaceWarning(now).map(Problem::cause).orElse(null));
    }

    /** The space, or the speed if that is the trouble: other members do not hand leadership to one at the floor. */
    public MemberFacts.Disk facts() {
        MemberFacts.Disk space = space();
        return slow && space != null && !space.state().equals(MemberFacts.Disk.FLOOR)
                ? new MemberFacts.Disk(
                        space.freeBytes(), MemberFacts.Disk.FLOOR, slowWarning().cause())
                : space;
    }

    /** The problem that {@link #facts} has as a sentence. */
    public Optional<Problem> warning() {
        return Optional.ofNullable(seen)
                .flatMap(now -> slow && now.level() != Level.FLOOR ? Optional.of(slowWarning()) : spaceWarning(now));
    }

    /** Holds no lock: reading may take as long as the disk hangs, and the thread that writes the log needs the lock. */
    private void checkSpace() {
        try {
            FreeSpace space = source.read();
            judge(new Seen(space, level(space)));
        } catch (MemberFaultException e) {
            failStop.halt(e.fault(), e.getMessage(), e);
        }
    }

    /**
     * If there is no leader, checks more often: waiting for the next regular check would leave the cluster without one
     * for longer than necessary.
     */
    private void checkSpaceWithoutLeader() {
        Seen last = seen;
        if (last != null && last.level() == Level.FLOOR && candidacy.isLeaderless()) {
            checkSpace();
        }
    }

    private Level level(FreeSpace space) {
        if (!space.roomForFiles() || space.bytes() < limits.floorFree()) {
            return Level.FLOOR;
        }
        return space.bytes() < limits.warnFree() ? Level.LOW : Level.OK;
    }

    private void judge(Seen now) {
        Level before = seen == null ? Level.OK : seen.level();
        seen = now;
        if (now.level() != before) {
            tellOfSpace(now);
        }
        candidacy.setReason(LeaderObstacle.DISK_SPACE, now.level() == Level.FLOOR);
        candidacy.setReason(LeaderObstacle.NO_FILES, !now.space().roomForFiles());
    }

    private void tellOfSpace(Seen now) {
        switch (now.level()) {
            case OK ->
                LOG.info(
                        "{} MB are free for the data directory again",
                        now.space().bytes() / MEGABYTE);
            case LOW -> LOG.warn("{}", spaceWarning(now).orElseThrow());
            case FLOOR -> LOG.error("ALARM: {}", spaceWarning(now).orElseThrow());
        }
    }

    private static Optional<Problem> spaceWarning(Seen now) {
        String left = now.space().roomForFiles()
                ? "only " + now.space().bytes() / MEGABYTE + " MB are free for the data directory"
                : "no more files can be created in the data directory: no inodes or no space";
        return switch (now.level()) {
            case OK -> Optional.empty();
            case LOW -> Optional.of(MessageCode.DISK_SPACE_LOW.seen(left));
            case FLOOR ->
                Optional.of(
                        MessageCode.DISK_SPACE_FLOOR.seen(left + "; this member leads only if no other member can"));
        };
    }

    /** Called on the thread that writes the log, after each fsync. */
    public synchronized void fsyncTook(long nanos) {
        if (nanos < SLOW.toNanos()) {
            slowInARow = 0;
            fastInARow++;
            return;
        }
        slowInARow++;
        note(Duration.ofNanos(nanos));
    }

    private void note(Duration fsync) {
        fastInARow = 0;
        lastSlow = nanoTime.getAsLong();
        slowest = fsync.compareTo(slowest) > 0 ? fsync : slowest;
    }

    private void checkSpeed() {
        Duration now = underWay.get();
        boolean changed;
        synchronized (this) {
            boolean stuck = now.compareTo(STUCK) >= 0;
            if (stuck) {
                note(now);
            }
            boolean before = slow;
            if (stuck || slowInARow >= SLOW_IN_A_ROW) {
                slow = true;
            } else if (fastInARow >= FAST_AGAIN && nanoTime.getAsLong() - lastSlow >= PROBATION.toNanos()) {
                slow = false;
                slowest = Duration.ZERO;
            }
            changed = slow != before;
        }
        if (changed && slow) {
            LOG.error("ALARM: {}", slowWarning());
        } else if (changed) {
            LOG.info("fsyncs of the log are fast enough again");
        }
        candidacy.setReason(LeaderObstacle.DISK_SPEED, slow);
    }

    private synchronized Problem slowWarning() {
        return MessageCode.DISK_SLOW.seen("the disk of the data directory is too slow: fsync of a log entry took "
                + slowest.toMillis() + " ms; this member leads only if no other member can");
    }
}
