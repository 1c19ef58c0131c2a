package io.raftkms.signer.marks.rpc;

import io.raftkms.protocol.signbytes.BlockId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The precommits for a block.
 *
 * @param round in which the block was decided
 * @param block {@link BlockId#NIL} if the answer has no readable id
 * @param time in the block's header
 * @param precommits by address, upper-case hex, of the validators that have precommitted the block or nil; empty if the
 *     answer lacks a part of what was signed
 * @param isFinal the answer's {@code canonical}: whether this is the commit that the next block contains. Until that block
 *     exists, precommits may still be added
 * @param validatorCount size of the validator set at this height, including the absent validators
 * @param validatorsHash the header's hash of that set, which changes with every member and voting power
 * @param proposer its address; empty if the answer has none
 */
public record Commit(
        long height,
        int round,
        BlockId block,
        Instant time,
        Map<String, Optional<Precommit>> precommits,
        boolean isFinal,
        int validatorCount,
        String validatorsHash,
        String proposer) {
    public Commit {
        precommits = Map.copyOf(precommits);
    }

    /** Whether the answer says who has signed. Otherwise, a validator that is not among the signers may have signed too. */
    public boolean namesItsSigners() {
        return !precommits.isEmpty() && !precommits.containsKey("");
    }

    /** Empty if the validator has no precommit here, or an unreadable one. */
    public Optional<Precommit> precommitOf(String address) {
        return precommits.getOrDefault(address, Optional.empty());
    }

    /** Addresses, upper-case hex, of the validators that have precommitted the block or nil. */
    public Set<String> signers() {
        return precommits.keySet();
    }
}
