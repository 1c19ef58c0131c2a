package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.RefusalReason;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class FailoverTest extends OwnCluster {
    private static final Ask PREVOTE = Ask.prevote(5, 0, 'A');

    @BeforeEach
    void startThreeMembers() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        cluster.reserve(PREVOTE);
    }

    @Test
    void aClosingLeaderHandsOverAndNoReservationIsLost() {
        MemberId before = cluster.leader().self();

        cluster.stop(before);

        assertThat(cluster.leader().self()).isNotEqualTo(before);
        assertThat(cluster.reserve(PREVOTE))
                .isEqualTo(new Decision.Reuse(PREVOTE.position(), PREVOTE.signBytes(RaftCluster.CHAIN)));
        assertThat(cluster.reserve(Ask.prevote(5, 0, 'B')))
                .isInstanceOfSatisfying(
                        Decision.Refuse.class,
                        refuse -> assertThat(refuse.reason()).isEqualTo(RefusalReason.CONFLICT));
    }

    @Test
    void noReservationIsLostWhenAllMembersRestart() {
        cluster.awaitEqualLedgers();
        byte[] before = cluster.leader().ledger().hash();
        cluster.stopAll();

        cluster.ids().forEach(cluster::start);

        cluster.leader();
        assertThat(cluster.members())
                .allSatisfy(member -> RaftCluster.patiently()
                        .untilAsserted(() -> assertThat(member.ledger().hash()).isEqualTo(before)));
        assertThat(cluster.reserve(PREVOTE)).isInstanceOf(Decision.Reuse.class);
    }

    @Test
    void appliesNothingWithoutAMajority() {
        RatisClusterMember last = cluster.leader();
        byte[] before = last.ledger().hash();
        cluster.ids().stream().filter(id -> !id.equals(last.self())).forEach(cluster::stop);

        CompletableFuture<Submission> submitted = last.submit(RaftCluster.reservation(Ask.prevote(6, 0, 'A')));

        assertThat(submitted.join()).isInstanceOf(Submission.NoOutcome.class);
        RaftCluster.patiently()
                .untilAsserted(() -> assertThat(last.sinceLeaderHeard()).isGreaterThan(Duration.ofMillis(1500)));
        assertThat(last.leadership().ready()).isFalse();
        assertThat(last.submit(new Command.Noop()).join()).isInstanceOf(Submission.NoOutcome.class);
        assertThat(last.ledgerIsCurrent().join()).isPresent();
        assertThat(last.ledger().hash()).isEqualTo(before);
    }

    @Test
    void callsToAStoppedMemberFailAndWorkAgainSoonAfterItsRestart() {
        RatisClusterMember caller = cluster.leader();
        MemberId gone = cluster.follower().self();
        Duration deadline = Duration.ofMillis(500);
        cluster.stop(gone);
        assertThat(caller.callSign(gone, new byte[0], deadline)).failsWithin(Duration.ofSeconds(2));

        cluster.start(gone);

        RaftCluster.patiently()
                .until(() -> caller.callSign(gone, new byte[0], deadline)
                        .handle((reply, failure) -> Optional.ofNullable(reply))
                        .join()
                        .isPresent());
    }
}
