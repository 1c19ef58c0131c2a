package io.raftkms.chaos.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChainModelTest {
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

    private void haltAtSix() {
        model.halt();
        chain.runSeconds(10);
        assertThat(model.height()).isEqualTo(5);
    }

    @Test
    void proposesByPowerAndSometimesNeedsASecondRound() throws IOException {
        signFiveBlocks(40, 1);
        chain.runTo(100);

        assertThat(chain.asked.stream().filter(Message::isProposal).count()).isBetween(25L, 55L);
        assertThat(chain.asked).anyMatch(message -> message.at().round() == 1);
        assertThat(model.lastVotedHeight()).isEqualTo(100);
        assertThat(model.missed()).isZero();
        assertThat(chain.book.count()).isEqualTo(chain.asked.size());
    }

    @Test
    void asksTheSameWithTheSameSeed() throws IOException {
        signFiveBlocks(40, 2);
        SteppedChain again = new SteppedChain(directory.resolve("again"), 40, 2);
        again.restart(again.signer("old"), true);
        again.runTo(5);

        assertThat(again.asked).isNotEmpty().isEqualTo(chain.asked);
    }

    @Test
    void secondNodeSometimesAsksForNilInsteadOfTheBlock() throws IOException {
        signFiveBlocks(40, 2);
        chain.runUntil(() ->
                Set.copyOf(chain.askedAt(model.height(), Position.PREVOTE)).size() == 2);

        assertThat(chain.askedAt(model.height(), Position.PREVOTE)).containsOnlyOnce(Block.NIL);
        assertThat(chain.book.conflicts()).isEmpty();
        assertThat(model.missed()).isZero();
    }

    @Test
    void staleStateFileDoubleSignsAfterALostWalDuringAHalt() throws IOException {
        signFiveBlocks(10, 1);
        haltAtSix();
        chain.restart(chain.signer("stale"), true);

        assertThat(chain.book.conflicts())
                .contains(new SignatureBook.Conflict("test-1", 6, 0, "prevote", "old", "stale", false));
    }

    @Test
    void repeatsItsVoteFromTheWal() throws IOException {
        signFiveBlocks(10, 1);
        haltAtSix();
        chain.restart(chain.signer("stale"), false);

        assertThat(chain.askedAt(6, Position.PREVOTE)).hasSize(2);
        assertThat(chain.book.conflicts()).isEmpty();
    }

    @Test
    void goesOnAfterARefusedPrevoteThatTheNetworkHas() throws IOException {
        signFiveBlocks(40, 1);
        haltAtSix();
        chain.restart(chain.signer("old"), true);
        model.resume();
        chain.runTo(6);

        assertThat(chain.askedAt(6, Position.PREVOTE)).hasSize(2).doesNotHaveDuplicates();
        assertThat(model.lastVotedHeight()).isEqualTo(6);
        assertThat(chain.book.conflicts()).isEmpty();
    }

    @Test
    void waitsForARefusedVoteUntilTheNodeRestarts() throws IOException {
        signFiveBlocks(40, 1);
        Function<Request, Answer> signer = chain.signer("old");
        chain.restart(
                request -> request instanceof Request.Sign ? new Answer.Failed("paused") : signer.apply(request),
                false);
        chain.runSeconds(60);
        assertThat(model.waitsForUs()).isTrue();
        assertThat(chain.askedAt(6, Position.PREVOTE)).hasSize(1);

        chain.restart(signer, false);
        chain.runTo(7);
        assertThat(model.waitsForUs()).isFalse();
        assertThat(model.missed()).isZero();
    }

    @Test
    void waitsFiveSecondsForAHeldRequestAndThenLeavesTheNodeBehind() throws IOException {
        signFiveBlocks(10, 1);
        chain.stopServing();
        chain.runSeconds(2);
        Request held = model.next(0).orElseThrow();
        chain.runSeconds(4);
        assertThat(model.height()).isEqualTo(5);

        chain.runTo(12);
        assertThat(model.next(0)).isEmpty();
        assertThat(model.missed()).isEqualTo(6);

        assertThat(model.answer(0, chain.signer("old").apply(held))).isTrue();
        model.serve(0, chain.signer("old"));
        assertThat(model.lastVotedHeight())
                .as("a late precommit joins the newest commit")
                .isEqualTo(12);
    }

    @Test
    void countsNoInvalidSignature() throws IOException {
        signFiveBlocks(10, 1);
        long valid = chain.book.count();
        chain.restart(
                request -> request instanceof Request.Sign sign
                        ? new Answer.Signed("bad", sign.message().time(), "01".repeat(64))
                        : new Answer.PublicKey(chain.key.publicKey()),
                false);
        chain.runTo(8);

        assertThat(model.lastVotedHeight()).isEqualTo(5);
        assertThat(chain.book.count()).isEqualTo(valid);
    }

    @Test
    void jailsAnAbsentValidatorWhoseNodeThenAsksForNoVote() throws IOException {
        signFiveBlocks(10, 1);
        model.stopNodes();
        chain.runUntil(model::jailed);
        chain.asked.clear();
        chain.restart(chain.signer("old"), false);
        chain.runTo(80);
        assertThat(chain.asked).isEmpty();

        model.unjail();
        chain.runTo(82);
        assertThat(model.lastVotedHeight()).isEqualTo(82);
        assertThat(model.missed()).isEqualTo(ChainModel.MISSES_UNTIL_JAIL);
    }

    @Test
    void needsTheNewKeyTwoHeightsAfterARotation() throws IOException {
        signFiveBlocks(40, 1);
        ConsensusKey next = ConsensusKey.generate(directory.resolve("next.json"));
        model.rotate(next.publicKey());
        chain.runUntil(model::waitsForUs);
        assertThat(model.height()).isEqualTo(6);
        assertThat(chain.askedAt(7, Position.PREVOTE)).isEmpty();

        chain.restart(new FileSigner("next", next.file(), directory.resolve("state.json"))::answer, false);
        chain.runTo(7);
        assertThat(model.lastVotedHeight()).isEqualTo(7);
    }

    @Test
    void marksConflictsAcrossAReset() throws IOException {
        signFiveBlocks(10, 1);
        model.reset();
        assertThat(model.height()).isZero();
        chain.restart(chain.signer("new"), true);
        chain.runTo(3);

        assertThat(chain.book.conflicts()).isNotEmpty().allMatch(SignatureBook.Conflict::acrossReset);
    }
}
