package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** Answers of real nodes with one validator: of Tendermint 0.34.24, CometBFT 0.38.26 and 1.0.1. */
class NodeVersionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"v0.34", "v0.38", "v1.0"})
    void signatureInARealCommitVerifies(String version) throws IOException {
        byte[] body = answer(version, "status");
        String chain = new ObjectMapper()
                .readTree(body)
                .at("/result/node_info/network")
                .asString();
        NodeStatus status = TestRpc.answer(200, body).status(chain);
        assertThat(status.earliest()).isEqualTo(1);
        assertThat(status.height()).isGreaterThan(3);
        assertThat(status.catchingUp()).isFalse();
        String key = new ObjectMapper()
                .readTree(body)
                .at("/result/validator_info/pub_key/value")
                .asString();
        ConsensusPublicKey validator = new ConsensusPublicKey(
                KeyType.ED25519, ByteString.copyFrom(Base64.getDecoder().decode(key)));

        Commit commit = TestRpc.answer(200, answer(version, "commit")).commit(chain, 3);

        assertThat(commit.isFinal()).isTrue();
        assertThat(commit.time()).isBefore(status.time());
        assertThat(new ChainSignatures(new KeyId(chain, validator)).above(HeightRoundStep.ZERO, commit))
                .contains(new HeightRoundStep(3, 0, Step.PRECOMMIT));
    }

    /** Of two validators, one was stopped. */
    @Test
    void realConsensusStateOfAHaltedChainShowsWhoHasVoted() throws IOException {
        ConsensusState state =
                TestRpc.answer(200, answer("v0.38", "consensus_state")).consensusState();

        assertThat(state.isIdle()).isFalse();
        assertThat(state.votesOf("038C0A1F4F7210C6C4454F465054C0FBCE621552"))
                .containsExactly(new HeightRoundStep(9, 0, Step.PREVOTE));
        assertThat(state.votesOf("15D26EC6F7F8F4DABA8722BE4AE5569364D006B8")).isEmpty();
    }

    private static byte[] answer(String version, String call) throws IOException {
        try (InputStream in = NodeVersionsTest.class.getResourceAsStream(version + "." + call + ".json")) {
            return in.readAllBytes();
        }
    }
}
