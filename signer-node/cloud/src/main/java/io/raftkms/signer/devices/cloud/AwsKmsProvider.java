package io.raftkms.signer.devices.cloud;

import io.raftkms.signer.config.KeySettings.AwsKmsSettings;
import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.DeviceProvider;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.signing.keys.SecretFile;
import java.util.Optional;

/** Provides keys in AWS KMS. */
public final class AwsKmsProvider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof AwsKmsSettings own ? Optional.of(new AwsKmsDevice(own)) : Optional.empty();
    }
}
