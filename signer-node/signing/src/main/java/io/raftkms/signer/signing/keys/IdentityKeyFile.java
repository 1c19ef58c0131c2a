package io.raftkms.signer.signing.keys;

import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.IdentityKeyText;
import io.raftkms.protocol.files.SecretSeed;
import java.nio.file.Path;
import java.util.Arrays;

/** The identity key of links over TCP ({@code secret_key} of {@code [[validator]]}). Not a consensus key. */
public final class IdentityKeyFile {
    private final SecretFile files;

    public IdentityKeyFile(SecretFile files) {
        this.files = files;
    }

    /**
     * Reads a key file that only this process may have access to.
     *
     * @return the Ed25519 seed, which the caller destroys
     */
    public SecretSeed read(Path file) throws KeyFaultException {
        try {
            return files.read(file, FileKind.IDENTITY_KEY, IdentityKeyText::parse);
        } catch (KeyFaultException e) {
            throw withItsOwnRemedy(file, e);
        }
    }

    /** As {@link #read}, for a {@code noise://} link. A new key is no remedy there: the node would not admit it. */
    public SecretSeed readShared(Path file) throws KeyFaultException {
        try {
            return files.read(file, FileKind.IDENTITY_KEY, IdentityKeyText::parse);
        } catch (KeyFaultException e) {
            throw switch (e.fault()) {
                case KEY_MISSING, KEY_DAMAGED, KEY_TYPE_UNSUPPORTED ->
                    new KeyFaultException(
                            e.fault(),
                            e.getMessage() + ". A node that uses noise:// accepts only one identity key, so all"
                                    + " members must share that key",
                            "Copy the file from another member. If no member has the file, create it on one member,"
                                    + " and then configure the node with the line that \"raftkms config check\""
                                    + " prints. To create the file, run: raftkms softsign keygen "
                                    + file);
                default -> e;
            };
        }
    }

    /** As {@link #read}, but does not check who else may read the file. For comparing the key with other keys. */
    public SecretSeed readUnchecked(Path file) throws KeyFaultException {
        return files.readUnchecked(file, FileKind.IDENTITY_KEY, IdentityKeyText::parse);
    }

    /**
     * The usual remedy for a damaged consensus key is to import it again. Here that would put the consensus key in the
     * place of the identity key.
     */
    private static KeyFaultException withItsOwnRemedy(Path file, KeyFaultException e) {
        String command = "raftkms softsign keygen " + file;
        return switch (e.fault()) {
            case KEY_MISSING ->
                new KeyFaultException(
                        e.fault(),
                        e.getMessage() + ". This key identifies the member to validator nodes. To create it, run: "
                                + command,
                        "Run that command, or correct secret_key in [[validator]].");
            case KEY_DAMAGED, KEY_TYPE_UNSUPPORTED ->
                new KeyFaultException(
                        e.fault(),
                        e.getMessage(),
                        "Move the file elsewhere and keep it, because it may contain a different key. Then create a"
                                + " new identity key: " + command);
            default -> e;
        };
    }

    /** Writes a new file with mode 0600 and makes it durable; never overwrites. */
    public void create(Path file, SecretSeed seed) throws KeyFaultException {
        byte[] content = IdentityKeyText.encode(seed);
        try {
            files.create(file, content);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }
}
