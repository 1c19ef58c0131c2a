package io.raftkms.consensus.ratis;

import io.raftkms.consensus.cluster.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;

/** A real Ratis server, member a of a, b and c. Tests send it messages in the name of the other two as leaders. */
final class LoneFollower implements AutoCloseable {
    private static final RaftGroupId GROUP =
            RaftGroupId.valueOf(UUID.fromString("6f2b3bd0-0d5c-4c4e-8f43-0a1a0e1f2a3c"));

    private final RaftServer server;
    private final RaftServer.Division division;

    public LoneFollower(Path directory) throws Exception {
        this(directory, (ThreadGroup) null);
    }

    LoneFollower(Path directory, StateMachine stateMachine) throws Exception {
        this(directory, RaftPeerRole.FOLLOWER, Duration.ofMinutes(1), null, stateMachine);
    }

    public LoneFollower(Path directory, ThreadGroup threads) throws Exception {
        // A long timeout, so that it does not stand for election during the test.
        this(directory, RaftPeerRole.FOLLOWER, Duration.ofMinutes(1), threads, new BaseStateMachine());
    }

    /**
     * Creates a server that starts as a listener.
     *
     * @param silence the time without a leader after which it stands for election, once it is a voter
     */
    public static LoneFollower listener(Path directory, Duration silence, ThreadGroup threads) throws Exception {
        return new LoneFollower(directory, RaftPeerRole.LISTENER, silence, threads, new BaseStateMachine());
    }

    private LoneFollower(
            Path directory, RaftPeerRole role, Duration silence, ThreadGroup threads, StateMachine stateMachine)
            throws Exception {
        List<Integer> ports = FreePorts.take(3);
        List<RaftPeer> peers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            peers.add(RaftPeer.newBuilder()
                    .setId(String.valueOf((char) ('a' + i)))
                    .setAddress("127.0.0.1:" + ports.get(i))
                    .setStartupRole(i == 0 ? role : RaftPeerRole.FOLLOWER)
                    .build());
        }
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        TimeDuration timeout = TimeDuration.valueOf(silence.toMillis(), TimeUnit.MILLISECONDS);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, timeout);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, timeout.multiply(1.5));
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, ports.get(0));
        server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf("a"))
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setStateMachine(stateMachine)
                .setProperties(properties)
                .setThreadGroup(threads)
                .setOption(RaftStorage.StartupOption.FORMAT)
                .build();
        server.start();
        division = server.getDivision(GROUP);
    }

    public RaftServer.Division division() {
        return division;
    }

    public AppendEntriesReplyProto deliver(AppendEntriesRequestProto message) throws Exception {
        return server.appendEntriesAsync(message).get(30, TimeUnit.SECONDS);
    }

    /** Whether it votes for a candidate with an empty log, in a term of its own. */
    public boolean votesFor(String candidate, long term) throws Exception {
        return server.requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(sent(candidate, term, -1).getServerRequest())
                        .setCandidateTerm(term)
                        .build())
                .getServerReply()
                .getSuccess();
    }

    /** Whether it starts an election when a leader whose log has only one entry transfers leadership to it. */
    public boolean standsAfter(String leader, long term) throws Exception {
        return server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(sent(leader, term, -1).getServerRequest())
                        .setLeaderLastEntry(TermIndexProto.newBuilder().setTerm(term))
                        .build())
                .getServerReply()
                .getSuccess();
    }

    /** A configuration entry with the current members. */
    public LogEntryProto group(long index, long term) {
        return LogProtoUtils.toLogEntryProto(division.getRaftConf(), term, index);
    }

    /** A configuration entry with the same members, all of them voters. */
    public LogEntryProto groupOfVoters(long index, long term) {
        RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            division.getRaftConf().getAllPeers(role).forEach(peer -> voters.addPeers(peer.getRaftPeerProto()));
        }
        return LogEntryProto.newBuilder()
                .setIndex(index)
                .setTerm(term)
                .setConfigurationEntry(voters)
                .build();
    }

    /** An append that names no previous entry. */
    public static AppendEntriesRequestProto sent(String leader, long term, long commit, LogEntryProto... entries) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(leader).toByteString())
                        .setReplyId(RaftPeerId.valueOf("a").toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP)))
                .setLeaderTerm(term)
                .setLeaderCommit(commit)
                .addAllEntries(List.of(entries))
                .build();
    }

    @Override
    public void close() throws Exception {
        server.close();
    }
}
