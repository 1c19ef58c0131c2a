package io.raftkms.protocol;

import com.google.protobuf.ByteString;

/** The calculations behind {@link Bls12381}, which checks secrets and lengths first. Thread-safe. */
interface BlsLibrary {
    /** The public key as an uncompressed point of G1. */
    ByteString publicKey(byte[] secret);

    /** The signature as a compressed point of G2. */
    byte[] sign(byte[] secret, byte[] message);

    /** As in a node, false also if the key or the signature is malformed, at infinity or outside of its group. */
    boolean verifies(ByteString publicKey, byte[] message, byte[] signature);
}
