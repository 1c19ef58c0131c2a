package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each refused start reports its fault and leaves nothing open. */
@Tag("slow")
class StartFaultsTest extends OwnCluster {
    private static final Duration HOUR = Duration.ofHours(1);

    private MemberId self;
    private Path tls;

    @BeforeEach
    void configureOneMember() {
        cluster = new RaftCluster(directory, RatisTuning.PRODUCTION, 1);
        self = cluster.ids().get(0);
        tls = directory.resolve("tls");
    }

    private void assertStartsOnceItIsMended() {
        cluster.start(self);
        cluster.leader();
    }

    @Test
    void raftPortInUse() throws IOException {
        int port = cluster.configured(self).raftPort();
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertFault(MessageCode.PORT_IN_USE, with(three()))
                    .hasMessageContaining("Raft port " + other.getLocalPort())
                    .hasMessageContaining("raft_port");
        }
        assertStartsOnceItIsMended();
    }

    /** Slow, because Ratis retries for some seconds. */
    @Tag("long")
    @Test
    void directoryInThePlaceOfRaftsLock() throws IOException {
        cluster.start(self);
        cluster.leader();
        cluster.stop(self);
        Path lock = directory
                .resolve(self.name())
                .resolve("raft")
                .resolve(GroupLayout.groupId(RaftCluster.CLUSTER_ID).getUuid().toString())
                .resolve("in_use.lock");
        Files.deleteIfExists(lock);
        Files.createDirectory(lock);

        assertFault(MessageCode.RAFT_START_FAILED, cluster.settings(self))
                .hasMessageStartingWith("Raft did not start: ");

        Files.delete(lock);
        assertStartsOnceItIsMended();
    }

    @Test
    void peerPortInUse() throws IOException {
        int port = cluster.configured(self).peerPort();
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertFault(MessageCode.PORT_IN_USE, with(three()))
                    .hasMessageContaining("The peer port " + other.getLocalPort())
                    .hasMessageContaining("peer_port");
        }
        assertStartsOnceItIsMended();
    }

    /** Several of them may run on one host, each with a file of tmkms, which has no such ports. */
    @Test
    void aClusterOfOneStartsWithoutItsPorts() throws IOException {
        MemberSettings.Member one = cluster.configured(self);
        InetAddress here = InetAddress.getLoopbackAddress();
        try (ServerSocket raft = new ServerSocket(one.raftPort(), 1, here);
                ServerSocket peer = new ServerSocket(one.peerPort(), 1, here)) {
            cluster.start(self);

            assertThat(cluster.leader().leadership().ready()).isTrue();
            assertThat(List.of(raft.isBound(), peer.isBound())).containsOnly(true);
        }
    }

    /** The files of a member with a long log may take longer to check than a leader may be silent. */
    @Test
    void theChecksOfTheFilesAreNotTimeWithoutALeader() throws MemberFaultException {
        cluster.joiner("b", false);
        AtomicLong checking = new AtomicLong();
        RandomGenerator startId = () -> {
            checking.set(System.nanoTime());
            return 1;
        };
        RatisClusterMember.Options usual = cluster.options();
        RatisClusterMember.Options options = new RatisClusterMember.Options(
                usual.clock(),
                usual.nanoTime(),
                startId,
                usual.helloPatience(),
                usual.submitTimeout(),
                usual.tuning(),
                usual.observer(),
                usual.oldestVersion());

        try (RatisClusterMember member = RatisClusterMember.start(
                cluster.settings(self), new EchoHandler(), cluster.faults.get(self), options)) {
            Duration silent = member.sinceLeaderHeard();

            assertThat(silent).isLessThan(Duration.ofNanos(System.nanoTime() - checking.get()));
        }
    }

    private List<MemberSettings.Member> three() {
        return List.of(
                cluster.configured(self),
                new MemberSettings.Member(new MemberId("y", "00000000000000bb"), "127.0.0.1", 1, 2),
                new MemberSettings.Member(new MemberId("z", "00000000000000aa"), "127.0.0.1", 3, 4));
    }

    @Test
    void addressOfAnotherHostAndUnknownName() {
        for (String bind : List.of("192.0.2.1", "no-such-host.invalid")) {
            assertFault(MessageCode.ADDRESS_UNUSABLE, boundTo(bind))
                    .hasMessageContaining(" cannot be bound on " + bind);
        }
        assertStartsOnceItIsMended();
    }

    @Test
    void evenCluster() {
        List<MemberSettings.Member> two = new ArrayList<>(cluster.settings(self).members());
        two.add(new MemberSettings.Member(new MemberId("z", "00000000000000aa"), "127.0.0.1", 1, 2));

        assertFault(MessageCode.EVEN_CLUSTER, with(two)).hasMessageContaining("allow_even = true");
    }

    @Test
    void memberNotConfigured() {
        MemberSettings.Member other =
                new MemberSettings.Member(new MemberId("z", "00000000000000aa"), "127.0.0.1", 1, 2);

        assertFault(MessageCode.GROUP_INVALID, with(List.of(other))).hasMessageContaining(self.toString());
    }

    @Test
    void dataDirectoryOfARunningMember() {
        cluster.start(self);

        assertFault(MessageCode.DATA_DIRECTORY_IN_USE, cluster.settings(self));

        assertThat(cluster.leader().leadership().ready()).isTrue();
    }

    @Test
    void missingCertificate() throws IOException {
        MemberSettings.Tls files = cluster.authority.issue(tls, self, RaftCluster.CLUSTER_ID);
        Files.delete(files.certificate());

        assertFault(MessageCode.TLS_MISSING, files)
                .hasMessageContaining(files.certificate().toString());
    }

    @Test
    void garbageInsteadOfAKey() throws IOException {
        MemberSettings.Tls files = cluster.authority.issue(tls, self, RaftCluster.CLUSTER_ID);
        Files.writeString(files.key(), "not a key", StandardCharsets.US_ASCII);

        assertFault(MessageCode.TLS_INVALID, files)
                .hasMessageContaining(files.key().toString());
    }

    @Test
    void keyOfAnotherCertificate() {
        MemberSettings.Tls files = cluster.authority.issue(tls, self, RaftCluster.CLUSTER_ID);
        MemberSettings.Tls other = cluster.authority.issue(directory.resolve("other"), self, RaftCluster.CLUSTER_ID);

        assertFault(MessageCode.TLS_INVALID, new MemberSettings.Tls(files.ca(), files.certificate(), other.key()))
                .hasMessageContaining("not the key of the certificate");
    }

    @Test
    void certificateOfAnotherAuthority() {
        MemberSettings.Tls files = cluster.authority.issue(tls, self, RaftCluster.CLUSTER_ID);
        MemberSettings.Tls other =
                new TestAuthority("test CA").issue(directory.resolve("other"), self, RaftCluster.CLUSTER_ID);

        assertFault(MessageCode.TLS_INVALID, new MemberSettings.Tls(other.ca(), files.certificate(), files.key()))
                .hasMessageContaining("not issued by the CA");
    }

    @Test
    void expiredCertificate() {
        Instant now = Instant.now();

        assertFault(MessageCode.TLS_EXPIRED, issued(self, now.minus(HOUR.multipliedBy(2)), now.minus(HOUR)));
    }

    @Test
    void certificateOfTheFuture() {
        Instant now = Instant.now();

        assertFault(MessageCode.TLS_NOT_YET_VALID, issued(self, now.plus(HOUR), now.plus(HOUR.multipliedBy(2))));
    }

    @Test
    void certificateOfAnotherMember() {
        MemberId other = new MemberId("z", "00000000000000aa");

        assertFault(MessageCode.TLS_MISMATCH, cluster.authority.issue(tls, other, RaftCluster.CLUSTER_ID))
                .hasMessageContaining(other.toString())
                .hasMessageContaining(self.toString());
    }

    @Test
    void certificateOfAnotherCluster() {
        assertFault(MessageCode.TLS_MISMATCH, cluster.authority.issue(tls, self, "other-cluster"))
                .hasMessageContaining("other-cluster");
    }

    @Test
    void certificateOfAnotherHost() {
        Instant now = Instant.now();
        MemberSettings.Tls files = cluster.authority.issue(
                tls, self, RaftCluster.CLUSTER_ID, "127.0.0.9", now.minus(HOUR), now.plus(HOUR));

        assertFault(MessageCode.TLS_MISMATCH, files).hasMessageContaining("127.0.0.1");
    }

    private MemberSettings.Tls issued(MemberId member, Instant from, Instant until) {
        return cluster.authority.issue(tls, member, RaftCluster.CLUSTER_ID, "127.0.0.1", from, until);
    }

    private AbstractThrowableAssert<?, ? extends Throwable> assertFault(MessageCode fault, MemberSettings.Tls files) {
        return assertFault(fault, cluster.settings(self, files));
    }

    private AbstractThrowableAssert<?, ? extends Throwable> assertFault(MessageCode fault, MemberSettings settings) {
        // A refused start is reported only by its exception and does not end the process itself.
        RecordedFailStop recorded = cluster.faults.get(self);
        return assertThatThrownBy(
                        () -> RatisClusterMember.start(settings, new EchoHandler(), recorded, cluster.options()))
                .isInstanceOfSatisfying(
                        MemberFaultException.class, e -> assertThat(e.fault()).isEqualTo(fault));
    }

    private MemberSettings boundTo(String bind) {
        MemberSettings plain = cluster.settings(self);
        return new MemberSettings(
                plain.clusterId(),
                plain.self(),
                bind,
                plain.members(),
                plain.dataDirectory(),
                plain.tls(),
                plain.timeouts(),
                plain.allowEven());
    }

    private MemberSettings with(List<MemberSettings.Member> members) {
        MemberSettings settings = cluster.settings(self);
        return new MemberSettings(
                settings.clusterId(),
                self,
                settings.bindHost(),
                members,
                settings.dataDirectory(),
                settings.tls(),
                settings.timeouts(),
                false);
    }
}
