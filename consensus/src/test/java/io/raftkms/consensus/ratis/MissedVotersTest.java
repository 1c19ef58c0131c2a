package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ratis.GroupLog.MissedVoters;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of member a names a, b and c. Member d was added while a was away. */
@Tag("slow")
class MissedVotersTest {
    private static final MemberId D = MemberId.parse("d#000000000000000d");
    private static final GroupConfiguration NEWEST =
            new GroupConfiguration(40, true, false, List.of(new MemberSettings.Member(D, "127.0.0.1", 26670, 26671)));

    @AutoClose
    private LoneFollower follower;

    private RaftServer.Division division;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        follower = new LoneFollower(directory);
        division = follower.division();
    }

    @Test
    void votesForAMemberThatTheLogDoesNotName() throws Exception {
        assertThat(follower.votesFor(D.toString(), 1)).as("the fault in Ratis").isFalse();

        new MissedVoters(division).admit(NEWEST);

        assertThat(follower.votesFor(D.toString(), 2)).isTrue();
    }

    /** If this member counted by the named membership, one liar could make it a leader. */
    @Test
    void neitherStandsNorCountsByItAlone() throws Exception {
        KnownGroups groups = new KnownGroups();
        groups.raftStarted(GroupLog.of(division));
        assertThat(groups.newestInEffect()).isTrue();

        groups.missed(NEWEST);

        assertThat(groups.newestInEffect()).isFalse();
        assertThat(division.getRaftConf().getPreviousPeers(RaftPeerRole.FOLLOWER))
                .as("a majority of these is needed, too")
                .hasSize(3);
    }

    @Test
    void theFirstEntryOfALeaderReplacesIt() throws Exception {
        KnownGroups groups = new KnownGroups();
        groups.raftStarted(GroupLog.of(division));
        var members = follower.group(0, 1);
        groups.missed(NEWEST);

        follower.deliver(LoneFollower.sent("b", 1, -1, members));

        assertThat(division.getRaftConf().getPreviousPeers(RaftPeerRole.FOLLOWER))
                .isEmpty();
        assertThat(groups.newestInEffect()).isTrue();
    }
}
