package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * A signature service with one real Ed25519 key, and marks in memory. It gives the answers of a cluster, without a
 * cluster.
 */
public final class InMemorySignatures implements SignatureService {
    private final byte[] seed = new byte[Ed25519.SECRET_KEY_SIZE];
    private final ConsensusPublicKey key;
    private final TreeMap<HeightRoundStep, Instant> times = new TreeMap<>();
    private final Map<HeightRoundStep, ByteString> reserved = new TreeMap<>();
    private volatile UnaryOperator<CompletableFuture<SignatureResult>> way = UnaryOperator.identity();
    private volatile boolean keyLoaded = true;
    private volatile Optional<ConsensusPublicKey> nextKey = Optional.empty();
    private volatile CompletableFuture<RotationState> rotation =
            CompletableFuture.completedFuture(RotationState.NOT_DUE);
    private volatile CompletableFuture<Void> keysChecked = CompletableFuture.completedFuture(null);
    private volatile boolean checking = true;
    private volatile int longestExtension = Integer.MAX_VALUE;

    public InMemorySignatures() {
        seed[0] = 42;
        byte[] publicKey = new byte[Ed25519.PUBLIC_KEY_SIZE];
        Ed25519.generatePublicKey(seed, 0, publicKey, 0);
        key = new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(publicKey));
    }

    public ConsensusPublicKey key() {
        return key;
    }

    /** From now on, results pass through this function, which may delay or replace them. */
    public void answerBy(UnaryOperator<CompletableFuture<SignatureResult>> change) {
        way = change;
    }

    /** From now on, requests get no answer. */
    public void fallSilent(String reason) {
        way = result -> CompletableFuture.completedFuture(
                new SignatureResult.Unanswered(ReasonCode.NOT_COMMITTED.because(reason)));
    }

    /** From now on, the rule answers every request again. */
    public void answer() {
        way = UnaryOperator.identity();
    }

    public void keyLoaded(boolean loaded) {
        keyLoaded = loaded;
    }

    /** From now on, signs without double-sign protection, to test that checks notice it. */
    public void signAnything() {
        checking = false;
    }

    /** From now on, refuses longer vote extensions, as a leader with its key in a device. */
    public void signAtMost(int bytes) {
        longestExtension = bytes;
    }

    /** From now on a rotation is pending, and has the state with which this future completes. Nothing signs with its key. */
    public void rotate(ConsensusPublicKey next, CompletableFuture<RotationState> state) {
        rotation = state;
        nextKey = Optional.of(next);
    }

    public void checkKeysUntil(CompletableFuture<Void> checked) {
        keysChecked = checked;
    }

    @Override
    public CompletableFuture<Void> keysChecked() {
        return keysChecked;
    }

    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return rotation.getNow(null) == RotationState.DONE
                ? nextKey
                : Optional.of(key).filter(own -> keyLoaded);
    }

    @Override
    public Optional<ConsensusPublicKey> nextKey(String chainId) {
        return nextKey;
    }

    @Override
    public CompletableFuture<RotationState> followRotation(KeyId next) {
        return rotation;
    }

    @Override
    public CompletableFuture<SignatureResult> sign(
            String validator, long connection, ConsensusPublicKey by, PrivvalRequest request, long receivedNanos) {
        return way.apply(CompletableFuture.completedFuture(decide(request)));
    }

    private synchronized SignatureResult decide(PrivvalRequest request) {
        if (request instanceof PrivvalRequest.SignProposal asked) {
            HeightRoundStep at = new HeightRoundStep(
                    asked.proposal().height(), asked.proposal().round(), Step.PROPOSAL);
            ByteString bytes = SignBytes.proposal(asked.chainId(), asked.proposal());
            return decide(at, bytes, bytes, asked.proposal().timestamp(), Optional.empty());
        }
        if (request instanceof PrivvalRequest.SignRawBytes raw) {
            ByteString bytes = SignBytes.celestiaRawBytes(raw.chainId(), raw.rawBytes(), raw.uniqueId());
            return new SignatureResult.Signed(sign(bytes), Instant.EPOCH, Optional.empty());
        }
        PrivvalRequest.SignVote asked = (PrivvalRequest.SignVote) request;
        Vote vote = asked.vote();
        if (vote.extension().size() > longestExtension) {
            return new SignatureResult.Refused(ReasonCode.KEY_CANNOT_SIGN.because(
                    "the key is in a drawer, which signs at most " + longestExtension));
        }
        Step step = vote.messageType() == Step.PREVOTE.messageType() ? Step.PREVOTE : Step.PRECOMMIT;
        HeightRoundStep at = new HeightRoundStep(vote.height(), vote.round(), step);
        Optional<ByteString> extension = step == Step.PRECOMMIT
                        && !vote.blockId().isNil()
                ? Optional.of(sign(SignBytes.extension(asked.chainId(), vote.height(), vote.round(), vote.extension())))
                : Optional.empty();
        Instant stored = times.getOrDefault(at, vote.timestamp());
        return decide(
                at,
                SignBytes.vote(asked.chainId(), vote),
                SignBytes.vote(asked.chainId(), at(vote, stored)),
                checking ? stored : vote.timestamp(),
                extension);
    }

    private SignatureResult decide(
            HeightRoundStep at, ByteString asked, ByteString timed, Instant time, Optional<ByteString> extension) {
        if (!checking) {
            return new SignatureResult.Signed(sign(asked), time, extension);
        }
        ByteString known = reserved.get(at);
        if (known == null && !reserved.isEmpty() && at.compareTo(times.lastKey()) < 0) {
            return new SignatureResult.Refused(
                    ReasonCode.HEIGHT_REGRESSION.because().adding(": asked " + at + ", last " + times.lastKey()));
        }
        if (known != null && !known.equals(timed)) {
            return new SignatureResult.Refused(ReasonCode.CONFLICT.because().adding(": asked " + at));
        }
        reserved.putIfAbsent(at, asked);
        times.putIfAbsent(at, time);
        return new SignatureResult.Signed(sign(reserved.get(at)), times.get(at), extension);
    }

    private static Vote at(Vote vote, Instant time) {
        return new Vote(vote.messageType(), vote.height(), vote.round(), vote.blockId(), time, vote.extension());
    }

    private ByteString sign(ByteString bytes) {
        byte[] message = bytes.toByteArray();
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        Ed25519.sign(seed, 0, message, 0, message.length, signature, 0);
        return ByteString.copyFrom(signature);
    }
}
