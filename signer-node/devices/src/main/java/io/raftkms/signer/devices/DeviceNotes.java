package io.raftkms.signer.devices;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member still knows about its devices after a restart: the public key of each key, and PINs that were refused.
 * A note is a small text file whose first line is its subject. A missing note costs a start without its device, or one
 * more wrong PIN, never a wrong signature; so faults of these files are only warnings.
 */
public final class DeviceNotes {
    /** Remembers nothing. */
    public static final DeviceNotes NONE = new DeviceNotes(Optional.empty(), false);

    private static final Logger LOG = LoggerFactory.getLogger(DeviceNotes.class);
    private static final int MOST_BYTES = 4096;
    private static final int NAME_LENGTH = 16;

    private final Optional<Path> directory;
    private final boolean ofMember;

    private DeviceNotes(Optional<Path> directory, boolean ofMember) {
        this.directory = directory;
        this.ofMember = ofMember;
    }

    /** For the member itself. */
    public static DeviceNotes of(Path dataDirectory) {
        return of(dataDirectory, true);
    }

    /** For commands: without public keys, since they tell whether the device works now. */
    public static DeviceNotes forCommands(Path dataDirectory) {
        return of(dataDirectory, false);
    }

    /** Nothing is written where the member's identity is missing: a volume may not be mounted. */
    private static DeviceNotes of(Path dataDirectory, boolean ofMember) {
        return Files.exists(new DataDirectory(dataDirectory).identity())
                ? new DeviceNotes(Optional.of(dataDirectory.resolve("devices")), ofMember)
                : NONE;
    }

    /** The public key that this key had when its device last answered and it was configured with this type. */
    Optional<ConsensusPublicKey> publicKey(String keyName, KeyType type) {
        return Optional.of(subject(keyName, type))
                .filter(_ -> ofMember)
                .flatMap(this::read)
                .filter(text -> text.matches("[0-9a-f]{" + 2 * type.publicKeyBytes() + "}"))
                .map(text -> new ConsensusPublicKey(type, ByteString.fromHex(text)));
    }

    void keepPublicKey(String keyName, ConsensusPublicKey found) {
        if (ofMember) {
            write(
                    subject(keyName, found.type()),
                    HexFormat.of().formatHex(found.bytes().toByteArray()));
        }
    }

    private static String subject(String keyName, KeyType type) {
        return (type == KeyType.ED25519 ? "" : type + " ") + "public key of " + keyName;
    }

    /**
     * The latest note.
     *
     * @param subject one line
     */
    public Optional<String> read(String subject) {
        if (directory.isEmpty()) {
            return Optional.empty();
        }
        Path file = file(directory.get(), subject);
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8);
            String first = subject + "\n";
            return text.startsWith(first) ? Optional.of(text.substring(first.length())) : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("ignoring {}, which cannot be read: {}", file, PlainCause.of(e));
            return Optional.empty();
        }
    }

    /** Replaces the note about a subject, durably. */
    public void write(String subject, String text) {
        if (directory.isEmpty() || read(subject).equals(Optional.of(text))) {
            return;
        }
        Path file = file(directory.get(), subject);
        try {
            if (!Files.isDirectory(file.getParent())) {
                DurableFiles.createDirectory(file.getParent());
                giveToMember(file.getParent());
            }
            DurableFiles.replace(file, (subject + "\n" + text).getBytes(StandardCharsets.UTF_8));
            giveToMember(file);
        } catch (IOException e) {
            LOG.warn("cannot write {}, so its information will be missing after a restart: {}", file, PlainCause.of(e));
        }
    }

    /** A command may run as root. */
    private void giveToMember(Path written) throws IOException {
        if (!ofMember) {
            Files.setOwner(written, Files.getOwner(directory.orElseThrow().getParent()));
        }
    }

    /** Subjects may have characters that no file name can have. */
    private static Path file(Path directory, String subject) {
        return directory.resolve(
                Sha256.hex(subject.getBytes(StandardCharsets.UTF_8)).substring(0, NAME_LENGTH));
    }
}
