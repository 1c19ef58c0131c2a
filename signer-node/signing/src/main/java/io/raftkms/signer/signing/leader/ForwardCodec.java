package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.privval.RequestLimits;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.leader.wire.ForwardedReply;
import io.raftkms.signer.signing.leader.wire.ForwardedRequest;
import io.raftkms.signer.signing.reason.PositionText;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

/**
 * The {@code Sign} call between members. A caller is known to be a member, but it may be faulty, so everything is
 * checked again.
 */
public final class ForwardCodec {

    private ForwardCodec() {}

    static byte[] encode(LeaderRequest request) {
        return encode(request, "");
    }

    /** @param relayInstance identifies the relay instance that sends the request */
    public static byte[] encode(LeaderRequest request, String relayInstance) {
        ConsensusPublicKey key = request.key().publicKey();
        ByteString body = ByteString.copyFrom(RequestCodec.encode(request.request()));
        ForwardedRequest.Builder message = request.request() instanceof PrivvalRequest.Sign sign && !sign.isStock()
                ? ForwardedRequest.newBuilder().setForkMessage(body)
                : ForwardedRequest.newBuilder().setPrivvalMessage(body);
        long connection = switch (request) {
            case SigningRequest signing -> signing.connection();
            case LeaderRequest.RawBytesRequest _ -> 0;
        };
        return message.setConnection(connection)
                .setKeyType(key.type().wireName())
                .setPublicKey(key.bytes())
                .setValidator(request.validator())
                .setRelayInstance(relayInstance)
                .build()
                .toByteArray();
    }

    /**
     * Checks only the layout of raw bytes. The leader refuses disallowed raw bytes explicitly, so that the caller does
     * not keep retrying.
     */
    public static LeaderRequest decodeRequest(byte[] bytes) throws ForwardFormatException {
        try {
            ForwardedRequest message = ForwardedRequest.parseFrom(bytes);
            PrivvalRequest request = message.getForkMessage().isEmpty()
                    ? RequestCodec.decode(message.getPrivvalMessage().toByteArray())
                    : ofFork(message.getForkMessage().toByteArray(), keyOf(message));
            Optional<String> violation = RequestLimits.violation(request);
            if (violation.isPresent()) {
                throw new ForwardFormatException(violation.get(), null);
            }
            ConsensusPublicKey key = keyOf(message);
            if (request instanceof PrivvalRequest.RawBytes raw) {
                request = RequestCodec.celestia(raw)
                        .orElseThrow(() -> new ForwardFormatException("the raw bytes have an unknown format", null));
            }
            return LeaderRequest.of(key, message.getValidator(), message.getConnection(), request);
        } catch (InvalidProtocolBufferException | UndecodableMessageException | IllegalArgumentException e) {
            throw new ForwardFormatException("undecodable request: " + e.getMessage(), e);
        }
    }

    /**
     * Decodes a vote or proposal according to the network that it indicates. The leader later compares that network
     * with its own setting.
     */
    private static PrivvalRequest ofFork(byte[] body, ConsensusPublicKey key) throws UndecodableMessageException {
        PrivvalRequest stock = RequestCodec.decode(body);
        return stock instanceof PrivvalRequest.Sign sign ? Network.of(sign, key).decode(body) : stock;
    }

