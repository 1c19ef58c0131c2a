package io.raftkms.signer.common.key;

import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.common.config.KeySettings;
import io.raftkms.signer.common.config.KeySettings.AwsKmsSettings;
import io.raftkms.signer.common.config.KeySettings.DeviceSettings;
import io.raftkms.signer.common.config.KeySettings.GcpKmsSettings;
import io.raftkms.signer.common.config.KeySettings.LedgerSettings;
import io.raftkms.signer.common.config.KeySettings.Pkcs11Settings;
import io.raftkms.signer.common.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.common.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.common.config.KeySettings.VaultSettings;
import io.raftkms.signer.common.config.YubiHsmSettings;
import io.raftkms.signer.common.key.cloud.AwsKmsDevice;
import io.raftkms.signer.common.key.cloud.GcpKmsDevice;
import io.raftkms.signer.common.key.pkcs11.Pkcs11Device;
import io.raftkms.signer.common.key.vault.VaultDevice;
import io.raftkms.signer.common.key.yubihsm.YubiHsmDevice;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;

/** Opens keys in files and devices. */
public final class KeyStores {
    private final SoftsignKeyFile files;
    private final SecretFile secrets;
    private final DeviceNotes notes;
    private final ShareKeyFile.Unlocker unlocker;
    private final ThresholdKey.Cosigning cosigning;

    /** Opens encrypted shares only with passphrases that are in files, and cannot sign with shares. */
    public KeyStores(SoftsignKeyFile files, SecretFile secrets, DeviceNotes notes) {
        this(files, secrets, notes, Passphrases.stored(secrets), ThresholdKey.Cosigning.NONE);
    }

    public KeyStores(
            SoftsignKeyFile files,
            SecretFile secrets,
            DeviceNotes notes,
            ShareKeyFile.Unlocker unlocker,
            ThresholdKey.Cosigning cosigning) {
        this.unlocker = unlocker;
        this.cosigning = cosigning;
        this.files = files;
        this.secrets = secrets;
        this.notes = notes;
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
                file.path() + " has the key of address " + ConsensusAddress.of(found) + ", not that of public_key, "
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
        if (settings instanceof SoftsignSettings file) {
            return new SoftsignConsensusKey(read(file));
        }
        if (settings instanceof ThresholdSettings share) {
            return new ThresholdKey(read(share), cosigning);
        }
        DeviceSettings device = (DeviceSettings) settings;
        return DeviceConsensusKey.open(device.name(), device(device), device.publicKey(), notes);
    }

    private KeyDevice device(DeviceSettings settings) throws KeyFaultException {
        for (DeviceProvider provider : ServiceLoader.load(DeviceProvider.class, KeyStores.class.getClassLoader())) {
            Optional<KeyDevice> device = provider.device(settings, secrets, notes);
            if (device.isPresent()) {
                return device.get();
            }
        }
        throw new KeyFaultException(
                MessageCode.UNSUPPORTED_PROVIDER,
                "key " + settings.name() + ": this program was built without the module for its provider",
                "Use a released program, which has all providers.");
    }
}
