package io.raftkms.signer.devices.yubihsm;

import io.raftkms.protocol.files.Passphrase;
import io.raftkms.signer.config.YubiHsmSettings;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;

/** The password of an authentication key, from a file or from the configuration. */
public final class YubiHsmPassword {
    private YubiHsmPassword() {}

    /**
     * Reads the password, which the caller destroys.
     *
     * @throws KeyUnusableException if it cannot be read, or if others can read it
     */
    public static Passphrase read(YubiHsmSettings.Password configured, SecretFile secrets) throws KeyUnusableException {
        if (configured.file().isPresent()) {
            return secrets.readForDevice(configured.file().get());
        }
        return configured
                .inline()
                .flatMap(text -> Passphrase.ofTyped(text.toCharArray()))
                .orElseThrow(() -> new KeyUnusableException(
                        "the auth password in [[providers.yubihsm]] is empty: set password_file"));
    }
}
