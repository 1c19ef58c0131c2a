package io.raftkms.signer.cli.recovery;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The whole keys in a directory of backups, found by their public keys. Closing wipes them. */
final class KeyBackups implements AutoCloseable {
    /** Enough for {@code CHAIN/config/priv_validator_key.json}. */
    private static final int DEPTH = 3;

    private final Map<ConsensusPublicKey, SecretSeed> keys = new HashMap<>();
    private final Passphrases passphrases = Passphrases.stored(SecretFile.ofThisProcess());
    private final Optional<Path> passphraseFile;
    private final SecureRandom random;
    /** One salt for each member's keys and one for its shares, so that a start needs only two slow derivations. */
    private final Map<String, ShareLock> locks = new HashMap<>();

    /** @param passphraseFile opens encrypted backups, and encrypts every file that is made from a backup */
    KeyBackups(Optional<Path> passphraseFile, SecureRandom random) {
        this.passphraseFile = passphraseFile;
        this.random = random;
    }

    /** @param say is told of each file that is not a key */
    void read(Path directory, Consumer<String> say) {
        SoftsignKeyFile reader = new SoftsignKeyFile(
                SecretFile.ofThisProcess(), (file, key, none) -> passphrases.open(file, key, passphraseFile));
        for (Path file : filesIn(directory)) {
            try {
                SecretSeed key = reader.readToImport(file, false);
                if (keys.putIfAbsent(key.publicKey(), key) != null) {
                    key.destroy();
                }
            } catch (KeyFaultException e) {
                if (e.fault() == MessageCode.KEY_PASSPHRASE_MISSING) {
                    throw needsPassphrase(file + " is encrypted");
                }
                say.accept("note: skipped in --keys: " + e.failure().detail());
            }
        }
    }

    private static List<Path> filesIn(Path directory) {
        try (Stream<Path> files = Files.walk(directory, DEPTH, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException e) {
            throw Text.notRead(directory, e);
        } catch (UncheckedIOException e) {
            throw Text.notRead(directory, e.getCause());
        }
    }

    static CommandException needsPassphrase(String why) {
        return new CommandException(
                MessageCode.KEY_PASSPHRASE_MISSING, why, "Give the passphrase with --keys-passphrase-file.");
    }

    boolean has(ConsensusPublicKey key) {
        return keys.containsKey(key);
    }

    boolean encrypts() {
        return passphraseFile.isPresent();
    }

    /** The content of a key file for each member. */
    List<byte[]> copies(ConsensusPublicKey key, SoftsignFormat format, int members) throws KeyFaultException {
        SecretSeed seed = keys.get(key);
        List<byte[]> files = new ArrayList<>();
        for (int member = 0; member < members; member++) {
            files.add(lock("keys " + member)
                    .map(lock -> EncryptedKeyFile.of(seed, lock, random).encode())
                    .orElseGet(() -> format == SoftsignKey.formatOf(key.type())
                            ? SoftsignKey.encode(seed)
                            : new PrivValidatorKeyFile(key, seed).encode()));
        }
        return files;
    }

    /** The content of a share file for each member. No share of the lost cluster fits this new split. */
    List<byte[]> shares(ConsensusPublicKey key, int threshold, int members) throws KeyFaultException {
        byte[] seed = keys.get(key).copy();
        try {
            List<byte[]> files = new ArrayList<>();
            for (KeyShare share : Shares.split(seed, threshold, members, random)) {
                files.add(shareFile(key, threshold, List.of(share), files.size()));
            }
            return files;
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /** @param shares none for a member that waits for a repair */
    byte[] shareFile(ConsensusPublicKey key, int threshold, List<KeyShare> shares, int member)
            throws KeyFaultException {
        return ShareFile.of(key, threshold, shares, lock("shares " + member), random)
                .encode();
    }

    private Optional<ShareLock> lock(String name) throws KeyFaultException {
        if (passphraseFile.isPresent() && !locks.containsKey(name)) {
            try (Passphrase passphrase = passphrases.read(passphraseFile.get())) {
                locks.put(name, ShareLock.random(passphrase, random));
            }
        }
        return Optional.ofNullable(locks.get(name));
    }

    @Override
    public void close() {
        keys.values().forEach(SecretSeed::destroy);
    }
}
