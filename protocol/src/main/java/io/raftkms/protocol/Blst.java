package io.raftkms.protocol;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.Function;
import supranational.blst.BLST_ERROR;
import supranational.blst.P1;
import supranational.blst.P1_Affine;
import supranational.blst.P2;
import supranational.blst.P2_Affine;
import supranational.blst.SecretKey;

/**
 * BLS signatures using Supranational's blst, the C library that CometBFT uses. The library signs in constant time and
 * selects the instruction set for the processor at run time. Its objects are arrays on the Java heap, so they do not
 * need to be freed.
 */
final class Blst implements BlsLibrary {
    private static final String DOMAIN = "BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_NUL_";

    /** Names the resource that the binding unpacks. If there is no such resource, it uses {@code java.library.path}. */
    private static final String RESOURCE_PROPERTY = "supranational.blst.jniResource";

    /**
     * Loads the library from {@code java.library.path}, where the distribution installs it. If it is not there, the
     * binding unpacks its own copy to the temporary directory, which a hardened host may not allow.
     *
     * @return why the library cannot be used; empty if it is loaded
     */
    static Optional<String> load() {
        String firstFailure = "";
        try {
            System.loadLibrary("blst");
            System.setProperty(RESOURCE_PROPERTY, "none");
        } catch (UnsatisfiedLinkError e) {
            firstFailure = e.getMessage() + ". Loading the library from the temporary directory also failed: ";
        }
        try {
            SecretKey unused = new SecretKey();
            return Optional.empty();
        } catch (LinkageError e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return Optional.of(firstFailure + cause.getMessage());
        }
    }

    @Override
    public ByteString publicKey(byte[] secret) {
        return ByteString.copyFrom(withKey(secret, P1::new).serialize());
    }

    @Override
    public byte[] sign(byte[] secret, byte[] message) {
        P2 hash = new P2().hash_to(message, DOMAIN);
        return withKey(secret, hash::sign_with).compress();
    }

    /**
     * Runs one call with the key and then wipes the key. JNI copies arrays to native memory and frees the copies
     * without wiping them. The call that wipes the key copies two arrays of the same size, so glibc reuses the blocks
     * that held the secret, and they are overwritten too. For this to work, nothing else may call the library in
     * between.
     */
    private static <T> T withKey(byte[] secret, Function<SecretKey, T> call) {
        SecretKey key = new SecretKey();
        try {
            key.from_bendian(secret);
            return call.apply(key);
        } finally {
            key.from_bendian(new byte[Bls12381.SECRET_BYTES]);
        }
    }

    /** {@code core_verify} checks that both points are in their groups, and that the key is not at infinity. */
    @Override
    public boolean verifies(ByteString publicKey, byte[] message, byte[] signature) {
        P1_Affine key;
        P2_Affine point;
        try {
            key = new P1_Affine(publicKey.toByteArray());
            point = new P2_Affine(signature);
        } catch (RuntimeException _) {
            // The binding has no more specific exception.
            return false;
        }
        return point.core_verify(key, true, message, DOMAIN) == BLST_ERROR.BLST_SUCCESS;
    }
}
