package io.raftkms.protocol;

import com.google.protobuf.ByteString;

/** The calculations behind {@link Bls12381}, which checks secrets and lengths first. Thread-safe. */
interface BlsLibrary {
    /** The public key as an uncompressed point of G1. */
    ByteString publicKey(byte[] secret);

    /** The signature as a compressed point of G2. */
    byte[] sign(byte[] secret, byte[] message);

    /**
     * Verifies a signature as a validator node does. Also returns false if the key or the signature is malformed, is
     * the point at infinity, or is outside its group.
     */
    boolean verifies(ByteString publicKey, byte[] message, byte[] signature);
}
