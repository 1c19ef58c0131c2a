package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.chain.LiveChain;
import io.raftkms.chaos.chain.SignatureBook;
import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.year.RecoveredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster loses its majority, and each of its chains has a different obstacle on the way back. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class ReturningChainsLifecycle {
    private final SignatureBook book = new SignatureBook();
    private final List<LiveChain> chains = new ArrayList<>();
    private Path directory;
    private RecoveredCluster cluster;

    @Test
    void noChainHoldsUpAnother() throws Exception {
        directory = Workplace.create();
        cluster = new RecoveredCluster(Program.find(), directory);
        try {
            play();
        } catch (Exception | AssertionError failed) {
            cluster.dump(System.out);
            throw failed;
        } finally {
            chains.forEach(LiveChain::close);
            cluster.close();
        }
        Workplace.remove(directory);
    }

    private void play() throws Exception {
        cluster.create();
        Path backups = Files.createDirectory(directory.resolve("backups"));
        LiveChain shared = launch("shared", 10, true, "--threshold", "2");
        Files.copy(key("shared"), backups.resolve("any-name"));
        LiveChain halting = launch("halting", 40, true);
        LiveChain blind = launch("blind", 10, false, "--threshold", "2");
        LiveChain rotating = launch("rotating", 10, true);
        ConsensusKey next = ConsensusKey.generate(key("next"));
        chains.forEach(ReturningChainsLifecycle::awaitVote);
        cluster.onFollower("chain", "rotate", "rotating", "--key", next.file().toString(), "--yes", "--never-signed");
        awaitVote(rotating);

        Path survivor = cluster.loseMajority();
        rotating.rotate(next.publicKey());
        Files.delete(survivor.resolveSibling(
                "pushed-keys/" + ConsensusKey.read(key("rotating")).address() + ".key"));
        cluster.recover(backups);

        assertThat(cluster.bringBack())
                .isEqualTo(Map.of("shared", "resumed", "halting", "resumed", "blind", "down", "rotating", "resumed"));
        awaitVote(shared);
        awaitVote(rotating);
        assertThat(halting.waitsForUs()).isTrue();
        cluster.awaitAdvice("blind", "chain add");

        cluster.onFollower("chain", "add", "blind", "--key", key("blind").toString(), "--threshold", "2", "--yes");
        cluster.onFollower("pause", "--chain-id", "shared");
        assertThat(cluster.bringBack("--height", "blind=" + blind.height()))
                .isEqualTo(Map.of("shared", "paused", "halting", "resumed", "blind", "resumed", "rotating", "done"));
        awaitVote(blind);

        cluster.awaitAdvice("halting", "state recover", "--chain-waits");
        cluster.bringBack("--chain-id", "halting", "--chain-waits", "--height", "halting=" + halting.height());
        halting.restartNodes(false);
        awaitVote(halting);
        assertThat(book.conflicts()).isEmpty();
        assertThat(Program.find().refusedStart(survivor).errors()).contains("RK-2101");
    }

    private LiveChain launch(String id, int powerPercent, boolean rpc, String... options)
            throws IOException, InterruptedException {
        LiveChain chain = new LiveChain(
                new LiveChain.Settings(id, Duration.ofSeconds(2), powerPercent, 1, 1, Duration.ZERO, 1),
                ConsensusKey.generate(key(id)).publicKey(),
                book);
        chains.add(chain);
        cluster.addNewChain(
                id, key(id), chain.signerPorts().get(0), rpc ? String.valueOf(chain.rpcPort(0)) : "off", options);
        chain.useRemoteSigner();
        chain.start();
        return chain;
    }

    private Path key(String name) {
        return directory.resolve(name + ".json");
    }

    private static void awaitVote(LiveChain chain) {
        long height = chain.height();
        Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            // On a slow machine, the recovery can outlast the model's window.
            if (chain.jailed()) {
                chain.unjail();
            }
            assertThat(chain.lastVotedHeight()).as(chain.describe()).isGreaterThan(height);
        });
    }
}
