package io.raftkms.signer.daemon.keys;

import io.raftkms.consensus.MemberId;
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
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members to which a script may send keys without naming them. The membership in the log is not signed, and a modified
 * witness could add a receiver to it. So a member is known only if this member's operator has confirmed it. Before the first
 * push, those are the voters in raftkms.toml.
 *
 * <p>An invited member is never known by its id alone: its line also has the confirmed host fingerprint. Thread-safe.
 */
final class KnownReceivers {
    private static final Logger LOG = LoggerFactory.getLogger(KnownReceivers.class);

    private final Path configuration;
    private final Path file;

    KnownReceivers(Configuration own) {
        this.configuration = own.file();
        this.file = own.dataDirectory().resolve("key-receivers");
    }

    /** The ids of the known members that were not invited; none if the record cannot be read. */
    synchronized Set<String> ids() {
        Set<String> ids = lines();
        ids.removeIf(line -> line.contains(" "));
        return ids;
    }

    /** The host fingerprint that the operator has confirmed for an invited member. */
    synchronized Optional<String> hostOf(MemberId member) {
        String start = member + " ";
        return lines().stream()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .findFirst();
    }

    private Set<String> lines() {
        Set<String> ids = new TreeSet<>();
        try {
            ids.addAll(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException _) {
            // The running configuration may have the members that were saved from the log.
            if (ConfigurationFile.read(configuration) instanceof ConfigurationReading.Valid valid) {
                valid.configuration().cluster().stream()
                        .flatMap(cluster -> cluster.members().stream())
                        .filter(one -> !one.listener() && !one.id().isInvited())
                        .forEach(one -> ids.add(one.id().toString()));
            }
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", file, PlainCause.of(e));
        }
        return ids;
    }

    /**
     * Adds a confirmed member, and forgets the other members that are not in the cluster.
     *
     * @param hostFingerprint null unless the member was invited
     * @param members ids of the present members
     */
    synchronized void confirmed(String id, String hostFingerprint, Collection<String> members) throws IOException {
        Set<String> before = lines();
        Set<String> lines = new TreeSet<>(before);
        lines.removeIf(line -> idIn(line).equals(id) || !members.contains(idIn(line)));
        lines.add(hostFingerprint == null ? id : id + " " + hostFingerprint);
        save(before, lines);
    }

    /** @param members ids of the present members */
    synchronized void forgetAllBut(Collection<String> members) throws IOException {
        Set<String> before = lines();
        Set<String> lines = new TreeSet<>(before);
        lines.removeIf(line -> !members.contains(idIn(line)));
        save(before, lines);
    }

    private static String idIn(String line) {
        return line.split(" ", 2)[0];
    }

    private void save(Set<String> before, Set<String> lines) throws IOException {
        if (!lines.equals(before) || !Files.exists(file)) {
            DurableFiles.replace(file, String.join("\n", lines).getBytes(StandardCharsets.ISO_8859_1));
        }
    }
}
