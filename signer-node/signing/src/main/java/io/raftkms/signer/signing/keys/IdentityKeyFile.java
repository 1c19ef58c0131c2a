package io.raftkms.signer.signing.keys;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.IdentityKeyText;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.secretconnection.IdentityKey;
import java.nio.file.Path;
import java.util.Arrays;

/** The identity key of links over TCP ({@code secret_key} of {@code [[validator]]}). Not a consensus key. */
public final class IdentityKeyFile {
    private final SecretFile files;

    public IdentityKeyFile(SecretFile files) {
        this.files = files;
    }

    /** Returns the identity key of a seed, which still belongs to the caller. */
    public static IdentityKey keyOf(SecretSeed seed) {
        byte[] bytes = seed.copy();
        try {
            return IdentityKey.fromSeed(bytes);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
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

    /**
     * Like {@link #read}, for a {@code noise://} link. Simply creating a new key does not fix an error there, because
     * the node would not accept that key.
     */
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
                                    + " and then configure the node with the line that \""
                                    + Remedy.named("config check") + "\""
                                    + " prints. To create the file, run: "
                                    + Remedy.local("softsign keygen").with(file));
                default -> e;
            };
        }
    }

    /** Like {@link #read}, but does not check the file permissions. Used to compare the key with other keys. */
    public SecretSeed readUnchecked(Path file) throws KeyFaultException {
        return files.readUnchecked(file, FileKind.IDENTITY_KEY, IdentityKeyText::parse);
    }

    /**
     * Replaces the general advice, which is to import a damaged consensus key again. Following that advice here would
     * install the consensus key as the identity key.
     */
    private static KeyFaultException withItsOwnRemedy(Path file, KeyFaultException e) {
        Remedy command = Remedy.local("softsign keygen").with(file);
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
