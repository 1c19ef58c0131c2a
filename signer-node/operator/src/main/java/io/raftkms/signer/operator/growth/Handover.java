package io.raftkms.signer.operator.growth;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.Sha256;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.report.HandedOverMarks;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The sealed state on its way from the cluster of one to the new cluster: files in {@code state/}, next to the homes.
 * Each file is either complete or absent.
 *
 * <table>
 * <caption>Files</caption>
 * <tr><td>{@code CHAIN-ADDRESS.sealing}<td>durable before the key is sealed: says that this growth intends to seal it
 * <tr><td>{@code CHAIN-ADDRESS.json}<td>the state at the seal, which the new cluster imports; of height 0 for a key
 *     that never signed
 * <tr><td>{@code handover.json}<td>the list of all keys: every key is sealed, and only the new cluster has something
 *     left to do. It proves to that cluster which files were handed over
 * </table>
 */
public final class Handover {
    private static final String DIRECTORY = "state";
    private static final String INTENT = ".sealing";
    private static final String DONE = "handover.json";
    /**
     * Nobody leaves a validator down for longer. After that, the new cluster has signed, and whoever uses the state once
     * more has lost that cluster.
     */
    static final Duration FRESH = Duration.ofDays(1);

    private final Path directory;

    /** @param homes the directory with the homes of the new cluster */
    Handover(Path homes) {
        this.directory = homes.resolve(DIRECTORY);
    }

    /**
     * A sealed key.
     *
     * @param publicKey lower-case hex
     * @param mark where it was sealed
     * @param file file with its state, relative to the homes' directory; older programs wrote null for a key that never
     *     signed
     * @param sha256 of the file, lower-case hex; null from older programs
     */
    public record Key(String chainId, String publicKey, LedgerReport.Mark mark, String file, String sha256) {}

    /**
     * The record of a handover if this file is a part of it; empty for any other state file.
     *
     * @param file in the directory that {@code cluster grow} wrote, or in a copy of the whole directory
     */
    public static Optional<HandoverKeys> containing(Path file, byte[] content) {
        try {
            HandoverKeys all = AdminJson.read(Files.readAllBytes(file.resolveSibling(DONE)), HandoverKeys.class);
            String sha256 = Sha256.hex(content);
            return Optional.of(all)
                    .filter(keys -> keys.clusterId() != null
                            && keys.keys().stream().anyMatch(key -> sha256.equals(key.sha256())));
        } catch (IOException | IllegalArgumentException | NullPointerException notHandedOver) {
            return Optional.empty();
        }
    }

    /** The keys that were handed over; empty until every key is sealed and its state is written. */
    Optional<HandoverKeys> handedOver() {
        Path file = directory.resolve(DONE);
        try {
            return Files.exists(file)
                    ? Optional.of(AdminJson.read(Files.readAllBytes(file), HandoverKeys.class))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandException(
                    MessageCode.GROWTH_OTHER_DIRECTORY, "the handover record cannot be read: " + e.getMessage(), e);
        }
    }

    /** Whether this growth has recorded that it will seal the key. */
    boolean intendedToSeal(KeyReport key) {
        return Files.exists(file(key, INTENT));
    }

    /** Records that this growth will seal the key. The record is durable before the seal is requested. */
    void recordIntentToSeal(KeyReport key) throws IOException {
        if (!Files.exists(directory)) {
            DurableFiles.createDirectory(directory);
        }
        // The homes were moved to their place by renaming; make that durable before any key is sealed.
        DurableFiles.forceDirectory(directory.getParent().getParent());
        if (!intendedToSeal(key)) {
            DurableFiles.replace(file(key, INTENT), new byte[0]);
        }
    }

    /**
     * Writes the state of a key. The content is the same each time for one seal.
     *
     * @return path of the file, relative to the homes' directory
     */
    Path write(KeyReport key, byte[] state) throws IOException {
        Path file = file(key, ".json");
        DurableFiles.replace(file, state);
        return directory.getParent().relativize(file);
    }

    /**
     * Records that every key is sealed and its state written.
     *
     * @param clusterId the cluster that takes the keys over
     * @param chains as in {@link HandoverKeys}, or empty
     * @param sealed as in {@link HandoverKeys}
     */
    HandoverKeys finish(String clusterId, List<Key> keys, List<ChainDefinition> chains, List<RecoverRequest.Key> sealed)
            throws IOException {
        FileTime first = null;
        try (DirectoryStream<Path> intents = Files.newDirectoryStream(directory, "*" + INTENT)) {
            for (Path intent : intents) {
                FileTime at = Files.getLastModifiedTime(intent);
                first = first == null || at.compareTo(first) < 0 ? at : first;
            }
        }
        HandoverKeys all = new HandoverKeys(
                keys,
                clusterId,
                first == null ? null : first.toInstant().toString(),
                chains.isEmpty() ? null : chains,
                chains.isEmpty() ? null : sealed);
        DurableFiles.replace(directory.resolve(DONE), AdminJson.bytes(all));
        return all;
    }

    private Path file(KeyReport key, String suffix) {
        return directory.resolve(HandedOverMarks.stateFile(key.chainId(), key.address()) + suffix);
    }
}
