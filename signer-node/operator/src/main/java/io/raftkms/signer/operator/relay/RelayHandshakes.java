package io.raftkms.signer.operator.relay;

import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.relay.RelayStart;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * What a command saw when it dialed each member with a relay's certificate. The relay need not run.
 *
 * @param seen one for each member that a start of the relay would ask
 */
@NullMarked
public record RelayHandshakes(RelayIdentity own, List<ConnectionDiagnosis> seen) {
    private static final Duration STEP = Duration.ofSeconds(3);

    /** Dials all members at the same time, and blocks. */
    public static RelayHandshakes of(RelayConfiguration relay, RelayTls tls) {
        List<CompletableFuture<ConnectionDiagnosis>> probes = RelayStart.membersAtStart(relay).stream()
                .map(MemberPort::peerAt)
                .map(port -> tls.probe().start("relay " + tls.identity().name(), port, STEP))
                .toList();
        return new RelayHandshakes(
                tls.identity(), probes.stream().map(CompletableFuture::join).toList());
    }

    /** Whether some member accepts the relay's certificate. */
    public boolean accepted() {
        return seen.stream().anyMatch(ConnectionDiagnosis::connected);
    }

    /** Members accept a certificate from the CA without an admission, so a handshake proves one only for an own key. */
    public boolean proveAdmission() {
        return own.selfSigned() && accepted();
    }

    public String advice(ConnectionDiagnosis fault) {
        return own.advice(fault, accepted());
    }

    /** Each fault with its advice, except the refusals that a relay must expect before its admission. */
    public List<String> warnings() {
        boolean awaitsAdmission = own.selfSigned() && !accepted();
        return seen.stream()
                .filter(one -> !one.connected())
                .filter(one -> !awaitsAdmission || one.stage() != ConnectionStage.CERTIFICATE_REFUSED)
                .map(one -> one.sentence() + ". To do: " + advice(one))
                .toList();
    }
}
