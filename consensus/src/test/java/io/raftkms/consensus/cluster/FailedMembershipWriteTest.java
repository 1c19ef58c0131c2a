package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.RaftCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.GroupRecord;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member gets a membership from a scripted leader, and Ratis cannot write it to {@code raft-meta.conf}. */
@NullMarked
class FailedMembershipWriteTest {
    private static final String RATIS_WRITES = "raft-meta.conf.tmp";
    private static final String MEMBER_WRITES = ".new-raft-meta.conf";

    private final List<MemberSettings.Member> members = new ArrayList<>();
    private final RecordedFailStop failStop = new RecordedFailStop();

    @AutoClose
    private PortlessMember member;

    private RaftServer.Division division;
    private Path current;
    private LogEntryProto membership;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
        for (String name : List.of("a", "b", "c")) {
            List<Integer> ports = FreePorts.take(2);
            MemberId id = new MemberId(name, String.format("%016x", members.size() + 1));
            members.add(new MemberSettings.Member(id, "127.0.0.1", ports.get(0), ports.get(1), false));
            voters.addPeers(GroupLayout.peer(members.getLast()).getRaftPeerProto());
        }
        membership = LogEntryProto.newBuilder()
                .setTerm(1)
                .setConfigurationEntry(voters)
                .build();
        MemberId self = members.getFirst().id();
        DataDirectory data = new DataDirectory(directory.resolve("home"));
        data.create();
        new Identity(RaftCluster.CLUSTER_ID, self, false).create(data);
        MemberSettings settings = new MemberSettings(
                RaftCluster.CLUSTER_ID,
                self,
                "127.0.0.1",
                members,
                data.root(),
                new TestAuthority("test CA").issue(directory.resolve("tls"), self, RaftCluster.CLUSTER_ID),
                MemberSettings.Timeouts.REGION,
                false);
        member = new PortlessMember(settings, RatisTuning.PRODUCTION, failStop, Map.of());
        member.stand(false);
        division = (RaftServer.Division) read("division");
        current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }

    @Test
    void namesTheDiskFaultWhileAnEntryIsApplied() throws Exception {
        fail(RATIS_WRITES, MEMBER_WRITES);

        commitMembership();

        assertFirstFaultNamesTheFile();
    }

    @Test
    void savesTheEntryAndAllowsARestartIfOnlyOneWriteFails() throws Exception {
        fail(RATIS_WRITES);

        commitMembership();

        patiently().until(() -> !failStop.faults().isEmpty());
        assertThat(failStop.faults()).containsOnly(MessageCode.RAFT_CLOSED);
        assertMembershipIsDurable();
    }

    @Test
    void namesTheDiskFaultWhileASnapshotArrives() throws Exception {
        fail(RATIS_WRITES, MEMBER_WRITES);

        assertThatThrownBy(() -> sendPartOfSnapshot(0)).isInstanceOf(UncheckedIOException.class);

        assertFirstFaultNamesTheFile();
    }

    @Test
    void repairsTheFileAndKeepsRunningIfOnlyOneWriteFailsWhileASnapshotArrives() throws Exception {
        sendPartOfSnapshot(0);
        // Ratis renames its temporary file into place even after a failed write.
        Files.delete(current.resolve("raft-meta.conf"));
        Files.createFile(current.resolve("raft-meta.conf"));
        fail(RATIS_WRITES);

        assertThatThrownBy(() -> sendPartOfSnapshot(1)).hasMessageContaining(RATIS_WRITES);

        assertMembershipIsDurable();
        assertThat(failStop.faults()).isEmpty();
    }

    @Test
    void savesNothingIfRatisRefusesAMessageBeforeItReadsTheMembership() {
        assertThatThrownBy(() -> sendPartOfSnapshot(7)).hasMessageContaining("chunk index 7");

        assertThat(current.resolve("raft-meta.conf")).doesNotExist();
    }

    /** A directory with content can be neither opened nor deleted. */
    private void fail(String... files) throws IOException {
        for (String file : files) {
            Files.createDirectories(current.resolve(file).resolve("content"));
        }
    }

    private void assertFirstFaultNamesTheFile() {
        patiently().until(() -> !failStop.faults().isEmpty());
        assertThat(failStop.faults()).first().isEqualTo(MessageCode.DISK_WRITE_FAILED);
        assertThat(failStop.details().getFirst()).contains("log entry 0 could not be written", "raft-meta.conf");
    }

    private void assertMembershipIsDurable() {
        assertThat(current.resolve("raft-meta.conf")).hasBinaryContent(membership.toByteArray());
        assertThat(current.resolve("raft-meta.conf.forced")).hasBinaryContent(membership.toByteArray());
    }

    /** Does not wait for the reply, because the group may close first. */
    private void commitMembership() throws IOException {
        CompletableFuture<?> _ = division.getRaftServer()
                .appendEntriesAsync(AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(header())
                        .setLeaderTerm(1)
                        .setLeaderCommit(0)
                        .addEntries(membership)
                        .build());
    }

    private void sendPartOfSnapshot(int part) throws Exception {
        InstallSnapshotRequestProto message = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(1)
                .setLastRaftConfigurationLogEntryProto(membership)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId("transfer")
                        .setRequestIndex(part)
                        .setTermIndex(TermIndex.valueOf(1, 10).toProto()))
                .build();
        ((GroupRecord) read("groups"))
                .deliver(message, () -> division.getRaftServer().installSnapshot(message));
    }

    private RaftRpcRequestProto.Builder header() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(GroupLayout.peerId(members.getLast().id()).toByteString())
                .setReplyId(division.getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        division.getMemberId().getGroupId()));
    }

    private Object read(String name) throws ReflectiveOperationException {
        Field field = PortlessMember.class.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(member);
    }
}
