package io.raftkms.signer.service.keys;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members to which a script may send keys without naming them. The membership in the log is not signed, and a modified
 * witness could add a receiver to it. So a member is known only if this member's operator has confirmed it. Before the first
 * push, those are the voters in raftkms.toml. Thread-safe.
 */
final class KnownReceivers {
    private static final Logger LOG = LoggerFactory.getLogger(KnownReceivers.class);

    private final Path configuration;
    private final Path file;

    KnownReceivers(Configuration own) {
        this.configuration = own.file();
        this.file = own.dataDirectory().resolve("key-receivers");
    }

    /** Their ids; none if the record cannot be read. */
    synchronized Set<String> ids() {
        Set<String> ids = new TreeSet<>();
        try {
            ids.addAll(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException first) {
            // The running configuration may have the members that were saved from the log.
            if (ConfigurationFile.read(configuration) instanceof ConfigurationReading.Valid valid) {
                valid.configuration().cluster().stream()
                        .flatMap(cluster -> cluster.members().stream())
                        .filter(one -> !one.listener())
                        .forEach(one -> ids.add(one.id().toString()));
            }
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", file, PlainCause.of(e));
        }
        return ids;
    }

    /**
     * Adds a confirmed member, and forgets the members that have left.
     *
     * @param holders ids of the present voters with keys
     */
    synchronized void confirmed(String id, Collection<String> holders) {
        Set<String> before = ids();
        Set<String> ids = new TreeSet<>(before);
        ids.add(id);
        ids.retainAll(holders);
        if (ids.equals(before) && Files.exists(file)) {
            return;
        }
        try {
            DurableFiles.replace(file, String.join("\n", ids).getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            LOG.warn("cannot write {}, so a new receiver has to be confirmed again: {}", file, PlainCause.of(e));
        }
    }
}
