package io.raftkms.signer.common.key.cloud;

import io.raftkms.signer.common.config.KeySettings.DeviceSettings;
import io.raftkms.signer.common.config.KeySettings.GcpKmsSettings;
import io.raftkms.signer.common.key.DeviceNotes;
import io.raftkms.signer.common.key.DeviceProvider;
import io.raftkms.signer.common.key.KeyDevice;
import io.raftkms.signer.common.key.SecretFile;
import java.util.Optional;

/** Provides keys in Google Cloud KMS. */
public final class GcpKmsProvider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof GcpKmsSettings own ? Optional.of(new GcpKmsDevice(own, secrets)) : Optional.empty();
    }
}
