package io.raftkms.consensus.storage;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DiskFault.Repair;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.random.RandomGenerator;

/**
 * The first two steps of startup, before any port is open: check that this is the member's own data directory and that
 * nothing in it is missing.
 *
 * <ol>
 *   <li>Lock the directory; check the identity; record a new start number and id durably.
 *   <li>Rewrite the files that Raft was writing, then scan them. They must contain every entry that run.json and the
 *       watermark record as applied. Finish or undo the changes that were interrupted. No repair replaces a check.
 * </ol>
 *
 * @param directory the member's {@code data/}
 * @param clusterId as configured
 * @param self as configured
 * @param raftGroup name of this cluster's directory in {@code raft/}: the Raft group's UUID
 * @param maxRecordBytes Ratis's {@code raft.server.log.appender.buffer.byte-limit}: the longest log record
 * @param random generates the start id
 * @param scheduler makes run.json and the watermark durable every second; the caller shuts it down
 * @param failStop terminates the process after failures that happen after the start
 */
public record StartChecks(
        DataDirectory directory,
        String clusterId,
        MemberId self,
        String raftGroup,
        int maxRecordBytes,
        RandomGenerator random,
        ScheduledExecutorService scheduler,
        FailStop failStop) {
    private static final int START_ID_BYTES = 16;

    /**
     * Runs both steps. If the start is refused, the directory is unlocked again.
     *
     * @throws MemberFaultException if the start is refused; the message says what was found, where, and what to do
     */
    public MemberStore run() throws MemberFaultException {
        DataLock lock = directory.lock();
        try {
            return run(lock);
        } catch (MemberFaultException | RuntimeException | Error e) {
            try {
                lock.close();
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    private MemberStore run(DataLock lock) throws MemberFaultException {
        Identity identity = Identity.read(directory);
        identity.require(directory, clusterId, self);
        RaftFiles files = new RaftFiles(directory.raft().resolve(raftGroup).resolve("current"));
        RunRecord run = nextRun(files);
        SnapshotInstallation installation = new SnapshotInstallation(files.current());
        write(files.snapshotDirectory(), installation::restoreDirectory);
        write(files.groupDirectory(), files::rewrite);
        write(files.current(), () -> LogDirectory.undoRoll(files, maxRecordBytes));
        write(files.configurationFile(), () -> GroupFile.restore(files, run.lastApplied()));
        Watermark watermark = Watermark.open(directory, identity, run, failStop);
        try {
            LogScan scan = scan(files, run, watermark);
            if (finishInstallation(files, scan)) {
                scan = scan(files, run, watermark);
            }
            write(files.configurationFile(), installation::restoreMembership);
            LogScan checked = scan;
            write(files.configurationFile(), () -> new GroupFile(files).followLog(checked.memberships()));
            // A member that joins a running cluster does not start as a voter, so it never counts Raft votes using the
            // wrong membership.
            if (!identity.joins()) {
                GroupFile.requireExists(files);
            }
            write(files.current(), () -> LogDirectory.finishPurge(files, checked));
            write(files.groupDirectory(), installation::cleanUp);
            write(files.voteFile(), files::keepVote);
            RunRecordWriter writer = new RunRecordWriter(directory, run, watermark, files.voteFile(), failStop);
            writer.start(scheduler);
            List<LogPosition> applied = new ArrayList<>(watermark.entries());
            run.lastApplied().ifPresent(applied::add);
            return new MemberStore(
                    directory, lock, identity, run, watermark, writer, scan, files.current(), new KnownLog(applied));
        } catch (MemberFaultException | RuntimeException e) {
            try {
                watermark.close();
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    private static boolean finishInstallation(RaftFiles files, LogScan scan) throws MemberFaultException {
        try {
            return new SnapshotInstallation(files.current()).finish(scan);
        } catch (IOException e) {
            throw DiskFault.writing(files.current(), e);
        }
    }

    private interface FileWrite {
        void run() throws IOException, MemberFaultException;
    }

    private static void write(Path file, FileWrite step) throws MemberFaultException {
        try {
            step.run();
        } catch (IOException e) {
            throw DiskFault.writing(file, e);
        }
    }

    private RunRecord nextRun(RaftFiles files) throws MemberFaultException {
        Optional<RunRecord> previous = RunRecord.read(directory);
        boolean raftHolds;
        try {
            requireNoOtherGroup();
            raftHolds = files.holdState();
        } catch (IOException e) {
            throw DiskFault.reading(directory.raft(), e);
        }
        if (previous.isEmpty()) {
            requireNothingBeside(raftHolds, files);
        } else {
            requireOwn(previous.get());
            if (previous.get().raftMayExist() && !raftHolds) {
                throw raftGone(files, previous.get());
            }
            write(files.current(), new LogDirectory(files, previous.get().startId())::finishTruncation);
        }
        byte[] startId = new byte[START_ID_BYTES];
        random.nextBytes(startId);
        RunRecord run = RunRecord.next(self, previous, HexFormat.of().formatHex(startId), raftHolds);
        try {
            DurableFiles.deleteTemporaries(directory.root());
            run.write(directory);
        } catch (IOException e) {
            throw DiskFault.writing(directory.run(), e);
        }
        return run;
    }

    private void requireNoOtherGroup() throws IOException, MemberFaultException {
        List<String> others = new ArrayList<>();
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(directory.raft())) {
            for (Path group : groups) {
                if (Files.isDirectory(group.resolve("current")) && !group.endsWith(raftGroup)) {
                    others.add(group.getFileName().toString());
                }
            }
        } catch (NoSuchFileException _) {
            return;
        }
        if (!others.isEmpty()) {
            throw new MemberFaultException(
                    MessageCode.RAFT_DATA_FOREIGN,
                    "The Raft directory " + directory.raft() + " holds the Raft group " + String.join(", ", others)
                            + ", but cluster " + clusterId + " uses group " + raftGroup
                            + ". The directory belongs to a different cluster. " + Repair.MOUNT_OR_REPLACE);
        }
    }

    private void requireNothingBeside(boolean raftHolds, RaftFiles files) throws MemberFaultException {
        Path beside = raftHolds
                ? files.groupDirectory()
                : Files.exists(directory.watermark()) ? directory.watermark() : directory.peers();
        if (raftHolds || Files.exists(beside)) {
            throw new MemberFaultException(
                    MessageCode.RUN_RECORD_MISSING,
                    "The run record " + directory.run() + " is missing, although this member has run before: " + beside
                            + " exists. " + Repair.REPLACE);
        }
    }

    private void requireOwn(RunRecord previous) throws MemberFaultException {
        if (!previous.member().equals(self)) {
            throw new MemberFaultException(
                    MessageCode.IDENTITY_MISMATCH,
                    "The run record " + directory.run() + " belongs to a different member: " + previous.member()
                            + ", not "
                            + self + ". Never copy files from one member to another. " + Repair.REPLACE);
        }
    }

    private static MemberFaultException raftGone(RaftFiles files, RunRecord previous) {
        return new MemberFaultException(
                MessageCode.RAFT_LOG_LOST,
                "There is no Raft data in " + files.groupDirectory() + ", but run.json says that this member "
                        + previous.lastApplied()
                                .map(l -> "has applied entry " + l)
                                .orElse("has cast a Raft vote") + ". The directory was lost. "
                        + Repair.MOUNT_OR_REPLACE);
    }

    private LogScan scan(RaftFiles files, RunRecord run, Watermark watermark) throws MemberFaultException {
        List<LogPosition> recorded = watermark.entries();
        List<LogPosition> wanted = new ArrayList<>(recorded);
        run.lastApplied().ifPresent(wanted::add);
        LogScan scan = LogScan.of(files, maxRecordBytes, wanted);
        if (run.lastApplied().isPresent()) {
            scan.requireReached(files, run.lastApplied().get(), directory.run().toString());
        }
        for (LogPosition entry : recorded) {
            scan.requireReached(files, entry, directory.watermark().toString());
        }
        return scan;
    }
}
