package io.raftkms.protocol;

import java.util.Arrays;
import java.util.Optional;

/** The signature schemes that raftkms supports for consensus keys. The ledger can store only keys of these types. */
public enum KeyType {
    ED25519("ed25519", 32, true),
    SECP256K1("secp256k1", 33, true),
    BLS12_381("bls12_381", 96, true),
    ML_DSA_65("ml_dsa_65", 1952, true),
    /** Signs as Ethereum does. Its public keys look like those of {@link #SECP256K1}. */
    SECP256K1_ETH("secp256k1eth", 33, true),
    /** Has the signatures and addresses of {@link #SECP256K1_ETH}, and an uncompressed public key. */
    SECP256K1_ETH_UNCOMPRESSED("secp256k1eth_uncompressed", 65, true);

    private final String wireName;
    private final int publicKeyBytes;
    private final boolean deterministic;

    KeyType(String wireName, int publicKeyBytes, boolean deterministic) {
        this.wireName = wireName;
        this.publicKeyBytes = publicKeyBytes;
        this.deterministic = deterministic;
    }

    /** The type with this {@link #wireName}. */
    public static Optional<KeyType> named(String wireName) {
        return Arrays.stream(values())
                .filter(type -> type.wireName.equals(wireName))
                .findFirst();
    }

    /** True for the types that {@link Secp256k1} implements. The same private key is valid for all of them. */
    public boolean onSecp256k1() {
        return this == SECP256K1 || this == SECP256K1_ETH || this == SECP256K1_ETH_UNCOMPRESSED;
    }

    /** {@code pub_key_type} of the v1 protocol: the short names, not the amino-style ones. */
    public String wireName() {
        return wireName;
    }

    public int publicKeyBytes() {
        return publicKeyBytes;
    }

    /** True if signing the same bytes again gives the same signature. */
    public boolean deterministic() {
        return deterministic;
    }

    @Override
    public String toString() {
        return wireName;
    }
}
