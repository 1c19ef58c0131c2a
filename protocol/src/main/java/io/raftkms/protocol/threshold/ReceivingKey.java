package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.CompressedEdwardsY;
import cafe.cryptography.curve25519.InvalidEncodingException;
import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.modes.ChaCha20Poly1305;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * The key with which a member decrypts its parts of a {@link Dealing}. A holder uses its old key share as this key, so
 * a member that falsely claims to hold that share cannot obtain a new share. A member without a share generates a
 * random key.
 *
 * <p>The scheme is hashed ElGamal: an ephemeral point, then ChaCha20-Poly1305 under a hash of the Diffie-Hellman point.
 * HPKE cannot be used, because X25519 clamps its scalars and a share can be any scalar.
 */
public final class ReceivingKey {
    private static final byte[] LABEL = "raftkms resharing part v1".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final Scalar secret;
    private final ByteString point;

    private ReceivingKey(Scalar secret) {
        this.secret = secret;
        this.point = Point.baseTimes(secret).encode();
    }

    public static ReceivingKey of(KeyShare share) {
        return new ReceivingKey(share.secret());
    }

    public static ReceivingKey draw(SecureRandom random) {
        return new ReceivingKey(Scalars.random(random));
    }

    /** The public key. For a share, this is its public share. */
    public ByteString point() {
        return point;
    }

    static ByteString encrypt(ByteString receiver, ByteString context, byte[] plain, SecureRandom random) {
        ReceivingKey ephemeral = draw(random);
        byte[] encrypted = cipher(true, ephemeral.agree(receiver), ephemeral.point, receiver, context, plain);
        return ephemeral.point.concat(ByteString.copyFrom(encrypted));
    }

    /** @throws IllegalArgumentException unless the message was encrypted to this key, with this context */
    byte[] decrypt(ByteString context, ByteString message) {
        if (message.size() < Scalars.BYTES) {
            throw new IllegalArgumentException("the dealer's part of the new key share is too short");
        }
        ByteString ephemeral = message.substring(0, Scalars.BYTES);
        return cipher(
                false,
                agree(ephemeral),
                ephemeral,
                point,
                context,
                message.substring(Scalars.BYTES).toByteArray());
    }

    /** The library multiplies in constant time, but accepts points of small order, which {@link Point} refuses. */
    private byte[] agree(ByteString other) {
        try {
            return new CompressedEdwardsY(Point.decode(other).encode().toByteArray())
                    .decompress()
                    .multiply(secret)
                    .compress()
                    .toByteArray();
        } catch (InvalidEncodingException e) {
            throw new IllegalArgumentException("not a valid curve point", e);
        }
    }

    /** Each key encrypts one message, so the nonce can be zero. */
    private static byte[] cipher(
            boolean encrypt, byte[] agreed, ByteString ephemeral, ByteString receiver, ByteString context, byte[] in) {
        byte[] key =
                Frost.sha512(LABEL, agreed, ephemeral.toByteArray(), receiver.toByteArray(), context.toByteArray());
        try {
            ChaCha20Poly1305 cipher = new ChaCha20Poly1305();
            cipher.init(
                    encrypt, new AEADParameters(new KeyParameter(key, 0, KEY_BYTES), TAG_BITS, new byte[NONCE_BYTES]));
            byte[] out = new byte[cipher.getOutputSize(in.length)];
            cipher.doFinal(out, cipher.processBytes(in, 0, in.length, out, 0));
            return out;
        } catch (InvalidCipherTextException e) {
            throw new IllegalArgumentException("the dealer's part of the new key share cannot be decrypted", e);
        } finally {
            Arrays.fill(key, (byte) 0);
            Arrays.fill(agreed, (byte) 0);
        }
    }
}
