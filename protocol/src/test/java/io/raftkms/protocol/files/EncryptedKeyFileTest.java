package io.raftkms.protocol.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.EncryptedKeyFile.ScryptAes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The files in {@code vectors/encrypted} were written by OpenSSL 3.0, all with one passphrase and throw-away keys. */
class EncryptedKeyFileTest {
    private static final String PASSPHRASE = "open sesame";
    private static final ByteString SEED =
            ByteString.fromHex("a92e6c773a318b7c7d3cf11dd1fbc9a9cf3c2868e57589cc9717548fccaa6e37");
    private static final byte[] OPENSSL = Vectors.read("encrypted/openssl.pem");

    private final SecureRandom random = new SecureRandom();
    private final SecretSeed seed = SecretSeed.copyOf(SEED.toByteArray());

    @Test
    void readsWhatOpenSslWrites() throws Exception {
        EncryptedKeyFile file = EncryptedKeyFile.parse(OPENSSL);

        assertThat(EncryptedKeyFile.isEncryptedKey(OPENSSL)).isTrue();
        assertThat(file.publicKey()).isEmpty();
        assertThat(file.open(passphrase(PASSPHRASE)).sameAs(seed)).isTrue();
        assertThat(file).isEqualTo(EncryptedKeyFile.parse(OPENSSL));
        assertThat(file.encode()).isEqualTo(OPENSSL);
    }

