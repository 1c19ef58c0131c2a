package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader refuses changes that would leave a cluster unable to lose a member: decision 0057. */
@Tag("long")
class SmallGroupsTest extends OwnCluster {
    @Test
    void groupOfOneTakesNoVoterIn() {
        cluster = RaftCluster.running(directory, 1);
        cluster.enrol();
        MemberSettings.Member joiner = cluster.joiner("d", false);

        assertTooFew(new GroupChange.Add(joiner, answer -> Optional.empty()), "single-member");
        assertThat(cluster.leader().group().voters()).hasSize(1);
        assertThat(cluster.reserve(Ask.prevote(1, 0, 'A'))).isInstanceOf(Decision.Reserve.class);
    }

    @Test
    void noVoterIsTakenOutOfThree() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        MemberId leader = cluster.leader().self();
        MemberId other = cluster.follower().self();

        assertTooFew(new GroupChange.Remove(other), "2 voters");
        assertThat(cluster.leader().group().voters()).hasSize(3);
    }

    /** The leader asks a new member for its status before giving it a vote. */
    @Test
    void refusesToAddAMemberWithAnUnsuitableStatus() {
        cluster = RaftCluster.running(directory, 3);
        MemberSettings.Member joiner = cluster.joiner("d", false);
        cluster.start(joiner.id());

        GroupChangeException refused =
                refused(new GroupChange.Add(joiner, answer -> Optional.of("it answers with " + answer.length)));

        assertThat(refused.reason()).isEqualTo(GroupChangeFailure.UNFIT);
        assertThat(refused).hasMessageContaining("it answers with ");
        assertThat(cluster.leader().group().voters()).hasSize(3);
    }

    private void assertTooFew(GroupChange change, String text) {
        GroupChangeException refused = refused(change);
        assertThat(refused.reason()).isEqualTo(GroupChangeFailure.TOO_FEW);
        assertThat(refused).hasMessageContaining(text);
    }

    private GroupChangeException refused(GroupChange change) {
        return refused(change, cluster.leader().group());
    }
}
