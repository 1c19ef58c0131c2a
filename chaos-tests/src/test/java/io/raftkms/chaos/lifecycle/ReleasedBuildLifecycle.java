package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.TestCluster;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.run.Relays;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Upgrades a cluster from a released build to the current one under load, member by member, and goes back.
 * {@code chaos-tests/suites/upgrade} compiles the released build and names it in this variable.
 */
@EnabledIfEnvironmentVariable(named = ReleasedBuildLifecycle.RELEASED, matches = ".+")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ReleasedBuildLifecycle {
    static final String RELEASED = "RAFTKMS_RELEASED";

    @RegisterExtension
    final TestValidator validator = new TestValidator("released");

    private final Program released = Program.of(Path.of(System.getenv().getOrDefault(RELEASED, "")));
    private final Program today = validator.program();

    @Test
    void upgradesUnderLoadMemberByMemberAndGoesBack() throws Exception {

        TestCluster cluster = validator.cluster(released);
        cluster.start();
        cluster.enrolNewChain();
        try (Load load = Load.steady(validator, 1, false)) {
            become(today, cluster, load);
            become(released, cluster, load);
            become(today, cluster, load);
            assertThat(load.unsigned()).as("requests without a signature").isEmpty();
            load.close();
            cluster.awaitEqualLedgers(LIMIT);
            assertThat(validator.judge(load.observations()).violations()).isEmpty();
        }
    }

    @Test
    void sharesAndARelayLoseNoVoteInAnUpgradeARefreshAndTheWayBack() throws Exception {
        assumeTrue(
                released.mustRun(LIMIT, "cluster", "init", "--help").contains("--threshold"),
                "that release has no shares");
        List<TestCluster.Place> places = TestCluster.Place.onLoopback();
        TestCluster cluster = validator.withShares(released, places);
        try (Relays relays = new Relays(released, cluster)) {
            relays.add("node", validator.chainId(), validator.address(), places);
            cluster.start();
            cluster.enrolNewChain();
            relays.start();
            try (Load load = Load.steady(validator, 1, false)) {
                // Each release gets the shares that the other one has made, and makes new ones from them.
                for (Program build : List.of(today, released, today)) {
                    upgradeMembers(build, cluster, load);
                    relays.restartAs(build);
                    load.awaitMore(20);
                    refreshShares(cluster, load);
                    load.report("after the change to " + (build.equals(today) ? "this build, " : "the release, ")
                            + build.runtime());
                }
                load.stop();
                assertThat(load.unsigned()).as("requests without a signature").isEmpty();
                cluster.awaitEqualLedgers(LIMIT);
                assertThat(validator.judge(load.observations()).violations()).isEmpty();
                assertThat(relays.judgeBothSides(
                                new Checker(Set.of(validator.key().publicKey())),
                                ObservationFiles.read(List.of(load.observations()))))
                        .isEmpty();
            }
        }
    }

    /**
     * Follows docs/operate/deploy/all-hosts.md: the followers first, then the leader, and each only when a member may fail. Signatures are
     * awaited while each member is down, so the other two must sign together, also when their builds differ.
     */
    private static void upgradeMembers(Program build, TestCluster cluster, Load load) throws Exception {
        Member leader = cluster.awaitLeader();
        for (Member member : cluster.members().stream()
                .sorted(Comparator.comparing(leader::equals))
                .toList()) {
            awaitSpareShare(cluster);
            member.stop();
            load.awaitMore(20);
            member.become(build);
            member.start();
        }
        awaitSpareShare(cluster);
    }

    private void refreshShares(TestCluster cluster, Load load) throws Exception {
        List<String> before = shareFiles(cluster);
        cluster.member("b").command("cluster", "shares", "refresh");
        awaitSpareShare(cluster);
        assertThat(shareFiles(cluster)).doesNotContainAnyElementsOf(before);
        load.awaitMore(20);
    }

    private List<String> shareFiles(TestCluster cluster) throws IOException {
        List<String> contents = new ArrayList<>();
        for (Member member : cluster.members()) {
            contents.add(Files.readString(
                    member.configuration().resolveSibling("secrets/" + validator.chainId() + "-consensus.share")));
        }
        return contents;
    }

    private static void awaitSpareShare(TestCluster cluster) {
        cluster.awaitReady(LIMIT);
        Awaitility.await()
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(cluster.awaitLeader()
                                .attempt("cluster", "status")
                                .output())
                        .contains("3 answer and fit: 1 may fail")
                        .doesNotContain("RK-1223"));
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
