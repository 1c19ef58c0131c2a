package io.raftkms.chaos.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Ed25519Key;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class RpcAnswersTest {
    private SteppedChain chain;

    @BeforeEach
    void signTenBlocks(@TempDir Path directory) throws IOException {
        chain = new SteppedChain(directory, 40, 1);
        chain.restart(chain.signer("old"), true);
        chain.runTo(10);
    }

    @Test
    void commitHasOurValidSignature() throws Exception {
        JsonNode commit = chain.rpc("/commit?height=9").at("/signed_header/commit");
        JsonNode ours = commit.at("/signatures/0");
        Message vote = new Message(
                "test-1",
                new Position(9, commit.path("round").asInt(), Position.PRECOMMIT),
                new Block(
                        commit.at("/block_id/hash").asString(),
                        1,
                        commit.at("/block_id/parts/hash").asString()),
                Instant.parse(ours.path("timestamp").asString()));

        assertThat(Ed25519Key.of(chain.key.publicKey())
                        .verifies(vote.signBytes(), ours.path("signature").binaryValue()))
                .isTrue();
        assertThat(ours.path("validator_address").asString())
                .isEqualTo(new ObjectMapper()
                        .readTree(chain.key.file().toFile())
                        .path("address")
                        .asString());
    }

    @Test
    void newestCommitIsIncomplete() throws IOException {
        assertThat(chain.rpc("/commit").path("canonical").asString()).isEqualTo("false");
        assertThat(chain.rpc("/commit").findValuesAsString("block_id_flag")).containsExactly("2", "2", "2", "1");
        assertThat(chain.rpc("/commit?height=9").findValuesAsString("block_id_flag"))
                .containsOnly("2");
        assertThat(chain.rpc("/commit?height=11").isMissingNode()).isTrue();
    }

    @Test
    void showsOurOpenPrevoteDuringAHalt() throws IOException {
        chain.model.halt();
        chain.runSeconds(5);
        JsonNode state = chain.rpc("/consensus_state").path("round_state");
        String address = chain.rpc(0, "/status").at("/validator_info/address").asString();

        assertThat(state.path("height/round/step").asString()).isEqualTo("11/0/4");
        assertThat(state.at("/height_vote_set/0/prevotes/0").asString())
                .startsWith("Vote{0:" + address.substring(0, 12) + " 11/00/");
        assertThat(state.at("/height_vote_set/0/prevotes/2").asString()).isEqualTo("nil-Vote");
        assertThat(state.findValuesAsString("prevotes_bit_array"))
                .containsExactly("BA{4:xx__} 180/300 = 0.60", "BA{4:____} 0/300 = 0.00");
    }

    @Test
    void servesSkippedHeightsUntilTheyArePruned() throws IOException {
        chain.model.jail();
        chain.model.catchUpToNow();
        long newest = 10 + SteppedChain.AGE.toSeconds();
        assertThat(chain.model.height()).isEqualTo(newest);
        assertThat(Instant.parse(
                        chain.rpc("/status").at("/sync_info/latest_block_time").asString()))
                .isEqualTo(chain.now.minusSeconds(1));
        assertThat(chain.rpc("/validators?height=10&per_page=100&page=1").path("validators"))
                .hasSize(4);
        assertThat(chain.rpc("/validators?height=1000").path("validators")).hasSize(3);

        chain.model.prune();
        chain.runTo(newest + 1);
        assertThat(chain.rpc("/commit?height=" + (newest - 4)).findValuesAsString("block_id_flag"))
                .hasSize(3);
        assertThat(chain.rpc("/commit?height=" + (newest - 5)).isMissingNode()).isTrue();
    }
}
