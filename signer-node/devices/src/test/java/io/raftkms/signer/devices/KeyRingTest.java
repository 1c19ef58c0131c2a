package io.raftkms.signer.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.VaultSettings;
import io.raftkms.signer.signing.keys.ConsensusKeyTest;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyRingTest {
    @TempDir
    private Path dir;

    private final SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());
    private final SoftsignKeyFile files = new SoftsignKeyFile(secrets);
    private final SecretSeed first = ConsensusKeyTest.seed("11".repeat(32));
    private final SecretSeed second = ConsensusKeyTest.seed("22".repeat(32));
    private Path a;
    private Path b;

    @BeforeEach
    void createKeyFiles() throws Exception {
        a = dir.resolve("a.key");
        b = dir.resolve("b.json");
        files.create(a, first);
        Files.write(b, new PrivValidatorKeyFile(second.ed25519PublicKey(), second).encode());
        Files.setPosixFilePermissions(b, PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void findsTheOnlyKeyOfAChain() throws Exception {
        try (KeyRing ring = load(entry(a, "chain-1", "chain-2"), jsonEntry(b, "chain-3"))) {
            assertThat(ring.only("chain-1").publicKey()).isEqualTo(first.ed25519PublicKey());
            assertThat(ring.only("chain-2")).isSameAs(ring.only("chain-1"));
            assertThat(ring.only("chain-3").publicKey()).isEqualTo(second.ed25519PublicKey());
            assertThat(ring.keys()).hasSize(2);
            assertThat(ring.keysOf("chain-1"))
                    .extracting(key -> key.publicKey())
                    .contains(first.ed25519PublicKey())
                    .doesNotContain(second.ed25519PublicKey());
        }
    }

    @Test
    void severalKeysOfAChainNeedAChoice() throws Exception {
        try (KeyRing ring = load(entry(a, "chain-1"), jsonEntry(b, "chain-1"))) {
            KeyFaultException e = refused(() -> ring.only("chain-1"));

            assertThat(e.fault()).isEqualTo(MessageCode.CONFIGURATION_AMBIGUOUS_KEY);
            assertThat(e)
                    .hasMessageContaining("a.key")
                    .hasMessageContaining("b.json")
                    .hasMessageContaining("key = ");
            assertThat(ring.keysOf("chain-1")).hasSize(2);
            assertThat(ring.named("chain-1", b.toString()).publicKey()).isEqualTo(second.ed25519PublicKey());
        }
    }

    @Test
    void bothFormsOfAnEthereumKeyAreOneValidator() throws Exception {
        Path compressed = ethereumKey(KeyType.SECP256K1_ETH);
        Path uncompressed = ethereumKey(KeyType.SECP256K1_ETH_UNCOMPRESSED);

        assertThat(refused(() -> load(jsonEntry(compressed, "chain-1"), jsonEntry(uncompressed, "chain-1"))))
                .hasMessageContaining("twice");
        try (KeyRing ring = load(jsonEntry(compressed, "chain-1"), jsonEntry(uncompressed, "chain-2"))) {
            assertThat(ring.keys()).hasSize(2);
        }
    }

    @Test
    void chainWithoutKeyAndForeignChoiceAreNamed() throws Exception {
        try (KeyRing ring = load(entry(a, "chain-1"))) {
            assertThat(refused(() -> ring.only("chain-2")).fault()).isEqualTo(MessageCode.CONFIGURATION_NO_KEY);
            KeyFaultException e = refused(() -> ring.named("chain-1", b.toString()));
            assertThat(e.fault()).isEqualTo(MessageCode.CONFIGURATION_NO_KEY);
            assertThat(e).hasMessageContaining("a.key");
            assertThat(ring.keysOf("chain-2")).isEmpty();
        }
    }

    @Test
    void sameKeyTwiceForAChainIsRefused() throws Exception {
        Path copy = dir.resolve("copy.key");
        files.create(copy, first);

        KeyFaultException e = refused(() -> load(entry(a, "chain-1"), entry(copy, "chain-1")));

        assertThat(e.fault()).isEqualTo(MessageCode.CONFIGURATION_CONFLICT);
        assertThat(e).hasMessageContaining("a.key").hasMessageContaining("copy.key");
    }

    @Test
    void sameKeyForTwoChainsIsOneKey() throws Exception {
        Path copy = dir.resolve("copy.key");
        files.create(copy, first);

        try (KeyRing ring = load(entry(a, "chain-1"), entry(copy, "chain-2"))) {
            assertThat(ring.only("chain-1")).isSameAs(ring.only("chain-2"));
            assertThat(ring.keys()).hasSize(1);
        }
    }

    @Test
    void oneUnusableFileRefusesTheRing() {
        KeyFaultException e = refused(() -> load(entry(a, "chain-1"), entry(b, "chain-2")));

        assertThat(e.fault()).isEqualTo(MessageCode.KEY_DAMAGED);
        assertThat(e).hasMessageContaining("b.json");
    }

    /** An encrypted file from OpenSSL does not show by itself that it was changed. */
    @Test
    void fileWithAnotherPublicKeyThanConfiguredIsRefused() throws Exception {
        SoftsignSettings wrong = new SoftsignSettings(
                "a",
                List.of("chain-1"),
                SoftsignFormat.BASE64,
                a,
                Optional.empty(),
                Optional.of(second.ed25519PublicKey()));

        KeyFaultException e = refused(() -> load(wrong));

        assertThat(e.fault()).isEqualTo(MessageCode.KEY_DAMAGED);
        assertThat(e).hasMessageContaining("a.key contains the key").hasMessageContaining("public_key has address");
        assertThat(e.toDo()).hasValue("Copy the right key file again, or correct public_key.");
        SoftsignSettings right = new SoftsignSettings(
                "a",
                List.of("chain-1"),
                SoftsignFormat.BASE64,
                a,
                Optional.empty(),
                Optional.of(first.ed25519PublicKey()));
        load(right).close();
    }

    private Path ethereumKey(KeyType type) throws Exception {
        SecretSeed secret = SecretSeed.of(type, first.copy()).orElseThrow();
        Path file = Files.write(dir.resolve(type + ".json"), new PrivValidatorKeyFile(secret).encode());
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void startDoesNotWaitForHangingDevicesWhileAnotherKeyIsReady() throws Exception {
        try (FakeService vault = new FakeService(request -> {
            new CountDownLatch(1).await();
            return null;
        })) {
            List<KeySettings> all = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                all.add(inVault(vault, i));
            }
            all.add(entry(a, "healthy"));
            KeyStores stores = new KeyStores(files, secrets, DeviceNotes.NONE);

            // One after the other, each key would take at least a second.
            KeyRing loaded = assertTimeout(
                    Duration.ofSeconds(30),
                    () -> KeyRing.load(all, stores, key -> false, WaitingForDevices.OTHER_KEYS));

            try (KeyRing ring = loaded) {
                assertThat(ring.only("healthy")
                                .selfTest(Duration.ofSeconds(30))
                                .get()
                                .condition())
                        .isEqualTo(KeyCondition.USABLE);
                assertThat(ring.only("device-7").publicKey()).isEqualTo(new RecordedKey(7).publicKey());
            }
        }
    }

    private KeySettings inVault(FakeService vault, int number) throws Exception {
        Path token = Files.writeString(dir.resolve("token"), "s.Token");
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        return new VaultSettings(
                new KeyUse("k" + number, List.of("device-" + number), Optional.of(new RecordedKey(number).publicKey())),
                vault.uri(),
                "transit",
                "k" + number,
                1,
                token,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private KeyRing load(KeySettings... entries) throws KeyFaultException {
        return KeyRing.load(List.of(entries), new KeyStores(files, secrets, DeviceNotes.NONE));
    }

    private static SoftsignSettings entry(Path file, String... chainIds) {
        return softsign(List.of(chainIds), SoftsignFormat.BASE64, file, Optional.empty());
    }

    private static SoftsignSettings jsonEntry(Path file, String... chainIds) {
        return softsign(List.of(chainIds), SoftsignFormat.JSON, file, Optional.empty());
    }

    private static KeyFaultException refused(ThrowingCallable call) {
        return catchThrowableOfType(KeyFaultException.class, call);
    }

    private static SoftsignSettings softsign(
            List<String> chainIds, SoftsignFormat format, Path path, Optional<Path> passphraseFile) {
        return new SoftsignSettings(path.toString(), chainIds, format, path, passphraseFile, Optional.empty());
    }
}
