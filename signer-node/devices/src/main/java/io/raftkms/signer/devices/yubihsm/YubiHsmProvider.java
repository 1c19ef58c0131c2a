package io.raftkms.signer.devices.yubihsm;

import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.YubiHsmSettings;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.DeviceProvider;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.signing.keys.SecretFile;
import java.util.Optional;

/** Provides keys in a YubiHSM 2. */
public final class YubiHsmProvider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof YubiHsmSettings own
                ? Optional.of(new YubiHsmDevice(own, secrets))
                : Optional.empty();
    }
}
