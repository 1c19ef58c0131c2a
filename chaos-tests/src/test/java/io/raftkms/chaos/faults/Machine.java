package io.raftkms.chaos.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.Set;

/**
 * The disk and the clock of one member. Everything but {@link #losePower} affects the running process and later ones.
 */
public interface Machine {
    /** From now on every such call fails. */
    void diskFails(Call call, DiskError error) throws IOException;

    /** Calls succeed again; a slow disk stays slow. */
    void diskFailsNoMore() throws IOException;

    /** From now on every fsync takes this much longer; zero ends the delay. */
    void diskTakes(Duration longer) throws IOException;

    /**
     * From now on single fsyncs take longer. Chance and delay are drawn for each call, so one fsync can overtake
     * another. This adds to the other faults of the disk, and {@link #diskWorks} does not end it.
     *
     * @param percent the chance that an fsync is delayed; zero ends the delays, including those that have begun
     * @throws IllegalArgumentException if the chance is not from 0 to 100, or the delays are no range
     */
    void stutter(int percent, Duration least, Duration most) throws IOException;

    /** From now on the disk reports this much free space, whatever it has. */
    void diskHasLeft(int mebibytes) throws IOException;

    /** Makes it a good disk again, except for its {@link #stutter}. */
    void diskWorks() throws IOException;

    /** Names of the files on which a call has failed since the last {@link #diskFails}. */
    Set<String> diskFailures() throws IOException;

    /** Those of them whose failure was met by a process that still runs. */
    Set<String> diskFailuresOutlived() throws IOException;

    /**
     * Cuts the power: the data keeps what was written with fsync, and by chance some of the other writes. The process
     * must have been killed.
     */
    void losePower(Random random) throws IOException;

    /** Moves the wall clock forward, or back if negative. */
    void clockJumps(Duration by) throws IOException;

    /**
     * Makes the wall clock run fast from now on.
     *
     * @param partsPerMillion negative: slow
     */
    void clockDrifts(int partsPerMillion) throws IOException;

    /** Corrects the clock, by a jump. */
    void clockIsRight() throws IOException;

    /** The next call that comes to this moment is held until {@link #letGo}; other calls of the member continue. */
    void holdAt(Moment moment) throws IOException;

    /** Waits until a call is held; false if none was in time. */
    boolean awaitHeld(Duration limit) throws InterruptedException;

    /** Lets the held call continue, and holds no more calls. */
    void letGo() throws IOException;

    public enum Call {
        WRITE,
        /** The bytes are in the page cache, but the member does not know it yet. */
        WRITTEN,
        /** An fsync of a file or of a directory. */
        FSYNC,
        /** The bytes are on disk, but the member does not know it yet. */
        SYNCED,
        /** Identified by the new name. */
        RENAME,
        RENAMED
    }

    /** Errors with their numbers on Linux. */
    public enum DiskError {
        EIO(5),
        ENOSPC(28),
        EROFS(30);

        private final int number;

        DiskError(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }
    }

    /**
     * An instant in a member's life: a call on one of its files.
     *
     * @param names shell pattern for the name of the file
     */
    public record Moment(Call call, String names) {
        /**
         * Entries are in the log's file, but before their fsync: this member does not count them yet. If it leads, the
         * others may have them already.
         */
        public static final Moment APPENDED = new Moment(Call.FSYNC, "log_inprogress_*");
        /** Entries are durable, but nobody was told yet. */
        public static final Moment SYNCED = new Moment(Call.SYNCED, "log_inprogress_*");
        /** An entry is committed and applied here, but not signed yet: its reservation goes into the watermark first. */
        public static final Moment COMMITTED = new Moment(Call.WRITE, "watermark");
        /** The new term or vote is on disk, but not under its name yet. */
        public static final Moment VOTING = new Moment(Call.RENAME, "raft-meta");
        /** The vote has its name, but before the fsync of the directory. */
        public static final Moment VOTED = new Moment(Call.RENAMED, "raft-meta");
        /** The snapshot is on disk, but not under its name yet. */
        public static final Moment SNAPSHOT = new Moment(Call.RENAME, "snapshot.*");
    }
}
