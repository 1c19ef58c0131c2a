package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the whole list of {@code raftkms conformance} with a cluster that serves three validator nodes of one key. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ConformanceLifecycle {
    private static final Duration LIST = Duration.ofMinutes(8);

    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("conform");

    @Test
    void clusterPassesTheWholeList() throws Exception {
        List<String> nodes = FreePorts.take(3).stream()
                .map(port -> "tcp://127.0.0.1:" + port)
                .toList();
        ProcessCluster cluster = VALIDATOR.cluster(VALIDATOR.program(), nodes);
        cluster.start();
        cluster.enrolNewChain();
        List<String> command = new ArrayList<>(
                List.of("conformance", "--chain-id", VALIDATOR.chainId(), "--extensions", "--throw-away-key"));
        nodes.forEach(node -> command.addAll(List.of("--listen", node)));

        Program.Outcome outcome = VALIDATOR.program().run(LIST, command.toArray(String[]::new));

        assertThat(outcome.exitCode()).as(outcome.output() + outcome.errors()).isZero();
        assertThat(outcome.output()).contains(" 0 skipped");
        cluster.awaitEqualLedgers(TestValidator.LIMIT);
    }
}
