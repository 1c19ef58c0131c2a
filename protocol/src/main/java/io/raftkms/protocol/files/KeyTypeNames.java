package io.raftkms.protocol.files;

import io.raftkms.protocol.KeyType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The names that other programs use for key types in JSON. */
final class KeyTypeNames {
    static final String AMINO_PUBLIC = "/tm.PubKeyEd25519";
    static final String AMINO_PRIVATE = "/tm.PrivKeyEd25519";

    private KeyTypeNames() {}

    /** CometBFT's name for public keys of the type. */
    static String ofPublic(KeyType type) {
        return cometBft(type, "Pub");
    }

    static String ofPrivate(KeyType type) {
        return cometBft(type, "Priv");
    }

    private static String cometBft(KeyType type, String half) {
        return switch (type) {
            case ED25519 -> "tendermint/" + half + "KeyEd25519";
            case SECP256K1 -> "tendermint/" + half + "KeySecp256k1";
            case BLS12_381 -> "cometbft/" + half + "KeyBls12_381";
            case ML_DSA_65 -> "cometbft/" + half + "KeyMlDsa65";
            case SECP256K1_ETH -> "tendermint/" + half + "KeySecp256k1eth";
            case SECP256K1_ETH_UNCOMPRESSED -> "cometbft/" + half + "KeySecp256k1eth";
        };
    }

    /** The Cosmos SDK's {@code @type} for public keys of the type. */
    static String ofCosmos(KeyType type) {
        String name = switch (type) {
            case ED25519 -> "ed25519";
            case SECP256K1, SECP256K1_ETH_UNCOMPRESSED -> "secp256k1";
            case SECP256K1_ETH -> "secp256k1eth";
            case BLS12_381 -> "bls12_381";
            case ML_DSA_65 -> "mldsa65";
        };
        return "/cosmos.crypto." + name + ".PubKey";
    }

    static Optional<KeyType> privateType(String name) {
        return name.equals(AMINO_PRIVATE)
                ? Optional.of(KeyType.ED25519)
                : Arrays.stream(KeyType.values())
                        .filter(type -> ofPrivate(type).equals(name))
                        .findFirst();
    }

    /**
     * The type of a public key with this name and length. Nodes with uncompressed secp256k1eth keys also use the names
     * of plain secp256k1, whose keys are always compressed.
     */
    static Optional<KeyType> publicType(String name, int length) {
        return Arrays.stream(KeyType.values())
                .filter(type ->
                        List.of(type.wireName(), ofPublic(type), ofCosmos(type)).contains(name)
                                || (type == KeyType.ED25519 && name.equals(AMINO_PUBLIC)))
                .findFirst()
                .map(type -> type.onSecp256k1() && length == KeyType.SECP256K1_ETH_UNCOMPRESSED.publicKeyBytes()
                        ? KeyType.SECP256K1_ETH_UNCOMPRESSED
                        : type);
    }
}
