package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.KeyText.Base64Text;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * CometBFT's {@code priv_validator_key.json}. It contains the address in uppercase hexadecimal, and the public and
 * private keys, each as a type name and a base64 value. For Ed25519, the private value has 64 bytes: the seed followed
 * by the public key. For other types, it is the bytes of {@link SecretSeed}. CometBFT recomputes the address and the
 * public key and ignores the values in the file. Here a difference is an error, because it means that somebody
 * assembled the file by hand. Other fields are ignored, as CometBFT does.
 *
 * <p>The same file in Amino JSON has {@code @type} instead of {@code type}, other type names, and the address in
 * bech32.
 *
 * @param publicKey the public key that matches the secret
 * @param secret the private key, which the caller must destroy
 */
public record PrivValidatorKeyFile(ConsensusPublicKey publicKey, SecretSeed secret) {
    private static final FileKind KIND = FileKind.PRIV_VALIDATOR_KEY;
    private static final String AMINO_TYPE = "@type";
    /** Messages may quote a type name. Any other text in this field may be a misplaced secret. */
    private static final Pattern TYPE_NAME = Pattern.compile("([a-z]{1,20}/|/tm\\.)(PubKey|PrivKey)[A-Za-z0-9_]{1,20}");

    /** Creates the file for a key. The caller keeps ownership of the secret. */
    public PrivValidatorKeyFile(SecretSeed secret) {
        this(secret.publicKey(), secret);
    }

    /**
     * Reads the file and checks that its fields are consistent.
     *
     * @throws FileFormatException if anything is missing, damaged or contradictory; with
     *     {@link FileProblem#UNSUPPORTED_KEY} for an unsupported key type
     */
    public static PrivValidatorKeyFile parse(byte[] content) throws FileFormatException {
        JsonFields file = JsonFields.parse(KIND, content);
        rejectOtherFiles(file);
        JsonFields privateKey = file.object("priv_key");
        KeyType type = typeOf(privateKey);
        if (type == KeyType.SECP256K1 && hasUncompressedKey(file)) {
            type = KeyType.SECP256K1_ETH_UNCOMPRESSED;
        }
        return checked(file, read(privateKey, type));
    }

    static KeyType typeOf(JsonFields privateKey) throws FileFormatException {
        String name = privateKey.text(typeField(privateKey), "the name of a key type");
        return KeyTypeNames.privateType(name).orElseThrow(() -> unsupported(privateKey, name));
    }

    static PrivValidatorKeyFile read(JsonFields privateKey, KeyType type) throws FileFormatException {
        byte[] value = base64(privateKey, "value");
        try {
            return type == KeyType.ED25519 ? ed25519(privateKey, value) : other(privateKey, type, value);
        } finally {
            Arrays.fill(value, (byte) 0);
        }
    }

    private static String typeField(JsonFields key) {
        return key.has(AMINO_TYPE) ? AMINO_TYPE : "type";
    }

    /** Older files with an uncompressed secp256k1eth key have the type names of plain secp256k1. */
    private static boolean hasUncompressedKey(JsonFields file) throws FileFormatException {
        return base64(file.object("pub_key"), "value").length == KeyType.SECP256K1_ETH_UNCOMPRESSED.publicKeyBytes();
    }

    /** Rejects other JSON files from the same directory that people confuse with the key file. */
    private static void rejectOtherFiles(JsonFields file) throws FileFormatException {
        if (NodeIdentityFile.is(file)) {
            throw NodeIdentityFile.refusal(KIND, "the validator's priv_validator_key.json");
        }
        Optional<String> other = Optional.empty();
        if (!file.has("priv_key") && file.has("height") && file.has("step")) {
            other = Optional.of("a signer's state file");
        } else if (!file.has("priv_key") && (file.isText("key") || file.isText("value"))) {
            other = Optional.of("a single key (possibly a public key)");
        }
        if (other.isPresent()) {
            throw file.error(FileProblem.MALFORMED, "", other.get(), "the validator's priv_validator_key.json");
        }
    }

    /** The file as CometBFT writes it: indented by two spaces, no line break at the end. The caller wipes it. */
    public byte[] encode() {
        KeyType type = publicKey.type();
        return encode(
                ConsensusAddress.of(publicKey).hex(),
                "type",
                KeyTypeNames.ofPublic(type),
                KeyTypeNames.ofPrivate(type));
    }

    /**
     * The file in Amino JSON. The caller wipes it.
     *
     * @throws IllegalStateException unless this is an Ed25519 key
     */
    public byte[] encodeAmino() {
        secret.requireEd25519();
        return encode(
                ConsensusAddress.of(publicKey).bech32(ConsensusAddress.AMINO_PREFIX),
                AMINO_TYPE,
                KeyTypeNames.AMINO_PUBLIC,
                KeyTypeNames.AMINO_PRIVATE);
    }

