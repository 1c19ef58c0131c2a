package io.raftkms.chaos.chain;

import java.util.HexFormat;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * A vote or proposal with a signature.
 *
 * @param publicKey lower-case hex
 * @param signature lower-case hex
 */
record SignedMessage(Message message, String publicKey, String signature) {
    /** Uses Bouncy Castle, because the JDK's Ed25519 would cost more than the rest of the model. */
    boolean verifies() {
        byte[] bytes = message.signBytes();
        byte[] raw = HexFormat.of().parseHex(signature);
        return raw.length == Ed25519.SIGNATURE_SIZE
                && Ed25519.verify(raw, 0, HexFormat.of().parseHex(publicKey), 0, bytes, 0, bytes.length);
    }
}
