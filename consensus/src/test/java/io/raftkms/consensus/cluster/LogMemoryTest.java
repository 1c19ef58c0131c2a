package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis keeps the log on the heap, of which the native program has only 128 MB. */
@Tag("slow")
class LogMemoryTest {
    /** Includes the replies that Ratis keeps for a minute, which are few at the rate of real chains. */
    private static final long MOST_MEGABYTES = 64;

    private static final int CHAINS = 250;
    private static final int MEASUREMENTS = 8;

    @Test
    void fullLogLeavesHalfOfTheHeapFree(@TempDir Path directory) {
        RatisTuning sizes = RatisTuning.PRODUCTION;
        long heights = (sizes.purgeKept() + 3 * sizes.snapshotEvery()) / CHAINS;
        List<KeyId> keys =
                IntStream.range(0, CHAINS).mapToObj(LogMemoryTest::key).toList();
        try (RaftCluster cluster = RaftCluster.running(directory, sizes, 1)) {
            keys.forEach(key -> cluster.commit(new Command.Enrol(key, new Enrolment.NewChain(1))));
            long before = liveMegabytes();
            long most = before;
            for (int height = 1; height <= heights; height++) {
                int next = height;
                RaftCluster.patiently().until(() -> reserve(cluster.leader(), keys, next));
                if (height % (heights / MEASUREMENTS) == 0) {
                    most = Math.max(most, liveMegabytes());
                }
            }

            assertThat(most - before).isLessThanOrEqualTo(MOST_MEGABYTES);
            cluster.assertNoFaults();
        }
    }

    private static KeyId key(int chain) {
        return new KeyId("chain-" + chain, new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(new byte[32])));
    }

    /** False if an outcome is unknown, as after a long garbage collection. */
    private static boolean reserve(RatisClusterMember leader, List<KeyId> keys, int height) {
        Ask ask = Ask.prevote(height, 0, 'A');
        List<CompletableFuture<Submission>> outcomes = keys.stream()
                .map(key -> leader.submit(new Command.Reserve(key, ask.on(key.chainId()))))
                .toList();
        return outcomes.stream().map(CompletableFuture::join).allMatch(Submission.Applied.class::isInstance);
    }

    private static long liveMegabytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
    }
}
