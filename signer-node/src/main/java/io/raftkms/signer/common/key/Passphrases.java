package io.raftkms.signer.common.key;

import io.raftkms.signer.common.message.MessageCode;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileFormatException.FileKind;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareFile.Lock;
import io.raftkms.signer.common.key.SoftsignKeyFile.KeyOpener;
import java.io.Console;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the passphrase of an encrypted key file and opens the key with it. The passphrase is in the configured file,
 * else in the systemd credential {@code NAME-OF-THE-KEY-FILE.pass}, else somebody types it.
 */
public final class Passphrases implements KeyOpener, ShareKeyFile.Unlocker {
    /** Asks a person. */
    @FunctionalInterface
    public interface Prompt {
        /** The answer; empty if there is nobody to ask, or nothing was typed. */
        Optional<Passphrase> ask(String question);
    }

    private final SecretFile secrets;
    private final Prompt prompt;

    public Passphrases(SecretFile secrets, Prompt prompt) {
        this.secrets = secrets;
        this.prompt = prompt;
    }

    public static Passphrases stored(SecretFile secrets) {
        return new Passphrases(secrets, question -> Optional.empty());
    }

    /** Passphrases of this process, which are asked for on the terminal if no file has them. */
    public static Passphrases storedOrTyped(SecretFile secrets) {
        return new Passphrases(secrets, Passphrases::askOnTerminal);
    }

    /** Asks on the terminal of this process, without showing what is typed; empty if there is no terminal. */
    public static Optional<Passphrase> askOnTerminal(String question) {
        Console console = System.console();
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
            return open(file, key, read(stored.get()));
        } catch (KeyFaultException e) {
            if (e.fault() != MessageCode.KEY_PASSPHRASE_WRONG) {
                throw e;
            }
            return openAsOpenSsl(file, key, stored.get()).orElseThrow(() -> e);
        }
    }

    /** OpenSSL takes the carriage return of a file for a part of the passphrase, as older versions of raftkms did. */
    private Optional<SecretSeed> openAsOpenSsl(Path file, EncryptedKeyFile key, Path passphraseFile) {
        try {
            return Optional.of(
                    open(file, key, secrets.readEveryByte(passphraseFile, FileKind.PASSPHRASE, Passphrase::ofFile)));
        } catch (KeyFaultException e) {
            return Optional.empty();
        }
    }

    /** @param passphrase is destroyed */
    private static SecretSeed open(Path file, EncryptedKeyFile key, Passphrase passphrase) throws KeyFaultException {
        try (passphrase) {
            return key.open(passphrase);
        } catch (FileFormatException e) {
            throw KeyFaultException.of(file, e);
        }
    }

    @Override
    public Lock unlock(Path file, ShareFile content, Optional<Path> passphraseFile) throws KeyFaultException {
        Optional<Path> stored = passphraseFile.or(() -> secrets.credential(credentialOf(file)));
        try (Passphrase passphrase = stored.isPresent() ? read(stored.get()) : typed(file)) {
            Lock lock = new Lock(passphrase, content.salt().orElseThrow());
            content.shares(Optional.of(lock));
            return lock;
        } catch (FileFormatException e) {
            throw KeyFaultException.of(file, e);
        }
    }

    private static String credentialOf(Path keyFile) {
        return keyFile.getFileName() + ".pass";
    }

    private Passphrase typed(Path file) throws KeyFaultException {
        return prompt.ask("Passphrase of " + file)
                .orElseThrow(() -> new KeyFaultException(
                        MessageCode.KEY_PASSPHRASE_MISSING,
                        file + " is encrypted, and there is neither a passphrase_file nor a systemd credential "
                                + credentialOf(file) + ", nor was a passphrase typed"));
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

    /**
     * The encrypted keys that a member has opened. They stay open while it uses them, so a reload needs no passphrase for a
     * file that has not changed. Safe for several threads.
     */
    public static final class OpenKeys implements AutoCloseable {
        private final Map<EncryptedKeyFile, SecretSeed> open = new HashMap<>();
        /** By salt, which stays when a member stores a refreshed share. */
        private final Map<ByteString, Lock> locks = new HashMap<>();

        /** Unlocks share files that were not open before with the other unlocker, and keeps their locks. */
        public ShareKeyFile.Unlocker sharesOrElse(ShareKeyFile.Unlocker other) {
            return (file, content, passphraseFile) -> lockOf(file, content, passphraseFile, other);
        }

        private synchronized Lock lockOf(
                Path file, ShareFile content, Optional<Path> passphraseFile, ShareKeyFile.Unlocker other)
                throws KeyFaultException {
            Lock lock = locks.get(content.salt().orElseThrow());
            if (lock == null) {
                lock = other.unlock(file, content, passphraseFile);
                locks.put(lock.salt(), lock);
            }
            return lock;
        }

        /** Opens keys that are not open yet with the other opener, and keeps them. */
        public KeyOpener orElse(KeyOpener other) {
            return (file, key, passphraseFile) -> copyOf(file, key, passphraseFile, other);
        }

        private synchronized SecretSeed copyOf(
                Path file, EncryptedKeyFile key, Optional<Path> passphraseFile, KeyOpener other)
                throws KeyFaultException {
            SecretSeed seed = open.get(key);
            if (seed == null) {
                seed = other.open(file, key, passphraseFile);
                open.put(key, seed);
            }
            return seed.duplicate();
        }

        /** Wipes all keys but these. */
        public synchronized void keepOnly(Collection<ConsensusPublicKey> used) {
            open.values().removeIf(seed -> {
                boolean unused = !used.contains(seed.publicKey());
                if (unused) {
                    seed.destroy();
                }
                return unused;
            });
        }

        /** Wipes all keys. */
        @Override
        public synchronized void close() {
            open.values().forEach(SecretSeed::destroy);
            open.clear();
            locks.clear();
        }
    }
}
