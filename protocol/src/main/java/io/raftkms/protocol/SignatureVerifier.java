package io.raftkms.protocol;

import com.google.protobuf.ByteString;

/** Verifies signatures under one public key as a validator node does. Thread-safe. */
public interface SignatureVerifier {
    /** True if the signature is valid for exactly these bytes under the key. */
    boolean verifies(ByteString bytes, ByteString signature);

    /** The verifier for a key of any type. */
    static SignatureVerifier of(ConsensusPublicKey key) {
        return switch (key.type()) {
            case ED25519 -> new Ed25519Verifier(key);
            case SECP256K1, SECP256K1_ETH, SECP256K1_ETH_UNCOMPRESSED -> Secp256k1.verifier(key);
            case BLS12_381 -> Bls12381.verifier(key);
            case ML_DSA_65 -> MlDsa65.verifier(key);
        };
    }
}
