package io.raftkms.protocol.files;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.KeyText.ForeignText;
import io.raftkms.protocol.files.KeyText.Form;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * Reads files that contain one private key: softsign keys, link identity keys, and the keys of other programs. The
 * plain form is base64 of a 32-byte seed; anything that editors add around it is ignored.
 */
public final class KeyFiles {
    private static final String EXPECTED = "base64 of " + SecretSeed.BYTES + " bytes (an Ed25519 seed)";

    private KeyFiles() {}

    static void refuseShare(FileKind kind, byte[] content) throws FileFormatException {
        boolean shard = HorcruxShardFile.isShard(content);
        if (shard || ShareFile.isShareFile(content)) {
            String found = shard ? "a Horcrux shard (one share of a key)" : "a share file of a threshold key";
            throw new FileFormatException(kind, FileProblem.OTHER_KIND, "", found, "a whole key");
        }
    }

    /**
     * Creates the error for a file that should be a share file but is not. The message describes the actual content.
     */
    static FileFormatException noShareFile(byte[] content) {
        String expected = "a share file created by softsign split";
        if (HorcruxShardFile.isShard(content)) {
            return new FileFormatException(
                    FileKind.KEY_SHARE,
                    FileProblem.OTHER_KIND,
                    "",
                    "a Horcrux shard",
                    "a share file. The command softsign import --threshold T converts the shard");
        }
        if (hasPrivateKeyField(content)
                && NodeIdentityFile.in(FileKind.KEY_SHARE, content).isPresent()) {
            return NodeIdentityFile.refusal(FileKind.KEY_SHARE, expected);
        }
        KeyText text = KeyText.of(content);
        text.seed().ifPresent(SecretSeed::destroy);
        boolean whole = text.form() == Form.SEED
                || text.form() == Form.SEED_AND_PUBLIC_KEY
                || EncryptedKeyFile.isEncryptedKey(content)
                || hasPrivateKeyField(content);
        return whole
                ? new FileFormatException(FileKind.KEY_SHARE, FileProblem.OTHER_KIND, "", "a whole key", expected)
                : new FileFormatException(FileKind.KEY_SHARE, FileProblem.MALFORMED, "", text.found(), expected);
    }

    /**
     * Returns whether the content is this whole key, in any form that can be identified without a passphrase. Does not
     * parse JSON, to avoid leaving a copy of the key in memory.
     */
    public static boolean holds(byte[] content, ConsensusPublicKey key) {
        if (EncryptedKeyFile.isEncryptedKey(content)) {
            try {
                return EncryptedKeyFile.parse(content).publicKey().equals(Optional.of(key));
            } catch (FileFormatException _) {
                return false;
            }
        }
        if (hasPrivateKeyField(content)) {
            return ForeignText.indexOf(
                            content, Base64.getEncoder().encode(key.bytes().toByteArray()))
                    >= 0;
        }
        Optional<SecretSeed> seed = KeyText.of(content).seed();
        boolean same = seed.map(SecretSeed::publicKey).equals(Optional.of(key));
        seed.ifPresent(SecretSeed::destroy);
        Optional<ExpandedKey> expanded = ExpandedKey.parse(content, true);
        expanded.ifPresent(ExpandedKey::close);
        return same || expanded.map(ExpandedKey::publicKey).equals(Optional.of(key));
    }

    /** Returns whether the content is an encrypted key or an encrypted share file. */
    public static boolean isEncrypted(byte[] content) throws FileFormatException {
        return ShareFile.isShareFile(content)
                ? ShareFile.parse(content).salt().isPresent()
                : EncryptedKeyFile.isEncryptedKey(content);
    }

    private static boolean hasPrivateKeyField(byte[] content) {
        return ForeignText.indexOf(content, "\"priv_key\"".getBytes(StandardCharsets.US_ASCII)) >= 0;
    }

    static SecretSeed seed(FileKind kind, byte[] content) throws FileFormatException {
        refuseShare(kind, content);
        kind.check(content);
        KeyText text = KeyText.of(content);
        if (text.form() == Form.SEED) {
            return text.seed().orElseThrow();
        }
        text.seed().ifPresent(SecretSeed::destroy);
        Optional<JsonFields> identity =
                text.form() == Form.JSON ? NodeIdentityFile.in(kind, content) : Optional.empty();
        if (identity.isPresent() && kind == FileKind.IDENTITY_KEY) {
            return NodeIdentityFile.seed(identity.get());
        }
        if (identity.isPresent()) {
            throw NodeIdentityFile.refusal(kind, "the validator's key");
        }
        throw kind == FileKind.IDENTITY_KEY ? noIdentity(text) : refusal(kind, text);
    }

    /** Base64 without a line break, as tmkms writes it; the caller wipes it. */
    static byte[] base64(SecretSeed seed) {
        seed.requireEd25519();
        byte[] bytes = seed.copy();
        try {
            return Base64.getEncoder().encode(bytes);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    /**
     * Creates the error for content in any other form. The message describes the content and names the command that
     * converts it to a softsign key file.
     */
    static FileFormatException refusal(FileKind kind, KeyText text) {
        return switch (text.form()) {
            case SEED_AND_PUBLIC_KEY -> refusal(kind, text, "softsign import", "converts the file");
            case JSON ->
                refusal(
                        kind,
                        text,
                        "softsign import",
                        "converts the file. To use the file without converting it, set key_format = \"json\"");
            case HEX ->
                refusal(
                        kind,
                        text,
                        "softsign import -f hex",
                        "converts the file. First make sure that the file contains the private key");
            case ETHEREUM ->
                new FileFormatException(
                        kind,
                        FileProblem.UNSUPPORTED_KEY,
                        "",
                        text.found(),
                        "a file that states the key type. The command softsign import --algorithm TYPE converts the"
                                + " file");
            case SEED, EXPANDED, OTHER -> new FileFormatException(kind, problem(text), "", text.found(), EXPECTED);
        };
    }

    private static FileFormatException refusal(FileKind kind, KeyText text, String command, String does) {
        return new FileFormatException(
                kind, problem(text), "", text.found(), EXPECTED + ". The command " + command + " " + does, command);
    }

    /**
     * Creates the error for an identity key file. The message does not suggest a command for converting a consensus
     * key, because a consensus key must never be used as an identity key.
     */
    private static FileFormatException noIdentity(KeyText text) {
        return new FileFormatException(
                FileKind.IDENTITY_KEY,
                problem(text),
                "",
                text.found(),
                EXPECTED + ". An identity key must not be a validator's key");
    }

    private static FileProblem problem(KeyText text) {
        return switch (text.form()) {
            case SEED_AND_PUBLIC_KEY, EXPANDED -> FileProblem.UNSUPPORTED_KEY;
            case SEED, HEX, ETHEREUM, JSON, OTHER -> FileProblem.MALFORMED;
        };
    }
}
