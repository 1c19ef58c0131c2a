package io.raftkms.signer.home.keys;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of {@code data/key-files.json}: what the key files themselves cannot tell later. It contains no secret, and
 * no signature depends on it.
 *
 * @param files the files that held a key or a share when the member last looked
 * @param deleted addresses of the keys that the operator has deleted on this member
 */
public record InventoryRecord(List<InventoryRecord.Seen> files, List<String> deleted) {
    private static final Logger LOG = LoggerFactory.getLogger(InventoryRecord.class);
    private static final InventoryRecord EMPTY = new InventoryRecord(List.of(), List.of());

    /**
     * A path inside the home is relative to it, so that a copy of the home never names the files of the original.
     *
     * @param json whether a whole key is in the format of priv_validator_key.json
     * @param passphraseFile null if there is none
     */
    public record Seen(
            String address, String path, boolean pushed, boolean share, boolean json, String passphraseFile) {
        public Seen {
            if (address == null || path == null || Path.of(path).getFileName() == null) {
                throw new IllegalArgumentException("a key file needs an address and a path");
            }
        }

        static Seen of(StoredKey key, Path home) {
            return new Seen(
                    key.address().orElseThrow(),
                    text(key.path(), home),
                    key.origin() == KeyOrigin.PUSHED,
                    key.isShare(),
                    key.settings() instanceof SoftsignSettings whole && whole.format() == SoftsignFormat.JSON,
                    key.passphraseFile().map(file -> text(file, home)).orElse(null));
        }

        private static String text(Path file, Path home) {
            return (file.startsWith(home) ? home.relativize(file) : file).toString();
        }

        KeySettings settings(Path home) {
            Path file = home.resolve(path);
            Optional<Path> passphrase = Optional.ofNullable(passphraseFile).map(home::resolve);
            SoftsignFormat format = json ? SoftsignFormat.JSON : SoftsignFormat.BASE64;
            return share
                    ? new ThresholdSettings(file.toString(), List.of(), file, passphrase)
                    : new SoftsignSettings(file.toString(), List.of(), format, file, passphrase, Optional.empty());
        }
    }

    public InventoryRecord {
        files = List.copyOf(files);
        deleted = List.copyOf(deleted);
    }

    /** A record that cannot be read counts as empty, and is rebuilt from the files. */
    public static InventoryRecord read(Configuration configuration) {
        Path file = file(configuration);
        try {
            return Files.notExists(file)
                    ? EMPTY
                    : Objects.requireNonNullElse(
                            AdminJson.read(Files.readAllBytes(file), InventoryRecord.class), EMPTY);
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("{} cannot be read: {}", file, PlainCause.of(e));
            return EMPTY;
        }
    }

    public void write(Configuration configuration) throws IOException {
        DurableFiles.replace(file(configuration), AdminJson.bytes(this));
    }

    private static Path file(Configuration configuration) {
        return configuration.dataDirectory().resolve("key-files.json");
    }
}
