package io.raftkms.signer.operator.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.HaltedChain;
import io.raftkms.signer.marks.rpc.TestRpc;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A chain with a block every second, whose newest block is 100. */
class HaltedChainTest {
    private static final String CHAIN = "chain-1";

    @AutoClose
    private FakeNode node;

    private ChainRpc chain;

    @BeforeEach
    void begin() throws IOException {
        node = new FakeNode(CHAIN, "A".repeat(40));
        node.haltsAfter(100);
        chain = TestRpc.chain(CHAIN, List.of(node.uri()));
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "2999, true", "3000, false"})
    void onlyARecentBlockSparesTheWaitForTheNext(long ageMillis, boolean onTime) throws Exception {
        assertThat(HaltedChain.isOnTime(chain, 100, after(ageMillis))).isEqualTo(onTime);
    }

    @Test
    void markAboveTheNewestBlockDoesNotSpareTheWait() throws Exception {
        assertThat(HaltedChain.isOnTime(chain, 101, after(0))).isFalse();
    }

    @Test
    void earlierHaltDoesNotMakeAnOldBlockRecent() throws Exception {
        node.times(height -> FakeNode.GENESIS.plusSeconds(height < 95 ? height - 3600 : height));

        assertThat(HaltedChain.isOnTime(chain, 100, after(30_000))).isFalse();
    }

    @Test
    void nodeThatShowsNoVotesDoesNotPassForOneThatHasNone() {
        node.answersOnce("/consensus_state", 200, """
                {"result": {"round_state": {"height/round/step": "101/0/4", "height_vote_set": null}}}""");

        assertThatThrownBy(() -> HaltedChain.votesAbove(chain, 100))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("do not report their votes");
    }

    @Test
    @Tag("slow")
    void haltIsFoundOnceTheNewestBlockIsLate() {
        node.times(100, FakeNode.GENESIS.plusSeconds(100), Duration.ofMillis(1));

        assertThat(new ChainReading(CHAIN, RpcAddresses.of(node.uri()), after(0), line -> {}).halt())
                .isEmpty();
        assertThat(new ChainReading(CHAIN, RpcAddresses.of(node.uri()), after(1000), line -> {}).halt())
                .contains("chain chain-1 is halted at height 101");
    }

    private static Clock after(long millis) {
        return Clock.fixed(FakeNode.GENESIS.plusSeconds(100).plusMillis(millis), ZoneOffset.UTC);
    }
}
