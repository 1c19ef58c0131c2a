package io.raftkms.protocol.privval;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.wire.PrivvalWire;
import io.raftkms.protocol.signbytes.GoTime;
import java.time.Instant;
import java.util.Optional;

/** Encodes signed replies that do not repeat the request. */
final class BareReplies {
    private BareReplies() {}

    /**
     * Encodes the minimal vote reply that upstream nodes accept. Used by simulated signers.
     *
     * @param timestamp the time in the signed bytes, not the one in the request
     * @param extensionSignature present only for a precommit for a block, and only if its extension was signed
     */
    static byte[] vote(ByteString signature, Instant timestamp, Optional<ByteString> extensionSignature) {
        PrivvalWire.Vote.Builder vote = PrivvalWire.Vote.newBuilder()
                .setTimestamp(GoTime.toWire(timestamp))
                .setSignature(signature);
        extensionSignature.ifPresent(vote::setExtensionSignature);
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getSignedVoteResponseBuilder().setVote(vote);
        return envelope.build().toByteArray();
    }

    /** Encodes the minimal proposal reply that upstream nodes accept. Used by simulated signers. */
    static byte[] proposal(ByteString signature, Instant timestamp) {
        PrivvalWire.Message.Builder envelope = PrivvalWire.Message.newBuilder();
        envelope.getSignedProposalResponseBuilder()
                .getProposalBuilder()
                .setTimestamp(GoTime.toWire(timestamp))
                .setSignature(signature);
        return envelope.build().toByteArray();
    }
}
