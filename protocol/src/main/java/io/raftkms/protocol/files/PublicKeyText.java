package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.KeyText.Base64Text;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The forms in which other programs show a consensus public key; tmkms' {@code key_format} selects one of three.
 */
public final class PublicKeyText {
    /** The amino type prefix and length byte, which bech32 public keys still contain. */
    private static final ByteString AMINO_ED25519 = ByteString.fromHex("1624de6420");

    private static final ByteString AMINO_SECP256K1 = ByteString.fromHex("eb5ae98721");

    /** Newer Amino wraps the key in a protobuf {@code Any}. */
    private static final ByteString AMINO_ANY_ED25519 = ByteString.fromHex("0a11")
            .concat(ByteString.copyFromUtf8(KeyTypeNames.AMINO_PUBLIC))
            .concat(ByteString.fromHex("12220a20"));

    private static final int COMPRESSED_BLS_BYTES = 48;

    /** The fields in which responses from nodes and the Cosmos SDK nest a validator's key. */
    private static final List<String> WRAPPERS = List.of(
            "result",
            "validator_info",
            "ValidatorInfo",
            "validator",
            "validator_key",
            "consensus_pubkey",
            "pub_key",
            "pubkey",
            "PubKey");

    private static final List<String> VALUES =
            List.of("public_key", "publicKey", "pub_key", "consensus_pubkey", "key", "value");
    private static final List<String> TYPES = List.of("@type", "type", "key_type", "keyType");

    private PublicKeyText() {}

    /**
     * Reads a key supplied by a user in hexadecimal, base64 or bech32, or as the JSON that nodes, the Cosmos SDK and
     * raftkms print.
     *
     * @throws IllegalArgumentException if the key is invalid. The message states the cause but never quotes the input,
     *     which may be a private key entered by mistake.
     */
    public static ConsensusPublicKey parse(String given) {
        String text = given.strip();
        if (!text.startsWith("{")) {
            return ofText(text);
        }
        try {
            return ofJson(JsonFields.parse(FileKind.PUBLIC_KEY, text.getBytes(StandardCharsets.UTF_8)));
        } catch (FileFormatException e) {
            throw new IllegalArgumentException(
                    e.problem() == FileProblem.MALFORMED
                            ? "this is not valid JSON; in a shell, put the JSON in single quotes"
                            : "the JSON contains no usable public key",
                    e);
        }
    }

    private static ConsensusPublicKey ofJson(JsonFields json) throws FileFormatException {
        if (json.has("priv_key")) {
            throw new IllegalArgumentException(
                    "the JSON contains a private key; remove the key from your shell history");
        }
        Optional<String> inner = WRAPPERS.stream().filter(json::isObject).findFirst();
        if (inner.isPresent()) {
            return ofJson(json.object(inner.get()));
        }
        String value =
                json.text(VALUES.stream().filter(json::isText).findFirst().orElse("key"), "a public key");
        Optional<String> typeField = TYPES.stream().filter(json::isText).findFirst();
        if (typeField.isEmpty()) {
            return ofText(value);
        }
        ByteString bytes = bytes(value.substring(value.indexOf(':') + 1));
        KeyType type = KeyTypeNames.publicType(json.text(typeField.get(), "a type"), bytes.size())
                .orElseThrow(() ->
                        new IllegalArgumentException("the type in the JSON is not a consensus public key" + " type"));
        return new ConsensusPublicKey(type, bytes);
    }

    private static ConsensusPublicKey ofText(String text) {
        Optional<ByteString> amino = Bech32.bytesOfAnyLength(text);
        if (amino.isPresent()) {
            return Stream.of(AMINO_ED25519, AMINO_SECP256K1, AMINO_ANY_ED25519)
                    .filter(amino.get()::startsWith)
                    .findFirst()
                    .map(prefix -> ConsensusPublicKey.ofBytes(amino.get().substring(prefix.size())))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "this bech32 text is not a public key; an address is" + " not enough"));
        }
        int digits = text.indexOf(':') + 1;
        ByteString bytes = bytes(text.substring(digits));
        if (bytes.size() == COMPRESSED_BLS_BYTES) {
            throw new IllegalArgumentException(
                    "these 48 bytes may be a compressed BLS12-381 key; use the uncompressed form");
        }
        return ConsensusPublicKey.ofHex(
                text.substring(0, digits) + HexFormat.of().formatHex(bytes.toByteArray()));
    }

    private static ByteString bytes(String text) {
        byte[] ascii = text.getBytes(StandardCharsets.UTF_8);
        String digits = text.startsWith("0x") ? text.substring(2) : text;
        if (digits.length() % 2 == 0 && digits.chars().allMatch(HexFormat::isHexDigit)) {
            return ByteString.copyFrom(HexFormat.of().parseHex(digits));
        }
        return Base64Text.decode(ascii)
                .map(ByteString::copyFrom)
                .orElseThrow(() -> new IllegalArgumentException("this is neither hexadecimal nor base64"));
    }

    /** Upper-case hexadecimal, after the key's {@link ConsensusPublicKey#typePrefix}. */
    public static String hex(ConsensusPublicKey key) {
        return key.typePrefix()
                + HexFormat.of().withUpperCase().formatHex(key.bytes().toByteArray());
    }

    /** Base64, as in {@code priv_validator_key.json} and genesis files. */
    public static String base64(ConsensusPublicKey key) {
        return Base64.getEncoder().encodeToString(key.bytes().toByteArray());
    }

    /** The JSON object that Cosmos SDK commands such as {@code create-validator} take. */
    public static String cosmosJson(ConsensusPublicKey key) {
        return "{\"@type\":\"" + KeyTypeNames.ofCosmos(key.type()) + "\",\"key\":\"" + base64(key) + "\"}";
    }

    /**
     * The amino form in bech32, as tmkms shows it with {@code type = "bech32"}.
     *
     * @param prefix {@code consensus_key_prefix}, such as {@code cosmosvalconspub}
     * @throws IllegalArgumentException if bech32 does not allow the prefix, or if the key type is newer than this
     *     format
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
