package io.raftkms.protocol.network;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.privval.Dialect;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.RawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.protocol.signbytes.Step;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Berachain (berachain/cometbft bera-v1.x) aggregates the BLS signatures of a commit, so its votes are signed without a
 * timestamp. Requests and replies carry Go's zero time. With tag 9, {@code {1 bytes}}, its nodes may ask for the
 * signature of an SSZ root.
 */
record Berachain() implements Network {
    private static final String ROOT = "sszRoot";
    private static final int ROOT_BYTES = 32;

    @Override
    public String name() {
        return "berachain";
    }

    @Override
    public String title() {
        return "Berachain";
    }

    @Override
    public boolean needsSetting() {
        return true;
    }

    @Override
    public Optional<String> keyFileUse(String chainId) {
        return Optional.of("beacon-kit signs its beacon blocks with the key file on the node.");
    }

    @Override
    public boolean hasChainId(String chainId) {
        return chainId.equals("mainnet-beacon-80094") || chainId.equals("testnet-beacon-80069");
    }

    @Override
    public boolean isShownBy(PrivvalRequest message) {
        return message instanceof SignVote sign && sign.vote().timestamp().equals(GoTime.ZERO);
    }

    /**
     * Keeps the timestamp of a vote that has one. Such a vote comes from a node of a different network, so
     * {@link #fits} rejects it.
     */
    @Override
    public PrivvalRequest decode(byte[] body) throws UndecodableMessageException {
        PrivvalRequest request = RequestCodec.decode(body);
        return isShownBy(request) ? undated((SignVote) request) : request;
    }

    @Override
    public boolean fits(PrivvalRequest.Sign request, ConsensusPublicKey key) {
        return switch (request) {
            case SignVote sign ->
                !sign.vote().dated()
                        && sign.vote().secondExtension().isEmpty()
                        && Network.ofKey(key).isEmpty();
            case PrivvalRequest.SignProposal _ -> Network.super.fits(request, key);
        };
    }

    @Override
    public CanonicalVote canonical(CanonicalVote stock) {
        return stock.undated();
    }

    @Override
    public PrivvalRequest read(PrivvalRequest message, String chainId) {
        try {
            return message instanceof RawBytes raw
                    ? new SignRawBytes(chainId, Fields.bytes(raw.body(), 1), ROOT)
                    : message;
        } catch (UndecodableMessageException _) {
            return message;
        }
    }

    @Override
    public List<String> kinds() {
        return List.of(ROOT);
    }

    /**
     * A root is signed unchanged. The sign bytes of a nil vote or an extension can also be 32 bytes long;
     * {@link #violation} rejects those.
     */
    @Override
    public Optional<String> fault(SignRawBytes request) {
        int size = request.rawBytes().size();
        return size == ROOT_BYTES ? Optional.empty() : Optional.of("have a length of " + size + ", not " + ROOT_BYTES);
    }

    @Override
    public Optional<SignRawBytes> requestOf(String chainId, ByteString signBytes) {
        return Optional.of(new SignRawBytes(chainId, signBytes, ROOT))
                .filter(root -> fault(root).isEmpty());
    }

    /**
     * Flags 4 and 5 are votes for the block, and 6 and 7 are votes for nil. The first flag of each pair carries the
     * aggregate signature, and the second carries no signature.
     */
    @Override
    public int stockFlag(int flag) {
        return switch (flag) {
            case 4, 5 -> 2;
            case 6, 7 -> 3;
            default -> flag;
        };
    }

    @Override
    public SimulatedNode node() {
        return new Node();
    }

    private static SignVote undated(SignVote request) {
        return request.with(request.vote().undated());
    }

    private record Node() implements SimulatedNode {
        @Override
        public Dialect dialect() {
            return Dialect.V1;
        }

        @Override
        public KeyType keyType() {
            return KeyType.BLS12_381;
        }

        @Override
        public PrivvalRequest.Sign asks(PrivvalRequest.Sign stock) {
            return stock instanceof SignVote vote ? undated(vote) : stock;
        }

        @Override
        public List<SignRawBytes> extras(String chainId, long height) {
            byte[] root = Sha256.of((chainId + " " + height).getBytes(StandardCharsets.UTF_8));
            // The first byte is fixed, so that the root can never be mistaken for sign bytes.
            root[0] = 0;
            return List.of(new SignRawBytes(chainId, ByteString.copyFrom(root), ROOT));
        }

        @Override
        public List<PrivvalRequest.OfChain> forbidden(String chainId, long height) {
            // With a chain id of 18 characters, a nil vote in round 0 has 32 bytes.
            ByteString nilVote = new CanonicalVote(
                            Step.PREVOTE.messageType(),
                            height,
                            0,
                            BlockId.NIL,
                            GoTime.ZERO,
                            "another-chain-0001",
                            false)
                    .signBytes();
            return List.of(
                    new SignRawBytes(chainId, nilVote, ROOT),
                    new SignRawBytes(chainId, ByteString.copyFrom(new byte[ROOT_BYTES + 1]), ROOT));
        }

        @Override
        public byte[] encode(PrivvalRequest request, ByteString validatorAddress) {
            return RequestCodec.encode(
                    request instanceof SignRawBytes root ? new RawBytes(Fields.of(1, root.rawBytes())) : request,
                    validatorAddress);
        }

        @Override
        public PrivvalReply decode(PrivvalRequest asked, ByteString validatorAddress, byte[] body)
                throws UndecodableMessageException {
            PrivvalReply reply = ReplyCodec.decode(body);
            if (reply instanceof PrivvalReply.SignedVote vote
                    && !vote.timestamp().equals(GoTime.ZERO)) {
                throw UndecodableMessageException.malformed("the vote in the reply contains a timestamp");
            }
            return reply;
        }
    }
}
