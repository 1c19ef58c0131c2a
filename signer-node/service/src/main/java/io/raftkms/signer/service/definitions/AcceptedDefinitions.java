package io.raftkms.signer.service.definitions;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.ledger.Definition;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.RelayDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The definitions that this member has verified, one file each. With them it knows its chains before Raft has started,
 * and can refuse an older definition after a restart. A file that is lost or damaged is written again from the log.
 * Readable from any thread; one thread writes.
 */
public final class AcceptedDefinitions {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptedDefinitions.class);

    private final Path directory;
    private final Map<String, SignedDefinition> byName = new ConcurrentSkipListMap<>();

    private AcceptedDefinitions(Path directory) {
        this.directory = directory;
    }

    /** Reads the files without changing them, so a command may use it beside a running member. */
    public static AcceptedDefinitions read(DataDirectory data) {
        AcceptedDefinitions accepted = new AcceptedDefinitions(data.definitions());
        if (Files.isDirectory(data.definitions())) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(data.definitions(), "{chain,relay}.*")) {
                files.forEach(accepted::readFile);
            } catch (IOException | DirectoryIteratorException e) {
                LOG.warn("cannot list {}: {}", data.definitions(), PlainCause.of(e));
            }
        }
        return accepted;
    }

    /** All chains by id, also removed ones. */
    public SortedMap<String, ChainDefinition> chains() {
        SortedMap<String, ChainDefinition> chains = new TreeMap<>();
        byName.values().stream()
                .map(one -> one.statement().chain())
                .filter(Objects::nonNull)
                .forEach(chain -> chains.put(chain.id(), chain));
        return chains;
    }

    public Optional<ChainDefinition> chain(String id) {
        return find(DefinitionStatement.nameOfChain(id))
                .map(one -> one.statement().chain());
    }

    /** All relays by name, also removed ones. */
    public SortedMap<String, RelayDefinition> relays() {
        SortedMap<String, RelayDefinition> relays = new TreeMap<>();
        byName.values().stream()
                .map(one -> one.statement().relay())
                .filter(Objects::nonNull)
                .forEach(relay -> relays.put(relay.name(), relay));
        return relays;
    }

    public Optional<RelayDefinition> relay(String name) {
        return find(DefinitionStatement.nameOfRelay(name))
                .map(one -> one.statement().relay());
    }

    Optional<SignedDefinition> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** The definition counts only when it is on disk. */
    void store(SignedDefinition definition) throws IOException {
        String name = definition.statement().name();
        if (!Files.isDirectory(directory)) {
            DurableFiles.createDirectory(directory);
        }
        DurableFiles.replace(directory.resolve(name), definition.bytes().toByteArray());
        byName.put(name, definition);
    }

    private void readFile(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            SignedDefinition definition =
                    SignedDefinition.read(ByteString.copyFrom(in.readNBytes(Definition.MAX_BYTES)));
            // A stray copy under another name may be older.
            if (file.getFileName().toString().equals(definition.statement().name())) {
                byName.put(definition.statement().name(), definition);
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("ignoring {}: {}", file, PlainCause.of(e));
        }
    }
}
