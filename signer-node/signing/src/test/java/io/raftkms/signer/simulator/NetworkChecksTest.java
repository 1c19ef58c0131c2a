package io.raftkms.signer.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.network.Network;
import io.raftkms.signer.signing.link.Dialer.Transport;
import io.raftkms.signer.signing.link.LinkFixture;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.simulator.ConformanceList.Result;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The checks of a fork find a signer that signs too little or too much. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class NetworkChecksTest {
    private static final Network GREENFIELD = Network.named("greenfield").orElseThrow();

    @AutoClose
    private final LinkFixture fixture = new LinkFixture();

    @Test
    void signerThatDoesNotKnowTheNetworkFails() throws Exception {
        Result result = check("network's requests before a proposal", Network.stock());

        assertThat(result.verdict()).isEqualTo(ConformanceVerdict.FAILED);
        assertThat(result.detail()).startsWith("expected a signature");
    }

    /** The fixture's signatures know no mark, so they answer a reveal of any height with a signature. */
    @Test
    void signerThatSignsAForbiddenRequestDiffers() throws Exception {
        Result result = check("network's requests that are not allowed", GREENFIELD);

        assertThat(result.verdict()).isEqualTo(ConformanceVerdict.DIFFERS);
        assertThat(result.detail()).startsWith("expected a refusal");
    }

    /** Runs one check with a node of Greenfield, against a link with this setting. */
    private Result check(String name, Network setting) throws Exception {
        SimulatedValidator node = fixture.node(LinkFixture.tcp("node").withNetwork(GREENFIELD));
        LinkSettings stock =
                fixture.link(node.name(), LinkFixture.address(node.address(), Optional.empty()), LinkMode.ALL);
        fixture.member(
                Transport.available(),
                fixture.signatures,
                List.of(new LinkSettings(
                        stock.name(),
                        stock.address(),
                        stock.chainId(),
                        stock.maxHeight(),
                        stock.identity(),
                        stock.mode(),
                        setting)));
        node.start();
        return new ConformanceList(List.of(node), ConformanceList.Limits.standard(), 1)
                .run(name::equals, result -> {})
                .get(0);
    }
}
