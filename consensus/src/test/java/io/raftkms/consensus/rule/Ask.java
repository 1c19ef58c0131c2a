package io.raftkms.consensus.rule;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import java.time.Instant;
import java.util.Arrays;

/**
 * The content of a validator node's request. Short to write in tests, and the input of the naive model.
 *
 * @param block {@code '-'} for nil, else a letter
 * @param polRound only relevant for proposals
 * @param second the second in the timestamp
 */
public record Ask(Step step, long height, int round, char block, int polRound, int second) {
    public static final char NIL = '-';

    /** The second of a vote whose timestamp is not signed, as on some forks of CometBFT. */
    public static final int UNDATED = -1;

    public static Ask proposal(long height, int round, char block) {
        return new Ask(Step.PROPOSAL, height, round, block, -1, 0);
    }

    public static Ask prevote(long height, int round, char block) {
        return new Ask(Step.PREVOTE, height, round, block, -1, 0);
    }

    public static Ask precommit(long height, int round, char block) {
        return new Ask(Step.PRECOMMIT, height, round, block, -1, 0);
    }

    public Ask at(int otherSecond) {
        return new Ask(step, height, round, block, polRound, otherSecond);
    }

    public Ask withPolRound(int other) {
        return new Ask(step, height, round, block, other, second);
    }

    public Ask higherBy(long heights) {
        return new Ask(step, height + heights, round, block, polRound, second);
    }

    public boolean undated() {
        return second == UNDATED && step != Step.PROPOSAL;
    }

    public HeightRoundStep position() {
        return new HeightRoundStep(height, round, step);
    }

    /** The request on a chain, with real sign bytes. */
    public Reservation on(String chainId) {
        return new Reservation(position(), signBytes(chainId));
    }

    public ByteString signBytes(String chainId) {
        Instant time = Instant.ofEpochSecond(1_700_000_000L + second);
        if (step == Step.PROPOSAL) {
            return SignBytes.proposal(chainId, new Proposal(height, round, polRound, blockId(), time));
        }
        if (undated()) {
            return new CanonicalVote(step.messageType(), height, round, blockId(), time, chainId)
                    .undated()
                    .signBytes();
        }
        return SignBytes.vote(chainId, new Vote(step.messageType(), height, round, blockId(), time, ByteString.EMPTY));
    }

    private BlockId blockId() {
        if (block == NIL) {
            return BlockId.NIL;
        }
        byte[] hash = new byte[32];
        Arrays.fill(hash, (byte) block);
        return new BlockId(ByteString.copyFrom(hash), 1, ByteString.copyFrom(hash));
    }
}
