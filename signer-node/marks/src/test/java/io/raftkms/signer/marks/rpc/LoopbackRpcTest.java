package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import com.sun.net.httpserver.HttpServer;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.admin.api.RelayPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class LoopbackRpcTest {
    @AutoClose
    private FakeNode node;

    @BeforeEach
    void begin() throws IOException {
        node = new FakeNode("c", "AA");
        node.makes(0);
    }

    @Test
    void servesEveryReadOfAChain() throws Exception {
        Map<String, Long> next = IntStream.range(0, 150).boxed().collect(Collectors.toMap("%040d"::formatted, i -> 1L));
        ChainRpc chain = reader(node.uri().getPort());

        assertThat(chain.status().height()).isEqualTo(FakeNode.FIRST);
        assertThat(chain.validators().powers()).containsKey("AA");
        assertThat(chain.consensusState(chain.validators()).height()).isEqualTo(FakeNode.FIRST + 1);
        node.validatorsFrom(FakeNode.FIRST + 1, next);
        assertThat(chain.nextValidators(0)).isEqualTo(new ValidatorSet(FakeNode.FIRST + 1, next));
    }

    @Test
    void passesOnlyTheIdOnFromANodeOfAnotherChain() {
        node.network("other-1");
        // An earlier test may have had this port.
        sentToTheMember(RpcQuestion.STATUS);
        node.asked.clear();

        assertThat(sentToTheMember(new RpcQuestion(RpcMethod.COMMIT, 5, 0)))
                .as("older members print this, and newer ones parse it")
                .isEqualTo("the node reports the chain id other-1");
        assertThat(node.asked).containsExactly("/status");
    }

    @ParameterizedTest
    @MethodSource
    void passesNothingOnFromAHostileStatus(int status, String body) {
        node.answersOnce("/status", status, body);

        assertThat(sentToTheMember(RpcQuestion.STATUS)).isEqualTo("the port does not serve a node's RPC");
        assertThat(node.asked).containsExactly("/status");
    }

    static Stream<Arguments> passesNothingOnFromAHostileStatus() {
        String valid = status("\"secret\"");
        Stream<String> ids = Stream.of(
                "\"\"",
                "\"two words\"",
                "\"--yes\"",
                "\"a;id\"",
                "\"$(id)\"",
                "\"a\\n\"",
                "\"a\\u001b[2J\"",
                "\"a\\u202eb\"",
                "\"<b>\"",
                "\"" + "a".repeat(51) + "\"",
                "12345",
                "true",
                "null",
                "[\"secret\"]",
                "{\"network\":\"secret\"}");
        Stream<String> shapes = Stream.of(
                "secret",
                "{\"network\":\"secret\"}",
                "{\"result\":{\"node_info\":{\"network\":\"secret\"}}}",
                valid.replace("\"7\"", "\"secret\""),
                valid.replace("2024-01-01T00:00:00Z", "secret"),
                valid.replace("{\"result\"", "{\"error\":\"secret\",\"result\""),
                valid.substring(0, valid.length() - 1));
        return Stream.concat(
                Stream.concat(ids.map(LoopbackRpcTest::status), shapes).map(body -> Arguments.of(200, body)),
                Stream.of(Arguments.of(403, valid)));
    }

    @Test
    void theStatusOfTheHostileCasesIsOtherwiseWellFormed() {
        node.answersOnce("/status", 200, status("\"secret\""));
        ChainRpc chain = reader(node.uri().getPort());

        assertThatThrownBy(chain::status).isInstanceOf(IOException.class);
        assertThat(chain.otherChains())
                .extracting(OtherChain::reported, OtherChain::relayed)
                .containsExactly(tuple("secret", true));
    }

    private static String status(String network) {
        return "{\"result\":{\"node_info\":{\"network\":" + network + "},\"sync_info\":{\"latest_block_height\":\"7\","
                + "\"latest_block_time\":\"2024-01-01T00:00:00Z\"}}}";
    }

    /** The whole body of the relay's answer. */
    private String sentToTheMember(RpcQuestion question) {
        Throwable failure = catchThrowable(LoopbackRpc.read("c", node.uri().getPort(), question)::join)
                .getCause();
        RpcReply sent = ((RelayMessages.Answer)
                        RelayMessages.readCall(RelayMessages.failure(1, 1, (IOException) failure)))
                .reply();
        assertThat(sent.status()).isZero();
        return new String(sent.body(), StandardCharsets.UTF_8);
    }

    @Test
    void commitsNeedNoStatusUntilThePortAnswersForAnotherChain() throws Exception {
        ChainRpc chain = reader(node.uri().getPort());
        chain.commit(4);
        node.asked.clear();
        chain.commit(5);
        node.network("other-1");

        for (int read = 0; read < 2; read++) {
            assertThat(sentToTheMember(new RpcQuestion(RpcMethod.COMMIT, 6, 0)))
                    .isEqualTo("the node reports the chain id other-1");
        }
        assertThat(node.asked).containsExactly("/commit", "/commit", "/status", "/status");
    }

    @Test
    void passesNothingOnFromAnotherService() {
        node.answersOnce("/status", 403, "{\"error\": \"secret\"}");

        assertThatThrownBy(() -> reader(node.uri().getPort()).status())
                .hasMessageEndingWith("behind relay host: the port does not serve a node's RPC");
    }

    @Test
    void refusesAnAnswerThatIsTooLong() {
        node.answersOnce("/commit", 200, "{\"unused\":[" + "1234567,".repeat(AnswerFilter.MAX_ANSWER / 8));

        assertThatThrownBy(() -> reader(node.uri().getPort()).commit(5))
                .hasMessageContaining(AnswerFilter.MAX_ANSWER + " bytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {25, 250})
    void readsALongHaltOfManyValidatorsBothWays(int rounds) throws Exception {
        ValidatorSet set = new ValidatorSet(FakeNode.FIRST, Map.of(LongAnswers.address(7), 1L));
        String state = LongAnswers.halt(FakeNode.FIRST + 1, 200, rounds);
        assertThat(state.length()).isGreaterThan(RelayMessages.MAX_BODY);

        for (ChainRpc chain : List.of(reader(node.uri().getPort()), TestRpc.chain("c", List.of(node.uri())))) {
            node.answersOnce("/consensus_state", 200, state);

            assertThat(chain.consensusState(set).votesOf(LongAnswers.address(7)))
                    .containsExactly(
                            new HeightRoundStep(FakeNode.FIRST + 1, rounds - 1, Step.PREVOTE),
                            new HeightRoundStep(FakeNode.FIRST + 1, rounds - 1, Step.PRECOMMIT));
        }
    }

    @Test
    void followsNoRedirect() throws IOException {
        HttpServer redirecting = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        redirecting.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Location", node.uri() + "status");
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        redirecting.start();
        try {
            assertThatThrownBy(() -> reader(redirecting.getAddress().getPort()).status())
                    .hasMessageContaining("does not serve a node's RPC");
            assertThat(node.asked).isEmpty();
        } finally {
            redirecting.stop(0);
        }
    }

    private static ChainRpc reader(int port) {
        RelayedRpc relay = (at, chainId, question, limit) -> LoopbackRpc.read(chainId, at.port(), question);
        return ChainRpc.of("c", List.of(new NodeRpc(new RelayPort("host", port), "c", relay, NodeRpc.CALL)));
    }
}