    private byte[] encode(String address, String typeField, String publicType, String privateType) {
        String head = "{\n  \"address\": \"" + address + "\",\n  \"pub_key\": {\n    \"" + typeField + "\": \""
                + publicType + "\",\n    \"value\": \"" + PublicKeyText.base64(publicKey)
                + "\"\n  },\n  \"priv_key\": {\n    \"" + typeField + "\": \"" + privateType
                + "\",\n    \"value\": \"";
        byte[] secretValue = secretValue();
        byte[] secretText = Base64.getEncoder().encode(secretValue);
        Arrays.fill(secretValue, (byte) 0);
        WipedOutput out = new WipedOutput();
        out.writeBytes(head.getBytes(StandardCharsets.US_ASCII));
        out.writeBytes(secretText);
        out.writeBytes("\"\n  }\n}".getBytes(StandardCharsets.US_ASCII));
        Arrays.fill(secretText, (byte) 0);
        byte[] content = out.toByteArray();
        out.wipe();
        return content;
    }

    private byte[] secretValue() {
        byte[] seed = secret.copy();
        if (publicKey.type() != KeyType.ED25519) {
            return seed;
        }
        byte[] value = Arrays.copyOf(seed, 2 * SecretSeed.BYTES);
        Arrays.fill(seed, (byte) 0);
        publicKey.bytes().copyTo(value, SecretSeed.BYTES);
        return value;
    }

    private static PrivValidatorKeyFile ed25519(JsonFields privateKey, byte[] value) throws FileFormatException {
        if (value.length != 2 * SecretSeed.BYTES) {
            throw privateKey.bad(
                    "value",
                    "base64 of " + value.length + " bytes",
                    "base64 of 64 bytes (the seed followed by the public key)");
        }
        SecretSeed seed = SecretSeed.copyOf(value, 0, SecretSeed.BYTES);
        ConsensusPublicKey key = seed.ed25519PublicKey();
        if (!key.bytes().equals(ByteString.copyFrom(value, SecretSeed.BYTES, SecretSeed.BYTES))) {
            seed.destroy();
            throw privateKey.error(
                    FileProblem.CONTRADICTION,
                    "value",
                    "a public key that does not match the seed",
                    "base64 of the 32-byte seed followed by its public key");
        }
        return new PrivValidatorKeyFile(key, seed);
    }

    private static PrivValidatorKeyFile other(JsonFields privateKey, KeyType type, byte[] value)
            throws FileFormatException {
        int length = SecretSeed.length(type);
        if (value.length != length) {
            throw privateKey.bad(
                    "value", "base64 of " + value.length + " bytes", "base64 of the " + length + "-byte private key");
        }
        return new PrivValidatorKeyFile(SecretSeed.of(type, value)
                .orElseThrow(() -> privateKey.bad("value", "an invalid private key", "a " + type + " key")));
    }

    private static FileFormatException unsupported(JsonFields privateKey, String type) {
        String found = TYPE_NAME.matcher(type).matches() ? "a key of type " + type : "text that is not a key type";
        String known =
                Arrays.stream(KeyType.values()).map(KeyTypeNames::ofPrivate).collect(Collectors.joining(", "));
        return privateKey.error(FileProblem.UNSUPPORTED_KEY, typeField(privateKey), found, "one of " + known);
    }

    private static PrivValidatorKeyFile checked(JsonFields file, PrivValidatorKeyFile key) throws FileFormatException {
        try {
            checkPublicPart(file, key.publicKey);
            return key;
        } catch (FileFormatException e) {
            key.secret.destroy();
            throw e;
        }
    }

    private static void checkPublicPart(JsonFields file, ConsensusPublicKey key) throws FileFormatException {
        JsonFields publicKey = file.object("pub_key");
        String field = typeField(publicKey);
        String type = KeyTypeNames.ofPublic(key.type());
        if (!KeyTypeNames.publicType(publicKey.text(field, type), key.bytes().size())
                .equals(Optional.of(key.type()))) {
            throw publicKey.error(FileProblem.CONTRADICTION, field, "a type that does not match priv_key", type);
        }
        if (!ByteString.copyFrom(base64(publicKey, "value")).equals(key.bytes())) {
            throw publicKey.error(
                    FileProblem.CONTRADICTION, "value", "a different key", "the public key that belongs to priv_key");
        }
        String address = file.text("address", "40 hexadecimal digits");
        String computed = field.equals(AMINO_TYPE)
                ? ConsensusAddress.of(key).bech32(ConsensusAddress.AMINO_PREFIX)
                : ConsensusAddress.of(key).hex();
        if (!address.equalsIgnoreCase(computed)) {
            throw file.error(
                    FileProblem.CONTRADICTION,
                    "address",
                    "a different address",
                    computed + " (the address of" + " priv_key)");
        }
    }

    private static byte[] base64(JsonFields fields, String field) throws FileFormatException {
        String text = fields.text(field, "base64");
        byte[] ascii = text.getBytes(StandardCharsets.UTF_8);
        try {
            return Base64Text.decode(ascii).orElseThrow(() -> fields.bad(field, "text that is not base64", "base64"));
        } finally {
            Arrays.fill(ascii, (byte) 0);
        }
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "PrivValidatorKeyFile[" + ConsensusAddress.of(publicKey).hex() + "]";
    }

    /** A buffer that can be wiped. It never grows, so it leaves no copies behind in memory. */
    private static final class WipedOutput extends ByteArrayOutputStream {
        WipedOutput() {
            super(KIND.maxBytes());
        }

        void wipe() {
            Arrays.fill(buf, (byte) 0);
        }
    }
}