    @Test
    void openSslReadsWhatIsWritten(@TempDir Path dir) throws Exception {
        Path in = Files.write(dir.resolve("in.pem"), written().encode());
        Path secret = Files.writeString(dir.resolve("passphrase"), PASSPHRASE + "\n");
        Path out = dir.resolve("out.der");
        Process openssl;
        try {
            openssl = new ProcessBuilder(
                            "openssl",
                            "pkey",
                            "-in",
                            in.toString(),
                            "-passin",
                            "file:" + secret,
                            "-outform",
                            "DER",
                            "-out",
                            out.toString())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException notInstalled) {
            assertThat(System.getenv("CI")).as("openssl is not installed").isNotEqualTo("true");
            assumeTrue(false, "openssl is not installed");
            return;
        }
        String said = new String(openssl.getInputStream().readAllBytes(), UTF_8);

        assertThat(openssl.waitFor()).as(said).isZero();
        assertThat(ByteString.copyFrom(Files.readAllBytes(out)).endsWith(SEED)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(KeyType.class)
    void everyTypeOfKeyOpensOnlyWithItsPassphraseAndItsPublicKey(KeyType type) throws Exception {
        SecretSeed key = SecretSeed.random(type, random);
        ShareLock lock = ShareLock.random(passphrase(PASSPHRASE), random);

        EncryptedKeyFile file =
                EncryptedKeyFile.parse(EncryptedKeyFile.of(key, lock, random).encode());
        EncryptedKeyFile underAnotherKey = new EncryptedKeyFile(
                file.encryption(),
                file.ciphertext(),
                Optional.of(SecretSeed.random(type, random).publicKey()));

        assertThat(file.open(passphrase(PASSPHRASE)).sameAs(key)).isTrue();
        assertThat(file.open(lock).sameAs(key)).isTrue();
        assertThatExceptionOfType(FileFormatException.class)
                .isThrownBy(() -> file.open(passphrase("another")))
                .satisfies(e -> assertThat(e.problem()).isEqualTo(FileProblem.WRONG_PASSPHRASE));
        assertThatExceptionOfType(FileFormatException.class)
                .isThrownBy(() -> underAnotherKey.open(lock))
                .withMessageContaining("match the public key");
    }

    @Test
    void whatIsWrittenCanBeReadAndHidesTheKey() throws Exception {
        EncryptedKeyFile file = EncryptedKeyFile.parse(written().encode());

        assertThat(file.publicKey()).contains(seed.ed25519PublicKey());
        assertThat(file.open(passphrase(PASSPHRASE)).sameAs(seed)).isTrue();
        assertThat(file.encode()).isNotEqualTo(written().encode());
        assertThat(file).hasToString("EncryptedKeyFile[hidden]");
        assertThat(passphrase(PASSPHRASE)).hasToString("Passphrase[hidden]");
    }

    @Test
    void wrongPassphraseIsToldFromDamage() throws Exception {
        EncryptedKeyFile file = written();
        byte[] changed = file.ciphertext().toByteArray();
        changed[ScryptAes.BLOCK] ^= 1;

        assertThat(refused(file, PASSPHRASE + " ")).isEqualTo(FileProblem.WRONG_PASSPHRASE);
        assertThat(refused(with(file, changed), PASSPHRASE)).isEqualTo(FileProblem.MALFORMED);
        assertThat(refused(with(file, Arrays.copyOf(changed, SecretSeed.BYTES)), PASSPHRASE))
                .isEqualTo(FileProblem.MALFORMED);
    }

    @Test
    void cutFileIsRefusedWhereverItEnds() {
        for (int length = 1; length < OPENSSL.length - 1; length++) {
            byte[] cut = Arrays.copyOf(OPENSSL, length);
            assertThat(catchThrowableOfType(FileFormatException.class, () -> EncryptedKeyFile.parse(cut)))
                    .as("%d bytes", length)
                    .isNotNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"pbkdf2, PBKDF2", "aes128, AES-128-CBC", "pbe1, PBE-SHA1-3DES"})
    void otherEncryptionIsRefusedByName(String file, String name) {
        byte[] content = Vectors.read("encrypted/" + file + ".pem");

        assertThat(catchThrowableOfType(FileFormatException.class, () -> EncryptedKeyFile.parse(content)))
                .hasMessageContaining("encryption with " + name)
                .hasMessageContaining("expected scrypt and AES-256-CBC");
    }

    @Test
    void keyOfAnotherTypeIsRefusedByName() throws Exception {
        EncryptedKeyFile file = EncryptedKeyFile.parse(Vectors.read("encrypted/ec.pem"));

        FileFormatException e =
                catchThrowableOfType(FileFormatException.class, () -> file.open(passphrase(PASSPHRASE)));

        assertThat(e.problem()).isEqualTo(FileProblem.UNSUPPORTED_KEY);
        assertThat(e).hasMessageContaining("ECDSA");
    }

    @ParameterizedTest
    @CsvSource({"1, algorithm 1.2.3", "40, an unknown algorithm"})
    void refusalOfAnUnnamedAlgorithmIsGrammatical(int arcs, String name) throws Exception {
        AlgorithmIdentifier algorithm = new AlgorithmIdentifier(new ASN1ObjectIdentifier("1.2" + ".3".repeat(arcs)));
        byte[] plain = new PrivateKeyInfo(algorithm, new DEROctetString(new byte[SecretSeed.BYTES])).getEncoded();

        assertThatExceptionOfType(FileFormatException.class)
                .isThrownBy(() -> EncryptedKeyFile.Ed25519Pkcs8.parse(plain))
                .withMessageContaining("found a key that uses " + name + ",");
    }

    @ParameterizedTest
    @CsvSource({"131072, 8, 1", "16384, 32, 1", "2, 1073741823, 1", "1073741824, 1, 1", "1024, 8, 17"})
    void costlyParametersAreRefusedBeforeTheyCost(int cost, int blockSize, int lanes) {
        ByteString block = ByteString.copyFrom(new byte[ScryptAes.BLOCK]);
        byte[] content = new EncryptedKeyFile(
                        new ScryptAes(block, cost, blockSize, lanes, block), block, Optional.empty())
                .encode();

        FileFormatException e = catchThrowableOfType(FileFormatException.class, () -> EncryptedKeyFile.parse(content));

        assertThat(e.problem()).isEqualTo(FileProblem.TOO_LARGE);
        assertThat(e).hasMessageContaining("scrypt with N=" + cost);
    }

    @Test
    void oneLineEndOfAPassphraseFileDoesNotCount() throws Exception {
        assertThat(passphrase("a b\n").sameAs(passphrase("a b"))).isTrue();
        assertThat(passphrase("a b ").sameAs(passphrase("a b"))).isFalse();
        assertThat(Passphrase.ofTyped("ä".toCharArray()).orElseThrow().sameAs(passphrase("ä")))
                .isTrue();
        assertThat(Passphrase.ofTyped(new char[0])).isEmpty();
        for (String none : new String[] {"", "\n", "a\n\n", "a\nb", "a\0"}) {
            assertThat(catchThrowableOfType(FileFormatException.class, () -> passphrase(none)))
                    .isNotNull();
        }
    }

    private EncryptedKeyFile written() throws FileFormatException {
        return EncryptedKeyFile.of(seed, passphrase(PASSPHRASE), random);
    }

    private static EncryptedKeyFile with(EncryptedKeyFile file, byte[] ciphertext) {
        return new EncryptedKeyFile(file.encryption(), ByteString.copyFrom(ciphertext), file.publicKey());
    }

    private static FileProblem refused(EncryptedKeyFile file, String passphrase) {
        return catchThrowableOfType(FileFormatException.class, () -> file.open(passphrase(passphrase)))
                .problem();
    }

    private static Passphrase passphrase(String text) throws FileFormatException {
        return Passphrase.ofFile(text.getBytes(UTF_8));
    }
}
