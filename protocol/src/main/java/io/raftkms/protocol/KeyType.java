package io.raftkms.protocol;

import java.util.Arrays;
import java.util.Optional;

/** The signature schemes that raftkms supports for consensus keys. The ledger can store only keys of these types. */
public enum KeyType {
    ED25519("ed25519", 32),
    SECP256K1("secp256k1", 33),
    BLS12_381("bls12_381", 96),
    ML_DSA_65("ml_dsa_65", 1952),
    /** Signs as Ethereum does. Its public keys look like those of {@link #SECP256K1}. */
    SECP256K1_ETH("secp256k1eth", 33),
    /** Has the signatures and addresses of {@link #SECP256K1_ETH}, and an uncompressed public key. */
    SECP256K1_ETH_UNCOMPRESSED("secp256k1eth_uncompressed", 65);

    private final String wireName;
    private final int publicKeyBytes;

    KeyType(String wireName, int publicKeyBytes) {
        this.wireName = wireName;
        this.publicKeyBytes = publicKeyBytes;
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

    @Override
    public String toString() {
        return wireName;
    }
}
