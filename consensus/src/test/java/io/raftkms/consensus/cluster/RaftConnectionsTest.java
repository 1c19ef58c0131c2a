package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.RaftConnections;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RaftConnectionsTest extends OwnCluster {
    @BeforeEach
    void startThreeMembers() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
    }

    /** Puts all channels of the followers into the idle state, as gRPC does after half an hour without a call. */
    @Test
    void takeoverAfterAQuietHourUsesConnectionsThatWereOpenBefore() {
        RatisClusterMember leader = cluster.leader();
        List<RatisClusterMember> followers =
                cluster.members().stream().filter(member -> member != leader).toList();
        followers.forEach(member -> channels(member, null).forEach(ManagedChannel::enterIdle));

        RaftCluster.patiently().until(() -> followers.stream().allMatch(RaftConnectionsTest::isConnected));
        List<ManagedChannel> lost = new CopyOnWriteArrayList<>();
        for (RatisClusterMember member : followers) {
            channels(member, leader.self())
                    .forEach(channel ->
                            channel.notifyWhenStateChanged(ConnectivityState.READY, () -> lost.add(channel)));
        }
        cluster.kill(leader.self());

        assertThat(cluster.leader().self()).isNotEqualTo(leader.self());
        assertThat(cluster.reserve(Ask.prevote(5, 0, 'A'))).isInstanceOf(Decision.Reserve.class);
        assertThat(lost).as("connections between those that remain").isEmpty();
    }

    @Test
    void aMemberThatComesBackIsConnectedBeforeAnElectionNeedsIt() {
        RatisClusterMember back = cluster.follower();
        cluster.kill(back.self());

        cluster.start(back.self());

        RaftCluster.patiently().until(() -> cluster.members().stream().allMatch(RaftConnectionsTest::isConnected));
    }

    @Test
    void aMemberIsCallableOnlyWhileItAnswersOnRaftsOwnChannels() {
        RatisClusterMember leader = cluster.leader();
        List<RatisClusterMember> followers =
                cluster.members().stream().filter(member -> member != leader).toList();
        RatisClusterMember caller = followers.get(0);
        MemberId other = followers.get(1).self();
        RaftCluster.patiently().until(() -> caller.canCallOverRaft(other));

        cluster.kill(other);
        RaftCluster.patiently().until(() -> !caller.canCallOverRaft(other));
        cluster.start(other);
        RaftCluster.patiently().until(() -> caller.canCallOverRaft(other));

        RaftCluster.patiently().until(() -> {
            channels(caller, leader.self()).get(0).shutdownNow();
            caller.running().connections.probe();
            return !caller.canCallOverRaft(other);
        });
    }

    /** A timeout of zero makes all members look silent. */
    @Test
    void aLeaderKeepsLeadingWhileItReplacesConnections() {
        RatisClusterMember leader = cluster.leader();
        List<ManagedChannel> before = channels(leader, null);

        leader.running().connections.probe(Duration.ofNanos(1));

        RaftCluster.patiently().until(() -> before.stream().allMatch(ManagedChannel::isTerminated));
        assertThat(cluster.reserve(Ask.prevote(5, 0, 'A'))).isInstanceOf(Decision.Reserve.class);
        cluster.awaitEqualLedgers();
        assertThat(channels(cluster.leader(), null)).doesNotContainAnyElementsOf(before);
    }

    private static boolean isConnected(RatisClusterMember member) {
        return member.leadership().leader().isPresent()
                && channels(member, null).stream()
                        .allMatch(channel -> channel.getState(false) == ConnectivityState.READY);
    }

    /** The channels to all other members, or to all except one. */
    private static List<ManagedChannel> channels(RatisClusterMember member, MemberId but) {
        RaftConnections connections = member.running().connections;
        List<ManagedChannel> channels = new ArrayList<>();
        connections.others().stream()
                .filter(other -> but == null || !other.getId().equals(GroupLayout.peerId(but)))
                .forEach(other -> channels.addAll(connections.channelsTo(other)));
        assertThat(channels)
                .as("one for entries and one for heartbeats, to each")
                .hasSize(but == null ? 4 : 2);
        return channels;
    }
}
