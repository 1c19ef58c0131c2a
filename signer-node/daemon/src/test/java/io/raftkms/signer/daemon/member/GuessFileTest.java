package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.SignedGuesses;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuessFileTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ConsensusPublicKey PUBLIC_KEY =
            new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(new byte[32]));
    private static final List<KeyId> KEYS = IntStream.range(0, 30)
            .mapToObj(chain -> new KeyId("chain-" + chain, PUBLIC_KEY))
            .toList();

    @TempDir
    private Path home;

    private DataDirectory directory;
    private SignedGuesses stored;
    private GuessFile file;

    @BeforeEach
    void open() {
        directory = new DataDirectory(home.resolve("data"));
        stored = new SignedGuesses(directory);
        file = new GuessFile(stored);
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    @Test
    void guessesOfAllChainsShareTheFsyncAfterTheCurrentOne() throws IOException {
        Files.createDirectory(home.resolve("data"));
        signWhileTheDiskIsBusy(1).forEach(CompletableFuture::join);
        Path events = home.resolve("fsyncs.jfr");

        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            signWhileTheDiskIsBusy(2).forEach(CompletableFuture::join);
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(event ->
                        event.hasField("path") && directory.guesses().toString().equals(event.getString("path")))
                .hasSizeBetween(1, 2);
        SignedGuesses afterCrash = new SignedGuesses(directory);
        assertThat(KEYS).noneMatch(key -> afterCrash.provesUnsigned(key, guess(2)));
        assertThat(KEYS).allMatch(key -> afterCrash.provesUnsigned(key, guess(3)));
    }

    @Test
    void aFailedWriteReleasesNoSignatureOfItsBatch() throws IOException {
        assertThat(signWhileTheDiskIsBusy(1))
                .allSatisfy(recorded -> assertThat(recorded)
                        .failsWithin(PATIENCE)
                        .withThrowableOfType(ExecutionException.class)
                        .withCauseInstanceOf(IOException.class));

        Files.createDirectory(home.resolve("data"));
        assertThat(file.signing(KEYS.getFirst(), guess(1))).succeedsWithin(PATIENCE);
    }

    /** Holds the monitor that every write needs, as a slow fsync does. */
    private List<CompletableFuture<Void>> signWhileTheDiskIsBusy(long number) {
        List<CompletableFuture<Void>> recorded = new ArrayList<>();
        SignedGuesses disk = stored;
        synchronized (disk) {
            for (KeyId key : KEYS) {
                file.making(key, guess(number));
                recorded.add(file.signing(key, guess(number)));
            }
            assertThat(recorded).noneMatch(CompletableFuture::isDone);
        }
        return recorded;
    }

    private static Guess guess(long number) {
        return new Guess(HeightRoundStep.endOf(number), "a", 7, number);
    }
}
