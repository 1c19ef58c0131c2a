package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * What RPC shows about one chain and its enrolled keys. Only the leader reads RPC, so only the leader has observations.
 * They travel between members as JSON: times are ages, and null always means unknown.
 *
 * @param height of the newest block that any node has shown; kept while RPC fails
 * @param blockAgeMillis how long ago that block appeared
 * @param halted true if the node tries to decide a height and gets no block for much longer than usual, which is also how
 *     a stuck node looks; false if the chain makes blocks, or waits for a transaction; null if RPC fails, shows only nodes
 *     that are behind, or was not watched long enough
 * @param waitsAt the height that the chain cannot decide, {@code height + 1} or its first one; null unless {@code halted} is true
 * @param haltCorroborated whether the halt rests on more than the word of the validator's own nodes.
 * @param trouble why RPC cannot be read, as {@code node HOST:PORT: reason}; null while one address works
 * @param keys the enrolled keys that are not sealed
 * @param otherChain a node that reports another chain id, if that is part of the trouble
 * @param recent null before a commit was read
 * @param slashing of those keys whose record in x/slashing is known, and was current at the block {@code height}
 * @param upgrade the last one that the chain has scheduled, also after its height
 */
public record ChainObservation(
        String chainId,
        Long height,
        Long blockAgeMillis,
        Boolean halted,
        Long waitsAt,
        boolean haltCorroborated,
        String trouble,
        List<KeyObservation> keys,
        @JsonInclude(JsonInclude.Include.NON_NULL) OtherChain otherChain,
        NodeFacts nodes,
        @JsonInclude(JsonInclude.Include.NON_NULL) Tally recent,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<JailDistance> slashing,
        @JsonInclude(JsonInclude.Include.NON_NULL) ChainUpgrade upgrade) {
    /** How many of the last {@code checked} blocks lack the validator's vote, whichever leader has read them. */
    public record Tally(long missed, long checked) {}

    public ChainObservation {
        keys = keys == null ? List.of() : List.copyOf(keys);
        slashing = slashing == null ? List.of() : List.copyOf(slashing);
    }

    /** Without a tally. */
    public ChainObservation(
            String chainId,
            Long height,
            Long blockAgeMillis,
            Boolean halted,
            Long waitsAt,
            boolean haltCorroborated,
            String trouble,
            List<KeyObservation> keys,
            OtherChain otherChain,
            NodeFacts nodes) {
        this(
                chainId,
                height,
                blockAgeMillis,
                halted,
                waitsAt,
                haltCorroborated,
                trouble,
                keys,
                otherChain,
                nodes,
                null,
                null,
                null);
    }

    /** The same observation, with the tally of this strip. */
    public ChainObservation counting(BlockStrip strip) {
        List<BlockMark> marks = strip.marks()
                .chars()
                .mapToObj(symbol -> BlockMark.of((char) symbol))
                .toList();
        long missed = Collections.frequency(marks, BlockMark.MISSED);
        Tally tally = new Tally(
                missed, missed + marks.stream().filter(BlockMark::hasVote).count());
        return with(tally, slashing, upgrade);
    }

    /** The same observation, with these distances to jail. */
    public ChainObservation with(List<JailDistance> distances) {
        return with(recent, distances, upgrade);
    }

    /** The same observation, with this upgrade. */
    public ChainObservation with(ChainUpgrade scheduled) {
        return with(recent, slashing, scheduled);
    }

    private ChainObservation with(Tally tally, List<JailDistance> distances, ChainUpgrade scheduled) {
        return new ChainObservation(
                chainId,
                height,
                blockAgeMillis,
                halted,
                waitsAt,
                haltCorroborated,
                trouble,
                keys,
                otherChain,
                nodes,
                tally,
                distances,
                scheduled);
    }

    /** For a chain of whose nodes nothing else is known. */
    public ChainObservation(
            String chainId,
            Long height,
            Long blockAgeMillis,
            Boolean halted,
            Long waitsAt,
            boolean haltCorroborated,
            String trouble,
            List<KeyObservation> keys) {
        this(chainId, height, blockAgeMillis, halted, waitsAt, haltCorroborated, trouble, keys, null, null);
    }

    /** @param address upper-case hex */
    public Optional<KeyObservation> key(String address) {
        return keys.stream().filter(key -> key.address().equals(address)).findFirst();
    }

    /**
     * What the commits show about one key. Blocks at which the key was outside the validator set are not counted.
     *
     * @param address upper-case hex
     * @param inValidatorSet false if the validator is jailed or inactive; null if that is unknown, also while RPC fails
     * @param votingShare the key's part of the voting power, from 0 to 1; null if unknown
     * @param blocksSeen how many commits the next two numbers cover: the last ones that this leader read, at most 100
     * @param missed how many of those commits lack the key's vote
     * @param signedButMissing how many of the missed votes this cluster did sign
     * @param missedInARow how many of the newest commits in a row lack the key's vote; can exceed {@code blocksSeen}
     * @param signedButMissingInARow how many of the newest commits in a row lack a vote that this cluster did sign
     * @param votesNotCounted whether the chain is halted at a height at which this cluster has signed a vote that the chain
     *     does not count, as {@link UncountedVotes} decides
     * @param proposalsLostInARow at how many of the newest heights with a proposal of this cluster another block was
     *     committed; 0 if the last such height is more than 100 blocks ago
     * @param gaps into how many separate rows the {@code missed} commits fall
     * @param presentInARow how many of the newest commits in a row have the key's vote, at most {@code blocksSeen}
     * @param takeoverInARow how many of the {@code missedInARow} commits a takeover has cost
     */
    public record KeyObservation(
            String address,
            Boolean inValidatorSet,
            Double votingShare,
            int blocksSeen,
            int missed,
            int signedButMissing,
            @JsonProperty("missed_in_a_row") long missedInARow,
            @JsonProperty("signed_but_missing_in_a_row") long signedButMissingInARow,
            boolean votesNotCounted,
            @JsonProperty("proposals_lost_in_a_row") long proposalsLostInARow,
            int gaps,
            @JsonProperty("present_in_a_row") int presentInARow,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) @JsonProperty("takeover_in_a_row")
            long takeoverInARow) {
        /** Without a takeover. */
        public KeyObservation(
                String address,
                Boolean inValidatorSet,
                Double votingShare,
                int blocksSeen,
                int missed,
                int signedButMissing,
                long missedInARow,
                long signedButMissingInARow,
                boolean votesNotCounted,
                long proposalsLostInARow,
                int gaps,
                int presentInARow) {
            this(
                    address,
                    inValidatorSet,
                    votingShare,
                    blocksSeen,
                    missed,
                    signedButMissing,
                    missedInARow,
                    signedButMissingInARow,
                    votesNotCounted,
                    proposalsLostInARow,
                    gaps,
                    presentInARow,
                    0);
        }

        /** The newest misses in a row that no takeover explains. */
        public long faultsInARow() {
            return missedInARow - takeoverInARow;
        }
    }
}
