package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.signer.signing.leader.LeaderRequest.RawBytesRequest;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The final check of signatures created by another process. A follower or relay passes a signature on only if a
 * validator node will accept it for exactly this request. The leader has already verified its signature, but it cannot
 * know which request this process received or which reply arrived here.
 */
final class ReceivedSignatures {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedSignatures.class);

    /** Contains at most one entry for each key that links have offered to nodes. */
    private final Map<ConsensusPublicKey, SignatureVerifier> verifiers = new ConcurrentHashMap<>();

    /** Returns the result unchanged, or {@link Unanswered} if its signature does not match the request. */
    SignatureResult verified(LeaderRequest asked, SignatureResult result) {
        if (!(result instanceof Signed signed)) {
            return result;
        }
        SignatureVerifier verifier = verifiers.computeIfAbsent(asked.key().publicKey(), SignatureVerifier::of);
        boolean fits = switch (asked) {
            case RawBytesRequest raw -> verifier.verifies(raw.signBytes(), signed.signature());
            case SigningRequest signing -> fits(verifier, signing, signed);
        };
        if (fits) {
            return result;
        }
        LOG.error(
                "ALARM: the leader's signature for {} on chain {} does not match the request and was not released",
                switch (asked) {
                    case SigningRequest signing -> signing.reservation().at();
                    case RawBytesRequest raw -> raw.request().uniqueId();
                },
                asked.key().chainId());
        return new Unanswered(ReasonCode.BAD_PEER_MESSAGE.because("the leader's signature does not match the request"));
    }

    private static boolean fits(SignatureVerifier verifier, SigningRequest asked, Signed signed) {
        ByteString bytes = asked.reservation().signBytes();
        CanonicalMessage message = CanonicalMessage.parse(bytes).orElseThrow();
        // A vote may come back with a previously reserved timestamp. A proposal must have the requested timestamp.
        switch (message) {
            case CanonicalVote vote -> {
                if (!GoTime.isEncodable(signed.timestamp())
                        || (!vote.dated() && !signed.timestamp().equals(vote.timestamp()))) {
                    return false;
                }
                bytes = vote.withTimestamp(signed.timestamp()).signBytes();
            }
            case CanonicalProposal proposal -> {
                if (!proposal.timestamp().equals(signed.timestamp())) {
                    return false;
                }
            }
            case CanonicalMessage.CanonicalExtension _ ->
                throw new IllegalStateException("a vote extension is never reserved");
        }
        if (!verifier.verifies(bytes, signed.signature()) || !fitsSecondExtension(verifier, asked, signed)) {
            return false;
        }
        // Some keys cannot sign extensions. They can still sign votes on chains that do not use extensions.
        return signed.extensionSignature().isEmpty()
                ? asked.extensionBytes().isEmpty() || asked.extensionIsEmpty()
                : asked.extensionBytes()
                        .map(extension -> verifier.verifies(
                                extension, signed.extensionSignature().get()))
                        .orElse(false);
    }

    private static boolean fitsSecondExtension(SignatureVerifier verifier, SigningRequest asked, Signed signed) {
        return signed.secondExtensionSignature()
                .map(signature -> asked.secondExtension()
                        .filter(bytes -> verifier.verifies(bytes, signature))
                        .isPresent())
                .orElse(asked.secondExtension().isEmpty());
    }
}
