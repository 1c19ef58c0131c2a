package io.raftkms.protocol.network;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.CelestiaPayload;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.RawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.signbytes.RawBytesGuard;
import io.raftkms.protocol.signbytes.SignBytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Celestia (celestia-core v0.40.8, since celestia-app v6) signs votes and proposals as upstream does. Its nodes use tag
 * 9 to request signatures of raw bytes (CIP-40). The signed message consists of a fixed prefix, the chain id, the raw
 * bytes and their kind.
 */
record Celestia() implements Network {
    private static final Pattern CHAIN_IDS = Pattern.compile("celestia|(mocha|arabica)-[0-9]+");

    @Override
    public String name() {
        return "celestia";
    }

    @Override
    public String title() {
        return "Celestia";
    }

    @Override
    public boolean needsSetting() {
        return true;
    }

    @Override
    public String setting() {
        return "raw_bytes = true or " + Network.super.setting();
    }

    @Override
    public Optional<String> addressPrefix(String chainId) {
        return Optional.of("celestiavalcons");
    }

    @Override
    public boolean hasChainId(String chainId) {
        return CHAIN_IDS.matcher(chainId).matches();
    }

    @Override
    public boolean isShownBy(PrivvalRequest message) {
        return message instanceof RawBytes raw
                && RequestCodec.celestia(raw)
                        .filter(request -> !request.uniqueId().isEmpty())
                        .isPresent();
    }

    @Override
    public PrivvalRequest read(PrivvalRequest message, String chainId) {
        return message instanceof RawBytes raw
                ? RequestCodec.celestia(raw).<PrivvalRequest>map(known -> known).orElse(raw)
                : message;
    }

    @Override
    public List<String> kinds() {
        return Arrays.stream(CelestiaPayload.values())
                .map(CelestiaPayload::uniqueId)
                .toList();
    }

    @Override
    public Optional<String> fault(SignRawBytes request) {
        return CelestiaPayload.of(request.uniqueId())
                .fault(request.rawBytes())
                .or(() -> RawBytesGuard.looksCanonical(signBytes(request))
                        ? Optional.of("could be read as a protobuf message")
                        : Optional.empty());
    }

    @Override
    public ByteString signBytes(SignRawBytes request) {
        return SignBytes.celestiaRawBytes(request.chainId(), request.rawBytes(), request.uniqueId());
    }

    @Override
    public Optional<SignRawBytes> requestOf(String chainId, ByteString signBytes) {
        return SignBytes.fieldsOfCelestiaRawBytes(signBytes)
                .flatMap(fields -> RequestCodec.celestia(new RawBytes(fields)))
                .filter(request ->
                        !request.rawBytes().isEmpty() && !request.uniqueId().isEmpty())
                .filter(request ->
                        request.chainId().equals(chainId) && signBytes(request).equals(signBytes));
    }

    @Override
    public SimulatedNode node() {
        return new Node();
    }

    private record Node() implements SimulatedNode {
        @Override
        public List<SignRawBytes> extras(String chainId, long height) {
            return List.of(compactBlock(chainId, height));
        }

        @Override
        public List<PrivvalRequest.OfChain> forbidden(String chainId, long height) {
            return List.of(
                    new SignRawBytes(chainId, compactBlock(chainId, height).rawBytes(), "unknown"),
                    compactBlock(chainId + "-not", height));
        }

        private static SignRawBytes compactBlock(String chainId, long height) {
            ByteString message = Fields.of(1, ByteString.copyFromUtf8("block " + height));
            ByteString length = ByteString.copyFrom(new byte[] {(byte) message.size()});
            return new SignRawBytes(chainId, length.concat(message), CelestiaPayload.COMPACT_BLOCK.uniqueId());
        }
    }
}
