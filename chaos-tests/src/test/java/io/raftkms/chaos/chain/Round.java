package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** One round of the open height, as the network or a node without peers knows it. */
final class Round {
    /** The step before the proposal, in which the network waits for a timeout. */
    static final int WAITING = 0;

    final long height;
    final int number;
    /** For each step, the first signature of our validator that has arrived. */
    final Map<Integer, SignedMessage> ours = new HashMap<>();
    /** For each step, the block that one of our nodes last asked to have signed. */
    final Map<Integer, Block> asked = new HashMap<>();

    /** {@link #WAITING}, or the step of a {@link Position}. */
    int step = WAITING;

    /** By the chain's clock; in the future while the round is {@link #WAITING}. */
    Instant begins;

    boolean wePropose;
    /** The proposal that came in time, which the other validators prevote. */
    Block proposal = Block.NIL;
    /** The block with more than two thirds of the prevotes, which the other validators precommit. */
    Block polka = Block.NIL;

    Round(long height, int number, Instant begins) {
        this.height = height;
        this.number = number;
        this.begins = begins;
    }

    Round copy() {
        Round copy = new Round(height, number, begins);
        copy.ours.putAll(ours);
        copy.asked.putAll(asked);
        copy.step = step;
        copy.wePropose = wePropose;
        copy.proposal = proposal;
        copy.polka = polka;
        return copy;
    }

    Position position(int atStep) {
        return new Position(height, number, atStep);
    }

    Optional<SignedMessage> ourSignature(int atStep) {
        return Optional.ofNullable(ours.get(atStep));
    }

    Optional<Block> ourBlock(int atStep) {
        return ourSignature(atStep).map(signed -> signed.message().block());
    }

    /** The only block that an honest node can vote for at this step; nil if there is none. */
    Block candidate(int atStep) {
        return atStep == Position.PRECOMMIT
                ? polka
                : ourBlock(Position.PROPOSAL).orElse(proposal);
    }
}
