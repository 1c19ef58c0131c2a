package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a node knows of its chain. A node with peers knows what the network knows. Any other node has a copy from the
 * moment at which it stopped or lost its peers.
 *
 * @param rounds of the open height, the present one last
 * @param activeKey our key in the set of the open height
 * @param heard the votes of the other validators in the present round
 */
record View(BlockStore blocks, List<Round> rounds, Optional<String> activeKey, Heard heard) {
    /** Every vote before this step has arrived, and of this step the votes of the first {@code validators}. */
    record Heard(int step, int validators) {
        static final Heard NOTHING = new Heard(Round.WAITING, 0);
    }

    Round round() {
        return rounds.get(rounds.size() - 1);
    }

    /** Empty unless the position is at the open height. */
    Optional<Round> roundOf(Position at) {
        return at.height() == round().height ? Optional.of(rounds.get((int) at.round())) : Optional.empty();
    }

    /** Whether it has our validator's signature at this position of the open height. */
    boolean has(Position at) {
        return rounds.stream()
                .anyMatch(round -> round.position(at.step()).equals(at) && round.ours.containsKey(at.step()));
    }

    /** A copy that the network no longer changes. */
    View frozen() {
        return frozen(heard.validators());
    }

    /** The same, if only so many votes of the present step have arrived. */
    View frozen(int validators) {
        return new View(
                blocks.copy(),
                rounds.stream().map(Round::copy).toList(),
                activeKey,
                new Heard(heard.step(), validators));
    }

    /** The same blocks, and nothing of the open height. */
    View withoutWal() {
        Round first = new Round(round().height, 0, rounds.get(0).begins);
        first.wePropose = rounds.get(0).wePropose;
        return new View(blocks, List.of(first), activeKey, Heard.NOTHING);
    }

    /** A node without peers gets as far as its prevote, which is for nil unless it already has the proposal. */
    void advanceAlone(Instant now, Duration timeout) {
        Round round = round();
        if (round.step == Round.WAITING && !now.isBefore(round.begins)) {
            round.step = Position.PROPOSAL;
        }
        if (round.step == Position.PROPOSAL
                && (!round.candidate(Position.PREVOTE).isNil() || !now.isBefore(round.begins.plus(timeout)))) {
            round.step = Position.PREVOTE;
        }
    }

    /** Whether the vote of another validator has arrived. They are numbered from 1. */
    boolean hasVoteOf(int validator, Round round, int step) {
        if (round.number != round().number) {
            return round.number < round().number;
        }
        return step < heard.step() || (step == heard.step() && validator <= heard.validators());
    }
}
