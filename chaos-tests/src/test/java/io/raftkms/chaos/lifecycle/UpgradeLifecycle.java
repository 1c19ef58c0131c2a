package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members of two builds: the current one, and one that knows the next version of log entries. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UpgradeLifecycle {
    private static final int ELSEWHERE = 15;
    private static final int REFUSED = 22;
    private static final int NOT_NOW = 32;
    /** Exit code of a member that does not know an entry, and must not be started again. */
    private static final int UNKNOWN_ENTRY = 24;

    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("upgrade");

    private static Program older;
    private static Program newer;
    private static ProcessCluster cluster;

    @BeforeAll
    static void build() throws Exception {
        older = VALIDATOR.program();
        newer = OtherBuild.thatKnowsVersion(6, older, VALIDATOR.directory().resolve("newer"));
    }

    @BeforeEach
    void aClusterRuns() throws Exception {
        cluster = VALIDATOR.shared(VALIDATOR::running);
        finalizeUpgrade(5);
    }

    @Test
    @Order(1)
    void buildsSignTogetherAndMayGoBackUntilTheUpgradeIsFinal() throws Exception {
        try (Load load = Load.steady(VALIDATOR, 1, false)) {
            Member a = cluster.member("a");
            restart(a, newer);
            cluster.transferTo(a);
            load.awaitMore(10);
            assertRefused(a, "member b supports only versions up to 5", "member c supports only versions up to 5");
            cluster.transferTo(cluster.member("b"));
            load.awaitMore(10);
            assertRefused(cluster.member("b"), "the leader supports only versions up to 5");
            restart(a, older);
            load.awaitMore(10);

            for (Member member : cluster.members()) {
                restart(member, newer);
            }
            finalizeUpgrade(6);
            load.awaitMore(10);
            assertThat(load.unsigned()).as("requests without a signature").isEmpty();

            // Kill it: a stop would leave a snapshot, whose version is checked before any entry is read.
            Member back = cluster.member("c");
            back.process().kill9();
            back.become(older);
            back.start();
            assertThat(back.process().awaitExit(LIMIT)).as("exit code of c").isEqualTo(UNKNOWN_ENTRY);
            assertThat(back.process().logTail(40)).contains("RK-2402", "version must be between 1 and 5, not 6");
            load.awaitMore(5);
            back.become(newer);
            back.start();
            cluster.awaitReady(LIMIT);
            load.close();
            cluster.awaitEqualLedgers(LIMIT);
        }
    }

    @Test
    @Order(2)
    void memberOfAnOlderBuildIsNotTakenInAfterwards() throws Exception {
        allAreNewer();
        finalizeUpgrade(6);
        Newcomer newcomer = Newcomer.make(VALIDATOR, cluster, "d");
        Member joiner = newcomer.member();
        joiner.become(older);
        joiner.start();
        newcomer.awaitAnswers();

        Program.Outcome refused = decided(newcomer);
        assertThat(refused.exitCode()).isEqualTo(REFUSED);
        assertThat(refused.errors())
                .contains("RK-2708", "log entries have version 6", "supports only versions up to 5");
        assertThat(joiner.isAlive()).isTrue();

        joiner.stop();
        joiner.become(newer);
        joiner.start();
        newcomer.awaitAnswers();
        assertThat(decided(newcomer).exitCode()).isZero();
        cluster.awaitReady(LIMIT);
    }

    /** The state in which the other case leaves the members, if it ran. */
    private static void allAreNewer() throws Exception {
        for (Member member : cluster.members()) {
            if (!member.is(newer)) {
                member.process().close();
                member.become(newer);
            }
        }
        cluster.stand();
    }

    /** Repeats {code cluster add} until it has succeeded or was refused. */
    private static Program.Outcome decided(Newcomer newcomer) {
        return cluster.onLeader(
                outcome -> outcome.exitCode() == 0 || outcome.exitCode() == REFUSED,
                "cluster",
                "add",
                newcomer.argument());
    }

    /** Repeats transfer and command if leadership moved between them, because the new leader answers then. */
    private static void assertRefused(Member leader, String... texts) {
        Program.Outcome refused = Awaitility.await("finalize-upgrade on " + leader.name())
                .atMost(LIMIT)
                .until(
                        () -> {
                            cluster.transferTo(leader);
                            return leader.attempt("cluster", "finalize-upgrade");
                        },
                        outcome -> outcome.exitCode() != ELSEWHERE
                                && outcome.exitCode() != NOT_NOW
                                && cluster.awaitLeader().name().equals(leader.name()));
        assertThat(refused.exitCode()).as(refused.output() + refused.errors()).isEqualTo(REFUSED);
        assertThat(refused.errors()).contains("RK-2511").contains(texts);
    }

    /** The version may be that one already, or a later one after the other case. */
    private static void finalizeUpgrade(int version) {
        Program.Outcome done = cluster.onLeader(outcome -> outcome.exitCode() == 0, "cluster", "finalize-upgrade");
        assertThat(done.output()).containsPattern("version [" + version + "-6]");
    }

    private static void restart(Member member, Program build) throws Exception {
        member.stop();
        member.become(build);
        member.start();
        cluster.awaitReady(LIMIT);
    }
}
