package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One chain at two addresses. */
@Timeout(60)
class ChainRpcTest {
    private static final String CHAIN = "chain-1";
    private static final String OWN = "AB".repeat(20);
    private static final String STRANGER = "CD".repeat(20);
    /** A test that waits for a node that hangs does not end in time. */
    private static final Duration FOR_EVER = Duration.ofMinutes(5);

    @AutoClose
    private FakeNode first;

    @AutoClose
    private FakeNode second;

    private ChainRpc rpc;

    @BeforeEach
    void begin() throws IOException {
        first = new FakeNode(CHAIN, OWN);
        second = new FakeNode(CHAIN, OWN);
        first.haltsAfter(100);
        second.haltsAfter(100);
        rpc = TestRpc.chain(CHAIN, List.of(first.uri(), second.uri()), FOR_EVER);
    }

    @Test
    void nodeWithTheNewestBlockIsRead() throws Exception {
        second.isAt(140);

        assertThat(rpc.status())
                .isEqualTo(
                        new NodeStatus(140, FakeNode.GENESIS.plusSeconds(140), 1, false, FakeNode.OTHER, second.id()));
        assertThat(rpc.commit(139).time()).isEqualTo(FakeNode.GENESIS.plusSeconds(139));
        assertThat(first.read).isEmpty();
    }

    @Test
    void nodeThatIsCatchingUpCountsOnlyIfNoOtherAnswers() throws Exception {
        first.isAt(140);
        first.catchingUp(true);
        assertThat(rpc.current().height()).isEqualTo(100);

        second.fail();
        assertThat(rpc.status().catchingUp()).isTrue();
        assertThatIOException().isThrownBy(rpc::current).withMessageContaining("catching up");
    }

    @Test
    void everyReadFailsOverFromANodeOfAnotherChain() throws Exception {
        first.network("chain-2");
        first.isAt(9000);
        first.signedIn(99L);
        first.hasOnePartOf(2);

        assertThat(rpc.commit(99).signers()).doesNotContain(OWN);
        assertThat(rpc.status().height()).isEqualTo(100);
        assertThat(rpc.validators().share(List.of(OWN))).isEqualTo(0.1);
        assertThat(rpc.consensusState(rpc.validators()).height()).isEqualTo(101);
        assertThat(rpc.failures()).singleElement().asString().endsWith("on chain \"chain-2\", not chain-1");
    }

    @Test
    void failureNamesEveryAddressInPlainWords() {
        first.close();
        second.answersOnce("/status", 429, "slow down");

        assertThatIOException()
                .isThrownBy(rpc::status)
                .withMessage(
                        "node %s: the connection was refused, or the host is unreachable; node %s: /status"
                                + " returned status 429 and no JSON",
                        first.uri().getAuthority(), second.uri().getAuthority());
    }

    @Test
    void httpsToAPlainPortNamesNoClassOfJava() {
        URI https = URI.create("https://" + first.uri().getAuthority());

        assertThatIOException()
                .isThrownBy(TestRpc.chain(CHAIN, List.of(https), Duration.ofSeconds(2))::status)
                .withMessageNotContainingAny("Exception", "java", "null");
    }

    @Test
    void failingAddressIsNotWaitedForAndComesBackByItself() throws Exception {
        first.fail();
        rpc.status();
        first.recover();
        first.hang();
        first.isAt(140);

        assertThat(rpc.status().height()).isEqualTo(100);
        assertThat(rpc.status().height()).isEqualTo(100);
        assertThat(rpc.commit(99).height()).isEqualTo(99);

        first.recover();
        await().until(() -> rpc.status().height() == 140);
        assertThat(rpc.failures()).isEmpty();
    }

    @Test
    void validatorsOfAnotherChainBehindTheSameAddressAreRefused() throws Exception {
        ChainRpc balanced = TestRpc.chain(CHAIN, List.of(first.uri()));
        Commit commit = balanced.commit(100);
        first.validators(Map.of(OWN, 1L, STRANGER, 99L));

        assertThatIOException()
                .isThrownBy(() -> balanced.validators(commit))
                .withMessageContaining("did not sign block 100");
    }

    @Test
    void consensusStateOfAnotherChainBehindTheSameAddressIsRefused() throws Exception {
        ChainRpc balanced = TestRpc.chain(CHAIN, List.of(first.uri()));
        ValidatorSet set = balanced.validators();

        first.isAt(9000);
        assertThatIOException().isThrownBy(() -> balanced.consensusState(set)).withMessageContaining("height 9001");
        first.isAt(100);
        first.validators(Map.of(STRANGER, 1L));
        assertThatIOException()
                .isThrownBy(() -> balanced.consensusState(set))
                .withMessageContaining("none of the chain's validators");
    }

    @Test
    void validatorsOfAllPagesAreRead() throws Exception {
        Map<String, Long> powers = new HashMap<>(Map.of(OWN, 250L));
        for (int other = 0; other < 250; other++) {
            powers.put("%040X".formatted(other), 1L);
        }
        first.validators(powers);

        assertThat(rpc.validators().powers()).isEqualTo(powers);
    }

    @Test
    void consensusStateShowsInWhichRoundsAValidatorHasVoted() throws Exception {
        first.inRound(12);
        first.hasVote(OWN, 101, 12, Step.PREVOTE);
        first.hasVote(OWN, 101, 0, Step.PRECOMMIT);
        first.hasVote(FakeNode.OTHER, 101, 1, Step.PREVOTE);

        ConsensusState state = rpc.consensusState(rpc.validators());

        assertThat(state.round()).isEqualTo(12);
        assertThat(state.votesOf(OWN))
                .containsExactly(
                        new HeightRoundStep(101, 0, Step.PRECOMMIT), new HeightRoundStep(101, 12, Step.PREVOTE));
    }
}
