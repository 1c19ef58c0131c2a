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
 * The last check of signatures that another process made: a follower or a relay passes one on only if a validator node
 * will accept it for exactly this request. The leader has verified what it signed. But it cannot know what was asked
 * for here, nor what arrived here.
 */
final class ReceivedSignatures {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedSignatures.class);

    /** Has at most one entry for each key that links have shown. */
    private final Map<ConsensusPublicKey, SignatureVerifier> verifiers = new ConcurrentHashMap<>();

    /** The same result, or {@link Unanswered} in place of a signature that does not fit. */
    SignatureResult verified(LeaderRequest asked, SignatureResult result) {
        if (!(result instanceof Signed signed)) {
            return result;
        }
        SignatureVerifier verifier = verifiers.computeIfAbsent(asked.key().publicKey(), SignatureVerifier::of);
        boolean fits = asked instanceof RawBytesRequest raw
                ? verifier.verifies(raw.signBytes(), signed.signature())
                : fits(verifier, (SigningRequest) asked, signed);
        if (fits) {
            return result;
        }
        LOG.error(
                "ALARM: the leader's signature for {} on chain {} does not match the request and was not released",
                asked instanceof SigningRequest signing
                        ? signing.reservation().at()
                        : ((RawBytesRequest) asked).request().uniqueId(),
                asked.key().chainId());
        return new Unanswered(ReasonCode.BAD_PEER_MESSAGE.because("the leader's signature does not match the request"));
    }

    private static boolean fits(SignatureVerifier verifier, SigningRequest asked, Signed signed) {
        ByteString bytes = asked.reservation().signBytes();
        CanonicalMessage message = CanonicalMessage.parse(bytes).orElseThrow();
        // A vote may return with the time that was reserved earlier; a proposal only with its own time.
        if (message instanceof CanonicalVote vote) {
            if (!GoTime.isEncodable(signed.timestamp())
                    || (!vote.dated() && !signed.timestamp().equals(vote.timestamp()))) {
                return false;
            }
            bytes = vote.withTimestamp(signed.timestamp()).signBytes();
        } else if (!((CanonicalProposal) message).timestamp().equals(signed.timestamp())) {
            return false;
        }
        if (!verifier.verifies(bytes, signed.signature()) || !fitsSecondExtension(verifier, asked, signed)) {
            return false;
        }
        // Some keys cannot sign extensions. They sign votes for chains that have none.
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
