package io.raftkms.protocol.privval;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

/**
 * The validator that a vote names. It is not signed and affects no decision, so it is not part of a
 * {@link PrivvalRequest}. It is only echoed in the reply.
 *
 * @param index the validator's index in the validator set
 */
public record Voter(ByteString address, int index) {
    public static final Voter NONE = new Voter(ByteString.EMPTY, 0);

    /** Addresses have 20 bytes. The limit keeps a reply small, whatever the request contains. */
    private static final int MAX_ADDRESS_BYTES = 64;

    /** Reads the voter of a request for a vote. */
    public static Voter of(byte[] body) throws UndecodableMessageException {
        ByteString vote = Fields.bytes(UnsafeByteOperations.unsafeWrap(body), 3, 1);
        ByteString address = Fields.bytes(vote, 6);
        return address.size() > MAX_ADDRESS_BYTES
                ? NONE
                : new Voter(ByteString.copyFrom(address.toByteArray()), (int) Fields.number(vote, 7));
    }
}
