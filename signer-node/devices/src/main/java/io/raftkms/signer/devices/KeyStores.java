package io.raftkms.signer.devices;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.ShareUnlocker;
import io.raftkms.signer.signing.keys.SoftsignConsensusKey;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import io.raftkms.signer.signing.keys.ThresholdKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** Opens keys in files and devices. */
public final class KeyStores {
    private final SoftsignKeyFile files;
    private final SecretFile secrets;
    private final DeviceNotes notes;
    private final ShareUnlocker unlocker;

    /** Found once: the search opens the jars again, and a package upgrade may replace them while a member runs. */
    private final List<DeviceProvider> providers = new ArrayList<>();

    /** Opens encrypted shares only with passphrases that are in files. */
    public KeyStores(SoftsignKeyFile files, SecretFile secrets, DeviceNotes notes) {
        this(files, secrets, notes, Passphrases.stored(secrets));
    }

    public KeyStores(SoftsignKeyFile files, SecretFile secrets, DeviceNotes notes, ShareUnlocker unlocker) {
        this.unlocker = unlocker;
        this.files = files;
        this.secrets = secrets;
        this.notes = notes;
        ServiceLoader.load(DeviceProvider.class, KeyStores.class.getClassLoader())
                .forEach(providers::add);
    }

    /** For commands, which ask for no passphrase. */
    public static KeyStores forCommands(SecretFile secrets, Path dataDirectory) {
        return new KeyStores(new SoftsignKeyFile(secrets), secrets, DeviceNotes.forCommands(dataDirectory));
    }

    public SoftsignKeyFile files() {
        return files;
    }

    /**
     * Reads a key file.
     *
     * @return the secret, which the caller destroys
     * @throws KeyFaultException also if it has another public key than configured
     */
    public SecretSeed read(SoftsignSettings file) throws KeyFaultException {
        SecretSeed seed = files.read(file.path(), file.format(), file.passphraseFile());
        ConsensusPublicKey found = seed.publicKey();
        if (file.publicKey().isEmpty() || file.publicKey().get().equals(found)) {
            return seed;
        }
        seed.destroy();
        throw new KeyFaultException(
                MessageCode.KEY_DAMAGED,
                file.path() + " contains the key with address " + ConsensusAddress.of(found)
                        + ", but public_key has address "
                        + ConsensusAddress.of(file.publicKey().get()),
                "Copy the right key file again, or correct public_key.");
    }

    /** Reads a share file. */
    public ShareKeyFile read(ThresholdSettings share) throws KeyFaultException {
        return ShareKeyFile.open(secrets, share.path(), unlocker, share.passphraseFile());
    }

    /**
     * Opens a key, which the caller closes.
     *
     * @throws KeyFaultException if the key cannot be used
     */
    public ConsensusKey open(KeySettings settings) throws KeyFaultException {
        return switch (settings) {
            case SoftsignSettings file -> new SoftsignConsensusKey(read(file));
            case ThresholdSettings share -> new ThresholdKey(read(share));
            case DeviceSettings device ->
                DeviceConsensusKey.open(device.name(), device(device), device.publicKey(), notes);
        };
    }

    /** Begins to open a key in a device, and returns at once. */
    DeviceConsensusKey.Opening begin(DeviceSettings device) throws KeyFaultException {
        return DeviceConsensusKey.begin(device.name(), device(device), device.publicKey(), notes);
    }

    private KeyDevice device(DeviceSettings settings) throws KeyFaultException {
        for (DeviceProvider provider : providers) {
            Optional<KeyDevice> device = provider.device(settings, secrets, notes);
            if (device.isPresent()) {
                return device.get();
            }
        }
        throw new KeyFaultException(
                MessageCode.UNSUPPORTED_PROVIDER,
                "key " + settings.name() + ": this program was built without the module for its provider",
                "Use a release build, which includes all providers.");
    }
}
