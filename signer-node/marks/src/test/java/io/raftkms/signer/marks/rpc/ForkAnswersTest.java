package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.RelayPort;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Answers of real nodes, each with one validator and a throw-away key: berachain/cometbft bera-v1.x (880521c8),
 * celestia-core v0.40.8, gnolang/gno chain/sapphire, greenfield-cometbft v1.3.2, 0xPolygon/cometbft v0.3.8-polygon, sei-chain
 * v6.6.2, and CometBFT v0.40.1 with a secp256k1eth key. Only their white space was changed.
 */
class ForkAnswersTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @ParameterizedTest
    @CsvSource({
        "berachain, BLS12_381",
        "celestia, ED25519",
        "gno, ED25519",
        "greenfield, ED25519",
        "polygon, SECP256K1_ETH_UNCOMPRESSED",
        "sei, ED25519",
        "v0.40, SECP256K1_ETH"
    })
    void validatorAndItsSignatureAreFound(String fork, KeyType type) throws Exception {
        ChainRpc chain = chain(fork);
        ChainSignatures signatures = signatures(fork, type);

        Commit commit = chain.commit(2);

        assertThat(chain.current().time()).isAfter(commit.time());
        assertThat(commit.isFinal()).isTrue();
        assertThat(commit.block().isComplete()).isTrue();
        assertThat(chain.validators(commit).powers()).containsOnlyKeys(signatures.address());
        assertThat(chain.nextValidators(2).share(List.of(signatures.address()))).isEqualTo(1);
        assertThat(signatures.above(HeightRoundStep.ZERO, commit)).contains(new HeightRoundStep(2, 0, Step.PRECOMMIT));
        assertThat(signatures.isOnlyClaimed(commit)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"berachain", "celestia", "gno", "greenfield", "sei", "v0.40"})
    void consensusStateIsRead(String fork) throws Exception {
        ChainRpc chain = chain(fork);

        ConsensusState state = chain.consensusState(chain.validators(chain.commit(2)));

        assertThat(state.height()).isGreaterThan(2);
        assertThat(state.showsVotes()).isEqualTo(!fork.equals("gno"));
    }

    @ParameterizedTest
    @CsvSource({
        "polygon, consensus_state, EnableConsensusEndpoints",
        "gno, error, less than or equal to the current",
        "sei, error, 999999"
    })
    void errorHasTheNodesReason(String fork, String call, String reason) {
        assertThatThrownBy(() -> TestRpc.answer(200, bytes(fork, call)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void seisVotesHaveTheWholeAddress() throws IOException {
        String address = signatures("sei", KeyType.ED25519).address();
        JsonNode answer = tree("sei", "consensus_state");
        ((ArrayNode) answer.at("/round_state/height_vote_set/0/prevotes"))
                .set(0, "Vote{index=0:" + address + " 5/00/SIGNED_MSG_TYPE_PREVOTE(Prevote) 0 0 @ now}");

        assertThat(parse(answer).consensusState().votesOf(address))
                .extracting(HeightRoundStep::step)
                .contains(Step.PREVOTE);
    }

    @Test
    void gnosCommitHasAbsentValidatorsAndVotesForNil() throws IOException {
        JsonNode answer = tree("gno", "commit");
        ArrayNode votes = (ArrayNode) answer.at("/result/signed_header/commit/precommits");
        ((ObjectNode) votes.get(0))
                .set("block_id", JSON.readTree("{\"hash\":null,\"parts\":{\"total\":\"0\",\"hash\":null}}"));
        votes.insertNull(0);

        Commit commit = parse(answer).commit(chainId("gno"), 2);

        assertThat(commit.validatorCount()).isEqualTo(2);
        assertThat(commit.precommits().values())
                .map(one -> one.orElseThrow().blockId())
                .containsExactly(BlockId.NIL);
        assertThat(signatures("gno", KeyType.ED25519).above(HeightRoundStep.ZERO, commit))
                .as("the signature is of the vote for the block")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"4, false", "5, false", "6, true", "7, true"})
    void voteInAnAggregateIsOnlyClaimed(int flag, boolean nil) throws IOException {
        ChainSignatures signatures = signatures("berachain", KeyType.BLS12_381);

        Commit commit = withoutOwnSignature("berachain", flag);

        Precommit vote = commit.precommits().get(signatures.address()).orElseThrow();
        assertThat(vote.blockId().isNil()).isEqualTo(nil);
        assertThat(vote.notBefore()).isEqualTo(commit.time());
        assertThat(signatures.above(HeightRoundStep.ZERO, commit)).isPresent();
        assertThat(signatures.isOnlyClaimed(commit)).isTrue();
    }

    @Test
    void nodeCannotClaimAnAggregateForAKeyThatHasNone() throws IOException {
        Commit commit = withoutOwnSignature("celestia", 5);

        assertThat(signatures("celestia", KeyType.ED25519).above(HeightRoundStep.ZERO, commit))
                .isEmpty();
    }

    /** The relay first checks that the port belongs to the chain. */
    @ParameterizedTest
    @ValueSource(strings = {"gno", "sei"})
    void relayPassesTheAnswerOn(String fork) throws Exception {
        try (FakeNode node = new FakeNode("another-chain", FakeNode.OTHER.replace('F', 'A'))) {
            node.answersOnce("/status", 200, tree(fork, "status").toString());
            node.answersOnce("/commit", 200, tree(fork, "commit").toString());

            RpcReply reply = LoopbackRpc.read(
                            chainId(fork), node.uri().getPort(), new RpcQuestion(RpcMethod.COMMIT, 2, 0))
                    .get();

            assertThat(TestRpc.answer(reply.status(), reply.body()).commit(chainId(fork), 2))
                    .isEqualTo(unfiltered(fork, "commit").commit(chainId(fork), 2));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"berachain", "celestia", "gno", "greenfield", "polygon", "sei", "v0.40"})
    void filterDropsNothingThatIsRead(String fork) throws IOException {
        String id = chainId(fork);
        long height = tree(fork, "commit").findPath("header").path("height").asLong();
        Map<String, Long> kept = new HashMap<>();
        Map<String, Long> all = new HashMap<>();

        assertThat(parse(tree(fork, "status")).status(id))
                .isEqualTo(unfiltered(fork, "status").status(id));
        assertThat(parse(tree(fork, "commit")).commit(id, height))
                .isEqualTo(unfiltered(fork, "commit").commit(id, height));
        assertThat(parse(tree(fork, "validators")).validators(kept))
                .isEqualTo(unfiltered(fork, "validators").validators(all));
        assertThat(kept).isNotEmpty().isEqualTo(all);
    }

    private static NodeAnswer unfiltered(String fork, String call) throws IOException {
        return new NodeAnswer(Network.toStockAnswer(tree(fork, call)).path("result"));
    }

    private static Commit withoutOwnSignature(String fork, int flag) throws IOException {
        JsonNode answer = tree(fork, "commit");
        ((ObjectNode) answer.at("/result/signed_header/commit/signatures/0"))
                .put("block_id_flag", flag)
                .putNull("signature");
        return parse(answer).commit(chainId(fork), 2);
    }

    private static ChainRpc chain(String fork) throws IOException {
        String id = chainId(fork);
        RelayedRpc answers = (node, chainId, question, limit) -> CompletableFuture.completedFuture(
                new RpcReply(200, bytes(fork, question.method().name().toLowerCase(Locale.ROOT))));
        return ChainRpc.of(id, List.of(new NodeRpc(new RelayPort("host", 26_657), id, answers, NodeRpc.CALL)));
    }

    private static ChainSignatures signatures(String fork, KeyType type) throws IOException {
        String key = tree(fork, "validators").findPath("pub_key").path("value").asString();
        return new ChainSignatures(new KeyId(
                chainId(fork),
                new ConsensusPublicKey(
                        type, ByteString.copyFrom(Base64.getDecoder().decode(key)))));
    }

    private static String chainId(String fork) throws IOException {
        return tree(fork, "status").findPath("network").asString();
    }

    private static NodeAnswer parse(JsonNode answer) throws IOException {
        return TestRpc.answer(200, JSON.writeValueAsBytes(answer));
    }

    private static JsonNode tree(String fork, String call) throws IOException {
        return JSON.readTree(bytes(fork, call));
    }

    private static byte[] bytes(String fork, String call) {
        try (InputStream in = ForkAnswersTest.class.getResourceAsStream(fork + "." + call + ".json")) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
