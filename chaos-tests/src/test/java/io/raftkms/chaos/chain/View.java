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
 * @param cutOffAt the step of the present round at which the votes of the other validators stopped coming
 */
record View(BlockStore blocks, List<Round> rounds, Optional<String> activeKey, Optional<Integer> cutOffAt) {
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
        return new View(blocks.copy(), rounds.stream().map(Round::copy).toList(), activeKey, Optional.of(round().step));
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

    /** Whether the vote of another validator has arrived. Of the step that was cut off, only that of validator 1 has. */
    boolean hasVoteOf(int validator, Round round, int step) {
        return cutOffAt.filter(any -> round.number == round().number)
                .map(last -> step < last || (step == last && validator == 1))
                .orElse(step <= round.step);
    }
}
