package io.raftkms.signer.common.key.cloud;

import io.raftkms.signer.common.config.KeySettings.DeviceSettings;
import io.raftkms.signer.common.config.KeySettings.AwsKmsSettings;
import io.raftkms.signer.common.key.DeviceNotes;
import io.raftkms.signer.common.key.DeviceProvider;
import io.raftkms.signer.common.key.KeyDevice;
import io.raftkms.signer.common.key.SecretFile;
import java.util.Optional;

/** Provides keys in AWS KMS. */
public final class AwsKmsProvider implements DeviceProvider {
    @Override
    public Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes) {
        return settings instanceof AwsKmsSettings own ? Optional.of(new AwsKmsDevice(own)) : Optional.empty();
    }
}
