package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ratis.LedgerSnapshots.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LedgerSnapshotsTest {
    private static final TermIndex LAST = TermIndex.valueOf(1, 10);

    private final LedgerSnapshots snapshots = new LedgerSnapshots();
    private RaftStorage storage;

    @BeforeEach
    void startWithoutASnapshot(@TempDir Path directory) throws IOException {
        storage = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build();
        storage.initialize();
        snapshots.init(storage);
    }

    @AfterEach
    void close() throws IOException {
        storage.close();
    }

    @Test
    void theFirstSnapshotCountsOnlyOnceItsWriterReportsIt() throws IOException {
        SingleFileSnapshotInfo written = writeFile();
        assertThat(snapshots.getLatestSnapshot()).isNull();

        snapshots.updateLatestSnapshot(written);

        assertThat(snapshots.getLatestSnapshot().getTermIndex()).isEqualTo(LAST);
    }

    /** The log is purged before the state machine loads it, and a vote in between depends on its position. */
    @Test
    void aReceivedSnapshotCountsAsSoonAsItIsInPlace() throws IOException {
        TermIndex older = TermIndex.valueOf(1, 5);
        snapshots.updateLatestSnapshot(SnapshotFiles.write(snapshots.getSnapshotFile(1, 5), LedgerState.EMPTY, older));
        writeFile();

        snapshots.loadLatestSnapshot();

        assertThat(snapshots.getLatestSnapshot().getTermIndex()).isEqualTo(LAST);
    }

    @Test
    void aStartFindsTheSnapshotOfAnEarlierRun() throws IOException {
        writeFile();
        LedgerSnapshots restarted = new LedgerSnapshots();

        restarted.init(storage);

        assertThat(restarted.getLatestSnapshot().getTermIndex()).isEqualTo(LAST);
    }

    @Test
    void anUnreadableDirectoryIsNotAnEmptyOne() throws IOException {
        snapshots.updateLatestSnapshot(writeFile());
        Files.writeString(Path.of(snapshots.getLatestSnapshot().getFile().getPath() + ".md5"), "unreadable");
        LedgerSnapshots restarted = new LedgerSnapshots();

        restarted.init(storage);

        assertThatThrownBy(() -> restarted.requireLoaded(LAST.getIndex())).isInstanceOf(IOException.class);
        snapshots.requireLoaded(LAST.getIndex());
    }

    private SingleFileSnapshotInfo writeFile() throws IOException {
        return SnapshotFiles.write(snapshots.getSnapshotFile(LAST.getTerm(), LAST.getIndex()), LedgerState.EMPTY, LAST);
    }
}
