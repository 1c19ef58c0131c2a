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
 * Reads and writes consensus keys in files, as {@code [[providers.softsign]]} names them. Every method that reads also
 * takes an encrypted file, which is recognized by its content.
 */
public final class SoftsignKeyFile {
    /** What is in a file; one of the two is present. */
    private record KeyFileContent(Optional<SecretSeed> seed, Optional<EncryptedKeyFile> encrypted) {}

    private final SecretFile files;
    private final KeyOpener opener;

    /** Opens encrypted files only with passphrases that are in files. */
    public SoftsignKeyFile(SecretFile files) {
        this(files, Passphrases.stored(files));
    }

    public SoftsignKeyFile(SecretFile files, KeyOpener opener) {
        this.files = files;
        this.opener = opener;
    }

    /** As {@link #read(Path, SoftsignFormat, Optional)}, without a passphrase file. */
    public SecretSeed read(Path file, SoftsignFormat format) throws KeyFaultException {
        return read(file, format, Optional.empty());
    }

    /**
     * Reads a key file to which only this process may have access.
     *
     * @param passphraseFile has the passphrase if the file is encrypted
     * @return the secret, which the caller destroys
     */
    public SecretSeed read(Path file, SoftsignFormat format, Optional<Path> passphraseFile) throws KeyFaultException {
        files.requirePrivate(file);
        return readUnchecked(file, format, passphraseFile);
    }

    /** As {@link #read}, for a file that must be encrypted. */
    public SecretSeed readEncrypted(Path file, Optional<Path> passphraseFile) throws KeyFaultException {
        return opener.open(file, files.read(file, FileKind.ENCRYPTED_KEY, EncryptedKeyFile::parse), passphraseFile);
    }

    /** As {@link #read}, for a file in any format that is unambiguously a private key. */
    public SecretSeed readAnyForm(Path file) throws KeyFaultException {
        files.requirePrivate(file);
        return readToImport(file, false);
    }

    /**
     * Reads a file that a private one is about to replace; does not check who else has access to it.
     *
     * @param hexIsPrivate see {@link ImportedKey#parse}
     */
    public SecretSeed readToImport(Path file, boolean hexIsPrivate) throws KeyFaultException {
        return read(
                file, FileKind.CONSENSUS_KEY, Optional.empty(), content -> ImportedKey.parse(content, hexIsPrivate));
    }

    /** Likewise, for a key whose type the user has named. */
    public SecretSeed readToImport(Path file, KeyType type) throws KeyFaultException {
        SecretSeed seed =
                read(file, FileKind.CONSENSUS_KEY, Optional.empty(), content -> ImportedKey.parse(content, type));
        try {
            // An encrypted file has not been checked yet.
            return ImportedKey.requireType(seed, type);
        } catch (FileFormatException e) {
            throw KeyFaultException.of(file, e);
        }
    }

    /** As {@link #read}, but does not check who else has access. For comparing the key with other keys. */
    public SecretSeed readUnchecked(Path file, SoftsignFormat format, Optional<Path> passphraseFile)
            throws KeyFaultException {
        // An encrypted key can be longer than a plain one, whose parser has its own limit.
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

    /** As {@link #create}, but writes an {@link EncryptedKeyFile}. */
    public void createEncrypted(Path file, SecretSeed seed, Passphrase passphrase, SecureRandom random)
            throws KeyFaultException {
        files.create(file, EncryptedKeyFile.of(seed, passphrase, random).encode());
    }

    /** Opens encrypted key files. */
    @FunctionalInterface
    public interface KeyOpener {
        /**
         * Opens one key.
         *
         * @param file where the key was read
         * @param key what was in the file
         * @param passphraseFile as configured for this key
         * @return the secret, which the caller destroys
         * @throws KeyFaultException if there is no passphrase or a wrong one, or if the file was changed
         */
        SecretSeed open(Path file, EncryptedKeyFile key, Optional<Path> passphraseFile) throws KeyFaultException;
    }
}
