package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts a real Ratis server that has never had a leader, and so has saved only its initial members. */
@NullMarked
class BootstrapFileTest {
    private static final RaftGroupId GROUP = GroupLayout.groupId("bootstrap");

    private Path group;
    private Path bootstrap;

    @BeforeEach
    void startForTheFirstTime(@TempDir Path raft) throws IOException {
        group = raft.resolve(GROUP.getUuid().toString());
        bootstrap = group.resolve("current/raft-meta.bootstrap");
        membersAfterStartWith("a", "b", "c");
        assertThat(bootstrap).isNotEmptyFile();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void startsAfterAFailedWrite(int writtenBytes) throws IOException {
        Files.write(bootstrap, Arrays.copyOf(Files.readAllBytes(bootstrap), writtenBytes));

        assertThat(membersAfterStartWith("a", "b", "c")).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void startsWithCorrectedMembers() throws IOException {
        assertThat(membersAfterStartWith("a", "b", "d")).containsExactlyInAnyOrder("a", "b", "d");
    }

    /** Ratis does not fsync the directory, so a later file can outlast an earlier one. */
    @Test
    void startsAfterAPowerLossHasLeftOnlyTheTemporaryFile() throws IOException {
        Files.delete(bootstrap.resolveSibling("raft-meta"));
        Files.move(bootstrap, bootstrap.resolveSibling("raft-meta.bootstrap.tmp"));

        assertThat(membersAfterStartWith("a", "b", "c")).containsExactlyInAnyOrder("a", "b", "c");
    }

    private List<String> membersAfterStartWith(String... names) throws IOException {
        List<RaftPeer> peers = Stream.of(names)
                .map(name -> RaftPeer.newBuilder()
                        .setId(name)
                        .setAddress("127.0.0.1:" + FreePorts.take(1).getFirst())
                        .build())
                .toList();
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_DAY);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_DAY);
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        try (RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf("a"))
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setOption(StorageStart.prepare(properties, group))
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build()) {
            server.start();
            return server.getDivision(GROUP).getRaftConf().getCurrentPeers().stream()
                    .map(peer -> peer.getId().toString())
                    .toList();
        }
    }
}
