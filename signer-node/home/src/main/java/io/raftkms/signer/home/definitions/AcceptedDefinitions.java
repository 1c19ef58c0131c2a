package io.raftkms.signer.home.definitions;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.ledger.Definition;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RelayDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
    private volatile SortedMap<String, ChainDefinition> chains = Collections.emptySortedMap();
    private volatile Set<String> yielded = Set.of();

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
        accepted.listChains();
        return accepted;
    }

    /** All chains by id, also removed ones. The map never changes; a later call returns a newer one. */
    public SortedMap<String, ChainDefinition> chains() {
        return chains;
    }

    /** Whether this removed definition no longer applies on the running member; see {@link RemovedChains}. */
    public boolean hasYielded(ChainDefinition chain) {
        return chain.removed() && yielded.contains(chain.id());
    }

    /** Sets the chains for which {@link #hasYielded} holds. This is not stored, because it follows from file and ledger. */
    public void yieldToFile(Set<String> chainIds) {
        yielded = Set.copyOf(chainIds);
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

    public Optional<SignedDefinition> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /**
     * A definition counts only when it is on disk. One that cannot be written does not hold up the others.
     *
     * @return the failures, by name
     */
    public Map<String, IOException> store(List<SignedDefinition> definitions) {
        Map<String, IOException> failures = new HashMap<>();
        Map<String, SignedDefinition> written = new HashMap<>();
        for (SignedDefinition definition : definitions) {
            String name = definition.statement().name();
            try {
                if (!Files.isDirectory(directory)) {
                    DurableFiles.createDirectory(directory);
                }
                DurableFiles.replaceUnforced(
                        directory.resolve(name), definition.bytes().toByteArray());
                written.put(name, definition);
            } catch (IOException e) {
                failures.put(name, e);
            }
        }
        try {
            if (!written.isEmpty()) {
                DurableFiles.forceDirectory(directory);
                byName.putAll(written);
                listChains();
            }
        } catch (IOException e) {
            written.keySet().forEach(name -> failures.put(name, e));
        }
        return failures;
    }

    private void listChains() {
        SortedMap<String, ChainDefinition> all = new TreeMap<>();
        byName.values().stream()
                .map(one -> one.statement().chain())
                .filter(Objects::nonNull)
                .forEach(chain -> all.put(chain.id(), chain));
        chains = Collections.unmodifiableSortedMap(all);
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