    private static ConsensusPublicKey keyOf(ForwardedRequest message) {
        KeyType type = Arrays.stream(KeyType.values())
                .filter(known -> known.wireName().equals(message.getKeyType()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown key type"));
        return new ConsensusPublicKey(type, message.getPublicKey());
    }

    /** Encodes a relay's query for the state of the rotation to this key. */
    public static byte[] encodeRotationQuestion(KeyId next) {
        return ForwardedRequest.newBuilder()
                .setRotationOfChain(next.chainId())
                .setKeyType(next.publicKey().type().wireName())
                .setPublicKey(next.publicKey().bytes())
                .build()
                .toByteArray();
    }

    /** Returns the new key if the request is a relay's query for a rotation state, and empty for any other request. */
    public static Optional<KeyId> decodeRotationQuestion(byte[] bytes) throws ForwardFormatException {
        try {
            ForwardedRequest message = ForwardedRequest.parseFrom(bytes);
            return Optional.of(message.getRotationOfChain())
                    .filter(chainId -> !chainId.isEmpty())
                    .map(chainId -> new KeyId(chainId, keyOf(message)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new ForwardFormatException("undecodable request: " + e.getMessage(), e);
        }
    }

    public static byte[] encode(RotationState state) {
        return ForwardedReply.newBuilder()
                .setRotation(
                        switch (state) {
                            case NOT_DUE -> ForwardedReply.Rotation.ROTATION_NOT_DUE;
                            case DUE -> ForwardedReply.Rotation.ROTATION_DUE;
                            case DONE -> ForwardedReply.Rotation.ROTATION_DONE;
                        })
                .build()
                .toByteArray();
    }

    /** Empty for a refusal, and for a reply that cannot be read. */
    public static Optional<RotationState> decodeRotation(byte[] bytes) {
        try {
            ForwardedReply message = ForwardedReply.parseFrom(bytes);
            return Optional.ofNullable(
                    switch (message.getRotation()) {
                        case ROTATION_NOT_DUE -> message.hasRotation() ? RotationState.NOT_DUE : null;
                        case ROTATION_DUE -> RotationState.DUE;
                        case ROTATION_DONE -> RotationState.DONE;
                        case UNRECOGNIZED -> null;
                    });
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    /** Returns the relay instance that sent a request, or an empty string if the relay did not specify it. */
    public static String decodeRelayInstance(byte[] bytes) throws ForwardFormatException {
        try {
            return ForwardedRequest.parseFrom(bytes).getRelayInstance();
        } catch (InvalidProtocolBufferException e) {
            throw new ForwardFormatException("undecodable request: " + e.getMessage(), e);
        }
    }

    public static byte[] encode(SignatureResult result) {
        ForwardedReply.Builder message = ForwardedReply.newBuilder();
        switch (result) {
            case SignatureResult.Signed signed -> {
                ForwardedReply.Signed.Builder body = ForwardedReply.Signed.newBuilder()
                        .setSignature(signed.signature())
                        .setSeconds(signed.timestamp().getEpochSecond())
                        .setNanos(signed.timestamp().getNano());
                signed.extensionSignature().ifPresent(body::setExtensionSignature);
                signed.secondExtensionSignature().ifPresent(body::setSecondExtensionSignature);
                message.setSigned(body);
            }
            case SignatureResult.Refused(Reason reason, boolean byLedger) ->
                message.setRefused(ForwardedReply.Refused.newBuilder()
                        .setDescription(reason.sentence())
                        .setCode(reason.code().word())
                        .setMark(reason.mark().map(HeightRoundStep::toString).orElse(""))
                        .setByMember(!byLedger));
            case SignatureResult.Unanswered(Reason reason) ->
                message.setNotNow(ForwardedReply.NotNow.newBuilder()
                        .setReason(reason.sentence())
                        .setCode(reason.code().word()));
        }
        return message.build().toByteArray();
    }

    public static SignatureResult decodeResult(byte[] bytes) throws ForwardFormatException {
        try {
            ForwardedReply message = ForwardedReply.parseFrom(bytes);
            ForwardedReply.Signed signed = message.getSigned();
            ForwardedReply.Refused refused = message.getRefused();
            ForwardedReply.NotNow notNow = message.getNotNow();
            return switch (message.getOutcomeCase()) {
                case SIGNED ->
                    new SignatureResult.Signed(
                            signed.getSignature(),
                            Instant.ofEpochSecond(signed.getSeconds(), signed.getNanos()),
                            signed.hasExtensionSignature()
                                    ? Optional.of(signed.getExtensionSignature())
                                    : Optional.empty(),
                            signed.hasSecondExtensionSignature()
                                    ? Optional.of(signed.getSecondExtensionSignature())
                                    : Optional.empty());
                case REFUSED ->
                    new SignatureResult.Refused(
                            reason(refused.getCode(), refused.getDescription(), refused.getMark()),
                            !refused.getByMember());
                case NOT_NOW -> new SignatureResult.Unanswered(reason(notNow.getCode(), notNow.getReason(), ""));
                case ROTATION, OUTCOME_NOT_SET ->
                    throw new ForwardFormatException("the reply contains no outcome", null);
            };
        } catch (InvalidProtocolBufferException | DateTimeException | ArithmeticException e) {
            throw new ForwardFormatException("undecodable reply: " + e.getMessage(), e);
        }
    }

    private static Reason reason(String code, String sentence, String mark) {
        return new Reason(ReasonCode.ofWord(code), sentence, PositionText.read(mark));
    }
}
