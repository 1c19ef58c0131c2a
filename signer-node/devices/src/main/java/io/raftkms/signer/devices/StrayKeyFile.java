package io.raftkms.signer.devices;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.HorcruxShardFile;
import io.raftkms.protocol.files.KeyFiles;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A file in a member's home that undoes what a threshold key is for: the whole key, another share of it, or Horcrux'
 * shard of it. Files are recognized by their content, without a passphrase.
 *
 * @param what what it holds, as {@code the whole key 84…}
 */
public record StrayKeyFile(Path file, String what) {
    public static final String ADVICE = "check your offline backup, and shred the file";

    /** A home has a dozen entries. The limit is for a configuration that lies in a directory with much else. */
    private static final int MOST_ENTRIES = 2000;

    /** A sentence without its full stop. */
    public String cause() {
        return file + " holds " + what
                + ". This file must not be kept in the home directory of a member with a key share";
    }

    /**
     * Searches the home, except for {@code data/}; finds nothing if the configuration has no share. Reads from the disk,
     * and skips what it cannot read.
     */
    public static List<StrayKeyFile> in(Configuration configuration, SecretFile secrets) {
        return in(configuration, secrets, Set.of(), Set.of());
    }

    /**
     * The same for a member that also has keys and shares that its configuration does not name.
     *
     * @param shared the keys of which it has such a share
     * @param inUse the files of all these keys and shares; they are not read
     */
    public static List<StrayKeyFile> in(
            Configuration configuration, SecretFile secrets, Set<ConsensusPublicKey> shared, Set<Path> inUse) {
        Set<Path> own = new HashSet<>();
        Set<ConsensusPublicKey> keys = new HashSet<>(shared);
        for (ThresholdSettings share : configuration.shareFiles()) {
            try {
                keys.add(secrets.readUnchecked(share.path(), FileKind.KEY_SHARE, ShareFile::parse)
                        .publicKey());
                own.add(share.path().toRealPath());
            } catch (KeyFaultException | IOException _) {
                continue;
            }
        }
        List<StrayKeyFile> found = new ArrayList<>();
        for (Path file : keys.isEmpty() ? List.<Path>of() : files(configuration)) {
            try {
                if (!inUse.contains(file) && !own.contains(file.toRealPath())) {
                    secrets.readUnchecked(file, FileKind.KEY_SHARE, content -> what(content, keys))
                            .ifPresent(what -> found.add(new StrayKeyFile(file, what)));
                }
            } catch (KeyFaultException | IOException _) {
                continue;
            }
        }
        found.sort(Comparator.comparing(StrayKeyFile::file));
        return found;
    }

    private static Optional<String> what(byte[] content, Set<ConsensusPublicKey> keys) throws FileFormatException {
        if (HorcruxShardFile.isShard(content)) {
            return keys.stream()
                    .filter(key -> HorcruxShardFile.isShardOf(content, key))
                    .findFirst()
                    .map(key -> "a Horcrux shard of key " + ConsensusAddress.of(key));
        }
        if (ShareFile.isShareFile(content)) {
            return Optional.of(ShareFile.parse(content))
                    .filter(share -> share.index() > 0 && keys.contains(share.publicKey()))
                    .map(share -> "share " + share.index() + " of key " + ConsensusAddress.of(share.publicKey()));
        }
        return keys.stream()
                .filter(key -> KeyFiles.holds(content, key))
                .findFirst()
                .map(key -> "the whole key " + ConsensusAddress.of(key));
    }

    /** The nearest first. Follows links to files, but not to directories. */
    private static List<Path> files(Configuration configuration) {
        List<Path> files = new ArrayList<>();
        Deque<Path> directories = new ArrayDeque<>(List.of(configuration.home()));
        int seen = 0;
        while (!directories.isEmpty()) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directories.remove())) {
                for (Path entry : entries) {
                    if (++seen > MOST_ENTRIES) {
                        return files;
                    }
                    if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                        if (!entry.equals(configuration.dataDirectory())) {
                            directories.add(entry);
                        }
                    } else if (Files.isRegularFile(entry) && entry.toFile().length() > 0) {
                        files.add(entry);
                    }
                }
            } catch (IOException | DirectoryIteratorException _) {
                continue;
            }
        }
        return files;
    }
}
