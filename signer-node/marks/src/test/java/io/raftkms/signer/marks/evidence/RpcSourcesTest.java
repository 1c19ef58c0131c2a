package io.raftkms.signer.marks.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RpcSourcesTest {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private final ChainDraft chain =
            new ChainDraft("c", new RecordedKey(1).publicKey().hex(), null).relays(List.of(new RelayNode("host", 1)));

    @Test
    void theUsualPortIsOptionalOnlyIfNoSettingNeedsRpc() {
        assertThat(sources().stopOnForeignSignature()).isTrue();
        assertThat(sources().isOptional()).isFalse();

        chain.stopOnForeignSignature(Optional.of(false));

        assertThat(sources().isOptional()).isTrue();
    }

    @Test
    void anAddressReplacesTheRelayExceptForReadsOfTheOwnNode() {
        RpcSources sources = sources().with(RpcAddresses.of(URI.create("http://sentry:1")));

        assertThat(sources.isOptional()).isFalse();
        assertThat(sources.reader(RelayedRpc.NONE, LIMIT)).hasToString("sentry:1");
        assertThat(sources.ownNodeFirst(RelayedRpc.NONE, LIMIT))
                .hasToString("127.0.0.1:26657 behind relay host, sentry:1");
    }

    @Test
    void aChainThatIsRemovedOrTurnedOffHasNoRpc() {
        assertThat(RpcSources.of(chain.definition().withRemoved(true)).isEmpty())
                .isTrue();

        chain.relays(List.of(new RelayNode("host", 1, RelayNode.NO_RPC)));

        assertThat(sources().isEmpty()).isTrue();
    }

    @Test
    void aStoredDefinitionWithoutAnRpcPortHasTheUsualOne() {
        byte[] stored = "{\"relay\": \"host\", \"port\": 1}".getBytes(StandardCharsets.UTF_8);

        assertThat(AdminJson.read(stored, RelayNode.class)).isEqualTo(new RelayNode("host", 1));
    }

    private RpcSources sources() {
        return RpcSources.of(chain.definition());
    }
}
