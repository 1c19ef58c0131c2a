package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.GuessChange.Making;
import io.raftkms.consensus.storage.GuessChange.Signing;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignedGuessesTest {
    private static final long RUN = -9;
    private static final KeyId ONE = key("one");
    private static final KeyId OTHER = key("other");

    @TempDir
    private Path root;

    private DataDirectory directory;

    @BeforeEach
    void directory() {
        directory = new DataDirectory(root);
    }

    @Test
    void provesThatNothingWasSignedFromLaterGuesses() throws IOException {
        try (SignedGuesses before = new SignedGuesses(directory)) {
            before.record(List.of(new Making(ONE, guess(RUN, 1))));
            before.record(List.of(new Making(OTHER, guess(RUN, 1))));
            before.record(List.of(new Signing(ONE, guess(RUN, 4))));
            before.record(List.of(new Signing(ONE, guess(RUN, 3))));
        }

        SignedGuesses after = new SignedGuesses(directory);

        assertThat(after.provesUnsigned(ONE, guess(RUN, 5))).isTrue();
        assertThat(after.provesUnsigned(ONE, guess(RUN, 4))).isFalse();
        assertThat(after.provesUnsigned(ONE, guess(RUN, 3))).isFalse();
        assertThat(after.provesUnsigned(OTHER, guess(RUN, 1))).isTrue();
        assertThat(after.provesUnsigned(OTHER, guess(RUN + 1, 1))).isFalse();
    }

    @Test
    void vouchesByItselfOnlyForAGuessThatItSawMadeAndNotSigned() throws IOException {
        try (SignedGuesses run = new SignedGuesses(directory)) {
            run.record(List.of(new Making(ONE, guess(RUN, 4))));
            run.record(List.of(new Signing(ONE, guess(RUN, 4))));
            SignedGuesses backup = new SignedGuesses(directory);
            run.record(List.of(new Making(ONE, guess(RUN, 5))));
            SignedGuesses died = new SignedGuesses(directory);
            run.record(List.of(new Signing(ONE, guess(RUN, 5))));
            run.record(List.of(new Making(ONE, guess(RUN, 6))));

            assertThat(backup.provesUnused(ONE, guess(RUN, 5))).isFalse();
            assertThat(died.provesUnused(ONE, guess(RUN, 5))).isTrue();
            assertThat(died.provesUnused(ONE, guess(RUN, 4))).isFalse();
            assertThat(died.provesUnused(ONE, guess(RUN + 1, 5))).isFalse();
            assertThat(died.provesUnused(OTHER, guess(RUN, 5))).isFalse();
            assertThat(new SignedGuesses(directory).provesUnused(ONE, guess(RUN, 5)))
                    .isFalse();
            assertThat(run.provesUnused(ONE, guess(RUN, 6)))
                    .as("this run may still sign it")
                    .isFalse();
        }
    }

    @Test
    void provesNothingWithoutOrWithADamagedFile() throws IOException {
        assertThat(new SignedGuesses(directory).provesUnsigned(ONE, guess(RUN, 1)))
                .isFalse();
        assertThat(directory.guesses()).doesNotExist();
        try (SignedGuesses written = new SignedGuesses(directory)) {
            written.record(List.of(new Making(ONE, guess(RUN, 1))));
        }
        byte[] bytes = Files.readAllBytes(directory.guesses());
        for (int at = 0; at < bytes.length; at++) {
            byte[] damaged = bytes.clone();
            damaged[at] ^= 1;
            Files.write(directory.guesses(), damaged);

            assertThat(new SignedGuesses(directory).provesUnsigned(ONE, guess(RUN, 1)))
                    .as("byte %d", at)
                    .isFalse();
        }
    }

    @Test
    void aFailedWriteDoesNotCount() throws IOException {
        SignedGuesses record = new SignedGuesses(directory);
        record.record(List.of(new Making(ONE, guess(RUN, 1))));
        record.close();
        Path away = root.resolveSibling(root.getFileName() + "-away");
        Files.move(root, away);

        assertThatThrownBy(() -> record.record(List.of(new Signing(ONE, guess(RUN, 5)))))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> record.record(List.of(new Signing(ONE, guess(RUN, 5)))))
                .isInstanceOf(IOException.class);

        Files.move(away, root);
        record.record(List.of(new Signing(ONE, guess(RUN, 5))));
        assertThat(new SignedGuesses(directory).provesUnsigned(ONE, guess(RUN, 5)))
                .isFalse();
        record.close();
    }

    private static Guess guess(long run, long number) {
        return new Guess(HeightRoundStep.endOf(5), "a", run, number);
    }

    private static KeyId key(String chain) {
        return new KeyId(chain, new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(new byte[32])));
    }
}
