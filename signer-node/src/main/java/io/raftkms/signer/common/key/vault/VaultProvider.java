package io.raftkms.signer.common.key.vault;

import io.raftkms.signer.common.config.KeySettings.DeviceSettings;
import io.raftkms.signer.common.config.KeySettings.VaultSettings;
import io.raftkms.signer.common.key.DeviceNotes;
import io.raftkms.signer.common.key.DeviceProvider;
import io.raftkms.signer.common.key.KeyDevice;
import io.raftkms.signer.common.key.SecretFile;
import java.util.Optional;

/** Provides keys in Vault or OpenBao. */
public final class VaultProvider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof VaultSettings own ? Optional.of(new VaultDevice(own, secrets)) : Optional.empty();
    }
}
