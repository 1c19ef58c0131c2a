package io.raftkms.signer.devices;

import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.signing.keys.SecretFile;
import java.util.Optional;

/**
 * One kind of device or service that keeps keys. {@link KeyStores} finds the providers with {@link
 * java.util.ServiceLoader}, so each is listed in its module's {@code META-INF/services}.
 */
public interface DeviceProvider {
    /** Returns the device for these settings without connecting to it, or empty if they are for another provider. */
    Optional<KeyDevice> device(DeviceSettings settings, SecretFile secrets, DeviceNotes notes);
}
