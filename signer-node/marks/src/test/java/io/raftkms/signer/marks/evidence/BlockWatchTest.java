package io.raftkms.signer.marks.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.TestRpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BlockWatchTest {
    private static final String OURS = "00112233445566778899AABBCCDDEEFF00112233";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final List<Long> looked = new ArrayList<>();
    private final List<String> troubles = new ArrayList<>();

    @AutoClose
    private FakeNode node;

    @BeforeEach
    void serve() throws IOException {
        node = new FakeNode("chain-1", OURS);
    }

    @Test
    void blocksWithoutTheKeyLetItPass() {
        watch(3, LIMIT);

        assertThat(looked).containsExactly(103L, 104L, 105L);
    }

    @Test
    void votesFromBeforeTheOldSignerStoppedAreNotForeign() {
        node.signedIn(99L, 100L, 101L, 102L);

        watch(2, LIMIT);

        assertThat(looked).hasSize(2);
    }

    @Test
    void firstSignatureOfTheKeyRefuses() {
        node.signedIn(104L);

        assertThatThrownBy(() -> watch(3, LIMIT))
                .satisfies(failed -> assertCode(failed, MessageCode.FOREIGN_SIGNATURE))
                .hasMessageContaining("the commit of block 104 on chain chain-1 contains a signature by ");
        assertThat(looked).containsExactly(103L);
    }

    @Test
    void chainThatStandsStillEndsTheWatchWithoutAResult() {
        node.makes(0);

        assertThatThrownBy(() -> watch(3, Duration.ofMillis(50)))
                .satisfies(failed -> assertCode(failed, MessageCode.WATCH_NOT_DONE))
                .hasMessageContaining("3 blocks were still missing");
    }

    @Test
    void nodeOfAnotherChainOrBehindOrBrokenProvesNothing() {
        node.network("chain-2");
        assertThatThrownBy(() -> watch(1, LIMIT))
                .satisfies(failed -> assertCode(failed, MessageCode.WATCH_NOT_DONE))
                .hasMessageContaining("chain-2");
        node.network("chain-1");
        node.catchingUp(true);
        assertThatThrownBy(() -> watch(1, LIMIT))
                .satisfies(failed -> assertCode(failed, MessageCode.WATCH_NOT_DONE))
                .hasMessageContaining("catching up");
        node.catchingUp(false);
        node.fail();
        assertThatThrownBy(() -> watch(1, LIMIT))
                .satisfies(failed -> assertCode(failed, MessageCode.WATCH_NOT_DONE))
                .hasMessageContaining("status 200");
    }

    @Test
    void nodeThatFailsForAWhileIsAskedAgain() {
        for (int call = 0; call < FakeNode.CALLS_OF_A_READ; call++) {
            node.answersOnce("/commit", 500, FakeNode.notYet(103));
        }
        node.answersOnce("/status", 502, "<html>Bad Gateway</html>");
        node.answersOnce("/status", 200, "{\"result\":{}}");

        watch(2, LIMIT);

        assertThat(looked).containsExactly(103L, 104L);
        assertThat(troubles)
                .singleElement()
                .asString()
                .contains("height 103 must be less than or equal to the current blockchain height 102", "retrying");
    }

    /**
     * One address may stand for several nodes. The node that returns the commit may not be the one that had the next
     * block.
     */
    @Test
    void commitThatMayStillGrowProvesNoAbsence() {
        node.signedIn(103L);
        for (int call = 0; call < FakeNode.CALLS_OF_A_READ; call++) {
            node.answersOnce("/commit", 200, FakeNode.notFinal(103));
        }

        assertThatThrownBy(() -> watch(1, LIMIT))
                .satisfies(failed -> assertCode(failed, MessageCode.FOREIGN_SIGNATURE));
        assertThat(looked).isEmpty();
    }

    @Test
    void nodesThatLagOrFailOrAreElsewhereDoNotEndTheWatchOfAnother() throws IOException {
        try (FakeNode lagging = new FakeNode("chain-1", OURS);
                FakeNode failing = new FakeNode("chain-1", OURS);
                FakeNode elsewhere = new FakeNode("chain-2", OURS)) {
            lagging.makes(0);
            failing.fail();
            node.makes(10);
            node.isAt(110);

            watch(List.of(lagging, failing, elsewhere, node), 3, LIMIT);
        }

        assertThat(looked).containsExactly(113L, 114L, 115L);
        assertThat(troubles)
                .hasSize(3)
                .anyMatch(line -> line.contains("Internal error"))
                .anyMatch(line -> line.contains("on chain \"chain-2\""))
                .anyMatch(line -> line.contains("behind: its latest block is 100"));
    }

    @Test
    void signatureThatOnlyOneOfSeveralNodesShowsRefuses() throws IOException {
        try (FakeNode failing = new FakeNode("chain-1", OURS)) {
            failing.fail();
            node.signedIn(104L);

            assertThatThrownBy(() -> watch(List.of(failing, node), 3, LIMIT))
                    .satisfies(failed -> assertCode(failed, MessageCode.FOREIGN_SIGNATURE));
        }
    }

    @Test
    void signatureThatTheFirstNodeLeavesOutRefuses() throws IOException {
        try (FakeNode hiding = new FakeNode("chain-1", OURS)) {
            node.signedIn(104L);

            assertThatThrownBy(() -> watch(List.of(hiding, node), 3, LIMIT))
                    .satisfies(failed -> assertCode(failed, MessageCode.FOREIGN_SIGNATURE));
        }
    }

    @Test
    void nodesThatStayAwayEndTheWatchWithTheirReason() {
        AtomicLong nanos = new AtomicLong();
        BlockWatch impatient = new BlockWatch(
                List.of(TestRpc.node(node.uri())),
                "chain-1",
                Duration.ofSeconds(10),
                new Poller(nanos::get, time -> nanos.addAndGet(time.toNanos())));

        assertThatThrownBy(() -> impatient.watch(OURS, 3, Duration.ofHours(1), new Heard() {
                    @Override
                    public void noSignature(long height) {
                        super.noSignature(height);
                        node.fail();
                    }
                }))
                .satisfies(failed -> assertCode(failed, MessageCode.WATCH_NOT_DONE))
                .hasMessageContaining("no node has answered")
                .hasMessageContaining("Internal error");
        assertThat(looked).containsExactly(103L);
    }

    private void watch(int blocks, Duration limit) {
        watch(List.of(node), blocks, limit);
    }

    private void watch(List<FakeNode> nodes, int blocks, Duration limit) {
        List<NodeRpc> asked = nodes.stream().map(one -> TestRpc.node(one.uri())).toList();
        new BlockWatch(asked, "chain-1", Duration.ofMillis(1), Poller.SYSTEM).watch(OURS, blocks, limit, new Heard());
    }

    private class Heard implements WatchProgress {
        @Override
        public void noSignature(long height) {
            looked.add(height);
        }

        @Override
        public void trouble(String line) {
            troubles.add(line);
        }
    }

    private static void assertCode(Throwable failed, MessageCode code) {
        assertThat(failed)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        one -> assertThat(one.failures().get(0).code()).isEqualTo(code));
    }
}
