package io.raftkms.chaos.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSignerTest {
    private static final Block BLOCK = BlockStore.blockId(1);

    private ConsensusKey key;
    private FileSigner signer;

    @BeforeEach
    void createSigner(@TempDir Path directory) throws IOException {
        key = ConsensusKey.generate(directory.resolve("key.json"));
        signer = new FileSigner("old", key.file(), directory.resolve("state.json"));
    }

    private Answer prevote(long height, Block block, long second) {
        Message vote =
                new Message("test-1", new Position(height, 0, Position.PREVOTE), block, Instant.ofEpochSecond(second));
        return signer.answer(new Request.Sign(vote, key.publicKey()));
    }

    @Test
    void repeatsOnlyItsLastVoteAfterARestart() throws IOException {
        Answer first = prevote(7, BLOCK, 1);
        signer = new FileSigner("old", key.file(), signer.stateFile());

        assertThat(prevote(7, BLOCK, 2)).isInstanceOf(Answer.Signed.class).isEqualTo(first);
        assertThat(prevote(7, Block.NIL, 1)).isInstanceOf(Answer.Failed.class);
        assertThat(prevote(6, BLOCK, 1)).isInstanceOf(Answer.Failed.class);
    }

    @Test
    void signsOnlyAboveAStateWithoutSignBytes() throws IOException {
        Files.writeString(signer.stateFile(), "{\"height\":\"7\",\"round\":0,\"step\":2}");
        signer.load();

        assertThat(prevote(7, BLOCK, 1)).isInstanceOf(Answer.Failed.class);
        assertThat(prevote(8, BLOCK, 1)).isInstanceOf(Answer.Signed.class);
    }

    @Test
    void rejectsTheStateFormatOfTmkms() throws IOException {
        Files.writeString(signer.stateFile(), "{\"height\":\"7\",\"round\":\"0\",\"step\":2}");

        assertThatThrownBy(signer::load).isInstanceOf(IOException.class);
    }
}
