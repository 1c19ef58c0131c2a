package io.raftkms.signer.home.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.admin.api.KeyDeletionReport;
import io.raftkms.signer.admin.api.KeyEncryptionReport;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.keys.KeyDeletion;
import io.raftkms.signer.daemon.keys.KeyEncryption;
import io.raftkms.signer.daemon.keys.KeyFileRemoval;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What {@link KeyDeletion} and {@link KeyEncryption} do to the files of a home. */
class StoredKeyFilesTest {
    private static final String PUSHED = "[pushed_keys]\npassphrase_file = \"pass\"\n";

    private final SecureRandom random = new SecureRandom();
    private final SecretFile secrets = SecretFile.ofThisProcess();
    private final SecretSeed key = SecretSeed.random(random);
    private final String address = ConsensusAddress.of(key.publicKey()).hex();

    @TempDir
    private Path home;

    @TempDir
    private Path outside;

    private Configuration configuration;
    private PushedKeys store;

    @BeforeEach
    void createHome() throws Exception {
        Files.createDirectory(home.resolve("data"));
        secrets.create(home.resolve("pass"), "open sesame\n".getBytes(StandardCharsets.US_ASCII));
        configure("");
        store = new PushedKeys(() -> configuration, secrets, random);
    }

    @Test
    void everyKeyTypeIsEncryptedWithOneSaltAndADraftOfAKilledRunIsReplaced() throws Exception {
        for (KeyType type : KeyType.values()) {
            store.writer().store(SecretSeed.random(type, random));
        }
        Path first = store.inventory().files().get(0).path();
        Files.writeString(KeyFileRemoval.draftOf(first), "cut sho");
        configure(PUSHED);

        assertThat(encrypt().encrypted()).hasSize(KeyType.values().length);

        Set<ByteString> salts = new HashSet<>();
        for (StoredKey file : store.inventory().files()) {
            store.readKey(file).destroy();
            salts.add(EncryptedKeyFile.parse(Files.readAllBytes(file.path()))
                    .lockSalt()
                    .orElseThrow());
        }
        assertThat(salts).hasSize(1);
        assertThat(KeyFileRemoval.draftOf(first)).doesNotExist();
        assertThat(encrypt().alreadyEncrypted()).hasSize(KeyType.values().length);
    }

    @Test
    void aShareKeepsAllItsGenerationsAndItsOldObjectCannotUndoTheEncryption() throws Exception {
        KeyShare old = Shares.split(key.copy(), 2, 3, random).get(0);
        KeyShare next = KeyShare.of(
                key.publicKey(),
                2,
                1,
                old.generation() + 1,
                KeyPayload.share(Shares.split(key.copy(), 2, 3, random).get(0), List.of(), null)
                        .secret());
        store.writer().store(key.publicKey(), 2, List.of(next, old), false);
        store.writer().store(SecretSeed.random(random).publicKey(), 2, List.of(), false);
        ShareKeyFile before = store.readShare(store.inventory().of(address).get(0));
        configure(PUSHED);

        assertThat(encrypt().encrypted()).hasSize(2);

        assertThatExceptionOfType(KeyFaultException.class).isThrownBy(() -> before.store(List.of(old), random));
        assertThat(store.inventory().files()).allMatch(StoredKey::encrypted);
        assertThat(store.readShare(store.inventory().of(address).get(0)).shares())
                .extracting(KeyShare::publicShare)
                .containsExactly(next.publicShare(), old.publicShare());
    }

