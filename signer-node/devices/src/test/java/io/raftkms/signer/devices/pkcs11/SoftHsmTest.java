package io.raftkms.signer.devices.pkcs11;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Ed25519Verifier;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.KeySettings.Pkcs11Settings;
import io.raftkms.signer.devices.DeviceConsensusKey;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.EcdsaKey;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A real PKCS#11 module: SoftHSM 2. */
class SoftHsmTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");

    @TempDir
    static Path directory;

    private static SoftHsm hsm;
    private static ByteString imported;

    @BeforeAll
    static void createKeys() throws Exception {
        Optional<Path> library = SoftHsm.installed();
        assumeTrue(library.isPresent(), "not tested: install softhsm2 and opensc");
        hsm = new SoftHsm(library.get(), directory);
        hsm.generate("EC:edwards25519", "generated", 1);
        hsm.generate("EC:prime256v1", "another type", 3);
        hsm.load(EcdsaKey.pem(), "secp256k1", 5);
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        hsm.load(
                "-----BEGIN PRIVATE KEY-----\n"
                        + Base64.getMimeEncoder()
                                .encodeToString(pair.getPrivate().getEncoded())
                        + "\n-----END PRIVATE KEY-----\n",
                "imported",
                2);
        byte[] info = pair.getPublic().getEncoded();
        imported = ByteString.copyFrom(Arrays.copyOfRange(info, info.length - 32, info.length));
    }

    private static Pkcs11Device device(Path library, String token, String label, Path pin) {
        return device(library, token, label, pin, KeyType.ED25519);
    }

    private static Pkcs11Device device(String label, KeyType type) {
        return device(hsm.library, SoftHsm.TOKEN, label, hsm.pinFile, type);
    }

    private static Pkcs11Device device(Path library, String token, String label, Path pin, KeyType type) {
        Pkcs11Settings settings = new Pkcs11Settings(
                new KeyUse("k", List.of("c-1"), type, Optional.empty()),
                library,
                token,
                Optional.of(label),
                Optional.empty(),
                pin);
        return new Pkcs11Device(settings, new SecretFile(ProcessGroups.ofThisProcess()), DeviceNotes.NONE);
    }

    private static Pkcs11Device device(String label) {
        return device(hsm.library, SoftHsm.TOKEN, label, hsm.pinFile);
    }

    private static String refusal(Pkcs11Device device) {
        return catchThrowableOfType(KeyUnusableException.class, device::open).getMessage();
    }

    @Test
    void signsWithGeneratedAndImportedKeysAtOnce() throws Exception {
        try (DeviceConsensusKey first =
                        DeviceConsensusKey.open("a", device("generated"), Optional.empty(), DeviceNotes.NONE);
                DeviceConsensusKey second = DeviceConsensusKey.open(
                        "b",
                        device("imported"),
                        Optional.of(new ConsensusPublicKey(KeyType.ED25519, imported)),
                        DeviceNotes.NONE)) {
            for (DeviceConsensusKey key : List.of(first, second, first)) {
                assertThat(new Ed25519Verifier(key.publicKey())
                                .verifies(BYTES, key.sign(BYTES, LONG).get()))
                        .isTrue();
            }
        }
    }

    @Test
    void signsVoteExtensionsOfAMegabyte() throws Exception {
        ByteString large = ByteString.copyFrom(new byte[1 << 20]);
        try (DeviceConsensusKey key =
                DeviceConsensusKey.open("a", device("generated"), Optional.empty(), DeviceNotes.NONE)) {
            assertThat(new Ed25519Verifier(key.publicKey())
                            .verifies(large, key.sign(large, LONG).get()))
                    .isTrue();
        }
    }

    @Test
    void keyOfAnotherTypeIsRefused() {
        assertThat(refusal(device("another type"))).contains("\"another type\" (id 03) cannot create Ed25519");
    }

    /** The nonces are random: half of the token's signatures have the larger s, and half need each recovery byte. */
    @ParameterizedTest
    @EnumSource(names = "SECP256K1.*", mode = EnumSource.Mode.MATCH_ALL)
    void signsWithAnImportedKeyOnSecp256k1(KeyType type) throws Exception {
        try (Pkcs11Device device = device("secp256k1", type)) {
            assertThat(device.open()).isEqualTo(EcdsaKey.publicKey(type));

            Set<ByteString> signatures = new HashSet<>();
            for (int i = 0; i < 48; i++) {
                signatures.add(device.sign(BYTES));
            }
            assertThat(signatures).hasSize(48).allSatisfy(signature -> EcdsaKey.assertSigned(type, BYTES, signature));
            assertThat(device.traits().deterministic()).isFalse();
            if (type != KeyType.SECP256K1) {
                assertThat(signatures).extracting(one -> one.byteAt(64)).contains((byte) 0, (byte) 1);
            }
            ByteString large = ByteString.copyFrom(new byte[1 << 20]);
            EcdsaKey.assertSigned(type, large, device.sign(large));
        }
    }

    @Test
    void curveThatDoesNotFitTheAlgorithmIsNamed() {
        assertThat(refusal(device("secp256k1"))).contains("curve secp256k1", "set `algorithm`", "\"secp256k1eth\"");
        assertThat(refusal(device("generated", KeyType.SECP256K1_ETH)))
                .contains("cannot create secp256k1", "curve Ed25519", "remove `algorithm`");
        assertThat(refusal(device("another type", KeyType.SECP256K1))).contains("curve P-256");
    }

    @Test
    void wrongPinIsReportedByItsFile() throws Exception {
        Path wrong = Files.writeString(directory.resolve("wrong-pin"), "999999");
        Files.setPosixFilePermissions(wrong, PosixFilePermissions.fromString("rw-------"));

        Pkcs11Device device = device(hsm.library, SoftHsm.TOKEN, "generated", wrong);
        // Keys close on their own threads. Until those of other tests have done so, this process is logged in.
        Throwable refused = await().until(
                        () -> {
                            device.close();
                            return catchThrowable(device::open);
                        },
                        Objects::nonNull);
        assertThat(refused.getMessage())
                .contains("CKR_PIN_INCORRECT", "few attempts", "Correct " + wrong)
                .doesNotContain("999999");
        Pkcs11Device right = device("generated");
        right.open();
        right.close();
    }

    @Test
    void tokensThatAreThereAreListed() {
        assertThat(refusal(device(hsm.library, "typo", "generated", hsm.pinFile)))
                .contains("there is no such token, only \"" + SoftHsm.TOKEN + "\" (serial number ");
    }

    @Test
    void publicKeyThatIsNotInTheTokenIsAskedFor() throws Exception {
        hsm.generate("EC:edwards25519", "half", 4);
        hsm.deletePublicKey("half");

        assertThat(refusal(device("half"))).contains("set `public_key`");
    }

    @Test
    void librariesThatAreNoModulesAreNamed() throws IOException {
        Path missing = directory.resolve("missing.so");
        assertThat(refusal(device(missing, "t", "k", hsm.pinFile))).contains(missing + " does not exist");

        Path text = Files.writeString(directory.resolve("text.so"), "no library");
        assertThat(refusal(device(text, "t", "k", hsm.pinFile))).contains(text + " cannot be loaded", "ldd ");

        byte[] program = Files.readAllBytes(hsm.library);
        // The processor for which it was compiled: IBM S/390.
        program[18] = 22;
        Path foreign = Files.write(directory.resolve("foreign.so"), program);
        assertThat(refusal(device(foreign, "t", "k", hsm.pinFile))).contains(foreign + " cannot be loaded", "ldd ");
    }
}
