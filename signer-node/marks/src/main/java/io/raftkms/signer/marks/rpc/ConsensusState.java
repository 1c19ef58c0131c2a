package io.raftkms.signer.marks.rpc;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's answer to {@code /consensus_state}: the height that it is deciding, and the votes that it has for that
 * height. The answer abbreviates signatures, so nothing in it can be verified.
 *
 * @param step CometBFT's {@code RoundStepType}, from 1 (new height) to 8 (commit)
 * @param proposer address of the round's proposer, upper-case hex; empty if the node does not show it
 * @param votes the last prevote and the last precommit of each validator, for a block or for nil
 * @param showsVotes false if this kind of node never shows its votes, so that the empty list says nothing
 */
public record ConsensusState(long height, int round, int step, String proposer, List<Vote> votes, boolean showsVotes) {
    /** {@code RoundStepNewRound}, in which a node of a chain without empty blocks waits for a transaction. */
    private static final int NEW_ROUND = 2;

    private static final int PRECOMMIT = 6;
    private static final int COMMIT = 8;
    private static final int PREFIX_CHARS = 12;

    public ConsensusState {
        votes = List.copyOf(votes);
    }

    /**
     * A prevote or precommit.
     *
     * @param addressPrefix the first 6 bytes of the validator's address, upper-case hex
     */
    public record Vote(String addressPrefix, int round, Step step) {}

    /**
     * The positions of the last prevote and the last precommit that the node has of a validator, in ascending order.
     *
     * @param address upper-case hex
     */
    public List<HeightRoundStep> votesOf(String address) {
        return votes.stream()
                .filter(vote -> address.startsWith(vote.addressPrefix()))
                .map(vote -> new HeightRoundStep(height, vote.round(), vote.step()))
                .sorted()
                .toList();
    }

    /** @param addresses upper-case hex */
    Stream<String> votersAmong(Set<String> addresses) {
        return votersAmong(addresses, _ -> true);
    }

    Stream<String> votersAmong(Set<String> addresses, Predicate<Vote> counts) {
        Set<String> voters =
                votes.stream().filter(counts).map(Vote::addressPrefix).collect(Collectors.toSet());
        return addresses.stream()
                .filter(one -> one.length() >= PREFIX_CHARS && voters.contains(one.substring(0, PREFIX_CHARS)));
    }

    /** Whether the node has not begun to decide this height: it waits for its commit timeout or for a transaction. */
    public boolean isIdle() {
        return round == 0 && step <= NEW_ROUND && votes.isEmpty();
    }

    /** Whether the node has the precommits that decide this height. If it stays there, it cannot get or apply the block. */
    public boolean isDecided() {
        return step >= COMMIT;
    }

    /** Whether the node has such a vote as {@link #hasPresentVoteOf} means of any validator but these. */
    public boolean hasPresentVoteOfOthers(List<String> addresses) {
        return votes.stream()
                .map(Vote::addressPrefix)
                .filter(voter -> addresses.stream().noneMatch(own -> own.startsWith(voter)))
                .anyMatch(this::hasPresentVoteOf);
    }

    /** Whether the node has a validator's vote of the kind that it is waiting for. */
    public boolean hasPresentVoteOf(String address) {
        HeightRoundStep awaited = new HeightRoundStep(height, round, step >= PRECOMMIT ? Step.PRECOMMIT : Step.PREVOTE);
        return votesOf(address).stream().anyMatch(vote -> vote.compareTo(awaited) >= 0);
    }
}
