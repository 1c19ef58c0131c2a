package io.raftkms.protocol.network;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.privval.Answered;
import io.raftkms.protocol.privval.Dialect;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.Ping;
import io.raftkms.protocol.privval.PrivvalRequest.RawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.privval.UndecodableMessageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * BNB Greenfield (greenfield-cometbft v1.3.2) signs votes and proposals as upstream does. Before a proposal its nodes
 * ask for a RANDAO reveal: a signature of SHA-256 of the chain id and a slash, followed by the height in 8 bytes. The
 * reveal uses upstream's ping tags, and the ping uses the next two tags:
 *
 * <pre>
 * 7   {1 {1 height}, 2 chain id}             9    ping
 * 8   {1 {1 height, 2 signature}, 2 error}   10   pong
 * </pre>
 */
record Greenfield() implements Network {
    private static final Pattern CHAIN_IDS = Pattern.compile("greenfield_(1017|5600)-[0-9]+");
    private static final String REVEAL = "randaoReveal";

    /** A proposer has voted at the previous height, unless it has just missed a few blocks. */
    private static final long MOST_HEIGHTS_AHEAD = 10;

    @Override
    public String name() {
        return "greenfield";
    }

    @Override
    public String title() {
        return "Greenfield";
    }

    @Override
    public boolean needsSetting() {
        return true;
    }

    @Override
    public boolean hasChainId(String chainId) {
        return CHAIN_IDS.matcher(chainId).matches();
    }

    @Override
    public boolean isShownBy(PrivvalRequest message) {
        return switch (message) {
            case Ping _, RawBytes _ -> !read(message, "").equals(message);
            case PrivvalRequest.OfChain _ -> false;
        };
    }

    @Override
    public boolean isRuledOutBy(PrivvalRequest message) {
        return message instanceof Ping ping && ping.body().isEmpty();
    }

    @Override
    public PrivvalRequest read(PrivvalRequest message, String chainId) {
        try {
            return switch (message) {
                case RawBytes(ByteString body) -> body.isEmpty() ? new Ping() : message;
                case Ping(ByteString body) ->
                    Fields.bytes(body, 2).isEmpty()
                            ? message
                            : reveal(Fields.bytes(body, 2).toStringUtf8(), Fields.number(Fields.bytes(body, 1), 1));
                case PrivvalRequest.OfChain _ -> message;
            };
        } catch (UndecodableMessageException _) {
            return message;
        }
    }

    @Override
    public List<String> kinds() {
        return List.of(REVEAL);
    }

    @Override
    public Optional<String> fault(SignRawBytes request) {
        return request.rawBytes().size() == Long.BYTES && height(request) >= 1
                ? Optional.empty()
                : Optional.of("do not encode a height of 1 or more");
    }

    @Override
    public ByteString signBytes(SignRawBytes request) {
        return domain(request.chainId()).concat(request.rawBytes());
    }

    @Override
    public Optional<SignRawBytes> requestOf(String chainId, ByteString signBytes) {
        ByteString domain = domain(chainId);
        return signBytes.startsWith(domain)
                ? Optional.of(new SignRawBytes(chainId, signBytes.substring(domain.size()), REVEAL))
                : Optional.empty();
    }

    /** A reveal far ahead of the chain would disclose future randomness. */
    @Override
    public boolean isPremature(SignRawBytes request, long markHeight) {
        return height(request) - markHeight > MOST_HEIGHTS_AHEAD;
    }

    @Override
    public byte[] pong() {
        return Fields.of(10, ByteString.EMPTY).toByteArray();
    }

    @Override
    public byte[] reply(SignRawBytes request, ByteString signature) {
        return Fields.of(8, Fields.of(1, Fields.of(1, height(request)).concat(Fields.of(2, signature))))
                .toByteArray();
    }

    @Override
    public byte[] refusal(int code, String description) {
        return Fields.of(8, Fields.of(2, ReplyCodec.errorMessage(code, description)))
                .toByteArray();
    }

    @Override
    public SimulatedNode node() {
        return new Node();
    }

    private static SignRawBytes reveal(String chainId, long height) {
        return new SignRawBytes(
                chainId,
                ByteString.copyFrom(
                        ByteBuffer.allocate(Long.BYTES).putLong(height).array()),
                REVEAL);
    }

    private static long height(SignRawBytes reveal) {
        return ByteBuffer.wrap(reveal.rawBytes().toByteArray()).getLong();
    }

    private static ByteString domain(String chainId) {
        return ByteString.copyFrom(Sha256.of((chainId + "/").getBytes(StandardCharsets.UTF_8)));
    }

    private record Node() implements SimulatedNode {
        @Override
        public Dialect dialect() {
            return Dialect.V0_34;
        }

        @Override
        public List<SignRawBytes> extras(String chainId, long height) {
            return List.of(reveal(chainId, height));
        }

        @Override
        public List<PrivvalRequest.OfChain> forbidden(String chainId, long height) {
            return List.of(reveal(chainId, height + 1_000_000), reveal(chainId + "-not", height));
        }

        @Override
        public byte[] encode(PrivvalRequest request, ByteString validatorAddress) {
            return switch (request) {
                case SignRawBytes reveal
                when reveal.uniqueId().equals(REVEAL) ->
                    RequestCodec.encode(new Ping(Fields.of(1, Fields.of(1, height(reveal)))
                            .concat(Fields.of(2, ByteString.copyFromUtf8(reveal.chainId())))));
                case Ping _ -> RequestCodec.encode(new RawBytes(ByteString.EMPTY), validatorAddress);
                case PrivvalRequest.OfChain _, RawBytes _ -> RequestCodec.encode(request, validatorAddress);
            };
        }

        @Override
        public PrivvalReply decode(PrivvalRequest asked, ByteString validatorAddress, byte[] body)
                throws UndecodableMessageException {
            PrivvalReply stock = ReplyCodec.decode(body);
            return switch (stock) {
                case PrivvalReply.Pong _ -> {
                    ByteString reply = Fields.bytes(ByteString.copyFrom(body), 8);
                    ByteString error = Fields.bytes(reply, 2);
                    yield error.isEmpty()
                            ? new PrivvalReply.RawBytes(Fields.bytes(reply, 1, 2))
                            : new PrivvalReply.Error(
                                    Answered.RAW_BYTES,
                                    (int) Fields.number(error, 1),
                                    Fields.bytes(error, 2).toStringUtf8());
                }
                // Tag 10 is the pong, whatever upstream reads in it.
                case PrivvalReply.RawBytes _ -> asked instanceof Ping ? new PrivvalReply.Pong() : stock;
                case PrivvalReply.Error error ->
                    error.answered() == Answered.RAW_BYTES && asked instanceof Ping ? new PrivvalReply.Pong() : stock;
                case PrivvalReply.PubKey _, PrivvalReply.SignedVote _, PrivvalReply.SignedProposal _ -> stock;
            };
        }
    }
}
