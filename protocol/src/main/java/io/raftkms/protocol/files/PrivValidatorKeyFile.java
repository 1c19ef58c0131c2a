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
 * CometBFT's {@code priv_validator_key.json}: address in upper-case hex, public and private key each as type name and
 * base64. The private value of Ed25519 is 64 bytes, seed then public key; of other types the bytes of {@link
 * SecretSeed}. CometBFT recomputes address and public key and ignores the values in the file. Here a difference is an
 * error, because it means that somebody assembled the file by hand. Other fields are ignored, as CometBFT does.
 *
 * @param publicKey belongs to the secret
 * @param secret the caller destroys it
 */
public record PrivValidatorKeyFile(ConsensusPublicKey publicKey, SecretSeed secret) {
    private static final FileKind KIND = FileKind.PRIV_VALIDATOR_KEY;
    private static final String PUBLIC = "Pub";
    private static final String PRIVATE = "Priv";
    /** Messages may quote a type name. Any other text in this field may be a misplaced secret. */
    private static final Pattern TYPE_NAME = Pattern.compile("[a-z]{1,20}/(PubKey|PrivKey)[A-Za-z0-9_]{1,20}");

    /** The file for a key; the secret remains the caller's. */
    public PrivValidatorKeyFile(SecretSeed secret) {
        this(secret.publicKey(), secret);
    }

    /**
     * Reads the file and checks that its parts belong together.
     *
     * @throws FileFormatException if anything is missing, damaged or contradictory; with {@link
     *     FileProblem#UNSUPPORTED_KEY} for any other key type
     */
    public static PrivValidatorKeyFile parse(byte[] content) throws FileFormatException {
        JsonFields file = JsonFields.parse(KIND, content);
        rejectOtherFiles(file);
        JsonFields privateKey = file.object("priv_key");
        String type = privateKey.text("type", "the name of a key type");
        byte[] value = base64(privateKey, "value");
        try {
            KeyType known = Arrays.stream(KeyType.values())
                    .filter(one -> typeName(one, PRIVATE).equals(type))
                    .findFirst()
                    .orElseThrow(() -> unsupported(privateKey, type));
            return checked(
                    file, known == KeyType.ED25519 ? ed25519(privateKey, value) : other(privateKey, known, value));
        } finally {
            Arrays.fill(value, (byte) 0);
        }
    }

    /** What CometBFT calls the public or private keys of a type. */
    private static String typeName(KeyType type, String half) {
        return switch (type) {
            case ED25519 -> "tendermint/" + half + "KeyEd25519";
            case SECP256K1 -> "tendermint/" + half + "KeySecp256k1";
            case BLS12_381 -> "cometbft/" + half + "KeyBls12_381";
            case ML_DSA_65 -> "cometbft/" + half + "KeyMlDsa65";
            case SECP256K1_ETH -> "tendermint/" + half + "KeySecp256k1eth";
            case SECP256K1_ETH_UNCOMPRESSED -> "cometbft/" + half + "KeySecp256k1eth";
        };
    }

    /** Rejects other JSON files from the same directory that people confuse with the key file. */
    private static void rejectOtherFiles(JsonFields file) throws FileFormatException {
        Optional<String> other = Optional.empty();
        if (file.has("priv_key") && !file.has("pub_key") && !file.has("address")) {
            other = Optional.of("a node_key.json, by which the node names itself to other nodes");
        } else if (!file.has("priv_key") && file.has("height") && file.has("step")) {
            other = Optional.of("the state of a signer, which holds no key");
        } else if (!file.has("priv_key") && (file.isText("key") || file.isText("value"))) {
            other = Optional.of("a single key, perhaps a public one");
        }
        if (other.isPresent()) {
            throw file.error(FileProblem.MALFORMED, "", other.get(), "the validator's priv_validator_key.json");
        }
    }

    /** The file as CometBFT writes it: indented by two spaces, no line break at the end. The caller wipes it. */
    public byte[] encode() {
        String publicValue =
                Base64.getEncoder().encodeToString(publicKey.bytes().toByteArray());
        String head = "{\n  \"address\": \"" + ConsensusAddress.of(publicKey).hex()
                + "\",\n  \"pub_key\": {\n    \"type\": \""
                + typeName(publicKey.type(), PUBLIC) + "\",\n    \"value\": \"" + publicValue
                + "\"\n  },\n  \"priv_key\": {\n    \"type\": \""
                + typeName(publicKey.type(), PRIVATE) + "\",\n    \"value\": \"";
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
                    "base64 of 64 bytes, the seed and then the public key");
        }
        SecretSeed seed = SecretSeed.copyOf(value, 0, SecretSeed.BYTES);
        ConsensusPublicKey key = seed.ed25519PublicKey();
        if (!key.bytes().equals(ByteString.copyFrom(value, SecretSeed.BYTES, SecretSeed.BYTES))) {
            seed.destroy();
            throw privateKey.error(
                    FileProblem.CONTRADICTION,
                    "value",
                    "a second half that is not the public key of the first",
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
                .orElseThrow(() -> privateKey.bad("value", "bytes that are no such key", "a " + type + " key")));
    }

    private static FileFormatException unsupported(JsonFields privateKey, String type) {
        String found = TYPE_NAME.matcher(type).matches() ? "a key of type " + type : "a text that names no key type";
        String known = Arrays.stream(KeyType.values())
                .map(one -> typeName(one, PRIVATE))
                .collect(Collectors.joining(", "));
        return privateKey.error(FileProblem.UNSUPPORTED_KEY, "type", found, "one of " + known);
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
        String type = typeName(key.type(), PUBLIC);
        if (!publicKey.text("type", type).equals(type)) {
            throw publicKey.error(FileProblem.CONTRADICTION, "type", "another type than that of priv_key", type);
        }
        if (!ByteString.copyFrom(base64(publicKey, "value")).equals(key.bytes())) {
            throw publicKey.error(
                    FileProblem.CONTRADICTION, "value", "another key", "the public key that belongs to priv_key");
        }
        String address = file.text("address", "40 hexadecimal digits");
        String computed = ConsensusAddress.of(key).hex();
        if (!address.equalsIgnoreCase(computed)) {
            throw file.error(FileProblem.CONTRADICTION, "address", "another address", computed + ", that of priv_key");
        }
    }

    private static byte[] base64(JsonFields fields, String field) throws FileFormatException {
        String text = fields.text(field, "base64");
        byte[] ascii = text.getBytes(StandardCharsets.UTF_8);
        try {
            return Base64Text.decode(ascii).orElseThrow(() -> fields.bad(field, "a text that is not base64", "base64"));
        } finally {
            Arrays.fill(ascii, (byte) 0);
        }
    }

    /** Without the secret. */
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
