package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The leader's disk becomes so slow that votes are missed. It still sends heartbeats, so nobody else stands for
 * election by itself.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class SlowDiskLifecycle {
    @RegisterExtension
    final TestValidator validator = new TestValidator("slow-disk");

    /**
     * @param millis how much longer each fsync takes
     */
    @ParameterizedTest
    @ValueSource(longs = {1600, 3000})
    void anotherMemberLeads(long millis) throws Exception {
        try (FaultyCluster members = new FaultyCluster(validator, false)) {
            Member slow = members.cluster().awaitLeader();

            members.machine(slow).diskTakes(Duration.ofMillis(millis));

            Awaitility.await("another leader")
                    .atMost(LIMIT)
                    .until(() -> members.cluster().awaitLeader() != slow);
            members.awaitSignature();
            assertThat(members.followers()).contains(slow);
            slow.process().kill9();
        }
    }
}
