package io.raftkms.signer.signing.keys;

import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the passphrase of an encrypted share file. */
@FunctionalInterface
public interface ShareUnlocker {
    /**
     * Makes the lock that opens the file.
     *
     * @param passphraseFile as configured for this share
     * @throws KeyFaultException if there is no passphrase, or a wrong one
     */
    ShareLock unlock(Path file, ShareFile content, Optional<Path> passphraseFile) throws KeyFaultException;
}
