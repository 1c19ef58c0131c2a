package io.raftkms.signer.devices.cloud;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.devices.DeviceEcdsa;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What devices of cloud services have in common. */
final class CloudKms {
    private CloudKms() {}

    /**
     * Says that a key does not fit {@code algorithm}, to follow the key's name.
     *
     * @param ed25519 whether the service calls it an Ed25519 key
     * @param secp256k1 whether the service calls it a secp256k1 key
     * @param options of the service's command that creates a key of the configured type
     */
    static String otherCurve(KeyType configured, boolean ed25519, boolean secp256k1, String options) {
        String fault = "does not sign with " + (configured.onSecp256k1() ? "secp256k1" : "Ed25519");
        if (secp256k1 && !configured.onSecp256k1()) {
            return fault + ", because it is a secp256k1 key; " + DeviceEcdsa.SET_ALGORITHM;
        }
        if (ed25519 && configured.onSecp256k1()) {
            return fault + ", because it is an Ed25519 key; remove the `algorithm` setting, or create a key with "
                    + options;
        }
        return fault + "; create a key with " + options;
    }

    /** Reads public keys as cloud services give them: a SubjectPublicKeyInfo (RFC 8410, RFC 5480). */
    static final class PublicKeyInfo {
        /** Everything before the 32 bytes of an Ed25519 key. */
        private static final ByteString HEAD =
                ByteString.copyFrom(HexFormat.of().parseHex("302a300506032b6570032100"));

        private static final Pattern PEM =
                Pattern.compile("\\s*-----BEGIN PUBLIC KEY-----([A-Za-z0-9+/=\\s]+)-----END PUBLIC KEY-----\\s*");

        private PublicKeyInfo() {}

        /** The key in this DER encoding; empty if it is not on the curve of this type. */
        static Optional<ConsensusPublicKey> read(KeyType type, ByteString der) {
            if (type.onSecp256k1()) {
                return DeviceEcdsa.ofKeyInfo(type, der);
            }
            if (!der.startsWith(HEAD) || der.size() != HEAD.size() + KeyType.ED25519.publicKeyBytes()) {
                return Optional.empty();
            }
            return Optional.of(new ConsensusPublicKey(KeyType.ED25519, der.substring(HEAD.size())));
        }

        static Optional<ConsensusPublicKey> read(KeyType type, String pem) {
            Matcher matcher = PEM.matcher(pem);
            if (!matcher.matches()) {
                return Optional.empty();
            }
            try {
                return read(type, ByteString.copyFrom(Base64.getMimeDecoder().decode(matcher.group(1))));
            } catch (IllegalArgumentException _) {
                return Optional.empty();
            }
        }
    }

    /**
     * A question to a library that can wait for a server much longer than a vote can. It is asked on a thread of its own.
     * Who has waited in vain waits for the same answer the next time, so a server that hangs gets one question, not one for
     * each signature. For one caller at a time.
     */
    static final class SlowCall<T> {
        private final String thread;
        private final Callable<T> question;
        private FutureTask<T> asked;

        SlowCall(String thread, Callable<T> question) {
            this.thread = thread;
            this.question = question;
        }

        /**
         * Asks, unless an earlier question is still open, and waits for the answer.
         *
         * @throws TimeoutException after this limit; the question stays open
         * @throws ExecutionException with what went wrong as its cause
         */
        T answer(Duration limit) throws TimeoutException, ExecutionException, InterruptedException {
            if (asked == null || asked.isDone()) {
                asked = new FutureTask<>(question);
                DaemonThreads.named(thread).newThread(asked).start();
            }
            return asked.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        }
    }
}
