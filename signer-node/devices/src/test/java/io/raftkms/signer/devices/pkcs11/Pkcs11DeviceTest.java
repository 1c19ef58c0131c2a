package io.raftkms.signer.devices.pkcs11;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.KeySettings.Pkcs11Settings;
import io.raftkms.signer.devices.DeviceConsensusKey;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Token;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SavedTextTest;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Pkcs11DeviceTest {
    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String WRONG = "code-of-another";

    private final RecordedKey key = new RecordedKey(1);
    private final FakeCryptoki token = new FakeCryptoki();
    private Pkcs11Module module = new Pkcs11Module(() -> token);

    @TempDir
    Path directory;

    private Path pin;
    private DeviceNotes notes = DeviceNotes.NONE;

    @BeforeEach
    void onePin() throws IOException {
        pin = directory.resolve("pin");
        writePin(FakeCryptoki.PIN, 0);
        token.addPrivateKey(key, "validator", 1);
        token.addPublicKey(key, "validator", 1);
    }

    private void writePin(String text, int second) throws IOException {
        Files.writeString(pin, text + "\n");
        Files.setPosixFilePermissions(pin, PosixFilePermissions.fromString("rw-------"));
        Files.setLastModifiedTime(pin, FileTime.fromMillis(second * 1000L));
    }

    private Pkcs11Device device() {
        return device(Optional.of("validator"), Optional.empty(), Optional.empty());
    }

    private Pkcs11Device device(
            Optional<String> label, Optional<ByteString> id, Optional<ConsensusPublicKey> publicKey) {
        Pkcs11Settings settings = new Pkcs11Settings(
                new KeyUse("k", List.of("c-1"), publicKey), Path.of("module.so"), FakeCryptoki.LABEL, label, id, pin);
        SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());
        return new Pkcs11Device(settings, secrets, notes, library -> module);
    }

    private static String refusal(Pkcs11Device device) {
        return catchThrowableOfType(KeyUnusableException.class, device::open).getMessage();
    }

    private ByteString expected() {
        return key.sign(BYTES, LONG).join();
    }

    @Test
    void signsAgainAfterTheTokenHasForgottenTheSession() throws Exception {
        try (DeviceConsensusKey opened = DeviceConsensusKey.open("k", device(), Optional.empty(), DeviceNotes.NONE)) {
            token.forgetSessions();

            assertThat(opened.sign(BYTES, LONG).get()).isEqualTo(expected());
            assertThat(token.sessions()).isEqualTo(1);
        }
    }

    @Test
    void signsAgainAfterSomethingElseHasShutTheModuleDown() throws Exception {
        try (DeviceConsensusKey opened = DeviceConsensusKey.open("k", device(), Optional.empty(), DeviceNotes.NONE)) {
            token.finish();

            assertThat(opened.sign(BYTES, LONG).get()).isEqualTo(expected());
        }
    }

    @Test
    void removedDeviceIsNamedAndUsedAgainOnceItIsBack() throws Exception {
        try (DeviceConsensusKey opened = DeviceConsensusKey.open("k", device(), Optional.empty(), DeviceNotes.NONE)) {
            token.removed = true;
            assertThatThrownBy(() -> opened.sign(BYTES, LONG).get()).hasMessageContaining("\"fake token\": no token");

            token.removed = false;
            assertThat(opened.sign(BYTES, LONG).get()).isEqualTo(expected());
        }
    }

    @Test
    void lengthThatTheDeviceRefusesIsKnownAfterwards() throws Exception {
        try (DeviceConsensusKey opened = DeviceConsensusKey.open("k", device(), Optional.empty(), DeviceNotes.NONE)) {
            ByteString extension = ByteString.copyFrom(new byte[1000]);
            token.failures.put("C_Sign", 0x21L);
            assertThatThrownBy(() -> opened.sign(extension, LONG).get())
                    .hasMessageContaining("too long for the device");
            assertThatThrownBy(() -> opened.sign(BYTES, LONG).get()).hasMessageContaining("too long for the device");
            token.failures.clear();

            assertThat(opened.traits().largestMessage())
                    .as("a vote has no length that a device refuses")
                    .isEqualTo(999);
            assertThat(opened.sign(BYTES, LONG).get()).isNotEmpty();
        }
    }

    /** As those of YubiHSM 2 and others, which have no code for it. */
    @ParameterizedTest
    @ValueSource(longs = {0x7, 0x20, 0x150})
    void lengthThatIsRefusedWithAnotherCodeIsKnownAfterwards(long code) throws Exception {
        token.largestMessage = 900;
        token.tooLong = code;
        try (DeviceConsensusKey opened = DeviceConsensusKey.open("k", device(), Optional.empty(), DeviceNotes.NONE)) {
            ByteString extension = ByteString.copyFrom(new byte[1000]);
            assertThatThrownBy(() -> opened.sign(extension, LONG).get())
                    .hasMessageContaining("the message is too long for the device");

            assertThat(opened.traits().largestMessage()).isEqualTo(999);
            assertThat(opened.sign(BYTES, LONG).get()).isEqualTo(expected());
        }
    }

    @Test
    void messageThatIsSignedAtTheSecondTryWasNotTooLong() throws Exception {
        token.largestMessage = 900;
        token.tooLong = 0x7;
        token.refusesOnce = true;
        try (DeviceConsensusKey opened = DeviceConsensusKey.open("k", device(), Optional.empty(), DeviceNotes.NONE)) {
            assertThat(opened.sign(ByteString.copyFrom(new byte[1000]), LONG).get())
                    .isNotEmpty();

            assertThat(opened.traits().largestMessage()).isEqualTo(Integer.MAX_VALUE);
        }
    }

    @Test
    void deviceThatSignsNothingAnyMoreSaysNothingAboutLengths() throws Exception {
        try (DeviceConsensusKey opened = DeviceConsensusKey.open("k", device(), Optional.empty(), DeviceNotes.NONE)) {
            ByteString extension = ByteString.copyFrom(new byte[1000]);
            token.failures.put("C_Sign", 0x7L);
            assertThatThrownBy(() -> opened.sign(extension, LONG).get()).hasMessageContaining("CKR_ARGUMENTS_BAD");

            assertThat(opened.traits().largestMessage()).isEqualTo(Integer.MAX_VALUE);
        }
    }

    @Test
    void hangingSignatureDelaysNoOtherKeyOfTheModule() throws Exception {
        token.addPrivateKey(new RecordedKey(2), "second", 2);
        token.addPublicKey(new RecordedKey(2), "second", 2);
        Pkcs11Device other = device(Optional.of("second"), Optional.empty(), Optional.empty());
        try (DeviceConsensusKey opened = DeviceConsensusKey.open("k", device(), Optional.empty(), DeviceNotes.NONE)) {
            CountDownLatch hanging = new CountDownLatch(1);
            token.hanging = hanging;
            CompletableFuture<ByteString> first = opened.sign(BYTES, LONG);
            assertThatThrownBy(first::get).hasCauseInstanceOf(TimeoutException.class);

            token.hanging = new CountDownLatch(0);
            assertThat(other.open()).isEqualTo(new RecordedKey(2).publicKey());
            assertThat(other.sign(BYTES))
                    .isEqualTo(new RecordedKey(2).sign(BYTES, LONG).get());
            other.close();

            hanging.countDown();
            assertThat(opened.sign(BYTES, LONG).get()).isEqualTo(expected());
        }
    }

    @Test
    void wrongPinIsTriedOnceUntilItsFileChanges() throws Exception {
        writePin(WRONG, 1);

        String first = refusal(device());
        assertThat(first)
                .contains("CKR_PIN_INCORRECT", "one attempt", "Correct " + pin)
                .doesNotContain(WRONG);
        Pkcs11Device another = device();
        assertThat(refusal(another)).as("of another key, or after a reload").isEqualTo(first);
        assertThat(refusal(another)).isEqualTo(first);
        assertThat(token.tried).containsExactly(WRONG);

        token.flags = 0x400;
        writePin(FakeCryptoki.PIN, 2);
        assertThat(another.open()).isEqualTo(key.publicKey());
        assertThat(token.tried).containsExactly(WRONG, FakeCryptoki.PIN);
        another.close();
    }

    /** A token that gets a carriage return or a byte-order mark counts a wrong try. */
    @Test
    void pinSavedUnderWindowsIsTriedWithoutWhatNoEditorShows() throws Exception {
        for (byte[] saved : SavedTextTest.waysToSave(FakeCryptoki.PIN)) {
            Files.write(pin, saved);
            try (Pkcs11Device device = device()) {
                assertThat(device.open()).isEqualTo(key.publicKey());
            }
        }
        assertThat(token.tried).containsOnly(FakeCryptoki.PIN);
    }

    @Test
    void spaceBesideTheRefusedPinIsNamed() throws Exception {
        writePin(FakeCryptoki.PIN + " ", 1);

        assertThat(refusal(device())).contains("Correct " + pin + ", which has a space before or after the PIN");
    }

    @Test
    void refusedPinIsNotTriedAgainAfterARestart() throws Exception {
        writePin(WRONG, 1);
        Files.createFile(directory.resolve("identity.json"));
        notes = DeviceNotes.of(directory);
        String first = refusal(device());

        module = new Pkcs11Module(() -> token);
        assertThat(refusal(device())).isEqualTo(first);
        notes = DeviceNotes.forCommands(directory);
        module = new Pkcs11Module(() -> token);
        assertThat(refusal(device())).as("by a command").isEqualTo(first);
        assertThat(token.tried).containsExactly(WRONG);

        token.flags = 0x400;
        writePin(WRONG, 2);
        assertThat(refusal(device())).contains("the PIN is wrong");
        assertThat(token.tried).as("once its file was touched").containsExactly(WRONG, WRONG);
    }

    @Test
    void lastTryIsLeftToPeople() throws Exception {
        token.flags = 0x20400;
        assertThat(refusal(device()))
                .contains("one more wrong PIN", "--module module.so", "'" + FakeCryptoki.LABEL + "'");
        assertThat(token.tried).isEmpty();

        token.flags = 0x400;
        Pkcs11Device device = device();
        device.open();
        token.flags = 0x20400;
        assertThat(refusal(device)).as("although it was right once").contains("one more wrong PIN");
    }

    @Test
    void lockedPinIsNotTried() {
        token.flags = 0x40400;

        assertThat(refusal(device())).contains("PIN is locked after");
        assertThat(token.tried).isEmpty();
    }

    @Test
    void missingPinFileIsNamedAndReadOnceItIsThere() throws Exception {
        Files.delete(pin);
        Pkcs11Device device = device();
        assertThat(refusal(device)).contains(pin + " does not exist");

        writePin(FakeCryptoki.PIN, 1);
        assertThat(device.open()).isEqualTo(key.publicKey());
        device.close();
    }

    @Test
    void severalKeysThatFitAreNamed() throws Exception {
        token.addPrivateKey(new RecordedKey(2), "validator", 0xAB);

        assertThat(refusal(device())).contains("several keys", "\"validator\" (id 01), \"validator\" (id ab)");
        Pkcs11Device one =
                device(Optional.of("validator"), Optional.of(ByteString.copyFrom(new byte[] {1})), Optional.empty());
        assertThat(one.open()).isEqualTo(key.publicKey());
        one.close();
    }

    @Test
    void missingKeyAndTokenAreReportedWithWhatIsThere() {
        assertThat(refusal(device(Optional.of("other"), Optional.empty(), Optional.empty())))
                .contains("no such private key, only \"validator\" (id 01)");

        token.removed = true;
        token.others.add(new Token(1, "spare", "77", 0x400));
        token.others.add(new Token(2, "", "", 0));
        assertThat(refusal(device())).contains("no such token, only \"spare\" (serial number 77)", "`token`");
    }

    @Test
    void publicKeyThatTheTokenDoesNotShowIsTakenFromTheConfiguration() throws Exception {
        RecordedKey hidden = new RecordedKey(3);
        token.addPrivateKey(hidden, "hidden", 3);

        assertThat(refusal(device(Optional.of("hidden"), Optional.empty(), Optional.empty())))
                .contains("no public key", "\"hidden\" (id 03)", "`public_key`");
        assertThat(refusal(device(Optional.of("hidden"), Optional.empty(), Optional.of(key.publicKey()))))
                .contains("do not verify", "`public_key`");
        Pkcs11Device device = device(Optional.of("hidden"), Optional.empty(), Optional.of(hidden.publicKey()));
        assertThat(device.open()).isEqualTo(hidden.publicKey());
        device.close();
    }

    @Test
    void signsWithTheMechanismThatLunaHas() throws Exception {
        token.mechanism = 0x80000C03L;
        Pkcs11Device device = device();

        assertThat(device.open()).isEqualTo(key.publicKey());
        assertThat(device.sign(BYTES)).isEqualTo(expected());
        device.close();
    }

    @Test
    void unsupportedMechanismIsExplained() {
        token.failures.put("C_Sign", 0x70L);

        assertThat(refusal(device())).contains("CKM_EDDSA", "C_Sign: CKR_MECHANISM_INVALID");
    }

    @Test
    void unknownCodeIsShownAsNumber() {
        token.failures.put("C_OpenSession", 0x80000005L);

        assertThat(refusal(device())).contains("manual (C_OpenSession: 0x80000005)");
    }

    @Test
    void moduleIsInitialisedOnceForAllItsKeysAndShutDownAfterTheLast() throws Exception {
        Pkcs11Device first = device();
        Pkcs11Device second = device();
        first.open();
        second.open();
        assertThat(token.initialized).isEqualTo(1);

        first.close();
        first.close();
        assertThat(token.isRunning()).isTrue();
        assertThat(second.sign(BYTES)).isEqualTo(expected());

        second.close();
        assertThat(token.isRunning()).isFalse();
        assertThat(refusal(device(Optional.of("other"), Optional.empty(), Optional.empty())))
                .isNotEmpty();
        assertThat(token.isRunning()).as("after a failure").isFalse();
    }
}
