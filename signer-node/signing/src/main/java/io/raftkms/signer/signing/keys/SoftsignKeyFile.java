package io.raftkms.signer.signing.keys;

import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.ImportedKey;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.files.SoftsignKey;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads and writes the consensus key files of {@code [[providers.softsign]]}. Every read method also accepts an
 * encrypted file, which is recognized by its content.
 */
public final class SoftsignKeyFile {
    /** The content of a key file. Exactly one of the two fields is present. */
    private record KeyFileContent(Optional<SecretSeed> seed, Optional<EncryptedKeyFile> encrypted) {}

    private final SecretFile files;
    private final KeyOpener opener;

    /** Creates an instance that reads passphrases only from files and never prompts. */
    public SoftsignKeyFile(SecretFile files) {
        this(files, Passphrases.stored(files));
    }

    public SoftsignKeyFile(SecretFile files, KeyOpener opener) {
        this.files = files;
        this.opener = opener;
    }

    /** Like {@link #read(Path, SoftsignFormat, Optional)}, without a passphrase file. */
    public SecretSeed read(Path file, SoftsignFormat format) throws KeyFaultException {
        return read(file, format, Optional.empty());
    }

    /**
     * Reads a key file to which only this process may have access.
     *
     * @param passphraseFile contains the passphrase if the file is encrypted
     * @return the secret, which the caller destroys
     */
    public SecretSeed read(Path file, SoftsignFormat format, Optional<Path> passphraseFile) throws KeyFaultException {
        files.requirePrivate(file);
        return readUnchecked(file, format, passphraseFile);
    }

    /** Like {@link #read}, for a file that must be encrypted. */
    public SecretSeed readEncrypted(Path file, Optional<Path> passphraseFile) throws KeyFaultException {
        return opener.open(file, files.read(file, FileKind.ENCRYPTED_KEY, EncryptedKeyFile::parse), passphraseFile);
    }

    /** Like {@link #read}, for a file in any format that is unambiguously a private key. */
    public SecretSeed readAnyForm(Path file) throws KeyFaultException {
        files.requirePrivate(file);
        return readToImport(file, false);
    }

    /**
     * Reads a file that is about to be replaced by a private file, without checking its permissions.
     *
     * @param hexIsPrivate see {@link ImportedKey#parse}
     */
    public SecretSeed readToImport(Path file, boolean hexIsPrivate) throws KeyFaultException {
        return read(
                file, FileKind.CONSENSUS_KEY, Optional.empty(), content -> ImportedKey.parse(content, hexIsPrivate));
    }

    /** Reads a file for import, without checking its permissions, when the user has specified the key type. */
    public SecretSeed readToImport(Path file, KeyType type) throws KeyFaultException {
        SecretSeed seed =
                read(file, FileKind.CONSENSUS_KEY, Optional.empty(), content -> ImportedKey.parse(content, type));
        try {
            // If the file was encrypted, its key type has not been checked yet.
            return ImportedKey.requireType(seed, type);
        } catch (FileFormatException e) {
            throw KeyFaultException.of(file, e);
        }
    }

    /** Like {@link #read}, but does not check the permissions. Used to compare the key with other keys. */
    public SecretSeed readUnchecked(Path file, SoftsignFormat format, Optional<Path> passphraseFile)
            throws KeyFaultException {
        // Use the larger size limit, because an encrypted key can be longer than a plain key. The parser for plain keys
        // applies its own limit.
        return read(file, FileKind.CONSENSUS_KEY, passphraseFile, content -> SoftsignKey.parse(format, content));
    }

    private SecretSeed read(Path file, FileKind kind, Optional<Path> passphraseFile, SecretFormat<SecretSeed> plain)
            throws KeyFaultException {
        KeyFileContent found = files.readUnchecked(
                file,
                kind,
                content -> EncryptedKeyFile.isEncryptedKey(content)
                        ? new KeyFileContent(Optional.empty(), Optional.of(EncryptedKeyFile.parse(content)))
                        : new KeyFileContent(Optional.of(plain.parse(content)), Optional.empty()));
        return found.encrypted().isPresent()
                ? opener.open(file, found.encrypted().get(), passphraseFile)
                : found.seed().orElseThrow();
    }

    /**
     * Writes a new file in the {@linkplain SoftsignKey#formatOf format} for the key's type, with mode 0600, and makes
     * it durable; never overwrites.
     */
    public void create(Path file, SecretSeed seed) throws KeyFaultException {
        byte[] content = SoftsignKey.encode(seed);
        try {
            files.create(file, content);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    /** Like {@link #create}, but writes an {@link EncryptedKeyFile}. */
    public void createEncrypted(Path file, SecretSeed seed, Passphrase passphrase, SecureRandom random)
            throws KeyFaultException {
        files.create(file, EncryptedKeyFile.of(seed, passphrase, random).encode());
    }

    /** Opens encrypted key files. */
    @FunctionalInterface
    public interface KeyOpener {
        /**
         * Decrypts one key.
         *
         * @param file where the key was read
         * @param key the content of the file
         * @param passphraseFile as configured for this key
         * @return the secret, which the caller destroys
         * @throws KeyFaultException if the passphrase is missing or wrong, or if the file was changed
         */
        SecretSeed open(Path file, EncryptedKeyFile key, Optional<Path> passphraseFile) throws KeyFaultException;
    }
}
