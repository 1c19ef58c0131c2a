package io.raftkms.signer.devices.yubihsm;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.signer.config.YubiHsmSettings;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Optional;

/** A key in a YubiHSM 2. */
public final class YubiHsmDevice implements KeyDevice {
    /** A signature takes 103 to 137 ms. */
    private static final Duration SIGNING = Duration.ofSeconds(1);

    /** Five commands, on a machine that may be busy starting. */
    private static final Duration OPENING = Duration.ofSeconds(3);

    /** The device ends a session that was idle for 30 s. */
    private static final Duration TEST_EVERY = Duration.ofSeconds(10);

    /**
     * For how long the same password is not tried again. A device that does not end the session of a wrong password
     * frees it after this time, so a member with a wrong password never takes more than one of the 16.
     */
    private static final Duration PAUSE = Duration.ofSeconds(30);

    /** A wrong password: what was wrong, when it was tried, and when its file was written, if it is in one. */
    private record RefusedPassword(String reason, long triedNanos, Optional<FileTime> written) {}

    private final YubiHsmSettings settings;
    private final SecretFile secrets;
    private volatile int largestMessage = YubiHsmDescription.usuallyLargest();
    private Optional<YubiHsm> device = Optional.empty();
    private Optional<RefusedPassword> refusal = Optional.empty();

    public YubiHsmDevice(YubiHsmSettings settings, SecretFile secrets) {
        this.settings = settings;
        this.secrets = secrets;
    }

    @Override
    public KeyTraits traits() {
        return new KeyTraits("a YubiHSM 2", largestMessage, true, SIGNING, TEST_EVERY);
    }

    @Override
    public ConsensusPublicKey open() throws KeyUnusableException {
        close();
        // Before reading: if the file changes in between, the new password is tried once more.
        Optional<FileTime> written = settings.password().file().flatMap(YubiHsmDevice::written);
        if (refusal.isPresent()
                && refusal.get().written().equals(written)
                && System.nanoTime() - refusal.get().triedNanos() < PAUSE.toNanos()) {
            throw new KeyUnusableException(refusal.get().reason());
        }
        try (Passphrase password = YubiHsmPassword.read(settings.password(), secrets)) {
            device = Optional.of(YubiHsm.open(settings.connector(), settings.authKey(), password, OPENING));
            refusal = Optional.empty();
        } catch (WrongPasswordException e) {
            refusal = Optional.of(new RefusedPassword(e.getMessage(), System.nanoTime(), written));
            throw new KeyUnusableException(e.getMessage(), e);
        }
        YubiHsmDescription info = device.get().info();
        requireSerial(info);
        largestMessage = info.largestMessage();
        return device.get().publicKey(settings.key());
    }

    private static Optional<FileTime> written(Path file) {
        try {
            return Optional.of(Files.getLastModifiedTime(file));
        } catch (IOException _) {
            // Reading it says what is wrong.
            return Optional.empty();
        }
    }

    private void requireSerial(YubiHsmDescription info) throws KeyUnusableException {
        if (settings.serial().isPresent() && Long.parseLong(settings.serial().get()) != Long.parseLong(info.serial())) {
            throw new KeyUnusableException("the YubiHSM 2 at " + settings.connector() + " has serial number "
                    + info.serial() + ", not " + settings.serial().get()
                    + ": plug in the correct device, or correct serial_number");
        }
    }

    @Override
    public ByteString sign(ByteString bytes) throws KeyUnusableException {
        YubiHsm open = device.orElseThrow(
                () -> new KeyUnusableException("there is no session with the YubiHSM 2 at " + settings.connector()));
        if (bytes.size() > largestMessage) {
            throw new KeyUnusableException("the YubiHSM 2 at " + settings.connector() + " signs at most "
                    + largestMessage + " bytes, but the message has " + bytes.size()
                    + ": the chain's vote extensions are too large for this device");
        }
        open.setTimeLimit(SIGNING);
        return open.sign(settings.key(), bytes);
    }

    @Override
    public void close() {
        device.ifPresent(YubiHsm::close);
        device = Optional.empty();
    }
}
