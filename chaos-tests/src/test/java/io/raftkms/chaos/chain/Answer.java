package io.raftkms.chaos.chain;

import java.time.Instant;

/** How a {@link Request} ends. Keys and signatures are lower-case hex. */
public sealed interface Answer {
    /** The signer's Ed25519 key. */
    record PublicKey(String hex) implements Answer {}

    /**
     * A signature, which the model still has to verify.
     *
     * @param signer the signer's name in the {@link SignatureBook}
     * @param time the signed time: that of the request, or that of an earlier signature which the signer repeats
     */
    record Signed(String signer, Instant time, String signature) implements Answer {}

    /** The signer refused, or the node has used up its attempts. */
    record Failed(String reason) implements Answer {}
}
