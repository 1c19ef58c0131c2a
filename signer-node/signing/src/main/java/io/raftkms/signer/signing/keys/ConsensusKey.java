package io.raftkms.signer.signing.keys;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A validator's private key, wherever it is stored. It signs whatever it is given: whether these bytes may be signed
 * was decided and committed before. Safe for several threads.
 */
public interface ConsensusKey extends AutoCloseable {
    ConsensusPublicKey publicKey();

    KeyTraits traits();

    /**
     * Signs, on the calling thread or on a thread of the key. Actions that depend on the future may also run on that
     * thread unless they name another one, so they must not block.
     *
     * @param bytes sign bytes, length prefix included
     * @param deadline time from now; a request that has not started by then is dropped
     * @return the signature; or the future fails directly, without a wrapper, with
     *     {@link java.util.concurrent.TimeoutException}, {@link KeyUnusableException} or {@link BadSignatureException}
     */
    CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline);

    /**
     * As {@link #sign(ByteString, Duration)}, for a caller that verifies the signature. A key that tries again after a wrong
     * signature uses the caller's check, so that the work is done once.
     */
    default CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
        return sign(bytes, deadline);
    }

    /** Whether a device that cannot sign any text at least answers and has the key. Fails as {@link #sign}. */
    default CompletableFuture<Void> checkReachable(Duration deadline) {
        return CompletableFuture.completedFuture(null);
    }

    /** Wipes the key if it is in memory, and fails the waiting requests. Idempotent. */
    @Override
    void close();

    /**
     * What a key can do, depending on where it is kept.
     *
     * @param place where it is kept, as in "a YubiHSM 2"
     * @param largestMessage the largest number of bytes that it signs at once
     * @param deterministic whether signing the same bytes again gives the same signature
     * @param deadline a key that takes longer for one signature does not work
     * @param testEvery how often an idle key signs its self-test, so that a standby member notices a lost device, and the
     *     device does not forget its session; zero if the key cannot get lost
     * @param signsText whether it can sign a self-test and vote extensions; some devices sign only votes and proposals
     */
    public record KeyTraits(
            String place,
            int largestMessage,
            boolean deterministic,
            Duration deadline,
            Duration testEvery,
            boolean signsText) {
        public static final KeyTraits IN_MEMORY =
                new KeyTraits("memory", Integer.MAX_VALUE, true, Duration.ofSeconds(10), Duration.ZERO);

        /** Of a key that signs any text. */
        public KeyTraits(
                String place, int largestMessage, boolean deterministic, Duration deadline, Duration testEvery) {
            this(place, largestMessage, deterministic, deadline, testEvery, true);
        }
    }

    /**
     * A key returned a signature that does not verify: memory, hardware or key store cannot be trusted. Such a signature is
     * never released.
     */
    public static final class BadSignatureException extends Exception {
        private static final long serialVersionUID = 1L;

        public BadSignatureException(ConsensusPublicKey key) {
            super("a signature failed verification against the key with address " + ConsensusAddress.of(key));
        }
    }
}
