package io.raftkms.chaos.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.raftkms.chaos.cluster.ConsensusKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

class LiveChainTest {
    @Test
    void waitsForAnAbsentRemoteSignerAndGoesOnWithTheFileSigner(@TempDir Path directory) throws IOException {
        ConsensusKey key = ConsensusKey.generate(directory.resolve("key.json"));
        FileSigner signer = new FileSigner("old", key.file(), directory.resolve("state.json"));
        SignatureBook book = new SignatureBook();
        LiveChain.Settings settings =
                new LiveChain.Settings("test-1", Duration.ofMillis(20), 40, 500, 2, Duration.ZERO, 1);
        try (LiveChain chain = new LiveChain(settings, key.publicKey(), book)) {
            chain.useSigner(signer);
            chain.start();
            await().until(() -> chain.lastVotedHeight() > 500);

            chain.useRemoteSigner();
            chain.restartNodes(false);
            await().until(chain::waitsForUs);
            long newest = chain.height();
            assertThat(heightAt(chain.rpcPort())).isEqualTo(newest);

            chain.useSigner(signer);
            await().until(() -> chain.lastVotedHeight() > newest);
            assertThat(chain.missed()).isZero();
            assertThat(chain.lastRemoteSignature()).isEmpty();
            assertThat(book.conflicts()).isEmpty();
        }
    }

    @Test
    void aNodeServesItsOwnViewOnlyWhileItIsUp(@TempDir Path directory) throws IOException {
        ConsensusKey key = ConsensusKey.generate(directory.resolve("key.json"));
        FileSigner signer = new FileSigner("old", key.file(), directory.resolve("state.json"));
        LiveChain.Settings settings =
                new LiveChain.Settings("test-1", Duration.ofMillis(20), 10, 500, 2, Duration.ZERO, 1);
        try (LiveChain chain = new LiveChain(settings, key.publicKey(), new SignatureBook())) {
            chain.useSigner(signer);
            chain.start();
            await().until(() -> chain.lastVotedHeight() > 500);
            assertThatExceptionOfType(ConnectException.class).isThrownBy(() -> heightAt(chain.rpcPort(1)));

            chain.losePeers(0);
            long stuck = chain.height(0);
            await().until(() -> heightAt(chain.rpcPort()) > stuck);
            assertThat(heightAt(chain.rpcPort(0))).isEqualTo(stuck);

            chain.regainPeers();
            chain.useRemoteSigner();
            assertThatExceptionOfType(ConnectException.class).isThrownBy(() -> heightAt(chain.rpcPort(0)));

            chain.useSigner(signer);
            assertThat(heightAt(chain.rpcPort(0))).isGreaterThan(stuck);
        }
    }

    private static long heightAt(int port) throws IOException {
        try (InputStream status =
                URI.create("http://127.0.0.1:" + port + "/status").toURL().openStream()) {
            return new ObjectMapper()
                    .readTree(status)
                    .at("/result/sync_info/latest_block_height")
                    .asLong();
        }
    }
}
