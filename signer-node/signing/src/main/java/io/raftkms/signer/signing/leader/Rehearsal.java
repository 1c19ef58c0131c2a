package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.keys.SoftsignConsensusKey;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Exercises the signing code without side effects. It runs the real code for forwarding, releasing and verifying, but
 * on a nonexistent chain and with a random key that is wiped afterward. Its {@link Release} has access to no other key.
 * The decisions are fabricated here, and this class has no reference to the member, so nothing can reach the log.
 */
public final class Rehearsal implements AutoCloseable {
    private static final String CHAIN = "raftkms-rehearsal";
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final int HASH_BYTES = 32;
    private static final ByteString HASH = ByteString.copyFrom(new byte[HASH_BYTES]);
    private static final BlockId BLOCK = new BlockId(HASH, 1, HASH);

    /** The launcher lets Java compile a method after eight calls. */
    private static final int WARM_UP_SIGNATURES = 16;

    private final KeyId key;
    private final VerifiedKey signer;
    private final Release release;

    /** @param random creates the key */
    public Rehearsal(SecureRandom random) {
        SecretSeed seed = SecretSeed.random(random);
        ConsensusPublicKey publicKey = seed.ed25519PublicKey();
        key = new KeyId(CHAIN, publicKey);
        signer = new VerifiedKey(new SoftsignConsensusKey(seed), publicKey);
        release = new Release(
                asked -> asked.equals(key) ? Optional.of(signer) : Optional.empty(), SignedHeightsRecord.NONE, _ -> {});
    }

    /** Loads and compiles the signing code before a member first leads. Blocks. */
    public static void warmUp(SecureRandom random) {
        try (Rehearsal rehearsal = new Rehearsal(random)) {
            for (int height = 1; height <= WARM_UP_SIGNATURES; height++) {
                rehearsal.sign(height).join();
            }
        }
    }

    /**
     * Signs a precommit with an extension.
     *
     * @param height any height from 1
     * @return whether a signature was created; false once this is closed
     */
    public CompletableFuture<Boolean> sign(long height) {
        return answer(ForwardCodec.encode(SigningRequest.of(key, "rehearsal", 0, precommit(height))))
                .thenApply(reply -> reply instanceof Signed);
    }

    static PrivvalRequest.SignVote precommit(long height) {
        Vote vote = new Vote(
                Step.PRECOMMIT.messageType(), height, 0, BLOCK, Instant.EPOCH, ByteString.copyFromUtf8("extension"));
        return new PrivvalRequest.SignVote(CHAIN, vote, false);
    }

    ConsensusPublicKey publicKey() {
        return key.publicKey();
    }

    CompletableFuture<SignatureResult> answer(byte[] forwarded) {
        try {
            SigningRequest request = (SigningRequest) ForwardCodec.decodeRequest(forwarded);
            return release.resultOf(request, new Decision.Reserve(request.reservation()), DEADLINE);
        } catch (ForwardFormatException defect) {
            return CompletableFuture.failedFuture(defect);
        }
    }

    /** Wipes the key. */
    @Override
    public void close() {
        signer.close();
    }
}
