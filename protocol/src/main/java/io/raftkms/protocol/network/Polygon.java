package io.raftkms.protocol.network;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.SignProposal;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Polygon's Heimdall (0xPolygon/cometbft v0.3.8-polygon) has uncompressed secp256k1 keys that sign Keccak-256. A
 * proposal may name a blob in field 8, which is signed. Every precommit for a block has a second extension, which is
 * signed unchanged, so only the forms that Heimdall creates are allowed (heimdall-v2, {@code app/vote_ext_utils.go}):
 *
 * <ul>
 *   <li>an empty extension, on a chain whose application does not use it;
 *   <li>a placeholder: a fixed text, the height of the vote and its chain id;
 *   <li>a checkpoint for Ethereum: byte 1 and six words of 32 bytes. The first word is an address. If its leading zeros
 *       were not required, the bytes could be an Ethereum transaction of type 1.
 * </ul>
 */
record Polygon() implements Network {
    private static final ByteString PLACEHOLDER = ByteString.copyFromUtf8("\t\r\n#HEIMDALL-VOTE-EXTENSION#\r\n\t|");
    private static final ByteString CHECKPOINT = ByteString.fromHex("01" + "00".repeat(12));
    private static final int CHECKPOINT_BYTES = 193;

    @Override
    public String name() {
        return "polygon";
    }

    @Override
    public String title() {
        return "Polygon";
    }

    @Override
    public boolean needsSetting() {
        return true;
    }

    @Override
    public Optional<String> keyFileUse(String chainId) {
        return Optional.of("heimdalld signs bridge transactions with the key file on the node.");
    }

    @Override
    public boolean hasChainId(String chainId) {
        return chainId.equals("heimdallv2-137") || chainId.equals("heimdallv2-80002");
    }

    @Override
    public boolean isShownBy(ConsensusPublicKey key) {
        return key.type() == KeyType.SECP256K1_ETH_UNCOMPRESSED;
    }

    @Override
    public boolean admits(ConsensusPublicKey key) {
        return isShownBy(key);
    }

    @Override
    public PrivvalRequest decode(byte[] body) throws UndecodableMessageException {
        PrivvalRequest request = RequestCodec.decode(body);
        return switch (request) {
            case SignProposal sign -> {
                BlockId blob = RequestCodec.blockId(Fields.bytes(ByteString.copyFrom(body), 5, 1, 8));
                yield new SignProposal(sign.chainId(), sign.proposal().withBlobId(blob));
            }
            case SignVote sign -> {
                ByteString second = Fields.bytes(ByteString.copyFrom(body), 3, 1, 11);
                yield sign.vote().isPrecommitForBlock() || !second.isEmpty()
                        ? sign.with(sign.vote().withSecondExtension(second))
                        : request;
            }
            case PrivvalRequest.PubKey _, PrivvalRequest.Ping _, PrivvalRequest.RawBytes _, SignRawBytes _ -> request;
        };
    }

    @Override
    public boolean fits(PrivvalRequest.Sign request, ConsensusPublicKey key) {
        return isShownBy(key)
                && !(request instanceof SignVote sign && (!sign.vote().dated() || lacksSecondExtension(sign)));
    }

    @Override
    public Optional<SignRawBytes> secondExtension(SignVote request) {
        return request.vote()
                .secondExtension()
                .map(bytes -> new SignRawBytes(
                        request.chainId(), bytes, isCheckpoint(bytes) ? "checkpoint" : "secondExtension"));
    }

    @Override
    public boolean needsRecord(SignRawBytes secondExtension) {
        return isCheckpoint(secondExtension.rawBytes());
    }

    @Override
    public Optional<String> violation(PrivvalRequest request) {
        if (request instanceof SignVote sign) {
            return sign.vote()
                    .secondExtension()
                    .filter(bytes -> !bytes.isEmpty()
                            && !bytes.equals(
                                    placeholder(sign.chainId(), sign.vote().height()))
                            && !isCheckpoint(bytes))
                    .map(bytes -> "the second vote extension of " + bytes.size()
                            + " bytes is neither a checkpoint nor the placeholder for this height and chain");
        }
        return Network.super.violation(request);
    }

    @Override
    public SimulatedNode node() {
        return new Node();
    }

    private static boolean isCheckpoint(ByteString bytes) {
        return bytes.size() == CHECKPOINT_BYTES && bytes.startsWith(CHECKPOINT);
    }

    private static boolean lacksSecondExtension(SignVote request) {
        return request.vote().isPrecommitForBlock()
                && request.vote().secondExtension().isEmpty();
    }

    private static ByteString placeholder(String chainId, long height) {
        return PLACEHOLDER
                .concat(ByteString.copyFrom(
                        ByteBuffer.allocate(Long.BYTES).putLong(height).array()))
                .concat(ByteString.copyFromUtf8("|" + chainId));
    }

    private record Node() implements SimulatedNode {
        private static final int BLOCKS_PER_CHECKPOINT = 10;

        @Override
        public KeyType keyType() {
            return KeyType.SECP256K1_ETH_UNCOMPRESSED;
        }

        @Override
        public PrivvalRequest.Sign asks(PrivvalRequest.Sign stock) {
            return switch (stock) {
                case SignProposal sign ->
                    new SignProposal(
                            sign.chainId(),
                            sign.proposal().withBlobId(sign.proposal().blockId()));
                case SignVote sign -> {
                    long height = sign.vote().height();
                    ByteString second = height % BLOCKS_PER_CHECKPOINT == 0
                            ? checkpoint(CHECKPOINT)
                            : placeholder(sign.chainId(), height);
                    yield lacksSecondExtension(sign) ? sign.with(sign.vote().withSecondExtension(second)) : sign;
                }
            };
        }

        @Override
        public List<PrivvalRequest.OfChain> forbidden(String chainId, long height) {
            ByteString hash = ByteString.copyFrom(Sha256.of(new byte[0]));
            Vote precommit = new Vote(
                    Step.PRECOMMIT.messageType(),
                    height,
                    0,
                    new BlockId(hash, 1, hash),
                    Instant.EPOCH,
                    ByteString.EMPTY);
            return Stream.of(
                            SignBytes.vote(chainId, precommit),
                            placeholder(chainId, height + 1),
                            checkpoint(ByteString.fromHex("01f8")))
                    .<PrivvalRequest.OfChain>map(
                            bytes -> new SignVote(chainId, precommit.withSecondExtension(bytes), false))
                    .toList();
        }

        private static ByteString checkpoint(ByteString start) {
            return start.concat(ByteString.copyFrom(new byte[CHECKPOINT_BYTES - start.size()]));
        }
    }
}
