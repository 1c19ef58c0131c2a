package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import java.util.Base64;
import java.util.HexFormat;

/**
 * The forms in which other programs show a consensus public key; tmkms' {@code key_format} selects one of three.
 */
public final class PublicKeyText {
    /** The amino type prefix and length byte, which bech32 public keys still contain. */
    private static final ByteString AMINO_ED25519 = ByteString.fromHex("1624de6420");

    private static final ByteString AMINO_SECP256K1 = ByteString.fromHex("eb5ae98721");

    private PublicKeyText() {}

    public static String hex(ConsensusPublicKey key) {
        return HexFormat.of().withUpperCase().formatHex(key.bytes().toByteArray());
    }

    /** Base64, as in {@code priv_validator_key.json} and genesis files. */
    public static String base64(ConsensusPublicKey key) {
        return Base64.getEncoder().encodeToString(key.bytes().toByteArray());
    }

    /** The JSON object that Cosmos SDK commands such as {@code create-validator} take. */
    public static String cosmosJson(ConsensusPublicKey key) {
        String type = switch (key.type()) {
            case ED25519 -> "ed25519";
            case SECP256K1, SECP256K1_ETH_UNCOMPRESSED -> "secp256k1";
            case SECP256K1_ETH -> "secp256k1eth";
            case BLS12_381 -> "bls12_381";
            case ML_DSA_65 -> "mldsa65";
        };
        return "{\"@type\":\"/cosmos.crypto." + type + ".PubKey\",\"key\":\"" + base64(key) + "\"}";
    }

    /**
     * The amino form in bech32, as tmkms shows it with {@code type = "bech32"}.
     *
     * @param prefix {@code consensus_key_prefix}, as {@code cosmosvalconspub}
     * @throws IllegalArgumentException if bech32 does not allow the prefix, or for a type that came after this form
     */
    public static String bech32(ConsensusPublicKey key, String prefix) {
        ByteString amino = switch (key.type()) {
            case ED25519 -> AMINO_ED25519;
            case SECP256K1 -> AMINO_SECP256K1;
            case BLS12_381, ML_DSA_65, SECP256K1_ETH, SECP256K1_ETH_UNCOMPRESSED ->
                throw new IllegalArgumentException(key.type() + " keys have no bech32 form");
        };
        return Bech32.ofBytes(prefix, amino.concat(key.bytes())).text();
    }
}
