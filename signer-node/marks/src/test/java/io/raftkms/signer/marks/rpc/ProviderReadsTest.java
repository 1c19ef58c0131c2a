package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.rpc.FakeProvider.Urls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first reads of a new reader, as a command makes them, behind a provider's proxy. */
@Timeout(60)
@Tag("slow")
class ProviderReadsTest {
    private static final String CHAIN = "chain-1";
    private static final String OWN = "AB".repeat(20);

    @AutoClose
    private FakeNode node;

    @AutoClose
    private FakeNode second;

    @AutoClose
    private FakeProvider provider;

    @BeforeEach
    void begin() throws IOException {
        node = new FakeNode(CHAIN, OWN);
        second = new FakeNode(CHAIN, OWN);
        node.haltsAfter(100);
        provider = new FakeProvider(node);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cachedAnswersThatChangeAreNotBelieved(boolean relayed) throws Exception {
        provider.caches(Urls.KEPT_APART, "/status", "/validators", "/consensus_state");
        for (String path : List.of("/status", "/validators?per_page=100&page=1", "/consensus_state")) {
            provider.isAskedFor(path);
        }
        node.isAt(101);
        node.hasVote(OWN, 102, 0, Step.PREVOTE);
        ChainRpc chain = reader(relayed);

        assertThat(chain.nextValidators(0).height()).isEqualTo(102);
        assertThat(chain.status().height()).isEqualTo(101);
        assertThat(chain.consensusState(chain.validators()).votesOf(OWN)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "UNKNOWN_PARAMETERS_REFUSED, false",
        "UNKNOWN_PARAMETERS_REFUSED, true",
        "UNKNOWN_PARAMETERS_DROP_THE_CONNECTION, false",
        "UNKNOWN_PARAMETERS_DROP_THE_CONNECTION, true"
    })
    void providerThatRefusesUnknownParametersIsRead(Urls urls, boolean relayed) throws Exception {
        provider.caches(urls);
        ChainRpc chain = reader(relayed);

        assertThat(chain.nextValidators(0).height()).isEqualTo(101);
        assertThat(chain.consensusState(chain.validators()).height()).isEqualTo(101);
    }

    @Test
    void status429EndsEarlyReadsAndStopsNoOtherReader() throws Exception {
        NodeRpc follower = TestRpc.node(node.uri());
        follower.commit(CHAIN, 90);
        node.answersOnce("/commit", 429, "slow down");
        NodeRpc.await(follower.askCommitEarly(91).orElseThrow());

        assertThat(follower.askCommitEarly(92)).isEmpty();
        assertThat(reader(false).status().height()).isEqualTo(100);
    }

    @Test
    void onlyAnUrgentReaderCutsALongPauseShort() {
        AtomicLong nanos = new AtomicLong();
        RetryAfter rate = new RetryAfter(nanos::get);
        rate.hit(Optional.of("60"));
        nanos.set(Duration.ofSeconds(3).toNanos());
        assertThat(rate.allowsCall()).isFalse();

        rate.hurry();
        assertThat(rate.allowsCall()).isTrue();
        assertThat(rate.allowsBurst()).isFalse();

        nanos.set(Duration.ofMinutes(5).toNanos());
        assertThat(rate.allowsBurst()).isTrue();
    }

    @Test
    void nodeWithoutPeersBehindTheSameAddressHidesNoOpenVote() throws Exception {
        node.hasVote(OWN, 101, 0, Step.PREVOTE);
        ChainRpc chain = reader(false);
        ValidatorSet validators = chain.validators();
        provider.sendsToStuck(second, 100, 1, 2);

        assertThat(chain.consensusState(validators).votesOf(OWN)).hasSize(1);
    }

    @Test
    void lowerBlockIsBelievedWithoutFurtherCallsOnceItStays() throws Exception {
        ChainRpc chain = reader(false);
        chain.status();
        node.isAt(10);
        for (int read = 0; read < 3; read++) {
            assertThat(chain.status().height()).isEqualTo(10);
        }
        node.isAt(11);
        node.asked.clear();

        assertThat(chain.status().height()).isEqualTo(11);
        assertThat(node.asked).hasSize(1);
    }

    @Test
    void serverThatLimitsItsCallersIsNotAskedAgain() throws Exception {
        NodeRpc direct = TestRpc.node(node.uri());
        direct.status(CHAIN);
        node.answersOnce("/commit", 429, "slow down");

        assertThatIOException().isThrownBy(() -> direct.commit(CHAIN, 99));
        assertThat(node.asked).containsOnlyOnce("/commit");
    }

    @Test
    void callOnALostConnectionSucceedsWithinItsTimeLimit() throws Exception {
        RetryAfter rate = new RetryAfter(System::nanoTime);
        NodeConnections connections = new NodeConnections(ExtraAuthorities.NONE);
        try (FakeFirewall firewall = new FakeFirewall(node.uri())) {
            NodeRpc.await(connections.get(firewall.uri(), "/status", NodeRpc.CALL, rate));
            firewall.forgetsConnections();

            assertThat(NodeRpc.await(connections.get(firewall.uri(), "/status", Duration.ofSeconds(6), rate))
                            .status())
                    .isEqualTo(200);
        }
    }

    private ChainRpc reader(boolean relayed) {
        RelayedRpc relay = (at, chainId, question, limit) -> LoopbackRpc.read(chainId, at.port(), question);
        RelayPort port = new RelayPort("host", provider.uri().getPort());
        return ChainRpc.of(
                CHAIN, List.of(relayed ? new NodeRpc(port, CHAIN, relay, NodeRpc.CALL) : TestRpc.node(provider.uri())));
    }
}
