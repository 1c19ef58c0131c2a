package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Certificates are replaced, revoked and expire while the members are running. */
@Tag("long")
class TlsLifeTest extends OwnCluster {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private RatisClusterMember renewed;
    private RatisClusterMember other;

    @BeforeEach
    void startThreeMembers() {
        cluster = RaftCluster.running(directory, 3);
        other = cluster.leader();
        renewed = cluster.follower();
        cluster.enrol();
    }

    @Test
    void usesARenewedCertificateWithoutAnElection() throws Exception {
        CertificateFacts before = renewed.certificates().own();
        long term = other.leadership().term();
        cluster.settings(renewed.self());

        renewed.certificates().prepareReload().orElseThrow().run();

        assertThat(renewed.certificates().own().serial()).isNotEqualTo(before.serial());
        assertThat(other.certificates().handshakeWith(at(renewed), LIMIT))
                .isEqualTo(renewed.certificates().own());
        assertThat(renewed.certificates().handshakeWith(at(other), LIMIT))
                .isEqualTo(other.certificates().own());
        assertThat(call(renewed, other)).isNotNull();
        assertThat(other.leadership().term()).as("nobody was elected anew").isEqualTo(term);
    }

    /** The leader is renewed: it has open calls to both others, which carry its entries and heartbeats. */
    @Test
    void renewedMemberGoesOnAfterItsOldCertificateIsRevoked() throws Exception {
        String old = other.certificates().own().serial();
        cluster.settings(other.self());
        other.certificates().prepareReload().orElseThrow().run();
        List<RatisClusterMember> followers =
                cluster.members().stream().filter(member -> member != other).toList();

        for (RatisClusterMember follower : followers) {
            revoke(follower, old);
            follower.certificates().prepareReload().orElseThrow().run();
        }

        for (RatisClusterMember follower : followers) {
            RaftCluster.patiently().ignoreExceptions().until(() -> call(other, follower) != null);
        }
        RaftCluster.patiently().until(() -> leads(other));
        assertThat(cluster.commit(new Command.Noop())).isNotNull();
        cluster.awaitEqualLedgers();
        assertThat(followers)
                .allSatisfy(follower -> assertThat(cluster.handlers.get(follower.self()).refusals)
                        .as("told once, for all calls of the old certificate")
                        .hasSizeLessThan(2));
    }

    /** Its calls for entries and heartbeats began before. */
    @Test
    void leaderWhoseCertificateIsRevokedLeadsNoLonger() throws Exception {
        String serial = other.certificates().own().serial();
        for (RatisClusterMember member : cluster.members()) {
            if (member != other) {
                revoke(member, serial);
                member.certificates().prepareReload().orElseThrow().run();
            }
        }

        RaftCluster.patiently()
                .until(() -> renewed.leadership()
                        .leader()
                        .filter(leader -> !leader.equals(other.self()))
                        .isPresent());
    }

    @Test
    void sameFilesAreNothingNew() throws Exception {
        assertThat(renewed.certificates().prepareReload()).isEmpty();
    }

    @Test
    void refusesFilesThatDoNotBelongTogether() throws Exception {
        CertificateFacts before = renewed.certificates().own();
        Path tls = tls(renewed);
        Path key = Files.copy(tls.resolve("member.key"), directory.resolve("old.key"));
        cluster.settings(renewed.self());
        Files.copy(key, tls.resolve("member.key"), StandardCopyOption.REPLACE_EXISTING);

        assertThatThrownBy(renewed.certificates()::prepareReload)
                .isInstanceOfSatisfying(
                        MemberFaultException.class, e -> assertThat(e.fault()).isEqualTo(MessageCode.TLS_INVALID))
                .hasMessageContaining("is not the key of the certificate");
        assertThat(renewed.certificates().own()).isEqualTo(before);
        assertThat(other.certificates().handshakeWith(at(renewed), LIMIT)).isEqualTo(before);
    }

