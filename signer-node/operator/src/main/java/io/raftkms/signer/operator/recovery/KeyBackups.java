package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.operator.text.Text;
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

/**
 * The keys in a directory of backups, found by their public keys. A backup is a whole key, an expanded key, or enough
 * shares or Horcrux shards of one generation. Closing wipes the keys.
 */
final class KeyBackups implements AutoCloseable {
    /** Enough for {@code CHAIN/config/priv_validator_key.json}. */
    private static final int DEPTH = 3;

    private final Map<ConsensusPublicKey, SecretSeed> keys = new HashMap<>();
    /** The keys whose backups have no seed. They can only be split. */
    private final Map<ConsensusPublicKey, byte[]> scalars = new HashMap<>();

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
                SecretFile.ofThisProcess(), (file, key, _) -> passphrases.open(file, key, passphraseFile));
        ShareBackups shares = new ShareBackups(passphrases, passphraseFile);
        for (Path file : filesIn(directory)) {
            try {
                if (!shares.read(file) && !readExpanded(file)) {
                    keep(reader.readToImport(file, false));
                }
            } catch (KeyFaultException e) {
                if (e.fault() == MessageCode.KEY_PASSPHRASE_MISSING) {
                    throw needsPassphrase(file + " is encrypted");
                }
                say.accept("note: skipped in --keys: " + e.failure().detail());
            }
        }
        for (ConsensusPublicKey key : shares.keys()) {
            if (!keys.containsKey(key)) {
                shares.combine(key).ifPresent(combined -> keep(key, combined));
            }
            if (!has(key)) {
                shares.encryptedFile(key).ifPresent(file -> {
                    throw needsPassphrase(file + " is encrypted");
                });
                say.accept("warning: the shares of key " + ConsensusAddress.of(key) + " in --keys do not form the key:"
                        + " there are too few from the same split and generation");
            }
        }
    }

    private boolean readExpanded(Path file) throws KeyFaultException {
        Optional<ExpandedKey> found = new SoftsignKeyFile(SecretFile.ofThisProcess()).readExpanded(file, false);
        found.ifPresent(key -> {
            try (key) {
                scalars.computeIfAbsent(key.publicKey(), _ -> key.scalar());
            }
        });
        return found.isPresent();
    }

    private void keep(SecretSeed key) {
        if (keys.putIfAbsent(key.publicKey(), key) != null) {
            key.destroy();
        }
    }

    private void keep(ConsensusPublicKey key, Shares.Combined combined) {
        combined.seed().ifPresent(seed -> {
            keep(SecretSeed.copyOf(seed));
            Arrays.fill(seed, (byte) 0);
        });
        scalars.computeIfAbsent(key, _ -> combined.scalar().clone());
        Arrays.fill(combined.scalar(), (byte) 0);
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
        return keys.containsKey(key) || scalars.containsKey(key);
    }

    boolean encrypts() {
        return passphraseFile.isPresent();
    }

    /** The content of a key file for each member. */
    List<byte[]> copies(ConsensusPublicKey key, SoftsignFormat format, int members) throws KeyFaultException {
        SecretSeed seed = keys.get(key);
        if (seed == null) {
            throw new KeyFaultException(
                    MessageCode.SHARES_NOT_COMBINED,
                    "the members need key " + ConsensusAddress.of(key) + " as a whole key, but its backup in --keys has"
                            + " no seed: it comes from Horcrux shards or an expanded key",
                    "Add the key's priv_validator_key.json to the directory. To recover without this key, take its"
                            + " backup out of the directory.");
        }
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
        boolean hasSeed = keys.containsKey(key);
        byte[] secret = hasSeed ? keys.get(key).copy() : scalars.get(key).clone();
        try {
            List<byte[]> files = new ArrayList<>();
            for (KeyShare share : hasSeed
                    ? Shares.split(secret, threshold, members, random)
                    : Shares.splitScalar(secret, threshold, members, random)) {
                files.add(shareFile(key, threshold, List.of(share), files.size()));
            }
            return files;
        } finally {
            Arrays.fill(secret, (byte) 0);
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
        scalars.values().forEach(scalar -> Arrays.fill(scalar, (byte) 0));
    }
}
