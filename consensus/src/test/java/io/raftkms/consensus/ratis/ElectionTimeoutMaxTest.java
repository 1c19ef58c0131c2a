package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a running Ratis server, because the class writes one of its fields. */
class ElectionTimeoutMaxTest {
    @Test
    void changesOnlyTheUpperBound(@TempDir Path directory) throws Exception {
        try (LoneFollower member = new LoneFollower(directory)) {
            DivisionProperties properties = member.division().properties();
            TimeDuration configured = properties.maxRpcTimeout();
            TimeDuration least = properties.minRpcTimeout();

            ElectionTimeoutMax.set(properties, Duration.ofHours(1));
            assertThat(properties.maxRpcTimeout()).isEqualTo(TimeDuration.valueOf(1, TimeUnit.HOURS));
            assertThat(properties.minRpcTimeout()).as("by which heartbeats go").isEqualTo(least);

            ElectionTimeoutMax.set(properties, Duration.ofMillis(configured.toLong(TimeUnit.MILLISECONDS)));
            assertThat(properties.maxRpcTimeout()).isEqualTo(configured);
        }
    }
}
