package io.raftkms.signer.signing.keys;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.ImportedKey;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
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

    /**
     * What a key file shows without a passphrase.
     *
     * @param publicKey empty if an encrypted file does not name its key
     * @param plainFormat empty if the file is encrypted
     */
    public record Summary(Optional<ConsensusPublicKey> publicKey, Optional<SoftsignFormat> plainFormat) {}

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

    /** Returns the key if the file holds an expanded key, which the caller closes. Does not check the permissions. */
    public Optional<ExpandedKey> readExpanded(Path file, boolean usedByTmkms) throws KeyFaultException {
        return files.readUnchecked(file, FileKind.CONSENSUS_KEY, content -> ExpandedKey.parse(content, usedByTmkms));
    }

    /** Does not check the permissions. If no format is given, the file's first character decides. */
    public Summary inspect(Path file, Optional<SoftsignFormat> given) throws KeyFaultException {
        return files.readUnchecked(file, FileKind.CONSENSUS_KEY, content -> {
            if (EncryptedKeyFile.isEncryptedKey(content)) {
                return new Summary(EncryptedKeyFile.parse(content).publicKey(), Optional.empty());
            }
            SoftsignFormat format =
                    given.orElse(content.length > 0 && content[0] == '{' ? SoftsignFormat.JSON : SoftsignFormat.BASE64);
            try (SecretSeed seed = SoftsignKey.parse(format, content)) {
                return new Summary(Optional.of(seed.publicKey()), Optional.of(format));
            }
        });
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
        createAndWipe(file, SoftsignKey.encode(seed));
    }

    /** Creates a priv_validator_key.json, for CometBFT or with {@code amino} for gno.land. */
    public void createJson(Path file, SecretSeed seed, boolean amino) throws KeyFaultException {
        PrivValidatorKeyFile key = new PrivValidatorKeyFile(seed);
        createAndWipe(file, amino ? key.encodeAmino() : key.encode());
    }

    private void createAndWipe(Path file, byte[] content) throws KeyFaultException {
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
