package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.SimulatedValidator.RemoteSignerErrorException;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.CipherParameters;
import org.bouncycastle.crypto.Signer;
import org.bouncycastle.crypto.bls.BLS12_381G1;
import org.bouncycastle.crypto.digests.KeccakDigest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.BLSParameters;
import org.bouncycastle.crypto.params.BLSPublicKeyParameters;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.MLDSAParameters;
import org.bouncycastle.crypto.params.MLDSAPublicKeyParameters;
import org.bouncycastle.crypto.signers.BLSSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.MLDSASigner;
import org.bouncycastle.math.ec.ECAlgorithms;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** Records each request and its result, and verifies signatures as a node does. */
final class RequestLog {
    private final NodeSettings settings;
    private final Observer observer;
    private final Clock clock;

    RequestLog(NodeSettings settings, Observer observer, Clock clock) {
        this.settings = settings;
        this.observer = observer;
        this.clock = clock;
    }

    /** Records that a request is about to be sent. */
    Entry requested(PrivvalRequest request, ConsensusPublicKey key) {
        Entry entry = new Entry(AskedBytes.of(settings.network(), request), key, nowNanos());
        entry.note(ObservedEvent.REQUEST, "");
        return entry;
    }

    private long nowNanos() {
        Instant now = clock.instant();
        return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    }

    /** A request that has no result yet. */
    final class Entry {
        private final AskedBytes asked;
        private final ConsensusPublicKey key;
        private final long beginEpochNanos;
        private final long began = System.nanoTime();

        private Entry(AskedBytes asked, ConsensusPublicKey key, long beginEpochNanos) {
            this.asked = asked;
            this.key = key;
            this.beginEpochNanos = beginEpochNanos;
        }

        SigningOutcome voteSigned(PrivvalReply.SignedVote full, String connection) {
            noteSignature(asked.signBytes(full.timestamp()), full.signature(), asked.kind(), connection);
            full.extensionSignature()
                    .ifPresent(signature -> noteSignature(
                            asked.extension().orElse(ByteString.EMPTY),
                            signature,
                            Observation.Kind.EXTENSION,
                            connection));
            Optional<ByteString> second = full.secondExtensionSignature();
            second.ifPresent(signature -> noteSignature(
                    asked.secondExtension().orElse(ByteString.EMPTY),
                    signature,
                    Observation.Kind.EXTENSION,
                    connection));
            PrivvalReply.SignedVote vote = full.readBy(settings.dialect());
            Optional<String> fault = fault(asked.signBytes(vote.timestamp()), vote.signature())
                    .or(() -> settings.wantsExtensions()
                            ? extensionFault("extension", asked.extension(), vote.extensionSignature())
                            : Optional.empty())
                    .or(() -> extensionFault("second extension", asked.secondExtension(), second));
            return fault.isPresent()
                    ? new SigningOutcome.Invalid(fault.get(), connection, took())
                    : new SigningOutcome.Signed(
                            vote.signature(), vote.timestamp(), vote.extensionSignature(), connection, took());
        }

        SigningOutcome proposalSigned(PrivvalReply.SignedProposal reply, String connection) {
            Proposal proposal = ((PrivvalRequest.SignProposal) asked.request()).proposal();
            return signed(asked.signBytes(), reply.signature(), proposal.timestamp(), connection);
        }

        SigningOutcome rawBytesSigned(ByteString signature, String connection) {
            PrivvalRequest.SignRawBytes raw = (PrivvalRequest.SignRawBytes) asked.request();
            return signed(Network.of(raw).signBytes(raw), signature, Instant.EPOCH, connection);
        }

        private SigningOutcome signed(ByteString bytes, ByteString signature, Instant timestamp, String connection) {
            noteSignature(asked.signBytes(), signature, asked.kind(), connection);
            Optional<String> fault = fault(bytes, signature);
            return fault.isPresent()
                    ? new SigningOutcome.Invalid(fault.get(), connection, took())
                    : new SigningOutcome.Signed(signature, timestamp, Optional.empty(), connection, took());
        }

        SigningOutcome refused(RemoteSignerErrorException refusal) {
            note(ObservedEvent.REFUSAL, refusal.connection());
            return new SigningOutcome.Refused(refusal.getMessage(), refusal.connection(), took());
        }

        SigningOutcome lost(String reason) {
            note(ObservedEvent.LOST, "");
            return new SigningOutcome.Lost(reason, took());
        }

        private Optional<String> fault(ByteString bytes, ByteString signature) {
            if (Signatures.verifies(key, bytes, signature)) {
                return Optional.empty();
            }
            String what = asked.kind() == Observation.Kind.RAW
                    ? "raw bytes"
                    : asked.at().step().toString();
            return Optional.of("invalid " + what + " signature");
        }

