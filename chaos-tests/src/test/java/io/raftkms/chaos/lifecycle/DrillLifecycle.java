package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs the drill that kills processes, under load. {@code FailoverDrillTest} has the other kinds. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class DrillLifecycle {
    private static final int SIGKILL = 128 + 9;
    private static final Duration DRILL_LIMIT = Duration.ofMinutes(3);

    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("drill");

    @Test
    void everyKilledLeaderIsReplacedAndNoVoteIsLost() throws Exception {
        ProcessCluster cluster = VALIDATOR.running();
        cluster.awaitReady(LIMIT);
        try (Load load = Load.steady(VALIDATOR, 1, false);
                Supervisor supervisor = new Supervisor(cluster)) {
            Program.Outcome drill = drill(cluster);

            assertThat(drill.exitCode()).as(drill.output() + drill.errors()).isIn(0, 25);
            JsonNode report = new ObjectMapper().readTree(drill.output());
            assertThat(report.path("rounds")).hasSize(2).allSatisfy(round -> {
                assertThat(round.path("recovered_ms").isNumber()).isTrue();
                assertThat(round.path("gap_ms").asLong()).isPositive();
            });
            assertThat(supervisor.restarts()).isEqualTo(2);
            assertThat(load.unsigned()).as("requests without a signature").isEmpty();
            load.report("drill");
        }
        cluster.awaitEqualLedgers(LIMIT);
    }

    private static Program.Outcome drill(ProcessCluster cluster) throws Exception {
        return VALIDATOR
                .program()
                .run(
                        DRILL_LIMIT,
                        "drill",
                        "failover",
                        "--kind",
                        "kill",
                        "--rounds",
                        "2",
                        "--yes",
                        "--report",
                        VALIDATOR.directory().resolve("drill.json").toString(),
                        "--json",
                        "-c",
                        cluster.member("a").configuration().toString());
    }

    /** Restarts killed members, as a unit with Restart= does. */
    private static final class Supervisor implements AutoCloseable {
        private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
        private final ProcessCluster cluster;
        private final AtomicInteger restarts = new AtomicInteger();

        Supervisor(ProcessCluster cluster) {
            this.cluster = cluster;
            watch.scheduleWithFixedDelay(this::look, 100, 100, TimeUnit.MILLISECONDS);
        }

        private void look() {
            for (Member member : cluster.members()) {
                if (!member.isAlive() && member.process().exitCode().orElse(-1) == SIGKILL) {
                    restarts.incrementAndGet();
                    start(member);
                }
            }
        }

        private static void start(Member member) {
            try {
                member.start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        int restarts() {
            return restarts.get();
        }

        @Override
        public void close() {
            watch.shutdownNow();
        }
    }
}
