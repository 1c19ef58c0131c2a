package io.raftkms.signer.common.key.pkcs11;

import io.raftkms.signer.common.config.KeySettings.DeviceSettings;
import io.raftkms.signer.common.config.KeySettings.Pkcs11Settings;
import io.raftkms.signer.common.key.DeviceNotes;
import io.raftkms.signer.common.key.DeviceProvider;
import io.raftkms.signer.common.key.KeyDevice;
import io.raftkms.signer.common.key.SecretFile;
import java.util.Optional;

/** Provides keys in a device with a PKCS#11 module. */
public final class Pkcs11Provider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof Pkcs11Settings own ? Optional.of(new Pkcs11Device(own, secrets, notes)) : Optional.empty();
    }
}