        private Optional<String> extensionFault(String what, Optional<ByteString> due, Optional<ByteString> signature) {
            if (due.isPresent() != signature.isPresent()) {
                return Optional.of((signature.isPresent() ? "unexpected " : "missing ") + what + " signature");
            }
            return signature.isEmpty() || Signatures.verifies(key, due.get(), signature.get())
                    ? Optional.empty()
                    : Optional.of("invalid " + what + " signature");
        }

        private Duration took() {
            return Duration.ofNanos(System.nanoTime() - began);
        }

        private void note(ObservedEvent event, String connection) {
            observe(event, asked.kind(), asked.signBytes(), ByteString.EMPTY, connection);
            Stream.concat(asked.extension().stream(), asked.secondExtension().stream())
                    .forEach(bytes -> observe(event, Observation.Kind.EXTENSION, bytes, ByteString.EMPTY, connection));
        }

        private void noteSignature(ByteString bytes, ByteString signature, Observation.Kind kind, String connection) {
            observe(ObservedEvent.SIGNATURE, kind, bytes, signature, connection);
        }

        private void observe(
                ObservedEvent event, Observation.Kind kind, ByteString bytes, ByteString signature, String connection) {
            long end = event == ObservedEvent.REQUEST ? beginEpochNanos : nowNanos();
            observer.observe(new Observation(
                    event,
                    settings.name(),
                    connection,
                    kind,
                    asked.chainId(),
                    asked.at(),
                    bytes,
                    signature,
                    key,
                    beginEpochNanos,
                    end));
        }
    }

    /**
     * The bytes for which a request wants a signature.
     *
     * @param kind vote, proposal or raw bytes
     * @param at position of the vote or proposal; zero for raw bytes
     * @param extension sign bytes of the vote extension; present exactly for a precommit for a block, unless the node skips
     *     extensions
     */
    record AskedBytes(
            Network network,
            PrivvalRequest request,
            Observation.Kind kind,
            String chainId,
            HeightRoundStep at,
            Optional<ByteString> extension) {

        static AskedBytes of(Network network, PrivvalRequest request) {
            return switch (request) {
                case PrivvalRequest.SignVote asked -> ofVote(network, asked);
                case PrivvalRequest.SignProposal asked ->
                    new AskedBytes(
                            network,
                            request,
                            Observation.Kind.PROPOSAL,
                            asked.chainId(),
                            position(asked.proposal().height(), asked.proposal().round(), Step.PROPOSAL),
                            Optional.empty());
                case PrivvalRequest.SignRawBytes asked ->
                    new AskedBytes(
                            network,
                            asked,
                            Observation.Kind.RAW,
                            asked.chainId(),
                            HeightRoundStep.ZERO,
                            Optional.empty());
                case PrivvalRequest.PubKey _, PrivvalRequest.Ping _, PrivvalRequest.RawBytes _ ->
                    throw new IllegalArgumentException("not a signing request: " + request);
            };
        }

        private static AskedBytes ofVote(Network network, PrivvalRequest.SignVote asked) {
            Vote vote = asked.vote();
            boolean precommit = vote.messageType() == Step.PRECOMMIT.messageType();
            boolean extended = precommit && !vote.blockId().isNil() && !asked.skipExtensionSigning();
            return new AskedBytes(
                    network,
                    asked,
                    Observation.Kind.VOTE,
                    asked.chainId(),
                    position(vote.height(), vote.round(), precommit ? Step.PRECOMMIT : Step.PREVOTE),
                    extended
                            ? Optional.of(
                                    SignBytes.extension(asked.chainId(), vote.height(), vote.round(), vote.extension()))
                            : Optional.empty());
        }

        /** The sign bytes as requested; for raw bytes, the body of the request. */
        ByteString signBytes() {
            return switch (request) {
                case PrivvalRequest.SignRawBytes asked -> RequestCodec.body(asked);
                case PrivvalRequest.SignVote asked -> network.signBytes(asked);
                case PrivvalRequest.SignProposal asked -> network.signBytes(asked);
                case PrivvalRequest.PubKey _, PrivvalRequest.Ping _, PrivvalRequest.RawBytes _ ->
                    throw new IllegalStateException("not a signing request: " + request);
            };
        }

        /** The sign bytes of the second extension, where a fork has one. */
        Optional<ByteString> secondExtension() {
            return request instanceof PrivvalRequest.SignVote asked
                    ? network.secondExtension(asked).map(network::signBytes)
                    : Optional.empty();
        }

        /**
         * The sign bytes with the timestamp that the signer returned. For votes a node uses that timestamp; for proposals
         * it keeps its own.
         */
        ByteString signBytes(Instant returned) {
            return request instanceof PrivvalRequest.SignVote asked
                    ? network.signBytes(asked.withTimestamp(returned))
                    : signBytes();
        }

        /**
         * Malformed requests are also sent, to check that they are refused; their position is shown as closely as possible.
         */
        private static HeightRoundStep position(long height, int round, Step step) {
            return new HeightRoundStep(Math.max(0, height), Math.max(0, round), step);
        }
    }

