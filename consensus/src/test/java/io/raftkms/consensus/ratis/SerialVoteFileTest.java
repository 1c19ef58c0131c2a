package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.cluster.RaftCluster;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.function.CheckedConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class SerialVoteFileTest {
    private final List<MessageCode> halts = new CopyOnWriteArrayList<>();
    private final FailStop failStop = (fault, detail, cause) -> halts.add(fault);
    private final Path directory;

    SerialVoteFileTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void aShortageHaltsWithItsOwnCode() throws IOException {
        SerialVoteFile withoutMemory = writtenBy(vote -> {
            throw new OutOfMemoryError();
        });
        SerialVoteFile withoutDescriptors = writtenBy(vote -> {
            throw new IOException("Too many open files");
        });

        assertThatThrownBy(() -> withoutMemory.persist(vote(2))).isInstanceOf(OutOfMemoryError.class);
        assertThatThrownBy(() -> withoutDescriptors.persist(vote(2))).isInstanceOf(IOException.class);
        assertThat(halts).containsExactly(MessageCode.OUT_OF_MEMORY, MessageCode.FILE_LIMIT);
    }

    @Test
    void aFullDiskIsReportedBeforeTheEmptyFileThatItLeaves() throws Exception {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        SerialVoteFile file = writtenBy(vote -> {
            begun.complete(true);
            disk.join();
            throw new IOException("No space left on device");
        });
        write(file, 2);
        begun.join();

        Thread reader =
                new Thread(() -> file.haltAfterWrite(MessageCode.DISK_WRITE_FAILED, "empty", new IOException()));
        reader.start();
        RaftCluster.patiently().until(() -> reader.getState() != Thread.State.RUNNABLE);
        disk.complete(true);
        reader.join();

        assertThat(halts).first().isEqualTo(MessageCode.DISK_FULL);
    }

    @Test
    void aSecondWriterWaitsForTheFirst() throws Exception {
        List<Long> begun = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        SerialVoteFile file = writtenBy(vote -> {
            begun.add(vote.getTerm());
            disk.join();
        });
        write(file, 2);
        RaftCluster.patiently().until(() -> !begun.isEmpty());

        Thread second = write(file, 3);

        RaftCluster.patiently().until(() -> second.getState() != Thread.State.RUNNABLE);
        assertThat(begun).containsExactly(2L);
        disk.complete(true);
        second.join();
        assertThat(begun).containsExactly(2L, 3L);
    }

    @Test
    void ratisNeverReplacesATermWithAnOlderOne() throws Exception {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build()) {
            storage.initialize();
            SerialVoteFile.install(storage, failStop, term -> {});

            storage.getMetadataFile().persist(vote(3));
            storage.getMetadataFile().persist(vote(2));

            assertThat(VoteFile.read(directory.resolve("current/raft-meta")).term())
                    .isEqualTo(3);
        }
    }

    private SerialVoteFile writtenBy(CheckedConsumer<RaftStorageMetadata, IOException> writer) throws IOException {
        RaftStorageMetadataFile file = new RaftStorageMetadataFile() {
            @Override
            public RaftStorageMetadata getMetadata() {
                return vote(1);
            }

            @Override
            public void persist(RaftStorageMetadata vote) throws IOException {
                writer.accept(vote);
            }
        };
        return new SerialVoteFile(file, Files.writeString(directory.resolve("raft-meta"), ""), failStop, term -> {});
    }

    private static Thread write(SerialVoteFile file, long term) {
        Thread writer = new Thread(new FutureTask<>(() -> {
            file.persist(vote(term));
            return term;
        }));
        writer.start();
        return writer;
    }

    private static RaftStorageMetadata vote(long term) {
        return RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf("a#0011223344556677"));
    }
}
