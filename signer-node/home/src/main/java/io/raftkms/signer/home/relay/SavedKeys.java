package io.raftkms.signer.home.relay;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.config.RelayConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The public keys that the relay has shown to its nodes, in {@code public-keys.json} of its home. With them, a starting relay
 * can connect to a node at once, and answer it if no member is reachable. Without the file, the node waits a little longer.
 *
 * @param writing writes the file, so that no request waits for the disk
 */
@NullMarked
public record SavedKeys(Path file, Executor writing) {
    static final String NAME = "public-keys.json";

    private static final Logger LOG = LoggerFactory.getLogger(SavedKeys.class);

    /**
     * @param node the address that the relay dials
     * @param publicKey lower-case hex
     * @param network the name of the chain's network
     */
    public record Key(String chainId, String node, String publicKey, String network) {
        public Key {
            Stream.of(chainId, node, network).forEach(Objects::requireNonNull);
            ConsensusPublicKey unused = ConsensusPublicKey.ofHex(publicKey);
        }
    }

    /** The content of the file. */
    record Content(List<Key> keys) {
        Content {
            keys = List.copyOf(keys);
        }
    }

    public static SavedKeys of(RelayConfiguration configuration, Executor writing) {
        return new SavedKeys(configuration.home().resolve(NAME), writing);
    }

    public List<Key> read() {
        try {
            Content content = AdminJson.read(Files.readAllBytes(file), Content.class);
            return content == null ? List.of() : content.keys();
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("cannot use {}: {}", file, PlainCause.of(e));
            return List.of();
        }
    }

    public void write(List<Key> keys) {
        writing.execute(() -> {
            try {
                DurableFiles.replace(file, AdminJson.bytes(new Content(keys)));
            } catch (IOException e) {
                // A relay may run in a read-only home.
                LOG.atLevel(Files.isWritable(file.toAbsolutePath().getParent()) ? Level.WARN : Level.DEBUG)
                        .log("cannot write {}: {}", file, PlainCause.of(e));
            }
        });
    }
}