    /** Verifies consensus signatures, independently of the signer's own code for this purpose. */
    static final class Signatures {
        private static final int SIGNATURE_BYTES = 64;

        private Signatures() {}

        static boolean verifies(ConsensusPublicKey key, ByteString bytes, ByteString signature) {
            byte[] message = bytes.toByteArray();
            return switch (key.type()) {
                case ED25519 ->
                    signature.size() == SIGNATURE_BYTES
                            && Ed25519.verify(
                                    signature.toByteArray(),
                                    0,
                                    key.bytes().toByteArray(),
                                    0,
                                    message,
                                    0,
                                    message.length);
                case SECP256K1 ->
                    signature.size() == SIGNATURE_BYTES && secp256k1(key.bytes(), Sha256.of(message), signature);
                case SECP256K1_ETH, SECP256K1_ETH_UNCOMPRESSED ->
                    signature.size() == SIGNATURE_BYTES + 1 && recoverable(key.bytes(), keccak256(message), signature);
                case BLS12_381 -> verifies(new BLSSigner(), blsKey(key.bytes()), message, signature);
                case ML_DSA_65 ->
                    verifies(
                            new MLDSASigner(),
                            new MLDSAPublicKeyParameters(
                                    MLDSAParameters.ml_dsa_65, key.bytes().toByteArray()),
                            message,
                            signature);
            };
        }

        private static boolean verifies(Signer verifier, CipherParameters key, byte[] message, ByteString signature) {
            verifier.init(false, key);
            verifier.update(message, 0, message.length);
            return verifier.verifySignature(signature.toByteArray());
        }

        private static BLSPublicKeyParameters blsKey(ByteString key) {
            int half = key.size() / 2;
            BigInteger x = new BigInteger(1, key.substring(0, half).toByteArray());
            BigInteger y = new BigInteger(1, key.substring(half).toByteArray());
            return new BLSPublicKeyParameters(
                    BLSParameters.bls12_381, BLS12_381G1.createCurve().createPoint(x, y));
        }

        /** A node accepts only an s in the lower half of the group, so that nobody can alter a signature. */
        private static boolean secp256k1(ByteString key, byte[] digest, ByteString signature) {
            ECDomainParameters group = new ECDomainParameters(CustomNamedCurves.getByName("secp256k1"));
            BigInteger r = half(signature, 0);
            BigInteger s = half(signature, 1);
            ECDSASigner verifier = new ECDSASigner();
            verifier.init(false, new ECPublicKeyParameters(group.getCurve().decodePoint(key.toByteArray()), group));
            return s.shiftLeft(1).compareTo(group.getN()) < 0 && verifier.verifySignature(digest, r, s);
        }

        /** Ethereum's form: the last byte says whether the point that the nonce made has an odd y. */
        private static boolean recoverable(ByteString key, byte[] digest, ByteString signature) {
            if (!secp256k1(key, digest, signature)) {
                return false;
            }
            X9ECParameters group = CustomNamedCurves.getByName("secp256k1");
            BigInteger inverse = half(signature, 1).modInverse(group.getN());
            ECPoint ofNonce = ECAlgorithms.sumOfTwoMultiplies(
                    group.getG(),
                    new BigInteger(1, digest).multiply(inverse).mod(group.getN()),
                    group.getCurve().decodePoint(key.toByteArray()),
                    half(signature, 0).multiply(inverse).mod(group.getN()));
            boolean odd = ofNonce.normalize().getAffineYCoord().testBitZero();
            return signature.byteAt(SIGNATURE_BYTES) == (odd ? 1 : 0);
        }

        private static BigInteger half(ByteString signature, int index) {
            int size = SIGNATURE_BYTES / 2;
            return new BigInteger(1, signature.toByteArray(), index * size, size);
        }

        private static byte[] keccak256(byte[] message) {
            KeccakDigest keccak = new KeccakDigest(256);
            byte[] digest = new byte[keccak.getDigestSize()];
            keccak.update(message, 0, message.length);
            keccak.doFinal(digest, 0);
            return digest;
        }
    }
}
