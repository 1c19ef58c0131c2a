package io.raftkms.signer.devices.yubihsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.Ed25519Verifier;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.YubiHsmSettings;
import io.raftkms.signer.devices.DeviceConsensusKey;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.WatchedPort;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class YubiHsmDeviceTest {
    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String PASSWORD = "correct horse";
    private static final int AUTH_KEY = 5;
    private static final int KEY = 1;

    @TempDir
    private Path directory;

    private final FakeYubiHsm hsm = new FakeYubiHsm();
    private Optional<String> serial = Optional.empty();
    private Path password;

    @BeforeEach
    void storeKeys() throws IOException {
        storeAuthKey(FakeYubiHsm.SIGN);
        hsm.storeKey(KEY, new byte[32]);
        password = Files.createFile(
                directory.resolve("password"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(password, PASSWORD + "\n");
    }

    @AfterEach
    void end() {
        hsm.close();
    }

    private void storeAuthKey(long capabilities) {
        hsm.store(new FakeYubiHsm.Stored(
                FakeYubiHsm.AUTH_KEY, AUTH_KEY, "member", 1, capabilities, 38, CardChannel.authKey(PASSWORD)));
    }

    @Test
    void closesItsConnectionsAlsoIfTheDeviceHangsOrRefusesThePassword() throws Exception {
        try (WatchedPort port = new WatchedPort(hsm.address());
                Passphrase secret = new SecretFile(ProcessGroups.ofThisProcess()).readForDevice(password)) {
            YubiHsm.detect(port.uri(), LONG);
            port.assertClosedByClient();

            assertThatThrownBy(() -> YubiHsm.open(port.uri(), YubiHsm.FACTORY_KEY, secret, LONG))
                    .isInstanceOf(WrongPasswordException.class);
            port.assertClosedByClient();

            YubiHsm.open(port.uri(), AUTH_KEY, secret, LONG).close();
            port.assertClosedByClient();

            YubiHsm session = YubiHsm.open(port.uri(), AUTH_KEY, secret, LONG);
            port.hang();
            session.close();
            port.assertClosedByClient();
        }
    }

    private YubiHsmDevice device() {
        return device(new YubiHsmSettings.Password(Optional.of(password), Optional.empty()));
    }

    private YubiHsmDevice device(YubiHsmSettings.Password secret) {
        return new YubiHsmDevice(
                new YubiHsmSettings(
                        new KeyUse("validator", List.of("chain-1"), Optional.empty()),
                        hsm.address(),
                        serial,
                        AUTH_KEY,
                        secret,
                        KEY),
                new SecretFile(ProcessGroups.ofThisProcess()));
    }

    private DeviceConsensusKey key() throws Exception {
        return DeviceConsensusKey.open("validator", device(), Optional.empty(), DeviceNotes.NONE);
    }

    @Test
    void signsWhatTheKeySignsAndFreesItsSession() throws Exception {
        try (YubiHsmDevice device = device()) {
            Ed25519Verifier verifier = new Ed25519Verifier(device.open());
            for (int length : new int[] {
                0, 1, 10, 11, 12, 26, 27, 28, 200, device.traits().largestMessage()
            }) {
                ByteString bytes = ByteString.copyFrom(new byte[length]);
                assertThat(verifier.verifies(bytes, device.sign(bytes)))
                        .as("%s bytes", length)
                        .isTrue();
            }
            assertThat(hsm.sessions()).isEqualTo(1);
        }
        assertThat(hsm.sessions()).isZero();
    }

    @Test
    void passwordMayStandInTheConfiguration() throws Exception {
        try (YubiHsmDevice device = device(new YubiHsmSettings.Password(Optional.empty(), Optional.of(PASSWORD)))) {
            assertThat(device.open()).isNotNull();
        }
    }

    @Test
    void opensANewSessionWhenTheDeviceHasForgottenTheOld() throws Exception {
        try (DeviceConsensusKey key = key()) {
            hsm.forgetSessions();

            assertThat(key.sign(BYTES, LONG).get()).isNotEmpty();
            assertThat(hsm.opened).isEqualTo(2);
        }
    }

    @Test
    void answerWithAWrongMacIsNeverUsed() throws Exception {
        try (DeviceConsensusKey key = key()) {
            hsm.wrongMac = true;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasCauseInstanceOf(KeyUnusableException.class)
                    .hasMessageContaining("did not come from this session");

            hsm.wrongMac = false;
            assertThat(key.sign(BYTES, LONG).get()).isNotEmpty();
        }
    }

    @Test
    void saysWhichPartIsAwayAndSignsOnceItIsBack() throws Exception {
        try (DeviceConsensusKey key = key()) {
            hsm.busy = true;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasMessageContaining("could not reach its device");
            hsm.busy = false;
            hsm.noDevice = true;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasMessageContaining("has no device: plug the YubiHSM 2 in again");
            hsm.noDevice = false;
            hsm.away();
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasMessageContaining("no yubihsm-connector answers at " + hsm.address());
            hsm.back();
            assertThat(key.sign(BYTES, LONG).get()).isNotEmpty();
        }
    }

    @Test
    @Tag("slow")
    void hangingDeviceIsGivenUpSoonAfterTheDeadline() throws Exception {
        try (YubiHsmDevice device = device()) {
            device.open();
            hsm.hanging = new CountDownLatch(1);
            long begun = System.nanoTime();
            assertThatThrownBy(() -> device.sign(BYTES)).hasMessageContaining("not answer in time");
            device.close();
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isBetween(LONG.dividedBy(30), LONG.dividedBy(3));

            hsm.hanging.countDown();
            device.open();
            assertThat(device.sign(BYTES)).isNotEmpty();
        }
    }

    @Test
    void keyThatIsGoneOrReplacedNeverSigns() throws Exception {
        try (DeviceConsensusKey key = key()) {
            hsm.remove(FakeYubiHsm.ASYMMETRIC_KEY, KEY);
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasMessageContaining("no key 1 that authentication key 5");

            byte[] other = new byte[32];
            other[0] = 1;
            hsm.storeKey(KEY, other);
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasMessageContaining("different key");
        }
    }

    @Test
    void refusesAKeyOfAnotherTypeAndAnotherDevice() {
        serial = Optional.of("0000000012");
        assertThatThrownBy(() -> device().open())
                .isInstanceOf(KeyUnusableException.class)
                .hasMessageContaining("has serial number 0007550054, not 0000000012");

        serial = Optional.of("7550054");
        hsm.store(new FakeYubiHsm.Stored(FakeYubiHsm.ASYMMETRIC_KEY, KEY, "", 1, FakeYubiHsm.SIGN, 12, new byte[32]));
        assertThatThrownBy(() -> device().open()).hasMessageContaining("not an Ed25519 key");
    }

    @Test
    void saysWhatTheAuthenticationKeyLacks() throws Exception {
        storeAuthKey(0);
        try (DeviceConsensusKey key = key()) {
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasMessageContaining("lacks the capability sign-eddsa");
            hsm.refuseSignatures = 10;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasMessageContaining("audit log is full");
        }
        hsm.remove(FakeYubiHsm.AUTH_KEY, AUTH_KEY);
        assertThatThrownBy(() -> device().open()).hasMessageContaining("has no authentication key 5");
    }

    @Test
    void wrongPasswordIsNotTriedAgainAtOnceAndNeverShown() throws Exception {
        String wrong = "hunter2hunter2";
        Files.writeString(password, wrong);
        YubiHsmDevice device = device();
        Throwable first = catchThrowable(device::open);
        Throwable second = catchThrowable(device::open);

        assertThat(first).isInstanceOf(KeyUnusableException.class).hasMessageContaining("rejected the password");
        assertThat(second).hasMessage(first.getMessage());
        assertThat(hsm.opened)
                .as("a device may keep the session of each try for 30 s")
                .isEqualTo(1);
        assertThat(hsm.sessions()).as("but should not").isZero();
        StringWriter trace = new StringWriter();
        first.printStackTrace(new PrintWriter(trace));
        assertThat(trace + device.toString()).doesNotContain(wrong).doesNotContain(PASSWORD);
    }

    @Test
    void correctedPasswordIsTriedAtOnce() throws Exception {
        Files.writeString(password, "hunter2hunter2");
        try (YubiHsmDevice device = device()) {
            assertThatThrownBy(device::open).hasMessageContaining("rejected the password");

            Files.writeString(password, PASSWORD + "\r\n");
            Files.setLastModifiedTime(password, FileTime.fromMillis(1000));
            assertThat(device.open()).isNotNull();
        }
    }

    @Test
    @Tag("slow")
    void saysThatNoSessionIsFree() {
        for (int i = 0; i < 16; i++) {
            assertThat(device()).satisfies(YubiHsmDevice::open);
        }
        assertThatThrownBy(() -> device().open()).hasMessageContaining("no free session");
    }

    @Test
    void oldFirmwareSignsShorterMessages() throws Exception {
        hsm.firmware = new byte[] {2, 3, 2};
        try (YubiHsmDevice device = device()) {
            assertThat(device.traits().largestMessage()).isEqualTo(3114);
            device.open();
            assertThat(device.traits().largestMessage()).isEqualTo(2026);
            assertThatThrownBy(() -> device.sign(ByteString.copyFrom(new byte[2027])))
                    .hasMessageContaining("2026 bytes, but the message has 2027");
        }
    }
}
