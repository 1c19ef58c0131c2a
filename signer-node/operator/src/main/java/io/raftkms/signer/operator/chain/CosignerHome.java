package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.HorcruxHistory;
import io.raftkms.signer.operator.keys.HorcruxConfiguration;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The home of a cosigner of Horcrux 2 or 3, and whether that cosigner can still sign for one chain. A file that cannot be
 * examined is a {@link CommandException}, and never counts as absent.
 *
 * <p>Horcrux keeps a shard in memory until it exits. It creates {@code horcrux.pid} as the last step of its start, and
 * deletes that file when it is stopped ({@code WaitAndTerminate} in its {@code signer/services.go}). Removing a shard changes
 * the time of its directory. So if the pid file is not older than that directory, Horcrux has started without the shard.
 * The process id itself proves nothing, because Horcrux may run in a container.
 */
@NullMarked
final class CosignerHome {
    private static final String PID_FILE = "horcrux.pid";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    sealed interface Finding {}

    record Left() implements Finding {}

    record KeyOnDisk(Path file) implements Finding {}

    /** @param changed the file or directory that has changed since Horcrux started */
    record NotRestarted(Path pidFile, Path changed) implements Finding {}

    private final Path home;
    private final String chainId;
    private final HorcruxConfiguration yaml;

    CosignerHome(Path home, String chainId) {
        this.home = home;
        this.chainId = chainId;
        this.yaml = new HorcruxConfiguration(home);
    }

    /** 0 in single-signer mode. */
    int threshold() {
        return yaml.threshold().orElse(0);
    }

    /** How many cosigners must leave, so that the others are fewer than the threshold. */
    int needed() {
        return yaml.threshold()
                .map(threshold -> yaml.cosigners() - threshold + 1)
                .orElse(1);
    }

    /** Equal for all paths to this directory, until the host restarts. Clones of one disk image differ in it. */
    String id() {
        try {
            Map<String, Object> inode = Files.readAttributes(home, "unix:dev,ino");
            String boot = Files.exists(BOOT_ID) ? Files.readString(BOOT_ID).strip() : "";
            return boot + "/" + inode.get("dev") + "/" + inode.get("ino");
        } catch (IOException e) {
            throw Text.notRead(home, e);
        }
    }

    /** Whether the chain was imported from this home. */
    boolean isSourceOf(HorcruxHistory.Import imported) {
        if (imported.home() != null) {
            return isSameFile(home, resolve(imported.home()));
        }
        Path keyDirectory = directoryOf(resolve(Objects.requireNonNull(imported.keyFile())));
        return keyFiles().stream().anyMatch(file -> isSameFile(directoryOf(file), keyDirectory));
    }

    /** Whether this Horcrux has ever loaded the chain. It then keeps a state file. */
    boolean knowsChain() {
        return Stream.of("_priv_validator_state.json", "_share_sign_state.json")
                .anyMatch(end -> attributes(resolve("state/" + chainId + end)).isPresent());
    }

    /** Fails if the configuration names a place for keys that this host lacks, such as a volume of a container. */
    void requireKeyDirectory() {
        Path configured = directoryOf(configuredKey());
        boolean found = keyFiles().stream()
                .map(CosignerHome::directoryOf)
                .filter(directory -> directory.equals(configured) || !directory.equals(home))
                .anyMatch(directory -> attributes(directory).isPresent());
        if (!found) {
            throw new CommandException(
                    MessageCode.FILE_MISSING,
                    home.resolve(HorcruxConfiguration.FILE) + " keeps the keys in " + configured
                            + ", which does not exist on this host");
        }
    }

    Finding examine() {
        List<Path> keyFiles = keyFiles();
        for (Path file : keyFiles) {
            if (attributes(file, LinkOption.NOFOLLOW_LINKS).isPresent()) {
                return new KeyOnDisk(file);
            }
        }
        Path pidFile = home.resolve(PID_FILE);
        Optional<FileTime> started = modified(pidFile);
        if (started.isEmpty()) {
            return new Left();
        }
        // With an earlier configuration, Horcrux may have read the shard from another directory.
        return Stream.concat(
                        keyFiles.stream().map(CosignerHome::existingParent),
                        Stream.of(home.resolve(HorcruxConfiguration.FILE)))
                .filter(place -> modified(place)
                        .filter(time -> time.compareTo(started.get()) > 0)
                        .isPresent())
                .findFirst()
                .<Finding>map(changed -> new NotRestarted(pidFile, changed))
                .orElseGet(Left::new);
    }

    /** The configured path may be that of a container, so its endings in the home count too: see {@link OldSigner#findKey}. */
    private List<Path> keyFiles() {
        Path configured = configuredKey();
        int names = configured.getNameCount();
        return Stream.concat(
                        Stream.of(configured),
                        IntStream.range(0, names).mapToObj(first -> home.resolve(configured.subpath(first, names))))
                .distinct()
                .toList();
    }

    private Path configuredKey() {
        boolean shards = yaml.threshold().isPresent();
        if (yaml.isVersion2()) {
            return resolve(setting("key-file").orElse(shards ? "share.json" : "priv_validator_key.json"));
        }
        return resolve(
                setting("keyDir").orElse(".") + "/" + chainId + (shards ? "_shard.json" : "_priv_validator_key.json"));
    }

    private Optional<String> setting(String key) {
        return yaml.values(key).stream().findFirst();
    }

    private Path resolve(String path) {
        try {
            return home.resolve(path).normalize();
        } catch (InvalidPathException _) {
            throw yaml.bad("it names a key that is not a path");
        }
    }

    private static Path directoryOf(Path file) {
        return Objects.requireNonNullElse(file.getParent(), file);
    }

    /** The shard may have left together with its directory. */
    private static Path existingParent(Path file) {
        Path parent = directoryOf(file);
        return parent.equals(file) || attributes(parent).isPresent() ? parent : existingParent(parent);
    }

    private static boolean isSameFile(Path one, Path other) {
        Optional<Object> key = attributes(one).map(BasicFileAttributes::fileKey);
        return key.isPresent() && key.equals(attributes(other).map(BasicFileAttributes::fileKey));
    }

    private static Optional<FileTime> modified(Path path) {
        return attributes(path).map(BasicFileAttributes::lastModifiedTime);
    }

    private static Optional<BasicFileAttributes> attributes(Path path, LinkOption... options) {
        try {
            return Optional.of(Files.readAttributes(path, BasicFileAttributes.class, options));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            if (!directoryOf(path).equals(path) && isNoDirectory(directoryOf(path))) {
                return Optional.empty();
            }
            throw Text.notRead(path, e);
        }
    }

    /** Java reports a file in the place of a directory like any other failure. */
    private static boolean isNoDirectory(Path path) {
        return attributes(path).filter(BasicFileAttributes::isDirectory).isEmpty();
    }
}
