package io.raftkms.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The public half of a key in a priv_validator_key.json.
 *
 * @param publicKey lower-case hex
 */
public record ConsensusKey(Path file, String publicKey) {
    private static final int KEY_BYTES = 32;
    private static final int ADDRESS_BYTES = 20;

    /** Reads a file that a node wrote. */
    public static ConsensusKey read(Path file) throws IOException {
        JsonNode value =
                new ObjectMapper().readTree(file.toFile()).path("pub_key").path("value");
        return new ConsensusKey(
                file, HexFormat.of().formatHex(Base64.getDecoder().decode(value.asString())));
    }

    /** Writes a newly generated key in the format of CometBFT. */
    public static ConsensusKey generate(Path file) throws IOException {
        return generate(file, seed -> true);
    }

    /**
     * Like {@link #generate(Path)}, with a seed whose base64 is one word. A parser that quotes its input then quotes the
     * whole seed, and does not stop by chance at a character such as a slash.
     */
    public static ConsensusKey generateMarked(Path file) throws IOException {
        return generate(file, seed -> Base64.getEncoder().encodeToString(seed).matches("[A-H][A-Za-z0-9]+="));
    }

    private static ConsensusKey generate(Path file, Predicate<byte[]> suitable) throws IOException {
        byte[] seed;
        byte[] publicKey;

        try {
            do {
                KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
                seed = last(pair.getPrivate().getEncoded());
                publicKey = last(pair.getPublic().getEncoded());
            } while (!suitable.test(seed));

        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
        byte[] both = Arrays.copyOf(seed, 2 * KEY_BYTES);
        System.arraycopy(publicKey, 0, both, KEY_BYTES, KEY_BYTES);
        ObjectNode json = new ObjectMapper().createObjectNode();
        ConsensusKey key = new ConsensusKey(file, HexFormat.of().formatHex(publicKey));
        json.put("address", key.address());
        json.putObject("pub_key")
                .put("type", "tendermint/PubKeyEd25519")
                .put("value", Base64.getEncoder().encodeToString(publicKey));
        json.putObject("priv_key")
                .put("type", "tendermint/PrivKeyEd25519")
                .put("value", Base64.getEncoder().encodeToString(both));
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, json.toPrettyString());
        return key;
    }

    /** The validator's address, in upper-case hex. */
    public String address() {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(HexFormat.of().parseHex(publicKey));
            return HexFormat.of().withUpperCase().formatHex(hash, 0, ADDRESS_BYTES);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Both encodings of RFC 8410 end with the 32 bytes of the key. */
    private static byte[] last(byte[] encoded) {
        return Arrays.copyOfRange(encoded, encoded.length - KEY_BYTES, encoded.length);
    }

    /** With {@code RAFTKMS_THRESHOLD=T}, members get shares instead of the key, and T of them sign. */
    public static Optional<String> threshold() {
        return Optional.ofNullable(System.getenv("RAFTKMS_THRESHOLD"));
    }

    /** The options of {@code cluster init} for {@link #threshold()}. */
    public static List<String> sharing() {
        return threshold().map(threshold -> List.of("--threshold", threshold)).orElse(List.of());
    }
}
