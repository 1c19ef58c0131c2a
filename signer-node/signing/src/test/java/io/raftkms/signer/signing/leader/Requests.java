package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import java.time.Instant;

/** Creates requests for tests. */
public final class Requests {
    public static final String CHAIN = "test-chain";
    public static final Instant TIME = Instant.parse("2026-01-02T03:04:05.000000006Z");
    public static final BlockId BLOCK = new BlockId(hash(0xab), 1, hash(0xcd));

    private Requests() {}

    public static Vote prevote(long height) {
        return new Vote(Step.PREVOTE.messageType(), height, 0, BLOCK, TIME, ByteString.EMPTY);
    }

    public static Vote precommit(long height, ByteString extension) {
        return new Vote(Step.PRECOMMIT.messageType(), height, 0, BLOCK, TIME, extension);
    }

    public static Proposal proposal(long height) {
        return new Proposal(height, 0, -1, BLOCK, TIME);
    }

    public static PrivvalRequest.Sign request(Vote vote) {
        return new PrivvalRequest.SignVote(CHAIN, vote, false);
    }

    public static PrivvalRequest.Sign request(Proposal proposal) {
        return new PrivvalRequest.SignProposal(CHAIN, proposal);
    }

    /** A small message in the form of a compact block of Celestia. */
    public static PrivvalRequest.SignRawBytes compactBlock() {
        return rawBytes("compactBlock", ByteString.copyFrom(new byte[] {0x04, 0x0a, 0x02, 0x01, 0x02}));
    }

    public static PrivvalRequest.SignRawBytes rawBytes(String uniqueId, ByteString bytes) {
        return new PrivvalRequest.SignRawBytes(CHAIN, bytes, uniqueId);
    }

    private static ByteString hash(int value) {
        byte[] bytes = new byte[32];
        java.util.Arrays.fill(bytes, (byte) value);
        return ByteString.copyFrom(bytes);
    }
}
