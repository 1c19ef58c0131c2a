package io.raftkms.chaos.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.judge.Canonical.Position;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class NodeViewTest {
    private static final Position HELD = new Position(6, 0, Position.PREVOTE);

    @TempDir
    Path directory;

    private SteppedChain chain;
    private ChainModel model;

    private void signFiveBlocks(int powerPercent, int nodes) throws IOException {
        chain = new SteppedChain(directory, powerPercent, nodes);
        model = chain.model;
        chain.restart(chain.signer("old"), true);
        chain.runTo(5);
    }

    private void firstNodeHoldsTheOnlyPrevote(int powerPercent) throws IOException {
        signFiveBlocks(powerPercent, 2);
        model.stopNode(1);
        model.losePeers(0);
        chain.runSeconds(5);
        assertThat(model.heldBy(0)).contains(HELD);
    }

    private static boolean showsPrevoteOf(JsonNode state, String address) {
        return state.at("/round_state/height_vote_set/0/prevotes").toString().contains(address.substring(0, 12));
    }

    private String address() throws IOException {
        return chain.rpc(0, "/status").at("/validator_info/address").asString();
    }

    @Test
    void rpcAnswersOnlyWhileItsNodeIsUp() throws IOException {
        signFiveBlocks(10, 2);
        URI status = URI.create("/status");
        model.stopNode(0);
        assertThat(RpcAnswers.ofNode(model, 0, status)).isEmpty();
        assertThat(RpcAnswers.ofNode(model, 1, status)).isPresent();

        model.startNode(0, false);
        assertThat(RpcAnswers.ofNode(model, 0, status))
                .as("before the signer has given its key")
                .isEmpty();
        chain.runTo(7);
        assertThat(chain.rpc(0, "/commit")).isEqualTo(chain.rpc("/commit"));
    }

    @Test
    void nodeWithoutPeersStaysAtItsHeightUntilItHasThemAgain() throws IOException {
        signFiveBlocks(40, 2);
        model.losePeers(1);
        chain.runTo(20);
        assertThat(chain.rpc(1, "/status").at("/sync_info/latest_block_height").asLong())
                .isEqualTo(5);
        assertThat(chain.rpc(1, "/commit?height=6").isMissingNode()).isTrue();
        assertThat(model.height(0)).isEqualTo(20);

        model.regainPeers(1);
        model.stopNode(0);
        chain.runTo(22);
        assertThat(model.height(1)).isEqualTo(22);
        assertThat(model.missed()).isZero();
    }

    @Test
    void heldVoteHaltsTheChainUntilItIsGossiped() throws IOException {
        firstNodeHoldsTheOnlyPrevote(40);
        model.startNode(1, false);
        chain.runSeconds(10);
        assertThat(model.waitsForUs()).isTrue();
        assertThat(showsPrevoteOf(chain.rpc(0, "/consensus_state"), address())).isTrue();
        assertThat(showsPrevoteOf(chain.rpc(1, "/consensus_state"), address())).isFalse();
        assertThat(showsPrevoteOf(chain.rpc("/consensus_state"), address())).isFalse();

        model.regainPeers(0);
        assertThat(showsPrevoteOf(chain.rpc("/consensus_state"), address())).isTrue();
        chain.runTo(7);
        assertThat(model.heldBy(0)).isEmpty();
        assertThat(chain.book.conflicts()).isEmpty();
    }

    @Test
    void otherVoteBesideAHeldVoteIsADoubleSignature() throws IOException {
        firstNodeHoldsTheOnlyPrevote(40);
        model.startNode(1, false);
        model.serve(1, chain.signer("stale"));

        assertThat(chain.book.conflicts())
                .contains(new SignatureBook.Conflict("test-1", 6, 0, "prevote", "old", "stale", false));
    }

    @Test
    void heldVoteSurvivesARestartButNotTheLossOfTheWal() throws IOException {
        firstNodeHoldsTheOnlyPrevote(40);
        model.startNode(0, false);
        assertThat(model.heldBy(0)).contains(HELD);

        model.startNode(0, true);
        model.regainPeers(0);
        chain.runSeconds(10);
        assertThat(model.heldBy(0)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"WITHOUT_WAL, 5, true", "RESTORED, 0, true", "STATE_SYNC, 0, false"})
    void rebuiltNodeShowsNoVoteUntilGossipBringsItBack(Disk disk, long height, boolean inConsensus) throws IOException {
        signFiveBlocks(40, 1);
        model.halt();
        chain.runSeconds(5);
        model.losePeers(0);
        model.replaceDisk(0, disk);
        chain.restart(request -> new Answer.PublicKey(chain.key.publicKey()), false);
        chain.runSeconds(5);
        assertThat(model.height(0)).isEqualTo(height);
        assertThat(model.isInConsensus(0)).isEqualTo(inConsensus);
        assertThat(prevotes()).startsWith("BA{4:____}");

        model.regainPeers(0, Duration.ofSeconds(2));
        chain.runSeconds(1);
        assertThat(prevotes()).startsWith("BA{4:_x__}");
        chain.runSeconds(1);
        assertThat(prevotes()).startsWith("BA{4:xx__}");
    }

    private String prevotes() throws IOException {
        return chain.rpc(0, "/consensus_state").findValue("prevotes_bit_array").asString();
    }

    @Test
    void smallValidatorsNodeThatRestartsWithoutPeersHidesItsVoteInBlockSync() throws IOException {
        firstNodeHoldsTheOnlyPrevote(10);
        model.startNode(0, false);
        chain.asked.clear();
        chain.runSeconds(5);
        assertThat(chain.rpc(0, "/status").at("/sync_info/catching_up").asBoolean())
                .isTrue();
        assertThat(showsPrevoteOf(chain.rpc(0, "/consensus_state"), address())).isFalse();
        assertThat(chain.asked).isEmpty();

        model.regainPeers(0);
        chain.runTo(model.height() + 2);
        assertThat(model.lastVotedHeight()).isEqualTo(model.height());
    }
}
