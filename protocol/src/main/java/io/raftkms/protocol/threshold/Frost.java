package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.bouncycastle.crypto.digests.SHA512Digest;

/**
 * Signing with FROST(Ed25519, SHA-512), as specified in RFC 9591:
 *
 * <ol>
 *   <li>Each signer generates {@code Nonces} and publishes their {@code Commitment}. The message is not needed yet.
 *   <li>From the commitments and the message, each signer derives the same {@code Session} and computes its signature
 *       share.
 *   <li>The sum of the signature shares is the signature.
 * </ol>
 *
 * <p>Invalid input causes an {@link IllegalArgumentException}.
 */
public final class Frost {
    private static final String CONTEXT = "FROST-ED25519-SHA512-v1";
    static final ByteString IDENTITY = ByteString.copyFrom(Arrays.copyOf(new byte[] {1}, Scalars.BYTES));

    private Frost() {}

    static Scalar hashToScalar(String label, byte[]... input) {
        return Scalars.reduce(sha512(label(label), org.bouncycastle.util.Arrays.concatenate(input)));
    }

    static byte[] label(String name) {
        return (CONTEXT + name).getBytes(StandardCharsets.US_ASCII);
    }

    static byte[] sha512(byte[]... input) {
        SHA512Digest digest = new SHA512Digest();
        for (byte[] part : input) {
            digest.update(part, 0, part.length);
        }
        byte[] hash = new byte[digest.getDigestSize()];
        digest.doFinal(hash, 0);
        return hash;
    }
}
