package io.raftkms.protocol.network;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.privval.Dialect;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.privval.UndecodableMessageException;
import java.util.List;

/**
 * Simulates how a node of a {@link Network} sends requests and reads replies. The signer itself never uses this
 * interface.
 */
public interface SimulatedNode {
    default Dialect dialect() {
        return Dialect.V0_38;
    }

    default KeyType keyType() {
        return KeyType.ED25519;
    }

    /** Returns the request that this node sends in place of an upstream vote or proposal. */
    default PrivvalRequest.Sign asks(PrivvalRequest.Sign stock) {
        return stock;
    }

    /** The raw bytes that the proposer of a height asks for before its proposal. */
    default List<SignRawBytes> extras(String chainId, long height) {
        return List.of();
    }

    /** Requests that a signer must refuse after it has signed a prevote at this height. */
    default List<PrivvalRequest.OfChain> forbidden(String chainId, long height) {
        return List.of();
    }

    /** Writes a request, without a length prefix. */
    default byte[] encode(PrivvalRequest request, ByteString validatorAddress) {
        return RequestCodec.encode(request, validatorAddress);
    }

    /**
     * Reads the reply to a request.
     *
     * @throws UndecodableMessageException also if the real node would reject the reply before it checks the signature
     */
    default PrivvalReply decode(PrivvalRequest asked, ByteString validatorAddress, byte[] body)
            throws UndecodableMessageException {
        return ReplyCodec.decode(body);
    }
}
