package io.raftkms.signer.signing.keys;

import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the passphrase of an encrypted share file. */
@FunctionalInterface
public interface ShareUnlocker {
    /**
     * Creates the lock that decrypts the file.
     *
     * @param passphraseFile as configured for this share
     * @throws KeyFaultException if the passphrase is missing or wrong
     */
    ShareLock unlock(Path file, ShareFile content, Optional<Path> passphraseFile) throws KeyFaultException;
}
