package io.raftkms.signer.devices.vault;

import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.KeySettings.VaultSettings;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.DeviceProvider;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.signing.keys.SecretFile;
import java.util.Optional;

/** Provides keys in Vault or OpenBao. */
public final class VaultProvider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof VaultSettings own ? Optional.of(new VaultDevice(own, secrets)) : Optional.empty();
    }
}