    @Test
    void movesToAnotherAuthorityWhileBothAreAccepted() throws Exception {
        TestAuthority next = new TestAuthority("next CA");
        Path fresh = directory.resolve("fresh");
        MemberSettings.Tls files = next.issue(fresh, renewed.self(), RaftCluster.CLUSTER_ID);
        for (RatisClusterMember member : cluster.members()) {
            Path ca = tls(member).resolve("ca.pem");
            Files.writeString(ca, Files.readString(files.ca()) + Files.readString(ca));
            member.certificates().prepareReload().orElseThrow().run();
        }
        Files.copy(files.certificate(), tls(renewed).resolve("member.pem"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(files.key(), tls(renewed).resolve("member.key"), StandardCopyOption.REPLACE_EXISTING);

        renewed.certificates().prepareReload().orElseThrow().run();

        assertThat(renewed.certificates().authorities()).hasSize(2);
        assertThat(other.certificates().handshakeWith(at(renewed), LIMIT))
                .isEqualTo(renewed.certificates().own());
        assertThat(renewed.certificates().handshakeWith(at(other), LIMIT))
                .isEqualTo(other.certificates().own());
    }

    @Test
    void refusesToUseACertificateOfAnUnknownAuthority() throws Exception {
        MemberSettings.Tls foreign = new TestAuthority("foreign CA")
                .issue(directory.resolve("foreign"), renewed.self(), RaftCluster.CLUSTER_ID);
        Files.copy(foreign.certificate(), tls(renewed).resolve("member.pem"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(foreign.key(), tls(renewed).resolve("member.key"), StandardCopyOption.REPLACE_EXISTING);

        assertThatThrownBy(renewed.certificates()::prepareReload)
                .hasMessageContaining("was not issued by the CA of this cluster");
    }

    @Test
    void revokedCertificateIsRefusedOnConnectionsThatStandAndOnNewOnes() throws Exception {
        String serial = renewed.certificates().own().serial();
        assertThat(call(renewed, other)).isNotNull();
        revoke(other, serial + " # stolen\n# a remark\n");

        other.certificates().prepareReload().orElseThrow().run();

        assertThat(other.certificates().revoked()).containsExactly(serial);
        assertThatThrownBy(() -> call(renewed, other)).hasMessageContaining("is revoked");
        assertThatThrownBy(() -> call(renewed, other)).hasMessageContaining("is revoked");
        assertThat(cluster.handlers.get(other.self()).refusals).hasSize(1);
        assertThatThrownBy(() -> other.certificates().handshakeWith(at(renewed), LIMIT))
                .isInstanceOf(IOException.class);
        assertThat(cluster.handlers.get(other.self()).refusals)
                .anySatisfy(text -> assertThat(text)
                        .startsWith("TLS_REVOKED")
                        .contains(renewed.self().toString(), "serial number " + serial));
    }

    @Test
    void refusesToUseARevokedCertificateItself() throws Exception {
        revoke(renewed, renewed.certificates().own().serial());

        assertThatThrownBy(renewed.certificates()::prepareReload)
                .isInstanceOfSatisfying(
                        MemberFaultException.class, e -> assertThat(e.fault()).isEqualTo(MessageCode.TLS_REVOKED));
    }

    @Test
    void listThatCannotBeReadIsRefusedWithItsLine() throws Exception {
        revoke(renewed, "# none yet\nnot a number\n");

        assertThatThrownBy(renewed.certificates()::prepareReload)
                .isInstanceOf(MemberFaultException.class)
                .hasMessageContaining("revoked.txt")
                .hasMessageContaining("line 2");
    }

    @Test
    void clockThatJumpsPastValidityLeavesPeersConnectedAndRefusesNewHandshakesWithTheReason() throws Exception {
        long term = other.leadership().term();
        cluster.clock.setAhead(Duration.ofDays(400));

        assertThat(cluster.commit(new Command.Noop())).isNotNull();
        assertThat(call(renewed, other)).isNotNull();
        assertThatThrownBy(() -> renewed.certificates().handshakeWith(at(other), LIMIT))
                .isInstanceOf(IOException.class);
        assertThat(cluster.handlers.get(renewed.self()).refusals)
                .anySatisfy(text -> assertThat(text)
                        .startsWith("TLS_EXPIRED")
                        .contains(other.self().toString(), "refused", RaftCluster.CLUSTER_ID));
        assertThat(other.leadership().term()).isEqualTo(term);
        cluster.clock.setAhead(Duration.ZERO);
        assertThat(renewed.certificates().handshakeWith(at(other), LIMIT))
                .isEqualTo(other.certificates().own());
    }

    /** Lets the member take over if it does not lead, because on a busy machine there may have been an election. */
    private boolean leads(RatisClusterMember member) {
        if (!member.leadership().ready()) {
            cluster.leader()
                    .transferLeadership(Optional.of(member.self()), LIMIT)
                    .handle((leader, failure) -> leader)
                    .join();
        }
        return member.leadership().ready();
    }

    private MemberSettings.Member at(RatisClusterMember member) {
        return cluster.configured(member.self());
    }

    private static byte[] call(RatisClusterMember from, RatisClusterMember to) throws Exception {
        return from.callSign(to.self(), new byte[1], LIMIT).get();
    }

    private Path tls(RatisClusterMember member) {
        return directory.resolve("tls-" + member.self().name());
    }

    private void revoke(RatisClusterMember at, String text) throws IOException {
        Files.writeString(tls(at).resolve("revoked.txt"), text);
    }
}
