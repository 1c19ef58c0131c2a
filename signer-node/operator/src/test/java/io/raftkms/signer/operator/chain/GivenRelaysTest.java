package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GivenRelaysTest {
    @ParameterizedTest
    @CsvSource({
        ", r s t, r:101 s:101 t:101",
        ", r:5 s, r:5 s:5",
        ", r s:5, r:5 s:5",
        ", r:5 s:6, r:5 s:6",
        ", r:5 busy t, r:5 busy:101 t:5",
        ", r r s s, r:101 r:102 s:101 s:102",
        "r:7, r s t, r:7 s:7 t:7",
        "r:7, s r, s:7 r:7"
    })
    void relaysThatAreNamedTogetherShareAPortThatIsFree(String present, String given, String expected) {
        ChainDefinition chain = new ChainDraft(
                        "c", SecretSeed.random(new SecureRandom()).publicKey().hex(), null)
                .relays(present == null ? List.of() : List.of(GivenRelays.parse(present)))
                .definition();
        AtomicInteger free = new AtomicInteger(100);
        RelayPorts ports = (relay, inherited) ->
                inherited.filter(port -> !relay.equals("busy")).orElseGet(free::incrementAndGet);

        assertThat(new GivenRelays(List.of(given.split(" ")), Optional.empty()).nodesOf(chain, ports))
                .extracting(RelayNode::text)
                .containsExactly(expected.split(" "));
    }
}
