package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayIdentity.RelayCaller;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerCallHandlerTest {
    @Test
    void startingMemberAcceptsAnAdmittedRelayButAnswersNothingYet() {
        RelayIdentity admitted = new RelayIdentity("r", List.of(), Instant.MAX, "ab".repeat(32), true);
        RelayIdentity stranger = new RelayIdentity("r", List.of(), Instant.MAX, "cd".repeat(32), true);
        RelayCaller caller = new RelayCaller(admitted, "127.0.0.1");
        PeerCallHandler starting = new PeerCallHandler(admitted::equals);

        assertThat(starting.admitsRelay(admitted)).isTrue();
        assertThat(starting.admitsRelay(stranger)).isFalse();
        assertThat(starting.signForRelay(caller, new byte[0], Duration.ofSeconds(1)))
                .isNotDone();
        assertThat(starting.statusForRelay(caller, new byte[0], Duration.ofSeconds(1)))
                .isNotDone();
    }
}
