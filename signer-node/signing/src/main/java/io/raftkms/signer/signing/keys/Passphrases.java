package io.raftkms.signer.signing.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.signer.signing.keys.SoftsignKeyFile.KeyOpener;
import java.io.Console;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the passphrase of an encrypted key file and decrypts the key. The sources are, in order: the configured file,
 * the systemd credential {@code NAME-OF-THE-KEY-FILE.pass}, and a prompt.
 */
public final class Passphrases implements KeyOpener, ShareUnlocker {

    private final SecretFile secrets;
    private final PassphrasePrompt prompt;
    /**
     * Derived locks, indexed by the hash of the salt and the passphrase. Only passphrases from files are cached,
     * because this process can read those at any time anyway.
     */
    private final Map<ByteString, ShareLock> derived = new ConcurrentHashMap<>();

    public Passphrases(SecretFile secrets, PassphrasePrompt prompt) {
        this.secrets = secrets;
        this.prompt = prompt;
    }

    public static Passphrases stored(SecretFile secrets) {
        return new Passphrases(secrets, _ -> Optional.empty());
    }

    /** Returns an instance that prompts on the terminal if no file contains the passphrase. */
    public static Passphrases storedOrTyped(SecretFile secrets) {
        return new Passphrases(secrets, Passphrases::askOnTerminal);
    }

    /** Asks on the terminal of this process, without showing what is typed; empty if there is no terminal. */
    public static Optional<Passphrase> askOnTerminal(String question) {
        Console console = Terminal.console().orElse(null);
        char[] typed = console == null ? null : console.readPassword("%s: ", question);
        return typed == null ? Optional.empty() : Passphrase.ofTyped(typed);
    }

    @Override
    public SecretSeed open(Path file, EncryptedKeyFile key, Optional<Path> passphraseFile) throws KeyFaultException {
        Optional<Path> stored = passphraseFile.or(() -> secrets.credential(credentialOf(file)));
        if (stored.isEmpty()) {
            return open(file, key, typed(file));
        }
        try {
            return openWithStored(file, key, read(stored.get()));
        } catch (KeyFaultException e) {
            if (e.fault() != MessageCode.KEY_PASSPHRASE_WRONG) {
                throw e;
            }
            return openAsOpenSsl(file, key, stored.get()).orElseThrow(() -> e);
        }
    }

    /** @param passphrase from a file; destroyed by this method */
    private SecretSeed openWithStored(Path file, EncryptedKeyFile key, Passphrase passphrase) throws KeyFaultException {
        if (key.lockSalt().isEmpty()) {
            return open(file, key, passphrase);
        }
        try {
            return key.open(cachedLock(passphrase, key.lockSalt().get()));
        } catch (FileFormatException e) {
            throw KeyFaultException.of(file, e);
        }
    }

    /** OpenSSL treats a carriage return in the file as part of the passphrase, and so did older versions of raftkms. */
    private Optional<SecretSeed> openAsOpenSsl(Path file, EncryptedKeyFile key, Path passphraseFile) {
        try {
            return Optional.of(openWithStored(
                    file, key, secrets.readEveryByte(passphraseFile, FileKind.PASSPHRASE, Passphrase::ofFile)));
        } catch (KeyFaultException _) {
            return Optional.empty();
        }
    }

    /** @param passphrase destroyed by this method */
    private static SecretSeed open(Path file, EncryptedKeyFile key, Passphrase passphrase) throws KeyFaultException {
        try (passphrase) {
            return key.open(passphrase);
        } catch (FileFormatException e) {
            throw KeyFaultException.of(file, e);
        }
    }

    @Override
    public ShareLock unlock(Path file, ShareFile content, Optional<Path> passphraseFile) throws KeyFaultException {
        Optional<Path> stored = passphraseFile.or(() -> secrets.credential(credentialOf(file)));
        ByteString salt = content.salt().orElseThrow();
        try {
            ShareLock lock = stored.isPresent() ? lock(stored.get(), salt) : typedLock(file, salt);
            content.shares(Optional.of(lock));
            return lock;
        } catch (FileFormatException e) {
            throw KeyFaultException.of(file, e);
        }
    }

    /** Derives the lock from a passphrase file and a salt. Only the first call for each passphrase and salt is slow. */
    public ShareLock lock(Path passphraseFile, ByteString salt) throws KeyFaultException {
        return cachedLock(read(passphraseFile), salt);
    }

    /** @param passphrase from a file; destroyed by this method */
    private ShareLock cachedLock(Passphrase passphrase, ByteString salt) {
        try (passphrase) {
            MessageDigest digest = Sha256.digest();
            digest.update(Sha256.of(salt.toByteArray()));
            byte[] secret = passphrase.copy();
            ByteString both = ByteString.copyFrom(digest.digest(secret));
            Arrays.fill(secret, (byte) 0);
            return derived.computeIfAbsent(both, _ -> new ShareLock(passphrase, salt));
        }
    }

    private ShareLock typedLock(Path file, ByteString salt) throws KeyFaultException {
        try (Passphrase passphrase = typed(file)) {
            return new ShareLock(passphrase, salt);
        }
    }

    private static String credentialOf(Path keyFile) {
        return keyFile.getFileName() + ".pass";
    }

    private Passphrase typed(Path file) throws KeyFaultException {
        return prompt.ask("Passphrase for " + file)
                .orElseThrow(() -> new KeyFaultException(
                        MessageCode.KEY_PASSPHRASE_MISSING,
                        file + " is encrypted, but no passphrase is available: passphrase_file is not set, there is"
                                + " no systemd credential "
                                + credentialOf(file) + ", and no passphrase was entered"));
    }

    /**
     * Reads a passphrase file, to which only this process may have access.
     *
     * @return the passphrase, which the caller destroys
     */
    public Passphrase read(Path passphraseFile) throws KeyFaultException {
        secrets.requirePrivate(passphraseFile);
        try {
            return secrets.readUnchecked(passphraseFile, FileKind.PASSPHRASE, Passphrase::ofFile);
        } catch (KeyFaultException e) {
            throw new KeyFaultException(MessageCode.KEY_PASSPHRASE_MISSING, e.getMessage());
        }
    }
}
