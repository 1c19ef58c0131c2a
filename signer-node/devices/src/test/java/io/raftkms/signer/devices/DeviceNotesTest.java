package io.raftkms.signer.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.KeyType;
import io.raftkms.signer.RecordedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceNotesTest {
    private static final String NAME = "pkcs11:a label / with anything";

    @TempDir
    private Path data;

    private DeviceNotes notes;

    @BeforeEach
    void dataOfAMember() throws IOException {
        Files.createFile(data.resolve("identity.json"));
        notes = DeviceNotes.of(data);
    }

    @Test
    void laterStartKnowsThePublicKeyAndTheLatestText() {
        notes.keepPublicKey(NAME, new RecordedKey(1).publicKey());
        notes.keepPublicKey(NAME, new RecordedKey(2).publicKey());
        notes.write("PIN", "first");
        notes.write("PIN", "second\nand more");

        DeviceNotes later = DeviceNotes.of(data);
        assertThat(later.publicKey(NAME, KeyType.ED25519)).hasValue(new RecordedKey(2).publicKey());
        assertThat(later.publicKey("another", KeyType.ED25519)).isEmpty();
        assertThat(later.read("PIN")).hasValue("second\nand more");
    }

    @Test
    void publicKeyIsKnownOnlyForTheTypeThatItHad() {
        notes.keepPublicKey(NAME, EcdsaKey.publicKey(KeyType.SECP256K1_ETH));

        assertThat(notes.publicKey(NAME, KeyType.SECP256K1_ETH)).hasValue(EcdsaKey.publicKey(KeyType.SECP256K1_ETH));
        assertThat(notes.publicKey(NAME, KeyType.SECP256K1)).isEmpty();
        assertThat(notes.publicKey(NAME, KeyType.ED25519)).isEmpty();
    }

    @Test
    void readsTheNoteOfEarlierReleases() {
        notes.write("public key of " + NAME, new RecordedKey(1).publicKey().hex());

        assertThat(notes.publicKey(NAME, KeyType.ED25519)).hasValue(new RecordedKey(1).publicKey());
    }

    @Test
    void damagedNoteIsNone() throws IOException {
        notes.keepPublicKey(NAME, new RecordedKey(1).publicKey());
        try (Stream<Path> files = Files.list(data.resolve("devices"))) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(1);
            byte[] whole = Files.readAllBytes(all.get(0));
            for (int length = 0; length < whole.length; length++) {
                Files.write(all.get(0), Arrays.copyOf(whole, length));
                assertThat(notes.publicKey(NAME, KeyType.ED25519))
                        .as("of " + length + " bytes")
                        .isEmpty();
            }
        }
    }

    @Test
    void directoryThatMayBeAnEmptyMountPointStaysEmpty() throws IOException {
        Files.delete(data.resolve("identity.json"));

        DeviceNotes.of(data).write("PIN", "refused");

        assertThat(data).isEmptyDirectory();
    }

    @Test
    void commandAndMemberTellEachOtherOfRefusalsButCommandsNeedTheDevice() {
        notes.keepPublicKey(NAME, new RecordedKey(1).publicKey());
        notes.write("PIN", "refused");
        DeviceNotes command = DeviceNotes.forCommands(data);
        assertThat(command.read("PIN")).hasValue("refused");

        command.write("PIN", "refused again");
        command.keepPublicKey(NAME, new RecordedKey(2).publicKey());

        assertThat(notes.read("PIN")).hasValue("refused again");
        assertThat(notes.publicKey(NAME, KeyType.ED25519)).hasValue(new RecordedKey(1).publicKey());
        assertThat(command.publicKey(NAME, KeyType.ED25519)).isEmpty();
    }
}
