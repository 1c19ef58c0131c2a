package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteFile;
import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteNames;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoteDirectoryFsyncTest {
    @TempDir
    Path home;

    private static final String A = "a#0011223344556677";
    private static final String B = "b#0011223344556677";

    private static final MemberId SELF = MemberId.parse(A);

    private final RecordedFailStop failStop = new RecordedFailStop();
    private final AtomicBoolean otherElectionWrites = new AtomicBoolean();

    @Test
    void endsTheProcessIfTheVoteFileLacksTheTerm() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        Files.writeString(current.resolve("raft-meta"), "term=3\nvotedFor=\n");
        VoteDirectoryFsync force = new VoteDirectoryFsync(current, SELF, failStop, () -> false);

        force.forceTerm(2);
        force.forceTerm(3);
        assertThat(failStop.halts()).isEmpty();

        assertThatThrownBy(() -> force.forceTerm(4)).isInstanceOf(IllegalStateException.class);
        assertThat(failStop.only().fault()).isEqualTo(MessageCode.DISK_WRITE_FAILED);
        assertThat(failStop.only().detail()).contains("raft-meta").contains("has term 3", "in term 4");
    }

    @Test
    void makesAVoteDurableOnlyOnce() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        List<String> forced = new ArrayList<>();
        VoteDirectoryFsync force = new VoteDirectoryFsync(
                current,
                SELF,
                failStop,
                () -> false,
                directory -> forced.add(directory.getFileName().toString()),
                DurableFiles::link);

        Files.writeString(current.resolve("raft-meta"), "term=3\nvotedFor=\n");
        force.force();
        force.forceTerm(3);
        assertThat(force.forcedTerm()).isEqualTo(3);
        assertThat(forced).as("with those above it, the first time").containsExactly("current", "group", "raft");

        Files.writeString(current.resolve("raft-meta"), "term=3\nvotedFor=a#0011223344556677\n");
        force.force();
        force.force();
        assertThat(forced).as("the vote of a term is not the term").hasSize(4);

        Files.writeString(current.resolve("raft-meta"), "term=4\nvotedFor=\n");
        force.forceTerm(4);
        force.force();
        assertThat(forced).hasSize(5).endsWith("current", "current");
    }

    @Test
    void aFailedFsyncDoesNotMakeAVoteDurable() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        Files.writeString(current.resolve("raft-meta"), "term=3\nvotedFor=\n");
        AtomicInteger attempts = new AtomicInteger();
        VoteDirectoryFsync force = forcing(current, directory -> {
            attempts.incrementAndGet();
            throw new IOException("no disk");
        });

        assertThatThrownBy(force::force).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(force::force).isInstanceOf(IllegalStateException.class);

        assertThat(attempts).hasValue(2);
        assertThat(failStop.halts()).hasSize(2);
    }

    /** Ratis may replace a newer vote with an older one, and then write the newer one again. */
    @Test
    void makesTheSameVoteInANewFileDurableToo() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        List<Path> forced = new ArrayList<>();
        VoteDirectoryFsync force = forcing(current, forced::add);
        put(current, "term=3\nvotedFor=" + A + "\n");
        force.force();
        forced.clear();

        put(current, "term=2\nvotedFor=\n");
        put(current, "term=3\nvotedFor=" + A + "\n");
        force.force();

        assertThat(forced).hasSize(1);
    }

    /** After a failed write Ratis leaves an empty file. */
    @Test
    void anEmptyFileDoesNotReplaceASentVote() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        VoteDirectoryFsync force = new VoteDirectoryFsync(current, SELF, failStop, () -> false);
        RaftFiles files = new RaftFiles(current);
        put(current, "term=3\nvotedFor=" + A + "\n");
        assertThat(force.forceVote(3, A)).isTrue();

        put(current, "");

        assertThatThrownBy(force::force).isInstanceOf(IllegalStateException.class);
        assertThat(failStop.only().fault()).isEqualTo(MessageCode.DISK_WRITE_FAILED);
        assertThat(VoteFile.read(VoteNames.selected(files))).isEqualTo(new VoteFile(3, A));
        files.rewrite();
        assertThat(VoteFile.read(files.voteFile())).isEqualTo(new VoteFile(3, A));
        assertThat(current.toFile().list()).containsExactlyInAnyOrder("raft-meta", "raft-meta.forced");
        assertThat(new VoteDirectoryFsync(current, SELF, failStop, () -> false).forceVote(3, A))
                .isTrue();
    }

    /** The power may fail between the creation of the second name and the fsync. */
    @Test
    void createsTheSecondNameBeforeTheFsync() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        List<VoteFile> kept = new ArrayList<>();
        VoteDirectoryFsync force = forcing(current, directory -> {
            if (directory.equals(current)) {
                kept.add(read(new RaftFiles(current).forcedVoteFile()));
            }
        });

        put(current, "term=3\nvotedFor=" + A + "\n");
        force.force();
        put(current, "term=4\nvotedFor=\n");
        force.force();

        assertThat(kept).containsExactly(new VoteFile(3, A), new VoteFile(4, ""));
    }

    private VoteDirectoryFsync forcing(Path current, VoteDirectoryFsync.DirectoryFsync directories) {
        return new VoteDirectoryFsync(current, SELF, failStop, () -> false, directories, DurableFiles::link);
    }

    private VoteDirectoryFsync linking(Path current, VoteNames.Links links) {
        return new VoteDirectoryFsync(current, SELF, failStop, () -> false, DurableFiles::forceDirectory, links);
    }

    /**
     * If two threads of Ratis write at the same time, the slower one writes again, even if its vote is the older one.
     */
    @Test
    void anOlderVoteInTheFileDoesNotRevokeThePromise() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        VoteDirectoryFsync force = new VoteDirectoryFsync(current, SELF, failStop, () -> false);
        put(current, "term=3\nvotedFor=" + B + "\n");
        assertThat(force.forceVote(3, B)).isTrue();

        for (String older :
                List.of("term=2\nvotedFor=" + A + "\n", "term=3\nvotedFor=\n", "term=3\nvotedFor=" + A + "\n")) {
            put(current, older);
            force.forceTerm(3);
            assertThat(force.forceVote(3, A)).isFalse();
            assertThat(force.forceVote(3, B)).isTrue();
            assertThat(new VoteDirectoryFsync(current, SELF, failStop, () -> false).forcedTerm())
                    .as("after a start")
                    .isEqualTo(3);
            assertThat(VoteFile.read(VoteNames.selected(new RaftFiles(current))))
                    .isEqualTo(new VoteFile(3, B));
        }
        put(current, "term=4\nvotedFor=" + A + "\n");
        assertThat(force.forceVote(4, A)).isTrue();
        assertThat(failStop.halts()).isEmpty();
    }

    @Test
    void promisesANewTermThatAnOlderVoteForItselfHasOverwritten() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        VoteDirectoryFsync force = new VoteDirectoryFsync(current, SELF, failStop, () -> false);
        put(current, "term=2\nvotedFor=" + A + "\n");

        force.forceTerm(3);

        assertThat(force.forcedTerm()).isEqualTo(3);
        assertThat(force.forceVote(3, B)).as("what the file does not say").isFalse();
        assertThat(VoteFile.read(VoteNames.selected(new RaftFiles(current)))).isEqualTo(new VoteFile(3, ""));
        put(current, "term=3\nvotedFor=" + B + "\n");
        assertThat(force.forceVote(3, B)).isTrue();
        assertThat(failStop.halts()).isEmpty();
    }

    /** The old leader's heartbeat arrives after an election has raised the term, and before it has written its vote. */
    @Test
    void promisesANewTermThatItsElectionHasNotWrittenYet() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        VoteDirectoryFsync force = new VoteDirectoryFsync(current, SELF, failStop, otherElectionWrites::get);
        put(current, "term=6\nvotedFor=" + B + "\n");
        otherElectionWrites.set(true);

        force.forceTerm(7);

        assertThat(VoteFile.read(VoteNames.selected(new RaftFiles(current)))).isEqualTo(new VoteFile(7, ""));
        otherElectionWrites.set(false);
        assertThat(force.forceVote(7, A)).as("before the election has written").isFalse();
        put(current, "term=7\nvotedFor=" + A + "\n");
        assertThat(force.forceVote(7, A)).isTrue();
        assertThat(failStop.halts()).isEmpty();
    }

    @Test
    void findsTheTermOfAnElectionThatHasJustWrittenIt() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        put(current, "term=6\nvotedFor=" + B + "\n");
        VoteDirectoryFsync force = new VoteDirectoryFsync(current, SELF, failStop, () -> {
            assertThatCode(() -> put(current, "term=7\nvotedFor=" + A + "\n")).doesNotThrowAnyException();
            return false;
        });

        force.forceTerm(7);

        assertThat(read(current.resolve("raft-meta.forced"))).isEqualTo(new VoteFile(7, A));
        assertThat(failStop.halts()).isEmpty();
    }

    /** If a file is replaced while it is being linked, Linux reports that it does not exist. */
    @Test
    void retriesIfTheFileIsReplacedWhileItIsLinked() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        put(current, "term=3\nvotedFor=\n");
        AtomicInteger attempts = new AtomicInteger();
        VoteDirectoryFsync force = linking(current, (file, name) -> {
            if (attempts.incrementAndGet() == 1) {
                put(current, "term=3\nvotedFor=" + A + "\n");
                throw new NoSuchFileException(file.toString());
            }
            return DurableFiles.link(file, name);
        });

        force.forceTerm(3);

        assertThat(attempts).hasValue(2);
        assertThat(read(current.resolve("raft-meta.forced"))).isEqualTo(new VoteFile(3, A));
        assertThat(failStop.halts()).isEmpty();
    }

    @Test
    void reportsAFileSystemWithoutHardLinks() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        put(current, "term=3\nvotedFor=\n");
        VoteDirectoryFsync force = linking(current, (file, name) -> {
            throw new FileSystemException(name.toString(), file.toString(), "Operation not permitted");
        });

        assertThatThrownBy(force::force).isInstanceOf(IllegalStateException.class);

        assertThat(failStop.only().detail()).contains("Operation not permitted").contains("a hard link");
    }

    private static VoteFile read(Path file) throws IOException {
        try {
            return VoteFile.read(file);
        } catch (DamagedFileException e) {
            throw new IOException(e);
        }
    }

    @Test
    void onlyTheVoteInTheFileMayBeSent() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        VoteDirectoryFsync force = new VoteDirectoryFsync(current, SELF, failStop, otherElectionWrites::get);
        assertThat(force.forceVote(3, A)).as("without a file").isFalse();

        put(current, "term=3\nvotedFor=" + A + "\n");
        assertThat(force.forceVote(3, A)).isTrue();
        assertThat(force.forceVote(3, B)).as("the vote of another").isFalse();
        assertThat(force.forceVote(4, A)).as("the file is older").isFalse();
        assertThat(force.forceVote(2, A)).as("the file is newer").isFalse();

        otherElectionWrites.set(true);
        assertThat(force.forceVote(3, A)).as("it may be replaced yet").isFalse();
        assertThat(failStop.halts()).isEmpty();
    }

    @Test
    void aLeaderWithoutItsOwnVoteInTheFileEndsTheProcess() throws Exception {
        Path current = Files.createDirectories(home.resolve("raft/group/current"));
        put(current, "term=3\nvotedFor=" + A + "\n");
        VoteDirectoryFsync force = new VoteDirectoryFsync(current, SELF, failStop, () -> false);
        force.forceOwnVote(3, A);
        assertThat(failStop.halts()).isEmpty();

        assertThatThrownBy(() -> force.forceOwnVote(3, B)).isInstanceOf(IllegalStateException.class);
        assertThat(failStop.only().fault()).isEqualTo(MessageCode.DISK_WRITE_FAILED);
        assertThat(failStop.only().detail()).contains("leader in term 3").contains(A);
    }

    /** Replaces the vote file with a new one, as Ratis does. */
    private static void put(Path current, String content) throws IOException {
        Path next = Files.writeString(current.resolve("raft-meta.tmp"), content);
        Files.move(next, current.resolve("raft-meta"), StandardCopyOption.ATOMIC_MOVE);
    }
}
