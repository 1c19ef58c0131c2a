package io.raftkms.protocol.files;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.KeyText.ForeignText;
import io.raftkms.protocol.files.KeyText.Form;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * Files with one private key: of the softsign provider, of a link's identity, and of other programs. The plain form is
 * base64 of a 32-byte seed; anything that editors add around it is ignored.
 */
public final class KeyFiles {
    private static final String EXPECTED = "base64 of " + SecretSeed.BYTES + " bytes (an Ed25519 seed)";

    private KeyFiles() {}

    static void refuseShare(FileKind kind, byte[] content) throws FileFormatException {
        boolean shard = HorcruxShardFile.isShard(content);
        if (shard || ShareFile.isShareFile(content)) {
            String found =
                    shard ? "a Horcrux shard (one share of a key)" : "a share file of a threshold key";
            throw new FileFormatException(kind, FileProblem.OTHER_KIND, "", found, "a whole key");
        }
    }

    /** The error for a file that is no share file, though one is expected: says what it is. */
    static FileFormatException noShareFile(byte[] content) {
        String expected = "a share file created by softsign split";
        if (HorcruxShardFile.isShard(content)) {
            return new FileFormatException(
                    FileKind.KEY_SHARE,
                    FileProblem.OTHER_KIND,
                    "",
                    "a Horcrux shard",
                    "a share file; softsign import --threshold T converts the shard");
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
     * Whether the content of a file is this whole key, in any form that shows it without a passphrase. It leaves no copy
     * of the key in memory, so it parses no JSON.
     */
    public static boolean holds(byte[] content, ConsensusPublicKey key) {
        if (EncryptedKeyFile.isEncryptedKey(content)) {
            try {
                return EncryptedKeyFile.parse(content).publicKey().equals(Optional.of(key));
            } catch (FileFormatException e) {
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
        return same;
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

    /** The error for any other text: says what the text is, and which command turns it into a softsign key file. */
    static FileFormatException refusal(FileKind kind, KeyText text) {
        return switch (text.form()) {
            case SEED_AND_PUBLIC_KEY -> refusal(kind, text, "softsign import", "converts the file");
            case JSON ->
                refusal(
                        kind,
                        text,
                        "softsign import",
                        "converts the file. To use the file without converting it, set key_format = \"json\"");
            case HEX -> refusal(kind, text, "softsign import -f hex", "converts the file, but first make sure that it"
                    + " contains the private key");
            case ETHEREUM ->
                new FileFormatException(
                        kind,
                        FileProblem.UNSUPPORTED_KEY,
                        "",
                        text.found(),
                        "a file that states the key type; softsign import --algorithm TYPE converts the file");
            default -> new FileFormatException(kind, problem(text), "", text.found(), EXPECTED);
        };
    }

    private static FileFormatException refusal(FileKind kind, KeyText text, String command, String does) {
        return new FileFormatException(
                kind, problem(text), "", text.found(), EXPECTED + "; " + command + " " + does, command);
    }

    /**
     * The error for an identity key file. It names no command for a consensus key in another form, because a consensus
     * key must not become an identity.
     */
    private static FileFormatException noIdentity(KeyText text) {
        return new FileFormatException(
                FileKind.IDENTITY_KEY, problem(text), "", text.found(), EXPECTED + ", which must not be a validator's"
                        + " key");
    }

    private static FileProblem problem(KeyText text) {
        return text.form() == Form.SEED_AND_PUBLIC_KEY || text.form() == Form.EXPANDED
                ? FileProblem.UNSUPPORTED_KEY
                : FileProblem.MALFORMED;
    }
}
