package io.raftkms.signer.member.signing;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.privval.Envelope.UndecodableMessageException;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.RequestCodec;
import io.raftkms.protocol.privval.RequestLimits;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.common.message.OlderReasons;
import io.raftkms.signer.common.message.PositionText;
import io.raftkms.signer.common.message.Reason;
import io.raftkms.signer.common.message.ReasonCode;
import io.raftkms.signer.member.signing.SignatureService.SignatureResult;
import io.raftkms.signer.member.signing.wire.ForwardedReply;
import io.raftkms.signer.member.signing.wire.ForwardedRequest;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

/**
 * What a member asks of the leader for one of its links, and how request and answer travel between members. The leader
 * asks itself in the same way, only without a call.
 */
sealed interface LeaderRequest {
    KeyId key();

    /** The link of the request. */
    String validator();

    PrivvalRequest.OfChain request();

    /**
     * @param connection identifies the node's connection; 0 if it is not known
     * @param request a request that complies with {@code RequestLimits}
     * @throws IllegalArgumentException if it does not, or if it asks for no signature
     */
    static LeaderRequest of(ConsensusPublicKey key, String validator, long connection, PrivvalRequest request) {
        if (request instanceof PrivvalRequest.Sign sign) {
            return SigningRequest.of(new KeyId(sign.chainId(), key), validator, connection, sign);
        }
        if (request instanceof PrivvalRequest.SignRawBytes raw) {
            return new RawBytesRequest(new KeyId(raw.chainId(), key), validator, raw);
        }
        throw new IllegalArgumentException("only votes, proposals and Celestia's raw bytes are signed");
    }

    /**
     * A vote or proposal, converted to what is replicated and what is signed.
     *
     * @param key the key, whose mark decides
     * @param connection identifies the node's connection; 0 if it is not known
     * @param reservation position and canonical sign bytes
     * @param extensionBytes sign bytes of the vote extension; present exactly for a precommit for a block, unless the
     *     node skips extensions. They never enter the log
     */
    record SigningRequest(
            KeyId key,
            String validator,
            long connection,
            PrivvalRequest.Sign request,
            Reservation reservation,
            Optional<ByteString> extensionBytes)
            implements LeaderRequest {

        /**
         * @param request a request that complies with {@code RequestLimits}
         * @throws IllegalArgumentException if it does not
         */
        static SigningRequest of(KeyId key, String validator, long connection, PrivvalRequest.Sign request) {
            if (request instanceof PrivvalRequest.SignProposal asked) {
                Proposal proposal = asked.proposal();
                HeightRoundStep at = new HeightRoundStep(proposal.height(), proposal.round(), Step.PROPOSAL);
                Reservation reservation = new Reservation(at, SignBytes.proposal(key.chainId(), proposal));
                return new SigningRequest(key, validator, connection, request, reservation, Optional.empty());
            }
            PrivvalRequest.SignVote asked = (PrivvalRequest.SignVote) request;
            Vote vote = asked.vote();
            Step step = vote.messageType() == Step.PREVOTE.messageType() ? Step.PREVOTE : Step.PRECOMMIT;
            if (vote.messageType() != step.messageType()) {
                throw new IllegalArgumentException("vote type " + vote.messageType());
            }
            HeightRoundStep at = new HeightRoundStep(vote.height(), vote.round(), step);
            boolean extended = step == Step.PRECOMMIT && !vote.blockId().isNil() && !asked.skipExtensionSigning();
            return new SigningRequest(
                    key,
                    validator,
                    connection,
                    request,
                    new Reservation(at, SignBytes.vote(key.chainId(), vote)),
                    extended
                            ? Optional.of(
                                    SignBytes.extension(key.chainId(), vote.height(), vote.round(), vote.extension()))
                            : Optional.empty());
        }

        /**
         * Whether there is an extension to sign, but nothing in it. Nodes ask for its signature also on chains without
         * extensions, where they do not need it.
         */
        boolean extensionIsEmpty() {
            return extensionBytes.isPresent()
                    && request instanceof PrivvalRequest.SignVote vote
                    && vote.vote().extension().isEmpty();
        }
    }

    /** Celestia's raw bytes. They have no height, so nothing about them is replicated. */
    record RawBytesRequest(KeyId key, String validator, PrivvalRequest.SignRawBytes request) implements LeaderRequest {
        /** The time in answers to such requests, which mean nothing by it. */
        static final Instant NO_TIME = Instant.EPOCH;

        /**
         * What the key signs: built here from the fields, with the chain of the key, so that a request cannot bring
         * bytes of its own.
         */
        ByteString signBytes() {
            return SignBytes.celestiaRawBytes(key.chainId(), request.rawBytes(), request.uniqueId());
        }
    }

