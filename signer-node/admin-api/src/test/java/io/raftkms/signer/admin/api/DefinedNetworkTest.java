package io.raftkms.signer.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.NetworkSetting;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Members refuse a definition with a field that they do not know, so the new fields appear only where they are needed. */
class DefinedNetworkTest {
    private static final ChainDefinition PLAIN = new ChainDraft("c-1", "11".repeat(32), null).definition();

    @Test
    void definitionsThatOlderMembersKnowKeepTheirJson() {
        String plain = AdminJson.text(PLAIN);
        String rawBytes = plain.replace("\"raw_bytes\" : false", "\"raw_bytes\" : true");

        assertThat(plain).doesNotContain("network", "address_prefix");
        assertThat(AdminJson.text(on(Network.ofRawBytes()))).isEqualTo(rawBytes);
        assertThat(read(rawBytes).namedNetwork()).contains(Network.ofRawBytes());
    }

    @Test
    void everyNetworkSurvivesJsonAndANewId() {
        for (Network network : Network.all()) {
            assertThat(read(AdminJson.text(on(network))).withId("c-2").namedNetwork())
                    .contains(network);
        }
    }

    @Test
    void refusesAnUnknownNetworkAndAContradiction() {
        String polygon = AdminJson.text(on(NetworkSetting.named("polygon")));

        assertThatIllegalArgumentException().isThrownBy(() -> read(polygon.replace("polygon", "other")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(polygon.replace("\"raw_bytes\" : false", "\"raw_bytes\" : true")));
    }

    private static ChainDefinition on(Network network) {
        return new ChainDraft(PLAIN).network(Optional.of(network)).definition();
    }

    private static ChainDefinition read(String json) {
        return AdminJson.read(json.getBytes(StandardCharsets.UTF_8), ChainDefinition.class);
    }
}
