package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.peer.PeerCallException;
import io.raftkms.consensus.peer.PeerClients;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.LeaderVersionCheck;
import io.raftkms.consensus.ratis.PeerMethods;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.consensus.tls.RelayTls;
import java.net.Socket;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ForeignCallersTest {
    /** Refused calls end at once, so only a stalled machine can reach this deadline. */
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private static final MemberId STRANGER = new MemberId("x", "00000000000000ff");

    @TempDir
    static Path directory;

    private static RaftCluster cluster;
    private static MemberSettings.Member member;
    private static ScheduledExecutorService timer;
    private final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeAll
    static void startOneMember() {
        cluster = RaftCluster.running(directory, 1);
        member = cluster.configured(cluster.ids().get(0));
        timer = Executors.newSingleThreadScheduledExecutor();
    }

    @AfterAll
    static void stop() {
        timer.shutdownNow();
        cluster.close();
    }

    @AfterEach
    void closeChannels() {
        channels.forEach(ManagedChannel::shutdownNow);
        cluster.assertNoFaults();
    }

    @Test
    void peerPortRefusesAMemberOfTheSameAuthorityThatIsNotInTheGroup() {
        assertThatThrownBy(() -> sign(strangersTls(cluster.authority, RaftCluster.CLUSTER_ID)))
                .hasCauseInstanceOf(PeerCallException.class)
                .satisfies(failure ->
                        assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED))
                .hasMessageContaining(STRANGER.toString());
    }

    @Test
    void peerPortRefusesACertificateOfAnotherAuthority() {
        assertThatThrownBy(() -> sign(strangersTls(new TestAuthority("other CA"), RaftCluster.CLUSTER_ID)))
                .hasCauseInstanceOf(PeerCallException.class)
                .satisfies(failure ->
                        assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
    }

    /** The member has to report this itself, because gRPC tells neither side why a connection fails. */
    @Test
    void whoeverRefusesACertificateIsToldWhoseItWas() throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        MemberSettings.Tls files =
                new TestAuthority("other CA").issue(directory.resolve("told"), STRANGER, RaftCluster.CLUSTER_ID);
        MemberTls tls = MemberTls.load(
                strangersSettings(files, RaftCluster.CLUSTER_ID),
                "127.0.0.1",
                Clock.systemUTC(),
                (fault, detail) -> told.add(fault.name() + " " + detail));

        assertThatThrownBy(() -> sign(tls)).isInstanceOf(Exception.class);

        assertThat(told)
                .isNotEmpty()
                .allSatisfy(text -> assertThat(text)
                        .startsWith("IDENTITY_MISMATCH ")
                        .contains(member.id().toString(), "member of cluster " + RaftCluster.CLUSTER_ID));
    }

    @Test
    void portsRefuseACertificateOfAnotherClusterOfTheSameAuthority() throws SSLException {
        MemberSettings.Tls files = cluster.authority.issue(directory.resolve("stranger"), member.id(), "other-cluster");
        SslContext context = GrpcSslContexts.forClient()
                .keyManager(files.certificate().toFile(), files.key().toFile())
                .trustManager(files.ca().toFile())
                .build();

        for (int port : List.of(member.raftPort(), member.peerPort())) {
            ManagedChannel channel =
                    track(NettyChannelBuilder.forAddress("127.0.0.1", port).sslContext(context));

            assertStatus(Status.Code.UNAVAILABLE, () -> requestVote(channel, member.id(), member.id()));
        }
    }

    @Test
    void relayMayCallNoMethodOfMembers() throws Exception {
        MemberSettings.Tls files =
                cluster.authority.issueRelay(directory.resolve("relay"), "node", RaftCluster.CLUSTER_ID);
        SslContext relay =
                RelayTls.load(files, Clock.systemUTC(), (fault, detail) -> {}).forChannels();
        ManagedChannel peer = track(
                NettyChannelBuilder.forAddress("127.0.0.1", member.peerPort()).sslContext(relay));
        ManagedChannel raft = track(
                NettyChannelBuilder.forAddress("127.0.0.1", member.raftPort()).sslContext(relay));

        for (MethodDescriptor<byte[], byte[]> method :
                List.of(PeerMethods.SIGN, PeerMethods.STATUS, PeerMethods.HELLO)) {
            assertStatus(Status.Code.PERMISSION_DENIED, () -> call(peer, method));
        }
        assertStatus(Status.Code.UNAVAILABLE, () -> requestVote(raft, STRANGER, member.id()));
    }

    @Test
    void selfSignedRelayConnectsOnlyWhenAdmittedAndThenOnlyForTheMethodsOfRelays() throws Exception {
        MemberSettings.Tls files =
                cluster.authority.selfSigned(directory.resolve("own"), RaftCluster.CLUSTER_ID, "relay:node");
        assertStatus(Status.Code.UNAVAILABLE, () -> call(channel(files, member.peerPort()), PeerMethods.RELAY_STATUS));

        admit(files);
        ManagedChannel peer = channel(files, member.peerPort());

        assertThat(call(peer, PeerMethods.RELAY_STATUS))
                .asString()
                .as("the chain that it has written into its certificate does not count")
                .isEqualTo("node[]");
        for (MethodDescriptor<byte[], byte[]> method :
                List.of(PeerMethods.SIGN, PeerMethods.STATUS, PeerMethods.HELLO)) {
            assertStatus(Status.Code.PERMISSION_DENIED, () -> call(peer, method));
        }
        assertStatus(
                Status.Code.UNAVAILABLE,
                () -> requestVote(channel(files, member.raftPort()), member.id(), member.id()));
    }

    @Test
    void selfSignedCertificateThatNamesAMemberConnectsNowhereEvenIfItsKeyIsAdmitted() throws Exception {
        String name = member.id().toString();
        for (List<String> names : List.of(List.of(name), List.of("relay:node", name), List.of(name, "relay:node"))) {
            MemberSettings.Tls files = cluster.authority.selfSigned(
                    directory.resolve("as-member"), RaftCluster.CLUSTER_ID, names.toArray(String[]::new));
            admit(files);

            assertStatus(Status.Code.UNAVAILABLE, () -> call(channel(files, member.peerPort()), PeerMethods.STATUS));
            assertStatus(
                    Status.Code.UNAVAILABLE,
                    () -> requestVote(channel(files, member.raftPort()), member.id(), member.id()));
        }
    }

    @Test
    void relayOfAnotherAuthorityIsRefusedEvenIfItsKeyIsAdmitted() throws Exception {
        MemberSettings.Tls files =
                new TestAuthority("other CA").issueRelay(directory.resolve("other"), "node", RaftCluster.CLUSTER_ID);
        admit(files);

        assertStatus(Status.Code.UNAVAILABLE, () -> call(channel(files, member.peerPort()), PeerMethods.RELAY_STATUS));
    }

    private static void admit(MemberSettings.Tls files) throws Exception {
        byte[] key =
                PemFiles.certificates(files.certificate()).get(0).getPublicKey().getEncoded();
        cluster.handlers
                .get(member.id())
                .admitted
                .add(HexFormat.of()
                        .formatHex(MessageDigest.getInstance("SHA-256").digest(key)));
    }

    /** Shows the certificate of these files, and trusts the cluster's CA. */
    private ManagedChannel channel(MemberSettings.Tls files, int port) throws SSLException {
        SslContext context = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .keyManager(new ShownAlways(files))
                .trustManager(cluster.settings(member.id()).tls().ca().toFile())
                .build();
        return track(NettyChannelBuilder.forAddress("127.0.0.1", port).sslContext(context));
    }

    /** Java's own key manager would keep back a certificate whose issuer the other end has not named. */
    private static final class ShownAlways extends X509ExtendedKeyManager {
        private final X509Certificate[] chain;
        private final PrivateKey key;

        ShownAlways(MemberSettings.Tls files) throws SSLException {
            try {
                chain = PemFiles.certificates(files.certificate()).toArray(X509Certificate[]::new);
                key = PemFiles.privateKey(files.key());
            } catch (MemberFaultException e) {
                throw new SSLException(e);
            }
        }

        @Override
        public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return chooseClientAlias(keyTypes, issuers, null);
        }

        @Override
        public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return List.of(keyTypes).contains("EC") ? "own" : null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return chain;
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[] {"own"};
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return null;
        }

        @Override
        public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return null;
        }
    }

    @Test
    void memberMayCallNoMethodOfRelays() throws Exception {
        ManagedChannel peer = track(NettyChannelBuilder.forAddress("127.0.0.1", member.peerPort())
                .sslContext(ownTls().forChannelTo(member.id())));

        assertStatus(Status.Code.PERMISSION_DENIED, () -> call(peer, PeerMethods.RELAY_SIGN));
        assertStatus(Status.Code.PERMISSION_DENIED, () -> call(peer, PeerMethods.RELAY_STATUS));
    }

    private static byte[] call(ManagedChannel channel, MethodDescriptor<byte[], byte[]> method) {
        return ClientCalls.blockingUnaryCall(
                channel,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(DEADLINE.toSeconds(), TimeUnit.SECONDS),
                new byte[1]);
    }

    @Test
    void portsRefusePlaintext() {
        for (int port : List.of(member.raftPort(), member.peerPort())) {
            ManagedChannel plain =
                    track(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext());

            assertStatus(Status.Code.UNAVAILABLE, () -> requestVote(plain, member.id(), member.id()));
        }
    }

    @Test
    void raftPortRefusesAMemberThatIsNotInTheGroup() throws Exception {
        ManagedChannel channel = raftChannel(strangersTls(cluster.authority, RaftCluster.CLUSTER_ID));

        assertStatus(Status.Code.PERMISSION_DENIED, () -> requestVote(channel, STRANGER, member.id()));
    }

    @Test
    void raftPortRefusesAMessageInAnothersName() throws Exception {
        ManagedChannel channel = raftChannel(ownTls());

        assertStatus(Status.Code.PERMISSION_DENIED, () -> requestVote(channel, STRANGER, member.id()));
    }

    @Test
    void raftPortRefusesAMessageToAnother() throws Exception {
        ManagedChannel channel = raftChannel(ownTls());

        assertStatus(Status.Code.PERMISSION_DENIED, () -> requestVote(channel, member.id(), STRANGER));
    }

    @Test
    void raftPortDeliversAMembersMessage() throws Exception {
        ManagedChannel channel = raftChannel(ownTls());

        // Ratis itself refuses the request, because it names no group.
        assertStatus(Status.Code.INTERNAL, () -> requestVote(channel, member.id(), member.id()));
    }

    @Test
    void raftPortDoesNotKnowRatisAdminService() throws Exception {
        ManagedChannel channel = raftChannel(ownTls());

        assertStatus(
                Status.Code.UNIMPLEMENTED,
                () -> AdminProtocolServiceGrpc.newBlockingStub(channel)
                        .groupList(GroupListRequestProto.getDefaultInstance()));
    }

    /**
     * Such a message can come from a leader whose process was suspended. Ratis would refuse it as coming from an old
     * leader, but use the membership in it.
     */
    @Test
    void raftPortIgnoresAMembershipFromALeaderOfAnEarlierTerm() throws Exception {
        GroupConfiguration before = cluster.leader().group();
        InstallSnapshotRequestProto late = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(member.id().toString()))
                        .setReplyId(ByteString.copyFromUtf8(member.id().toString()))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(GroupLayout.groupId(RaftCluster.CLUSTER_ID)
                                        .toByteString())))
                .setLeaderTerm(0)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder().setTermIndex(TermIndexProto.getDefaultInstance()))
                .setLastRaftConfigurationLogEntryProto(LogEntryProto.newBuilder()
                        .setIndex(0)
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                                .addPeers(GroupLayout.peer(member).getRaftPeerProto())
                                .addPeers(GroupLayout.peer(new MemberSettings.Member(STRANGER, "127.0.0.1", 1, 2))
                                        .getRaftPeerProto())))
                .build();
        CompletableFuture<InstallSnapshotReplyProto> answer = new CompletableFuture<>();

        RaftServerProtocolServiceGrpc.newStub(raftChannel(ownTls()))
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(LeaderVersionCheck.headers()))
                .installSnapshot(new StreamObserver<>() {
                    @Override
                    public void onNext(InstallSnapshotReplyProto reply) {
                        answer.complete(reply);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answer.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                })
                .onNext(late);

        assertThat(answer)
                .failsWithin(RaftCluster.PATIENCE)
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining("FAILED_PRECONDITION: the snapshot's term or membership is outdated");
        assertThat(cluster.leader().group()).isEqualTo(before);
    }

    private static RequestVoteReplyProto requestVote(ManagedChannel channel, MemberId from, MemberId to) {
        RaftRpcRequestProto envelope = RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(from.toString()))
                .setReplyId(ByteString.copyFromUtf8(to.toString()))
                .build();
        return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(envelope)
                        .build());
    }

    private static void assertStatus(Status.Code expected, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(expected));
    }

    private static byte[] sign(MemberTls tls) throws MemberFaultException {
        try (PeerClients clients = new PeerClients(
                strangersSettings(null, RaftCluster.CLUSTER_ID), tls, Runnable::run, timer, new Silence())) {
            return clients.sign(member.id(), new byte[1], DEADLINE).join();
        }
    }

    private ManagedChannel raftChannel(MemberTls tls) throws SSLException {
        SslContext context = tls.forChannelTo(member.id());
        return track(
                NettyChannelBuilder.forAddress("127.0.0.1", member.raftPort()).sslContext(context));
    }

    private ManagedChannel track(NettyChannelBuilder builder) {
        ManagedChannel channel = builder.build();
        channels.add(channel);
        return channel;
    }

    private static MemberTls ownTls() throws MemberFaultException {
        return MemberTls.load(cluster.settings(member.id()), "127.0.0.1", Clock.systemUTC(), (fault, detail) -> {});
    }

    private static MemberTls strangersTls(TestAuthority authority, String clusterId) throws MemberFaultException {
        MemberSettings.Tls files = authority.issue(directory.resolve("stranger"), STRANGER, clusterId);
        return MemberTls.load(
                strangersSettings(files, clusterId), "127.0.0.1", Clock.systemUTC(), (fault, detail) -> {});
    }

    private static MemberSettings strangersSettings(MemberSettings.Tls files, String clusterId) {
        MemberSettings.Member stranger = new MemberSettings.Member(STRANGER, "127.0.0.1", 1, 2);
        return new MemberSettings(
                clusterId,
                STRANGER,
                "127.0.0.1",
                List.of(stranger, member),
                directory.resolve("x"),
                files,
                MemberSettings.Timeouts.LAN,
                false);
    }
}
