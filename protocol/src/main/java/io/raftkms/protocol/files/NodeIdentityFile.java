package io.raftkms.protocol.files;

import io.raftkms.protocol.KeyType;
import java.util.Optional;

/**
 * The {@code identity.json} of cosmos/kms, which has the form of CometBFT's {@code node_key.json}: a private key without
 * public key and address. It identifies a connection, and is never a consensus key.
 */
final class NodeIdentityFile {
    static final String FOUND = "a connection identity key (the identity.json of cosmos/kms, or a node_key.json)";

    private NodeIdentityFile() {}

    static boolean is(JsonFields file) {
        return file.has("priv_key") && !file.has("pub_key") && !file.has("address");
    }

    /** The file's fields; empty for any other content. */
    static Optional<JsonFields> in(FileKind kind, byte[] content) {
        try {
            return Optional.of(JsonFields.parse(kind, content)).filter(NodeIdentityFile::is);
        } catch (FileFormatException _) {
            return Optional.empty();
        }
    }

    /** Reads the seed, which the caller destroys. */
    static SecretSeed seed(JsonFields file) throws FileFormatException {
        JsonFields key = file.object("priv_key");
        if (PrivValidatorKeyFile.typeOf(key) != KeyType.ED25519) {
            throw key.error(FileProblem.UNSUPPORTED_KEY, "type", "a different key type", "an Ed25519 key");
        }
        return PrivValidatorKeyFile.read(key, KeyType.ED25519).secret();
    }

    /** Creates the error for an identity file that was supplied in place of a different kind of file. */
    static FileFormatException refusal(FileKind kind, String expected) {
        return new FileFormatException(
                kind,
                FileProblem.OTHER_KIND,
                "",
                FOUND,
                expected + ". To keep the identity of cosmos/kms, set secret_key in [[validator]] to the path of"
                        + " identity.json");
    }
}
