package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Canonical.Timestamp;
import java.time.Instant;

/**
 * A vote or a proposal. Proposals have no proof of lock.
 *
 * @param block {@link Block#NIL} in a vote for nil
 */
public record Message(String chainId, Position at, Block block, Instant time) {
    public boolean isProposal() {
        return at.step() == Position.PROPOSAL;
    }

    public byte[] signBytes() {
        Timestamp stamp = new Timestamp(time.getEpochSecond(), time.getNano());
        return isProposal()
                ? new Canonical.Proposal(at.height(), at.round(), -1, block, stamp, chainId).signBytes()
                : new Canonical.Vote(at.step() - 1, at.height(), at.round(), block, stamp, chainId).signBytes();
    }

    Message withTime(Instant other) {
        return new Message(chainId, at, block, other);
    }

    String stepName() {
        return switch (at.step()) {
            case Position.PROPOSAL -> "proposal";
            case Position.PREVOTE -> "prevote";
            default -> "precommit";
        };
    }

    static Instant instant(Timestamp stamp) {
        return Instant.ofEpochSecond(stamp.seconds(), stamp.nanos());
    }

    @Override
    public String toString() {
        return stepName() + " " + at.height() + "/" + at.round() + " for "
                + (block.isNil() ? "nil" : block.hash().substring(0, 6));
    }
}
