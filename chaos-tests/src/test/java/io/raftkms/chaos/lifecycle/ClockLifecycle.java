package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clocks that jump and drift while members run. This may make certificates invalid, but never leads to a signature too
 * many.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class ClockLifecycle {
    private static final Duration BEYOND_CERTIFICATES = Duration.ofDays(110 * 365);
    private static final int TLS_EXIT = 13;

    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("raftkms-clock");

    private FaultyCluster faulty;

    @BeforeAll
    void start() throws Exception {
        faulty = new FaultyCluster(VALIDATOR, false);
    }

    @BeforeEach
    void allRunByRightClocks() throws Exception {
        faulty.comeBack();
    }

    @AfterAll
    void judge() throws Exception {
        faulty.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT1H", "PT-1H", "P3650D", "P-3650D"})
    void aJumpOnTheLeaderCostsNoVote(String by) throws Exception {
        Member leader = faulty.cluster().awaitLeader();

        faulty.machine(leader).clockJumps(Duration.parse(by));

        signsOnUnder(leader);
        faulty.machine(leader).clockIsRight();
        signsOnUnder(leader);
    }

    @ParameterizedTest
    @ValueSource(ints = {100_000, -100_000})
    void clocksThatRunApartCostNoVote(int partsPerMillion) throws Exception {
        Member leader = faulty.cluster().awaitLeader();
        faulty.machine(leader).clockDrifts(partsPerMillion);
        for (Member follower : faulty.followers()) {
            faulty.machine(follower).clockDrifts(-partsPerMillion);
        }

        signsOnUnder(leader);
    }

    private void signsOnUnder(Member leader) throws Exception {
        int lost = faulty.lost();
        for (int i = 0; i < 20; i++) {
            faulty.awaitSignature();
        }
        assertThat(faulty.lost()).isEqualTo(lost);
        assertThat(leader.process().isAlive()).isTrue();
    }

    /**
     * Existing connections stay open, new ones are refused. Without new connections there is no majority, and nothing
     * is signed.
     */
    @Test
    void beyondTheirCertificatesMembersFallSilentAndComeBackWithTheTime() throws Exception {
        Member leader = faulty.cluster().awaitLeader();
        for (Member member : faulty.cluster().members()) {
            faulty.machine(member).clockJumps(BEYOND_CERTIFICATES);
        }
        faulty.awaitSignature();

        List<Member> followers = faulty.followers();
        for (Member follower : followers) {
            follower.process().kill9();
        }
        refuses(followers.get(0));
        int signed = faulty.signed();
        refuses(followers.get(1));

        assertThat(faulty.signed()).isEqualTo(signed);
        assertThat(leader.process().isAlive()).isTrue();

        faulty.comeBack();
    }

    private static void refuses(Member member) throws Exception {
        member.start();
        assertThat(member.process().awaitExit(LIMIT)).isEqualTo(TLS_EXIT);
        assertThat(member.process().logTail(10)).contains("RK-1303");
    }
}
