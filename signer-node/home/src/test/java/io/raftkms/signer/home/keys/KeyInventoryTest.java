package io.raftkms.signer.home.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyInventoryTest {
    private static final String TABLE = "[[providers.softsign]]\npath = \"own.key\"\n";

    private final SecureRandom random = new SecureRandom();
    private final SecretFile secrets = SecretFile.ofThisProcess();
    private final SecretSeed key = SecretSeed.random(random);
    private final String address = ConsensusAddress.of(key.publicKey()).hex();

    @TempDir
    private Path directory;

    private Path home;
    private Configuration configuration;
    private PushedKeys store;

    @BeforeEach
    void makeAHome() throws IOException {
        home = Files.createDirectory(directory.resolve("home"));
        configure("");
        Files.createDirectories(configuration.dataDirectory());
        store = new PushedKeys(() -> configuration, secrets, random);
    }

    @Test
    void listsWholeKeysAndSharesThatNoChainUses() throws Exception {
        SecretSeed split = SecretSeed.random(random);
        SecretSeed awaited = SecretSeed.random(random);
        store.writer().store(key);
        store.writer().noteSplit(split.publicKey(), "0".repeat(32));
        store.writer()
                .store(
                        split.publicKey(),
                        2,
                        List.of(Shares.split(split.copy(), 2, 3, random).get(2)),
                        false);
        store.writer().store(awaited.publicKey(), 3, List.of(), false);

        assertThat(store.inventory().files())
                .extracting(
                        file -> file.publicKey().orElseThrow(),
                        StoredKey::threshold,
                        StoredKey::index,
                        StoredKey::hasSecret)
                .containsExactlyInAnyOrder(
                        tuple(key.publicKey(), 0, 0, true),
                        tuple(split.publicKey(), 2, 3, true),
                        tuple(awaited.publicKey(), 3, 0, false));
        assertThat(record()).as("reading writes nothing").doesNotExist();
    }

    @Test
    void missesAPushedKeyUntilItIsBack() throws Exception {
        Files.delete(pushAndSave());

        store.inventory().save();
        assertThat(faults()).containsExactly(MessageCode.KEY_MISSING);

        store.writer().store(key);
        assertThat(faults()).isEmpty();
    }

    @Test
    void reportsAPushedKeyThatIsCutShort() throws Exception {
        Path file = pushAndSave();
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 9));

        assertThat(faults()).containsExactly(MessageCode.KEY_DAMAGED);
        assertThat(store.inventory().of(address)).singleElement().matches(stored -> !stored.hasSecret());
    }

    @Test
    void reportsAPushedKeyThatOthersCanRead() throws Exception {
        Files.setPosixFilePermissions(pushAndSave(), PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(faults()).containsExactly(MessageCode.KEY_PERMISSIONS);
    }

    @Test
    void reportsAPushedFileThatHasAnotherKey() throws Exception {
        DurableFiles.replace(pushAndSave(), SoftsignKey.encode(SecretSeed.random(random)));

        assertThat(faults()).containsExactly(MessageCode.KEY_DAMAGED);
        assertThat(store.inventory().keys()).singleElement().matches(stored -> stored.isOf(address));
    }

    @Test
    void doesNotMissAPushedKeyThatMovedToATable() throws Exception {
        Files.move(pushAndSave(), home.resolve("own.key"));
        configure(TABLE);

        assertThat(store.inventory().files()).extracting(StoredKey::origin).containsExactly(KeyOrigin.CONFIGURED);
        assertThat(faults()).isEmpty();
    }

    @Test
    void doesNotMissAPushedKeyThatMovedToADevice() throws Exception {
        Files.delete(pushAndSave());

        store.inventory().heldElsewhere(Set.of(address)).save();

        assertThat(store.inventory().files()).isEmpty();
    }

    @Test
    void remembersADeletionUntilTheKeyIsGivenAgain() throws Exception {
        Files.delete(pushAndSave());

        store.inventory().saveWithout(address);
        assertThat(store.inventory().files()).isEmpty();
        assertThat(store.inventory().deleted()).containsExactly(address);

        Files.delete(pushAndSave());
        assertThat(store.inventory().deleted()).isEmpty();
        assertThat(faults()).containsExactly(MessageCode.KEY_MISSING);
    }

    @Test
    void keepsAKeyWhoseTableWasDeletedAsLongAsItsFileExists() throws Exception {
        DurableFiles.replace(home.resolve("own.key"), SoftsignKey.encode(key));
        configure(TABLE);
        store.inventory().save();

        configure("");
        store.inventory().save();
        assertThat(store.inventory().of(address))
                .extracting(StoredKey::origin, StoredKey::hasSecret)
                .containsExactly(tuple(KeyOrigin.FORMERLY_CONFIGURED, true));

        Files.move(home.resolve("own.key"), directory.resolve("away"));
        store.inventory().save();
        assertThat(store.inventory().files()).isEmpty();

        Files.move(directory.resolve("away"), home.resolve("own.key"));
        assertThat(store.inventory().of(address)).hasSize(1);
    }

    @Test
    void aCopyOfTheHomeNeverNamesTheFilesOfTheOriginal() throws Exception {
        DurableFiles.replace(home.resolve("own.key"), SoftsignKey.encode(SecretSeed.random(random)));
        configure(TABLE);
        pushAndSave();
        Path copy = directory.resolve("copy");
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(home.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }

        home = copy;
        configure("");

        assertThat(store.inventory().files())
                .hasSize(2)
                .allMatch(file -> file.path().startsWith(copy));
        assertThat(faults()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "{}",
                "{\"files\": [",
                "{\"files\": [{}], \"deleted\": []}",
                "{\"files\": [null], \"deleted\": []}",
                "{\"files\": [{\"address\": \"A\", \"path\": \"\\u0000\", \"pushed\": true}], \"deleted\": []}",
                "{\"files\": [{\"address\": \"A\", \"path\": \"/\", \"pushed\": true}], \"deleted\": []}"
            })
    void rebuildsADamagedRecordFromTheFiles(String damaged) throws Exception {
        pushAndSave();
        byte[] intact = Files.readAllBytes(record());
        Files.writeString(record(), damaged);

        store.inventory().save();

        assertThat(record()).hasBinaryContent(intact);
    }

    private Path pushAndSave() throws Exception {
        store.writer().store(key);
        store.inventory().save();
        return store.keyFile(key.publicKey());
    }

    private void configure(String tables) throws IOException {
        Path file = Files.writeString(home.resolve("raftkms.toml"), "[log]\nlevel = \"info\"\n" + tables);
        configuration = ((ConfigurationReading.Valid) ConfigurationFile.read(file)).configuration();
    }

    private List<MessageCode> faults() {
        return store.inventory().files().stream()
                .map(KeyInventory::trouble)
                .flatMap(Optional::stream)
                .map(Failure::code)
                .toList();
    }

    private Path record() {
        return configuration.dataDirectory().resolve("key-files.json");
    }
}
