package io.raftkms.signer.home.relay;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.config.RelayConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The chains that the relay has learnt of, in {@code chains.json} of its home. The file can be lost, or the home
 * read-only: the relay then learns them again as soon as the cluster has a leader.
 */
public record SavedChains(Path file) {
    private static final Logger LOG = LoggerFactory.getLogger(SavedChains.class);

    /** The content of the file. */
    record Content(List<RelayChain> chains) {}

    public static SavedChains of(RelayConfiguration configuration) {
        return new SavedChains(configuration.home().resolve("chains.json"));
    }

    public List<RelayChain> read() {
        try {
            Content content = AdminJson.read(Files.readAllBytes(file), Content.class);
            if (content == null || content.chains() == null) {
                throw new IllegalArgumentException("it has no list of chains");
            }
            RelayChain.requireValid(content.chains());
            return content.chains();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("asking the members for the chains, because {} cannot be used: {}", file, PlainCause.of(e));
            return List.of();
        }
    }

    /** Whether a relay has run in this home. A read-only home does not show it. */
    public boolean exists() {
        return Files.exists(file);
    }

    /** Leaves the sign for {@link #exists}. Blocks. */
    public void createIfMissing() {
        try {
            if (!exists()) {
                DurableFiles.replace(file, AdminJson.bytes(new Content(List.of())));
            }
        } catch (IOException e) {
            LOG.atLevel(Files.isWritable(file.toAbsolutePath().getParent()) ? Level.WARN : Level.DEBUG)
                    .log("cannot create {}: {}", file, PlainCause.of(e));
        }
    }

    /** Blocks. */
    public void write(List<RelayChain> chains) {
        try {
            DurableFiles.replace(file, AdminJson.bytes(new Content(chains)));
        } catch (IOException e) {
            LOG.warn(
                    "cannot write {}; the relay will ask the members for the chains at its next start: {}",
                    file,
                    PlainCause.of(e));
        }
    }
}
