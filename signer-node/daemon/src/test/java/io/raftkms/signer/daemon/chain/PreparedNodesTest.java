package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.PreparedNode;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.rpc.FakeNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PreparedNodesTest {
    private static final String CHAIN = "chain-1";

    private final AtomicLong nanos = new AtomicLong();
    private boolean prepared = true;

    @Test
    void nodeIsSilentOnlyBetweenItsAnswersAndWhileTheChainIsPrepared() throws Exception {
        try (FakeNode node = new FakeNode(CHAIN, "00");
                FakeNode standby = new FakeNode(CHAIN, "00")) {
            PreparedNodes nodes = watching(node, standby);
            node.fail();
            assertThat(silenceAfter(PreparedNodes.SILENT_AFTER, nodes)).containsExactly(false);

            node.recover();
            assertThat(silenceAfter(1, nodes)).containsExactly(false, false);

            node.fail();
            assertThat(silenceAfter(PreparedNodes.SILENT_AFTER - 1, nodes)).containsExactly(false, false);
            assertThat(silenceAfter(1, nodes)).containsExactlyInAnyOrder(true, false);

            node.recover();
            assertThat(silenceAfter(1, nodes)).containsExactly(false, false);

            prepared = false;
            assertThat(silenceAfter(1, nodes)).isEmpty();
        }
    }

    private List<Boolean> silenceAfter(int checks, PreparedNodes nodes) {
        for (int i = 0; i < checks; i++) {
            nanos.addAndGet(PreparedNodes.INTERVAL.toNanos());
            nodes.check();
        }
        return nodes.answered().stream().map(PreparedNode::silent).toList();
    }

    private PreparedNodes watching(FakeNode node, FakeNode standby) {
        ChainSettings settings = new ChainSettings(
                CHAIN,
                new KeyFormat.Hex(),
                false,
                Optional.of(TestParts.commits(List.of(node.uri(), standby.uri()), false)),
                false,
                false);
        return new PreparedNodes(TestParts.readers(() -> List.of(settings)), id -> prepared, nanos::get, Runnable::run);
    }
}