    @Test
    void nothingIsEncryptedWhileOneFileHasNoPassphrase() throws Exception {
        store.writer().store(SecretSeed.random(random));
        configure(PUSHED + table(keyFile(home)));

        assertRefused(MessageCode.KEY_PASSPHRASE_MISSING, this::encrypt);
        assertThat(store.inventory().files()).hasSize(2).noneMatch(StoredKey::encrypted);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void nothingIsEncryptedAfterAFailedFsync() throws Exception {
        store.writer().store(SecretSeed.random(random));
        configure(PUSHED);
        Files.delete(configuration.file());
        // This file can be read, but every fsync of it fails.
        Files.createSymbolicLink(configuration.file(), Path.of("/proc/version"));

        assertRefused(MessageCode.FILE_NOT_WRITTEN, this::encrypt);
        assertThat(store.inventory().files()).hasSize(1).noneMatch(StoredKey::encrypted);
    }

    @Test
    void aReadOnlyPassphraseFileIsAccepted() throws Exception {
        store.writer().store(SecretSeed.random(random));
        configure(PUSHED);
        Files.setPosixFilePermissions(home.resolve("pass"), Set.of(PosixFilePermission.OWNER_READ));

        assertThat(encrypt().encrypted()).hasSize(1);
    }

    @Test
    void aSecondPassphraseForPushedKeysIsRefused() throws Exception {
        configure(PUSHED);
        store.writer().store(SecretSeed.random(random));
        new SoftsignKeyFile(secrets).create(store.keyFile(key.publicKey()), key);
        Files.writeString(home.resolve("pass"), "another\n");

        assertRefused(MessageCode.KEY_PASSPHRASE_WRONG, this::encrypt);
    }

    @Test
    void aFileWithoutATableStillOpensAndADamagedFileIsReported() throws Exception {
        store.writer().store(SecretSeed.random(random));
        Path damaged = Files.writeString(store.inventory().files().get(0).path(), "cut sho");
        Path file = keyFile(home);
        configureAndDrop(file);
        configure(PUSHED);

        KeyEncryptionReport report = encrypt();

        assertThat(report.encrypted()).containsExactly(file.toString());
        assertThat(report.problems()).singleElement().asString().contains(damaged.toString());
        assertThat(store.readKey(store.inventory().of(address).get(0)).publicKey())
                .isEqualTo(key.publicKey());
    }

    @Test
    void deletionRemovesDraftsButKeepsAHardLinkAndAFileOutsideTheHome() throws Exception {
        Path foreign = keyFile(outside);
        configureAndDrop(foreign);
        store.writer().store(key);
        Path pushed = store.keyFile(key.publicKey());
        Files.copy(pushed, pushed.resolveSibling(".new-" + pushed.getFileName()));
        Path backup = Files.createLink(home.resolve("backup"), pushed);

        KeyDeletion deletion = deletion(configuration);
        assertThat(deletion.report(false))
                .isEqualTo(new KeyDeletionReport(
                        address, false, List.of(pushed.toString()), List.of(foreign.toString()), false));
        deletion.carryOut();

        assertThat(pushed.getParent()).isEmptyDirectory();
        assertThat(backup).hasSameBinaryContentAs(foreign);
        assertThat(store.inventory().files()).isEmpty();
        assertThat(store.inventory().deleted()).containsExactly(address);
    }

    @Test
    void aFileInALinkedDirectoryIsNeitherEncryptedNorDeleted() throws Exception {
        byte[] content = Files.readAllBytes(keyFile(outside));
        Path linked = Files.createSymbolicLink(home.resolve("node"), outside).resolve("own.key");
        configure(table(linked) + "passphrase_file = \"pass\"\n");

        assertThat(encrypt().encrypted()).isEmpty();
        configureAndDrop(linked);
        deletion(configuration).carryOut();

        assertThat(linked).hasBinaryContent(content);
        // JUnit warns of a link that leaves its temporary directory.
        Files.delete(home.resolve("node"));
    }

    @Test
    void aFileThatTheNextStartNeedsIsNotDeleted() throws Exception {
        Path file = keyFile(home);
        configureAndDrop(file);
        Configuration running = configuration;
        configure(table(file));

        assertRefused(MessageCode.KEY_DELETION_REFUSED, () -> deletion(running));
    }

    @Test
    void aDamagedFileIsDeletedUnlessItHasAnotherKey() throws Exception {
        store.writer().store(key);
        Path file = store.keyFile(key.publicKey());
        Files.write(file, SoftsignKey.encode(SecretSeed.random(random)));
        assertRefused(MessageCode.KEY_DELETION_REFUSED, () -> deletion(configuration));

        Files.writeString(file, "cut sho");
        deletion(configuration).carryOut();
        assertThat(file).doesNotExist();
    }

    private KeyDeletion deletion(Configuration running) {
        return KeyDeletion.of(address, running, configuration, secrets);
    }

    private KeyEncryptionReport encrypt() {
        return new KeyEncryption(configuration, secrets, random).run(file -> {});
    }

    private Path keyFile(Path directory) throws KeyFaultException {
        Path file = directory.resolve("own.key");
        new SoftsignKeyFile(secrets).create(file, key);
        return file;
    }

    private void configureAndDrop(Path file) throws IOException {
        configure(table(file));
        store.inventory().save();
        configure("");
    }

    private static String table(Path file) {
        return "[[providers.softsign]]\npath = \"" + file + "\"\n";
    }

    private void configure(String tables) throws IOException {
        Path file = Files.writeString(home.resolve("raftkms.toml"), "[log]\nlevel = \"info\"\n" + tables);
        configuration = ((ConfigurationReading.Valid) ConfigurationFile.read(file)).configuration();
    }

    private static void assertRefused(MessageCode code, ThrowingCallable call) {
        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(call)
                .matches(refused -> refused.failures().get(0).code() == code);
    }
}
