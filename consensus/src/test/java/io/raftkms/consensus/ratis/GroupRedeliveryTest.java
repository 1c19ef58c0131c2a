package io.raftkms.consensus.ratis;

import static io.raftkms.consensus.ratis.LoneFollower.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ratis.GroupLog.GroupRedelivery;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class GroupRedeliveryTest {
    @AutoClose
    private LoneFollower follower;

    private RaftServer.Division division;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        follower = new LoneFollower(directory);
        division = follower.division();
    }

    /**
     * Shows the bug in Ratis: the later leader's membership takes effect before the log is truncated, and is dropped
     * when the earlier entry is removed.
     */
    @Test
    void ratisDropsAMembershipThatReplacesAnother() throws Exception {
        follower.deliver(sent("b", 1, -1, follower.group(0, 1)));
        assertThat(inEffect()).isZero();

        follower.deliver(sent("c", 2, -1, follower.group(0, 2)));

        assertThat(division.getRaftLog().getTermIndex(0).getTerm()).isEqualTo(2);
        assertThat(inEffect()).isEqualTo(-1);
    }

    @Test
    void redeliversTheVeryFirstEntry() throws Exception {
        AppendEntriesRequestProto sent = sent("c", 2, -1, follower.group(0, 2));
        follower.deliver(sent("b", 1, -1, follower.group(0, 1)));
        follower.deliver(sent);

        new GroupRedelivery(division).deliver(0, sent);

        assertThat(inEffect()).isZero();
        assertThat(division.getRaftLog().getTermIndex(0).getTerm()).isEqualTo(2);
    }

    @Test
    void redeliversALaterEntry() throws Exception {
        AppendEntriesRequestProto sent = sent("c", 2, -1, follower.group(1, 2));
        follower.deliver(sent("b", 1, -1, follower.group(0, 1), follower.group(1, 1)));
        follower.deliver(sent.toBuilder()
                .setPreviousLog(division.getRaftLog().getTermIndex(0).toProto())
                .build());
        assertThat(inEffect()).isZero();

        new GroupRedelivery(division).deliver(1, sent);

        assertThat(inEffect()).isOne();
    }

    /**
     * The entry was committed in the same message that replaced the earlier one. Ratis ignores such an entry if it is
     * sent again.
     */
    @Test
    void redeliversACommittedMembership() throws Exception {
        AppendEntriesRequestProto sent = sent("c", 2, 0, follower.group(0, 2));
        follower.deliver(sent("b", 1, -1, follower.group(0, 1)));
        follower.deliver(sent);
        Awaitility.await().until(() -> division.getRaftLog().getLastCommittedIndex() == 0);
        assertThat(inEffect()).isEqualTo(-1);

        new GroupRedelivery(division).deliver(0, sent);

        assertThat(inEffect()).isZero();
        assertThat(division.getInfo().getCurrentTerm()).isEqualTo(2);
        assertThat(division.getRaftLog().getLastEntryTermIndex().getIndex()).isZero();
    }

    /**
     * The member led, but its first entry reached nobody and is truncated. Without redelivery it could never stand for
     * election again.
     */
    @Test
    void aLeaderDeposedBeforeItsFirstEntryArrivedCanStandAgain() throws Exception {
        KnownGroups groups = new KnownGroups();
        groups.raftStarted(GroupLog.of(division));
        AppendEntriesRequestProto sent = sent("c", 2, -1, follower.group(0, 2));
        follower.deliver(sent("b", 1, -1, follower.group(0, 1)));
        groups.observe();

        groups.sent(sent.getEntriesList());
        follower.deliver(sent);
        assertThat(groups.newestInEffect()).as("the group was dropped").isFalse();
        groups.restoreDropped(sent);

        assertThat(groups.newestInEffect()).isTrue();
    }

    private long inEffect() {
        return division.getRaftConf().getLogEntryIndex();
    }
}
