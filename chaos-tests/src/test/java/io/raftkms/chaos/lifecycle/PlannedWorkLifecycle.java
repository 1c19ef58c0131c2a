package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Cluster.ClusterStatus;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.run.InCi;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Planned work under a load of twenty signatures a second: no vote may be lost, and the longest gap is printed. Cases
 * with a node that has the old accept loop come last: their members dial differently, and every member must be
 * restarted for that.
 */
@Timeout(value = 12, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PlannedWorkLifecycle {
    /** Exit code of a member that was removed, and must not be started again. */
    private static final int REMOVED = 24;

    private static final String PROFILE = "profile = \"lan\"\n";
    private static final String LEADER_ALONE = "links = \"leader\"\n";

    @RegisterExtension
    static final TestValidator VALIDATOR =
            new TestValidator("planned", Program.find().asInProduction());

    private static ProcessCluster cluster;

    @BeforeEach
    void allStandAndNoneIsDrained() throws Exception {
        cluster = VALIDATOR.shared(VALIDATOR::running);
        cluster.stand();
        // A drained member that does not answer in time would be overlooked.
        ClusterStatus all = Awaitility.await("a word from every member")
                .atMost(LIMIT)
                .until(
                        () -> cluster.member("a").status(),
                        status -> status.reachable().size() == cluster.members().size());
        for (String drained : all.drained()) {
            cluster.member(drained).command("cluster", "undrain");
        }
    }

    @InCi
    @Test
    @Order(1)
    void rollingRestartLosesNoVote() throws Exception {
        rollingRestart(false);
    }

    @Test
    @Order(5)
    void rollingRestartLosesNoVoteOfANodeWithTheOldAcceptLoop() throws Exception {
        rollingRestart(true);
    }

    private static void rollingRestart(boolean oldAccept) throws Exception {
        leaderAloneDials(oldAccept);
        try (Load load = load(oldAccept)) {
            for (Member member : cluster.members()) {
                member.stop();
                load.awaitMore(5);
                member.start();
                cluster.awaitReady(LIMIT);
            }
            load.awaitMore(20);
            report("rolling restart" + (oldAccept ? ", old accept loop" : ""), load);
        }
    }

    /** Afterwards the cluster has member d in place of c. */
    @Test
    @Order(4)
    void replacementLosesNoVote() throws Exception {
        leaderAloneDials(false);
        try (Load load = load(false)) {
            Member old = cluster.member("c");
            Newcomer fresh = Newcomer.make(VALIDATOR, cluster, "d");
            fresh.member().start();
            fresh.awaitAnswers();

            cluster.replace(old, fresh.argument());

            assertThat(old.process().awaitExit(LIMIT)).as("exit code of c").isEqualTo(REMOVED);
            assertThat(old.process().logTail(40)).contains("RK-2706");
            cluster.forget(old);
            cluster.awaitReady(LIMIT);
            load.awaitMore(20);
            report("replacement", load);
        }
    }

    @Test
    @Order(2)
    void drainedMemberGivesUpLeadershipAndDoesNotTakeItAfterARestart() throws Exception {
        drain(false);
    }

    @Test
    @Order(6)
    void drainedMemberGivesUpLeadershipOverANodeWithTheOldAcceptLoop() throws Exception {
        drain(true);
    }

    private static void drain(boolean oldAccept) throws Exception {
        leaderAloneDials(oldAccept);
        try (Load load = load(oldAccept)) {
            Member drained = cluster.awaitLeader();
            drained.command("cluster", "drain");
            assertThat(drained.command("cluster", "status")).contains(",drain");
            assertThat(cluster.awaitLeader()).isNotEqualTo(drained);

            drained.stop();
            drained.start();
            cluster.awaitReady(LIMIT);
            Member leader = cluster.awaitLeader();
            assertThat(leader.attempt("cluster", "transfer", "--to", drained.name())
                            .exitCode())
                    .isEqualTo(32);
            assertThat(drained.command("cluster", "undrain")).contains("is not drained");
            cluster.transferTo(drained);
            load.awaitMore(20);
            report("drain" + (oldAccept ? ", old accept loop" : ""), load);
        }
    }

    @Test
    @Order(3)
    void drainIsRefusedWhenNobodyElseCouldLead() throws Exception {
        cluster.member("a").command("cluster", "drain");
        cluster.member("b").command("cluster", "drain");
        Program.Outcome refused = cluster.member("c").attempt("cluster", "drain");
        assertThat(refused.exitCode()).isEqualTo(22);
        assertThat(refused.errors()).contains("RK-2705", "no other member can lead");
    }

    /** Gives all members this configuration, restarts those that had another one, and waits until all run. */
    private static void leaderAloneDials(boolean wanted) throws Exception {
        for (Member member : cluster.members()) {
            String before = Files.readString(member.configuration());
            String without = before.replace(LEADER_ALONE, "");
            // The file of a member that has joined already has this setting.
            String after = wanted && !without.contains("\nlinks = ")
                    ? without.replace(PROFILE, PROFILE + LEADER_ALONE)
                    : without;
            if (!after.equals(before)) {
                Files.writeString(member.configuration(), after);
                member.process().close();
            }
        }
        cluster.stand();
    }

    /** Starts above the ledger's highest mark. */
    private static Load load(boolean oldAccept) throws Exception {
        long signed =
                cluster.awaitLeader().ledger().highest().map(Position::height).orElse(0L);
        return Load.steady(VALIDATOR, signed + 1, oldAccept);
    }

    private static void report(String what, Load load) throws Exception {
        load.report(what);
        assertThat(load.unsigned()).as("requests without a signature").isEmpty();
    }
}
