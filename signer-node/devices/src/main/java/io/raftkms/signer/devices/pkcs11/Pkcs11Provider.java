package io.raftkms.signer.devices.pkcs11;

import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.KeySettings.Pkcs11Settings;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.DeviceProvider;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.signing.keys.SecretFile;
import java.util.Optional;

/** Provides keys in a device with a PKCS#11 module. */
public final class Pkcs11Provider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof Pkcs11Settings own
                ? Optional.of(new Pkcs11Device(own, secrets, notes))
                : Optional.empty();
    }
}
