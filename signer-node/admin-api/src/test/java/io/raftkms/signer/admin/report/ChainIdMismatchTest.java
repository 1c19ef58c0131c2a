package io.raftkms.signer.admin.report;

import static io.raftkms.signer.admin.report.ReportSketch.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.OtherChain;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChainIdMismatchTest {
    @ParameterizedTest
    @CsvSource({
        "real-1, true, false, rename real1 real-1 | set real1 --relay-rpc PORT",
        "real-1, false, false, rename real1 real-1 | set real1 --rpc URL",
        "osmosis-1, true, false, set real1 --relay-rpc PORT | rename real1 osmosis-1",
        "real-1, true, true, set real1 --relay-rpc PORT | remove real1"
    })
    void likelierCauseComesFirstAndNoStepStopsASigner(
            String reported, boolean relayed, boolean configured, String steps) {
        assertThat(ChainIdMismatch.ofRpc("real1", new OtherChain(reported, "node", relayed), configured)
                        .remedies())
                .extracting(step -> step.command().get(1) + " " + String.join(" ", step.arguments()))
                .containsExactly(steps.split(" \\| "));
    }

    @Test
    void statusOfAPreparedChainOffersTheRename() {
        ReportSketch cluster = new ReportSketch();
        cluster.observed = List.of(new ChainObservation(
                CHAIN, null, null, null, null, false, "why", List.of(), new OtherChain("chain1", "node", true), null));

        assertThat(cluster.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(cluster.steps()).containsExactly("chain rename chain-1 chain1");
    }
}
