package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.api.RelayState.Member;
import io.raftkms.signer.admin.api.RelayState.Node;
import io.raftkms.signer.admin.api.RelayState.Obstacle;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.relay.RelayHandshakes;
import io.raftkms.signer.operator.relay.RelayTroubles;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RelayChecksTest {
    private static final RelayIdentity OWN = new RelayIdentity("r", List.of(), Instant.MAX, "ab".repeat(32), true);
    private static final Member SILENT = new Member("b:1", null, "SILENT", "b is silent", "open the port");
    private static final Node CONNECTED = new Node("one", "tcp://127.0.0.1:1", "admitted", null, null);
    private static final Node AWAY =
            new Node("one", "tcp://127.0.0.1:2", "dialing", "refused", ReasonCode.NODE_NOT_LISTENING.word());

    @Test
    void chainWithoutANodeFailsAndAMissingSecondNodeWarns() {
        assertThat(levels(process(null, List.of(CONNECTED)))).containsExactly(FindingLevel.PASS);
        assertThat(levels(process(null, List.of(AWAY)))).containsExactly(FindingLevel.FAIL);
        assertThat(levels(process(null, List.of(AWAY, CONNECTED)))).containsExactly(FindingLevel.WARN);
    }

    @Test
    void relayThatIsNotReadyFailsOnceAndWithAdvice() {
        Obstacle paused = new Obstacle("one", ReasonCode.PAUSED.word(), "paused");

        for (List<Finding> found :
                List.of(process("paused", List.of(CONNECTED), paused), process("a mistake", List.of()))) {
            assertThat(levels(found)).containsExactly(FindingLevel.FAIL);
            assertThat(found.get(0).fix()).isNotEmpty();
        }
    }

    @Test
    void unreachableMemberHasOneLineWhoeverHasSeenIt() {
        for (ConnectionStage ofB : List.of(ConnectionStage.SILENT, ConnectionStage.CONNECTED)) {
            List<Finding> found = RelayChecks.members(handshakes(ConnectionStage.CONNECTED, ofB), List.of(SILENT));

            assertThat(levels(found)).containsExactly(FindingLevel.PASS, FindingLevel.WARN);
            assertThat(found.get(1).fix()).isNotEmpty();
        }
    }

    @Test
    void refusalCallsForAnAdmissionOnlyWhileNoMemberAccepts() {
        RelayHandshakes unadmitted = handshakes(ConnectionStage.CERTIFICATE_REFUSED, ConnectionStage.SILENT);
        RelayHandshakes admitted = handshakes(ConnectionStage.CERTIFICATE_REFUSED, ConnectionStage.CONNECTED);

        assertThat(levels(RelayChecks.members(unadmitted, List.of()))).containsOnly(FindingLevel.FAIL);
        assertThat(RelayChecks.members(unadmitted, List.of()).get(0).fix()).endsWith(OWN.admittingCommand());
        assertThat(unadmitted.seen().get(0).sentence())
                .startsWith(seen("a", ConnectionStage.CONNECTED).sentence());
        assertThat(unadmitted.proveAdmission()).isFalse();
        assertThat(unadmitted.warnings()).singleElement().asString().contains("b:1");
        assertThat(admitted.proveAdmission()).isTrue();
        assertThat(admitted.warnings())
                .singleElement()
                .asString()
                .contains("a:1")
                .doesNotContain(OWN.admittingCommand());
    }

    private static RelayHandshakes handshakes(ConnectionStage ofA, ConnectionStage ofB) {
        return new RelayHandshakes(OWN, List.of(seen("a", ofA), seen("b", ofB)));
    }

    private static ConnectionDiagnosis seen(String host, ConnectionStage stage) {
        return new ConnectionDiagnosis("relay r", MemberPort.peerAt(new SocketAddressText(host, 1)), stage, "");
    }

    /** The relay also warns of a silent member, which has its own line. */
    private static List<Finding> process(String notReady, List<Node> nodes, Obstacle... obstacles) {
        RelayConfiguration configuration =
                new RelayConfiguration(Path.of("/r/relay.toml"), List.of(), null, null, List.of(), List.of(), Set.of());
        RelayState state = new RelayState(
                notReady, List.of(), List.of(SILENT.problem()), List.of(SILENT), nodes, List.of(obstacles));
        return RelayChecks.process(new RelayTroubles(configuration, OWN, List.of(), state), false);
    }

    private static List<FindingLevel> levels(List<Finding> findings) {
        return findings.stream().map(Finding::level).toList();
    }
}
