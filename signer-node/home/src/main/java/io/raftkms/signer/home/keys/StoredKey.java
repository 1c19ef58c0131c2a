package io.raftkms.signer.home.keys;

import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.nio.file.Path;
import java.util.Optional;

/**
 * One file of the {@link KeyInventory}: a whole key or a share. It contains no secret.
 *
 * @param settings how the file is opened: {@link SoftsignSettings} or {@link ThresholdSettings}
 * @param address of the key; empty if neither the file, nor its name, nor an earlier reading shows it
 * @param publicKey empty if it is not known
 * @param threshold 0 for a whole key, and if the file cannot be read
 * @param index of the share; 0 for a whole key, for a share file without a share, and if the file cannot be read
 * @param fault why a start could not open the file; a passphrase is not tried
 */
public record StoredKey(
        KeyOrigin origin,
        KeySettings settings,
        Optional<String> address,
        Optional<ConsensusPublicKey> publicKey,
        boolean encrypted,
        int threshold,
        int index,
        Optional<Failure> fault) {

    public boolean isPushed() {
        return origin == KeyOrigin.PUSHED;
    }

    public boolean isConfigured() {
        return origin == KeyOrigin.CONFIGURED;
    }

    public boolean isShare() {
        return settings instanceof ThresholdSettings;
    }

    public Path path() {
        return switch (settings) {
            case SoftsignSettings whole -> whole.path();
            case ThresholdSettings share -> share.path();
            case DeviceSettings _ -> throw withoutFile();
        };
    }

    public Optional<Path> passphraseFile() {
        return switch (settings) {
            case SoftsignSettings whole -> whole.passphraseFile();
            case ThresholdSettings share -> share.passphraseFile();
            case DeviceSettings _ -> throw withoutFile();
        };
    }

    private IllegalStateException withoutFile() {
        return new IllegalStateException("key " + settings.name() + " is in a device, not in a file");
    }

    public boolean isOf(String keyAddress) {
        return address.filter(keyAddress::equals).isPresent();
    }

    public boolean isMissing() {
        return fault.filter(one -> one.code() == MessageCode.KEY_MISSING).isPresent();
    }

    /** Whether the file can be read, and has a key or a share. */
    public boolean hasSecret() {
        return fault.isEmpty() && (!isShare() || index > 0);
    }

    /**
     * Reads a file without a passphrase. A fault becomes part of the result.
     *
     * @param expected the address that the file's name or an earlier reading shows
     */
    public static StoredKey read(
            KeyOrigin origin, KeySettings settings, Optional<String> expected, SecretFile secrets) {
        StoredKey unread = new StoredKey(origin, settings, expected, Optional.empty(), false, 0, 0, Optional.empty());
        StoredKey found = unread;
        try {
            found = switch (settings) {
                case SoftsignSettings whole -> unread.readWhole(whole, secrets);
                case ThresholdSettings _ -> unread.readShare(secrets);
                case DeviceSettings _ -> throw unread.withoutFile();
            };
            if (origin == KeyOrigin.PUSHED && !found.address.equals(expected)) {
                return unread.with(Failure.of(
                        MessageCode.KEY_DAMAGED, "the key in " + unread.path() + " does not match the file name"));
            }
            secrets.requirePrivate(unread.path());
            return found;
        } catch (KeyFaultException e) {
            return found.with(e.failure());
        }
    }

    private StoredKey readShare(SecretFile secrets) throws KeyFaultException {
        ShareFile file = secrets.readUnchecked(path(), FileKind.KEY_SHARE, ShareFile::parse);
        try {
            if (file.salt().isEmpty()) {
                file.shares(Optional.empty());
            }
        } catch (FileFormatException e) {
            throw KeyFaultException.of(path(), e);
        }
        return of(settings, Optional.of(file.publicKey()), file.salt().isPresent(), file.threshold(), file.index());
    }

    private StoredKey readWhole(SoftsignSettings whole, SecretFile secrets) throws KeyFaultException {
        // The name of a pushed file does not show the type of its key, on which the format depends.
        SoftsignKeyFile.Summary file = new SoftsignKeyFile(secrets)
                .inspect(path(), isPushed() ? Optional.empty() : Optional.of(whole.format()));
        if (file.plainFormat().isEmpty()) {
            return of(whole, file.publicKey().or(whole::publicKey), true, 0, 0);
        }
        KeySettings opening = new SoftsignSettings(
                whole.name(),
                whole.chainIds(),
                file.plainFormat().get(),
                whole.path(),
                whole.passphraseFile(),
                whole.publicKey());
        return of(opening, file.publicKey(), false, 0, 0);
    }

    private StoredKey of(
            KeySettings opening, Optional<ConsensusPublicKey> key, boolean isEncrypted, int needed, int own) {
        Optional<String> shown = key.map(one -> ConsensusAddress.of(one).hex())
                .or(() -> address.filter(_ -> origin == KeyOrigin.PUSHED));
        return new StoredKey(origin, opening, shown, key, isEncrypted, needed, own, Optional.empty());
    }

    private StoredKey with(Failure failure) {
        return new StoredKey(origin, settings, address, publicKey, encrypted, threshold, index, Optional.of(failure));
    }
}
