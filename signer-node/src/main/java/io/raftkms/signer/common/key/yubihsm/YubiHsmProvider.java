package io.raftkms.signer.common.key.yubihsm;

import io.raftkms.signer.common.config.KeySettings.DeviceSettings;
import io.raftkms.signer.common.config.YubiHsmSettings;
import io.raftkms.signer.common.key.DeviceNotes;
import io.raftkms.signer.common.key.DeviceProvider;
import io.raftkms.signer.common.key.KeyDevice;
import io.raftkms.signer.common.key.SecretFile;
import java.util.Optional;

/** Provides keys in a YubiHSM 2. */
public final class YubiHsmProvider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof YubiHsmSettings own ? Optional.of(new YubiHsmDevice(own, secrets)) : Optional.empty();
    }
}
