package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class OneMemberTest {
    @AutoClose
    private RaftCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = RaftCluster.running(directory, 1);
    }

    @Test
    void leadsItselfAndReserves() {
        cluster.enrol();

        assertThat(cluster.reserve(Ask.prevote(1, 0, 'A'))).isInstanceOf(Decision.Reserve.class);
        assertThat(cluster.leader().sinceLeaderHeard()).isLessThan(MemberSettings.Timeouts.LAN.max());
        cluster.assertNoFaults();
    }

    @Test
    void endsOnAnEntryThatItDoesNotKnow() {
        RatisClusterMember member = cluster.leader();
        byte[] before = member.ledger().hash();

        Submission submission =
                member.running().submission.submit(new byte[] {1, 2, 3}, false).join();

        assertThat(submission).isInstanceOf(Submission.NoOutcome.class);
        RecordedFailStop recorded = cluster.faults.get(member.self());
        assertThat(recorded.faults()).first().isEqualTo(MessageCode.ENTRY_UNKNOWN);
        assertThat(recorded.details().get(0)).startsWith("Log entry ").contains(" cannot be applied: ");
        // Ratis then shuts itself down, which is reported as a separate fault.
        RaftCluster.patiently().until(() -> recorded.faults().contains(MessageCode.RAFT_CLOSED));
        assertThat(member.ledger().hash()).isEqualTo(before);
    }

    @Test
    void endsWhenRaftClosesTheGroupUnasked() throws Exception {
        RatisClusterMember member = cluster.leader();
        RaftServer server = member.running().stateMachine.getServer().join();

        server.getDivision(member.running().stateMachine.getGroupId()).close();

        RecordedFailStop recorded = cluster.faults.get(member.self());
        RaftCluster.patiently().until(() -> !recorded.faults().isEmpty());
        assertThat(recorded.faults()).first().isEqualTo(MessageCode.RAFT_CLOSED);
        assertThat(recorded.details().get(0)).contains("closed the group");
    }

    @Test
    void cannotHandLeadershipOver() {
        assertThat(cluster.leader().transferLeadership(Optional.empty(), Duration.ofSeconds(1)))
                .isCompletedExceptionally();
        assertThat(cluster.leader().leadership().ready()).isTrue();
    }

    @Test
    void answersNothingAfterItHasEnded() {
        RatisClusterMember member = cluster.leader();
        cluster.stop(member.self());
        member.close();

        Submission submission =
                member.submit(RaftCluster.reservation(Ask.prevote(1, 0, 'A'))).join();

        assertThat(submission)
                .isInstanceOfSatisfying(
                        Submission.NoOutcome.class,
                        outcome -> assertThat(outcome.neverAppended()).isTrue());
        cluster.assertNoFaults();
    }
}