    /**
     * The {@code Sign} call between members. A caller is known to be a member, but it may be faulty, so everything is
     * checked again.
     */
    final class ForwardCodec {
        /** A message of another member cannot be used; nothing is signed for it. */
        static final class ForwardFormatException extends Exception {
            private static final long serialVersionUID = 1L;

            ForwardFormatException(String message, Throwable cause) {
                super(message, cause);
            }
        }

        private ForwardCodec() {}

        static byte[] encode(LeaderRequest request) {
            return encode(request, "");
        }

        /** @param relayInstance names the copy of a relay that asks */
        static byte[] encode(LeaderRequest request, String relayInstance) {
            ConsensusPublicKey key = request.key().publicKey();
            return ForwardedRequest.newBuilder()
                    .setConnection(request instanceof SigningRequest signing ? signing.connection() : 0)
                    .setPrivvalMessage(ByteString.copyFrom(RequestCodec.encode(request.request())))
                    .setKeyType(key.type().wireName())
                    .setPublicKey(key.bytes())
                    .setValidator(request.validator())
                    .setRelayInstance(relayInstance)
                    .build()
                    .toByteArray();
        }

        /** Checks raw bytes only for their layout: the leader refuses them by name, so that nobody asks again in vain. */
        static LeaderRequest decodeRequest(byte[] bytes) throws ForwardFormatException {
            try {
                ForwardedRequest message = ForwardedRequest.parseFrom(bytes);
                PrivvalRequest request =
                        RequestCodec.decode(message.getPrivvalMessage().toByteArray());
                Optional<String> violation = RequestLimits.violation(request);
                if (violation.isPresent()) {
                    throw new ForwardFormatException(violation.get(), null);
                }
                KeyType type = Arrays.stream(KeyType.values())
                        .filter(known -> known.wireName().equals(message.getKeyType()))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("unknown key type"));
                ConsensusPublicKey key = new ConsensusPublicKey(type, message.getPublicKey());
                if (request instanceof PrivvalRequest.RawBytes raw) {
                    request = RequestCodec.celestia(raw)
                            .orElseThrow(() -> new ForwardFormatException("raw bytes in an unknown layout", null));
                }
                return LeaderRequest.of(key, message.getValidator(), message.getConnection(), request);
            } catch (InvalidProtocolBufferException | UndecodableMessageException | IllegalArgumentException e) {
                throw new ForwardFormatException("undecodable request: " + e.getMessage(), e);
            }
        }

        /** The copy of a relay that sent a request; empty if the relay does not say. */
        static String decodeRelayInstance(byte[] bytes) throws ForwardFormatException {
            try {
                return ForwardedRequest.parseFrom(bytes).getRelayInstance();
            } catch (InvalidProtocolBufferException e) {
                throw new ForwardFormatException("undecodable request: " + e.getMessage(), e);
            }
        }

        static byte[] encode(SignatureResult result) {
            ForwardedReply.Builder message = ForwardedReply.newBuilder();
            if (result instanceof SignatureResult.Signed signed) {
                ForwardedReply.Signed.Builder body = ForwardedReply.Signed.newBuilder()
                        .setSignature(signed.signature())
                        .setSeconds(signed.timestamp().getEpochSecond())
                        .setNanos(signed.timestamp().getNano());
                signed.extensionSignature().ifPresent(body::setExtensionSignature);
                message.setSigned(body);
            } else if (result instanceof SignatureResult.Refused refused) {
                message.setRefused(ForwardedReply.Refused.newBuilder()
                        .setDescription(refused.reason().sentence())
                        .setCode(refused.reason().code().word())
                        .setMark(refused.reason()
                                .mark()
                                .map(HeightRoundStep::toString)
                                .orElse(""))
                        .setByMember(!refused.byLedger()));
            } else if (result instanceof SignatureResult.Unanswered unanswered) {
                message.setNotNow(ForwardedReply.NotNow.newBuilder()
                        .setReason(unanswered.reason().sentence())
                        .setCode(unanswered.reason().code().word()));
            }
            return message.build().toByteArray();
        }

        static SignatureResult decodeResult(byte[] bytes) throws ForwardFormatException {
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
                                        : Optional.empty());
                    case REFUSED ->
                        new SignatureResult.Refused(
                                reason(refused.getCode(), refused.getDescription(), refused.getMark()),
                                !refused.getByMember());
                    case NOT_NOW -> new SignatureResult.Unanswered(reason(notNow.getCode(), notNow.getReason(), ""));
                    case OUTCOME_NOT_SET -> throw new ForwardFormatException("reply without an outcome", null);
                };
            } catch (InvalidProtocolBufferException | DateTimeException | ArithmeticException e) {
                throw new ForwardFormatException("undecodable reply: " + e.getMessage(), e);
            }
        }

        private static Reason reason(String code, String sentence, String mark) {
            return code.isEmpty()
                    ? OlderReasons.read(sentence)
                    : new Reason(ReasonCode.ofWord(code), sentence, PositionText.read(mark));
        }
    }
}
