package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.PeerClients;
import io.raftkms.consensus.peer.RelayChannel;
import io.raftkms.consensus.peer.TrustExchange;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.consensus.tls.MemberTrust;
import io.raftkms.consensus.tls.RelayTls;
import java.io.IOException;
import java.nio.file.Files;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Running members and a relay refuse removed members and replaced certificates. */
@Tag("long")
class LockOutTest extends OwnCluster {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final ScheduledExecutorService timer = DaemonThreads.timer("test-relay");
    private final Map<MemberId, RelayChannel> channels = new HashMap<>();
    private RelayTls relay;
    private TrustExchange exchange;

    @BeforeEach
    void startThreeMembersAndARelay() throws Exception {
        cluster = RaftCluster.running(directory, 3);
        relay = RelayTls.load(
                cluster.authority.issueRelay(directory.resolve("relay"), "r", RaftCluster.CLUSTER_ID),
                cluster.clock,
                (fault, detail) -> {});
        cluster.ids().forEach(id -> channels.put(id, RelayChannel.open(peerPort(id), relay, timer, timer)));
        exchange = new TrustExchange(
                "test-trust",
                relay.trust(),
                deadline -> channels.values().stream()
                        .map(channel -> channel.trust(deadline))
                        .toList(),
                anyMember -> true);
        exchange.start();
    }

    @AfterEach
    void stopTheRelay() {
        exchange.close();
        channels.values().forEach(RelayChannel::close);
        timer.shutdownNow();
    }

    /** A member of these tests only records its fault, so it keeps its ports and its connections, as a thief would. */
    @Test
    void aRemovedMemberIsRefusedEverywhereAndStillLearnsWhy() throws Exception {
        MemberId gone = cluster.follower().self();
        MemberSettings.Member joiner = cluster.joiner("d", false);
        cluster.start(joiner.id());
        RatisClusterMember leader = cluster.leader();
        leader.clients.connectJoiner(joiner);
        RaftCluster.patiently().until(() -> succeeds(leader.callStatus(joiner.id(), new byte[0], LIMIT)));
        cluster.change(new GroupChange.Add(joiner, answer -> Optional.empty()));
        RaftCluster.patiently().until(() -> succeeds(channels.get(gone).trust(LIMIT)));

        cluster.change(new GroupChange.Remove(gone));

        awaitItsExit(gone);
        RaftCluster.patiently().until(() -> relay.trust().isRemoved(gone));
        assertThat(succeeds(channels.get(gone).trust(LIMIT))).isFalse();
        assertThatThrownBy(() -> relay.handshakeWith(peerPort(gone), LIMIT))
                .hasCauseInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> cluster.leader().certificates().handshakeWith(cluster.configured(gone), LIMIT))
                .hasCauseInstanceOf(CertificateException.class);
        assertThat(refused(
                                new GroupChange.Add(cluster.configured(gone), answer -> Optional.empty()),
                                cluster.leader().group())
                        .reason())
                .isEqualTo(GroupChangeFailure.NO_SUCH_CHANGE);
        cluster.closeEnded(gone);

        // Without a majority, Raft does not start. The file alone tells this member about the removal.
        MemberId alone = cluster.leader().self();
        RaftCluster.patiently()
                .until(() -> Files.readString(directory.resolve(alone.name()).resolve("trust.json"))
                        .matches("(?s).*\"removed\".*" + gone + ".*\"certificates\".*"));
        cluster.stopAll();
        assertThat(cluster.start(alone).certificates().removed()).containsExactly(gone);
        cluster.start(gone);
        awaitItsExit(gone);
        cluster.closeEnded(gone);
    }

    @Test
    void aRenewalOfTheLeaderRevokesItsPreviousCertificate() throws Exception {
        RatisClusterMember renewed = cluster.leader();
        MemberId id = renewed.self();
        MemberId other = cluster.follower().self();
        MemberSettings stolen =
                cluster.settings(id, cluster.authority.issue(directory.resolve("stolen"), id, RaftCluster.CLUSTER_ID));
        X509Certificate previous = MemberTrustTest.certificate(stolen.tls());
        MemberTls thief = MemberTls.load(stolen, "127.0.0.1", cluster.clock, (fault, detail) -> {});
        try (PeerClients open = new PeerClients(stolen, thief, timer, timer, new Silence())) {
            RaftCluster.patiently().until(() -> succeeds(open.status(other, new byte[0], LIMIT)));
            Instant now = Instant.now();
            cluster.authority.issue(
                    directory.resolve("tls-" + id.name()),
                    id,
                    RaftCluster.CLUSTER_ID,
                    "127.0.0.1",
                    now.minusSeconds(60),
                    now.plus(Duration.ofHours(12)));

            RaftCluster.patiently()
                    .until(() ->
                            cluster.ids().stream().allMatch(member -> member.equals(id) || connects(thief, member)));

            renewed.certificates().prepareReload().orElseThrow().run();

            for (RatisClusterMember member : cluster.members()) {
                RaftCluster.patiently().until(() -> member.tls.trust().needsNewConnection(previous));
                assertThat(member == renewed || !connects(thief, member.self())).isTrue();
            }
            RaftCluster.patiently().until(() -> relay.trust().needsNewConnection(previous));
            cluster.clock.setAhead(MemberTrust.GRACE.multipliedBy(2));
            assertThatThrownBy(() -> open.status(other, new byte[0], LIMIT).join())
                    .hasMessageContaining("is revoked");
        }
        RaftCluster.patiently().until(() -> succeeds(renewed.callSign(other, new byte[0], LIMIT)));
        RaftCluster.patiently().until(() -> succeeds(cluster.member(other).callStatus(id, new byte[0], LIMIT)));
        RaftCluster.patiently().until(() -> succeeds(channels.get(id).trust(LIMIT)));
        cluster.commit(new Command.Noop());
        cluster.awaitEqualLedgers();
    }

    private void awaitItsExit(MemberId gone) {
        RaftCluster.patiently().until(() -> !cluster.faults.get(gone).faults().isEmpty());
        assertThat(cluster.faults.get(gone).faults().get(0)).isEqualTo(MessageCode.MEMBER_REMOVED);
    }

    private boolean connects(MemberTls caller, MemberId member) {
        try {
            caller.handshakeWith(cluster.configured(member), LIMIT);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private static boolean succeeds(CompletableFuture<?> call) {
        return call.handle((reply, failure) -> failure == null).join();
    }

    private SocketAddressText peerPort(MemberId member) {
        return new SocketAddressText("127.0.0.1", cluster.configured(member).peerPort());
    }
}
