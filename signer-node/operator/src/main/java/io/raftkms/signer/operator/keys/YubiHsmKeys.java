package io.raftkms.signer.operator.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Ed25519Verifier;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.config.YubiHsmSettings;
import io.raftkms.signer.config.YubiHsmSettings.YubiHsmAccess;
import io.raftkms.signer.devices.yubihsm.WrongPasswordException;
import io.raftkms.signer.devices.yubihsm.YubiHsm;
import io.raftkms.signer.devices.yubihsm.YubiHsmDescription;
import io.raftkms.signer.devices.yubihsm.YubiHsmObjectType;
import io.raftkms.signer.devices.yubihsm.YubiHsmPassword;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Works on the keys in a YubiHSM 2, each time in a session of its own. Overwrites no key and no file.
 *
 * @param device reads the configuration
 * @param authKey null for the configured key
 * @param passwordFile null for the configured password
 */
@NullMarked
public record YubiHsmKeys(
        Supplier<YubiHsmAccess> device,
        @Nullable Integer authKey,
        @Nullable Path passwordFile) {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** More than a plain key, with its public key: that must not be sent. */
    private static final int SHORTEST_BACKUP = 65;

    /** More than any backup of an Ed25519 key. */
    private static final int LONGEST_BACKUP = 1024;

    /**
     * A key in a device, as commands show it.
     *
     * @param publicKey in hexadecimal, as {@code public_key} of the configuration takes it; empty if it is no Ed25519 key
     */
    public record KeyLine(int id, String label, String publicKey, String address, boolean exportable) {
        static KeyLine of(YubiHsm session, int id) throws KeyUnusableException {
            YubiHsm.KeyInfo info = session.describe(id);
            if (!info.ed25519()) {
                return new KeyLine(id, info.label(), "", "", info.exportable());
            }
            ConsensusPublicKey key = session.publicKey(id);
            return new KeyLine(
                    id, info.label(), key.hex(), ConsensusAddress.of(key).hex(), info.exportable());
        }

        @Override
        public String toString() {
            String use = publicKey.isEmpty()
                    ? "not an Ed25519 key, cannot sign for a validator"
                    : "address " + address + ", public_key = \"" + publicKey + "\"";
            return "key " + id + " \"" + label + "\": " + use + (exportable ? "" : ", not exportable");
        }
    }

    private record Exported(KeyLine key, byte[] backup) {}

    /** Needs no password. */
    public static YubiHsmDescription detect(URI connector) throws KeyFaultException {
        try {
            return YubiHsm.detect(connector, LIMIT);
        } catch (KeyUnusableException e) {
            throw failed(e);
        }
    }

    public List<KeyLine> list() throws KeyFaultException {
        return inSession(session -> {
            List<KeyLine> keys = new ArrayList<>();
            for (int id : session.ids(YubiHsmObjectType.ASYMMETRIC_KEY)) {
                keys.add(KeyLine.of(session, id));
            }
            return keys;
        });
    }

    /** @param backup where {@link #backUpNewKey} will write; if the file exists, no key is made */
    public KeyLine generate(int id, String label, boolean exportable, Optional<Path> backup) throws KeyFaultException {
        if (backup.isPresent() && Files.exists(backup.get())) {
            throw new KeyFaultException(
                    MessageCode.FILE_EXISTS, backup.get() + " already exists, and a backup is never overwritten");
        }
        return inSession(session -> {
            session.generate(id, label, exportable);
            return KeyLine.of(session, id);
        });
    }

    public void backUpNewKey(int key, int wrapKey, Path target) throws KeyFaultException {
        try {
            writeBackup(target, inSession(session -> session.export(wrapKey, key)));
        } catch (KeyFaultException e) {
            throw new KeyFaultException(
                    e.fault(),
                    "the key was created, but the backup failed: " + e.getMessage(),
                    "Fix the cause, then run: "
                            + Remedy.local("yubihsm keys export").with("--id", key, Placeholder.FILE));
        }
    }

    public KeyLine importKey(Path source, int id, String label, boolean exportable) throws KeyFaultException {
        try (SecretSeed seed = Softsign.files().readToImport(source, false)) {
            return inSession(session -> {
                session.put(id, label, exportable, seed);
                return KeyLine.of(session, id);
            });
        }
    }

    public KeyLine restore(Path source, int wrapKey) throws KeyFaultException {
        byte[] backup = readBackup(source);
        return inSession(session -> KeyLine.of(session, session.restore(wrapKey, backup)));
    }

    public KeyLine export(int id, int wrapKey, Path target) throws KeyFaultException {
        Exported exported = inSession(session -> new Exported(KeyLine.of(session, id), session.export(wrapKey, id)));
        writeBackup(target, exported.backup());
        return exported.key();
    }

    /** Signs a test message several times, and verifies each signature. */
    public long[] signingNanos(int id, int count) throws KeyFaultException {
        return inSession(session -> {
            Ed25519Verifier verifier = new Ed25519Verifier(session.publicKey(id));
            long[] nanos = new long[count];
            for (int i = 0; i < count; i++) {
                session.setTimeLimit(LIMIT);
                long begun = System.nanoTime();
                ByteString signature = session.sign(id, VerifiedKey.SELF_TEST);
                nanos[i] = System.nanoTime() - begun;
                if (!verifier.verifies(VerifiedKey.SELF_TEST, signature)) {
                    throw new KeyUnusableException(
                            "key " + id + " of " + session + " produced an invalid signature; do not use this device");
                }
            }
            return nanos;
        });
    }

    /** Work in a session. */
    @FunctionalInterface
    interface Work<T> {
        T in(YubiHsm session) throws KeyUnusableException, KeyFaultException;
    }

    /** The one device that the configuration names. */
    public static YubiHsmAccess onlyDevice(List<YubiHsmAccess> found) {
        if (found.isEmpty()) {
            throw new CommandException(
                    MessageCode.CONFIGURATION_MISSING_KEY,
                    "the configuration has no [[providers.yubihsm]]",
                    "Add the table with the settings `adapter` and `auth`. For an example, see" + " docs/keys.md.");
        }
        List<URI> devices =
                found.stream().map(YubiHsmAccess::connector).distinct().toList();
        if (devices.size() > 1) {
            throw new CommandException(
                    MessageCode.CONFIGURATION_MISSING_KEY,
                    "the configuration has several devices: " + devices,
                    "Use -c to pass a configuration with exactly one device.");
        }
        return found.getFirst();
    }

    /** Does the work in a session, and ends that. */
    private <T> T inSession(Work<T> work) throws KeyFaultException {
        YubiHsmAccess settings = device.get();
        YubiHsmSettings.Password source = passwordFile == null
                ? settings.password()
                : new YubiHsmSettings.Password(Optional.of(passwordFile), Optional.empty());
        try (Passphrase password = YubiHsmPassword.read(source, SecretFile.ofThisProcess())) {
            return inSession(settings.connector(), authKey == null ? settings.authKey() : authKey, password, work);
        } catch (KeyUnusableException e) {
            throw failed(e);
        }
    }

    /** Does the work in a session that this authentication key opens. */
    static <T> T inSession(URI connector, int authKey, Passphrase password, Work<T> work) throws KeyFaultException {
        try (YubiHsm session = YubiHsm.open(connector, authKey, password, LIMIT)) {
            return work.in(session);
        } catch (KeyUnusableException | WrongPasswordException e) {
            throw failed(e);
        }
    }

    private static KeyFaultException failed(Exception e) {
        return new KeyFaultException(MessageCode.KEY_DEVICE_FAILED, e.getMessage());
    }

    /** A backup is in base64, as tmkms writes and reads it. */
    private static void writeBackup(Path file, byte[] backup) throws KeyFaultException {
        SecretFile.ofThisProcess()
                .create(file, (Base64.getEncoder().encodeToString(backup) + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] readBackup(Path file) throws KeyFaultException {
        String text = SecretFile.ofThisProcess()
                .readUnchecked(file, FileKind.ENCRYPTED_KEY, content -> new String(content, StandardCharsets.US_ASCII));
        try {
            byte[] backup = Base64.getDecoder().decode(text.strip());
            if (backup.length >= SHORTEST_BACKUP && backup.length <= LONGEST_BACKUP) {
                return backup;
            }
        } catch (IllegalArgumentException _) {
            // Said below.
        }
        throw new KeyFaultException(
                MessageCode.KEY_DAMAGED,
                file + " is not a YubiHSM 2 backup",
                "Use a file written by `yubihsm keys export`. For other key files, omit `-t wrap`"
                        + " and set an id with --id.");
    }
}
