package io.raftkms.signer.signing.keys;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A validator's private key, regardless of where it is stored. It signs any bytes that it is given, so the decision to
 * sign them must already be committed. Thread-safe.
 */
public interface ConsensusKey extends AutoCloseable {
    ConsensusPublicKey publicKey();

    KeyTraits traits();

    /**
     * Signs, on the calling thread or on a thread owned by the key. Actions that depend on the future may also run on
     * that thread unless they specify an executor, so they must not block.
     *
     * @param bytes sign bytes, length prefix included
     * @param deadline time from now; a request that has not started by then is dropped
     * @return the signature. On failure, the future completes directly, without a wrapper, with
     *     {@link java.util.concurrent.TimeoutException}, {@link KeyUnusableException} or {@link BadSignatureException}
     */
    CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline);

    /**
     * Like {@link #sign(ByteString, Duration)}, for a caller that verifies the signature. A key that retries after an
     * invalid signature uses the caller's check, so that each signature is verified only once.
     */
    default CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
        return sign(bytes, deadline);
    }

    /**
     * Checks without a signature that the key's device or partners are reachable and hold the key. Used for threshold
     * keys, and for devices that cannot sign arbitrary bytes. Fails in the same way as {@link #sign}.
     */
    default CompletableFuture<Void> checkReachable(Duration deadline) {
        return CompletableFuture.completedFuture(null);
    }

    /** Says when the token for the key's service expires, if that is near and the token cannot be renewed. */
    default Optional<String> expiry() {
        return Optional.empty();
    }

    /** Wipes the key if it is in memory, and fails the waiting requests. Idempotent. */
    @Override
    void close();

    /**
     * The capabilities of a key, which depend on where it is stored.
     *
     * @param place where the key is stored, such as "a YubiHSM 2"
     * @param largestMessage the largest number of bytes that the key can sign in one message
     * @param deterministic whether signing the same bytes again gives the same signature
     * @param deadline the time limit for one signature; a slower key is considered unusable
     * @param testEvery how often an idle key signs its self-test, so that a standby member notices a lost device, and
     *     the device session does not expire; zero if the key cannot become unavailable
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

        /** Creates the traits of a key that can sign arbitrary bytes. */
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
