package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.Arrays;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.generators.SCrypt;
import org.bouncycastle.crypto.modes.ChaCha20Poly1305;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * The encryption key derived from a passphrase and a salt. A member keeps it in order to store refreshed shares, and so
 * that files with the same salt need only one slow key derivation.
 */
public final class ShareLock {
    private static final int SALT_BYTES = 16;
    private static final int KEY_BYTES = 32;
    private static final int TAG_BITS = 128;

    private final ByteString salt;
    private final KeyParameter key;

    /** @param passphrase remains owned by the caller */
    public ShareLock(Passphrase passphrase, ByteString salt) {
        byte[] typed = passphrase.copy();
        this.salt = salt;
        this.key = new KeyParameter(SCrypt.generate(typed, salt.toByteArray(), 1 << 14, 8, 1, KEY_BYTES));
        Arrays.fill(typed, (byte) 0);
    }

    /** Creates a lock with a random salt, for a new file. */
    public static ShareLock random(Passphrase passphrase, SecureRandom random) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return new ShareLock(passphrase, ByteString.copyFrom(salt));
    }

    public ByteString salt() {
        return salt;
    }

    /** A copy, which the caller wipes. */
    KeyParameter key() {
        return new KeyParameter(key.getKey());
    }

    ByteString encrypt(byte[] plain, SecureRandom random) {
        byte[] nonce = new byte[ShareFile.NONCE_BYTES];
        random.nextBytes(nonce);
        try {
            return ByteString.copyFrom(nonce).concat(ByteString.copyFrom(apply(true, nonce, plain)));
        } catch (InvalidCipherTextException e) {
            throw new IllegalStateException("unexpected authentication failure during encryption", e);
        }
    }

    byte[] decrypt(ByteString secret) throws FileFormatException {
        if (secret.size() < ShareFile.NONCE_BYTES + TAG_BITS / Byte.SIZE) {
            throw ShareFile.damaged();
        }
        try {
            return apply(
                    false,
                    secret.substring(0, ShareFile.NONCE_BYTES).toByteArray(),
                    secret.substring(ShareFile.NONCE_BYTES).toByteArray());
        } catch (InvalidCipherTextException _) {
            throw new FileFormatException(
                    FileKind.KEY_SHARE,
                    FileProblem.WRONG_PASSPHRASE,
                    "",
                    "a wrong passphrase or a modified file",
                    "the passphrase that was used to encrypt the file");
        }
    }

    private byte[] apply(boolean encrypt, byte[] nonce, byte[] in) throws InvalidCipherTextException {
        ChaCha20Poly1305 cipher = new ChaCha20Poly1305();
        cipher.init(encrypt, new AEADParameters(key, TAG_BITS, nonce));
        byte[] out = new byte[cipher.getOutputSize(in.length)];
        cipher.doFinal(out, cipher.processBytes(in, 0, in.length, out, 0));
        return out;
    }
}
