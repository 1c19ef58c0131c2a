package io.raftkms.signer.devices.ledger;

import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.KeySettings.LedgerSettings;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.DeviceProvider;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.signing.keys.SecretFile;
import java.util.Optional;

/** Provides keys in a Ledger device. */
public final class LedgerProvider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof LedgerSettings own ? Optional.of(new LedgerDevice(own)) : Optional.empty();
    }
}
