package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.TestCluster;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Upgrades a cluster from a released build to the current one under load, member by member, and goes back.
 * {@code chaos-tests/suites/upgrade} compiles the released build and names it in this variable.
 */
@EnabledIfEnvironmentVariable(named = ReleasedBuildLifecycle.RELEASED, matches = ".+")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ReleasedBuildLifecycle {
    static final String RELEASED = "RAFTKMS_RELEASED";

    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("released");

    @Test
    void upgradesUnderLoadMemberByMemberAndGoesBack() throws Exception {
        Program released = Program.of(Path.of(System.getenv(RELEASED)));
        Program today = VALIDATOR.program();
        TestCluster cluster = VALIDATOR.cluster(released);
        cluster.start();
        cluster.enrolNewChain();
        try (Load load = Load.steady(VALIDATOR, 1, false)) {
            become(today, cluster, load);
            become(released, cluster, load);
            become(today, cluster, load);
            assertThat(load.unsigned()).as("requests without a signature").isEmpty();
            load.close();
            cluster.awaitEqualLedgers(LIMIT);
            assertThat(VALIDATOR.judge(load.observations()).violations()).isEmpty();
        }
    }

    /** Switches every member to a build. Each of them leads once while the builds are mixed. */
    private static void become(Program build, TestCluster cluster, Load load) throws Exception {
        for (Member member : cluster.members()) {
            member.stop();
            member.become(build);
            member.start();
            cluster.awaitReady(LIMIT);
            load.awaitMore(10);
            cluster.transferTo(member);
            load.awaitMore(10);
        }
    }
}
