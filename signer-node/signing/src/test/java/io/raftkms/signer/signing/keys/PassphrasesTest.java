package io.raftkms.signer.signing.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.management.ThreadMXBean;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignFormat;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PassphrasesTest {
    private static final String RIGHT = "open sesame";

    @TempDir
    private Path dir;

    private final SecretSeed seed = ConsensusKeyTest.seed("11".repeat(32));
    private final List<String> asked = new ArrayList<>();
    private Path key;
    private Path credentials;
    private SecretFile secrets;

    @BeforeEach
    void encryptAKey() throws Exception {
        key = dir.resolve("consensus.key");
        credentials = Files.createDirectory(dir.resolve("credentials"));
        secrets = new SecretFile(new ProcessGroups(Set.of()), Optional.of(credentials));
        new SoftsignKeyFile(secrets).createEncrypted(key, seed, typed(RIGHT), new SecureRandom());
    }

    @Test
    void configuredFileComesBeforeCredentialAndPerson() throws Exception {
        Path file = passphrase(dir.resolve("passphrase"), RIGHT, "rw-------");
        passphrase(credentials.resolve("consensus.key.pass"), "another", "r--r-----");

        assertOpens(files("another"), Optional.of(file));
        assertThat(asked).isEmpty();
    }

    @Test
    void credentialNamedAsTheKeyFileComesBeforeThePerson() throws Exception {
        passphrase(credentials.resolve("consensus.key.pass"), RIGHT, "r--r-----");

        assertOpens(files("another"), Optional.empty());
        assertThat(asked).isEmpty();
    }

    @Test
    void systemdMayLetAGroupReadACredential() throws Exception {
        Path outside = passphrase(dir.resolve("passphrase"), RIGHT, "r--r-----");
        Path credential = passphrase(credentials.resolve("passphrase"), RIGHT, "r--r-----");

        assertThat(refused(() -> read(files("another"), Optional.of(outside))).fault())
                .isEqualTo(MessageCode.KEY_PERMISSIONS);
        assertOpens(files("another"), Optional.of(credential));
    }

    @Test
    void credentialMayBeNamedByALink() throws Exception {
        Path credential = passphrase(credentials.resolve("passphrase"), RIGHT, "r--r-----");
        Path link = Files.createSymbolicLink(dir.resolve("link"), credential);

        assertOpens(files("another"), Optional.of(link));
    }

    @Test
    void passphraseMayBeSavedUnderWindows() throws Exception {
        Path file = passphrase(dir.resolve("passphrase"), RIGHT, "rw-------");
        for (byte[] saved : SavedTextTest.waysToSave(RIGHT)) {
            Files.write(file, saved);

            assertOpens(files("another"), Optional.of(file));
        }
    }

    /** The bytes of these files are no valid text, or need a guess. Stored keys depend on how they are read. */
    @Test
    void storedPassphraseKeepsItsBytes() throws Exception {
        Path file = passphrase(dir.resolve("passphrase"), RIGHT, "rw-------");
        String word = "p\u00e4ss word";
        for (Charset saved :
                List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Files.writeString(file, word + "\r\n", saved);
            Charset used = saved.equals(StandardCharsets.ISO_8859_1) ? saved : StandardCharsets.UTF_8;

            assertThat(Passphrases.stored(secrets).read(file).copy())
                    .as(saved.name())
                    .isEqualTo(word.getBytes(used));
        }
    }

    /** OpenSSL and older versions encrypted with every byte of the line. */
    @Test
    void carriageReturnMayBelongToThePassphrase() throws Exception {
        key = dir.resolve("older.key");
        new SoftsignKeyFile(secrets).createEncrypted(key, seed, typed(RIGHT + "\r"), new SecureRandom());
        Path file = passphrase(dir.resolve("passphrase"), RIGHT + "\r\n", "rw-------");

        assertOpens(files("another"), Optional.of(file));
    }

    @Test
    void personIsAskedLast() throws Exception {
        assertOpens(files(RIGHT), Optional.empty());
        assertThat(asked).singleElement().asString().contains(key.toString());
    }

    @Test
    void nobodyToAskIsAnErrorThatNamesTheCredential() {
        KeyFaultException e = refused(() -> read(files(""), Optional.empty()));

        assertThat(e.fault()).isEqualTo(MessageCode.KEY_PASSPHRASE_MISSING);
        assertThat(e).hasMessageContaining("passphrase_file").hasMessageContaining("consensus.key.pass");
    }

    @Test
    void wrongPassphraseIsNotRepeated() {
        KeyFaultException e = refused(() -> read(files("tell nobody"), Optional.empty()));

        assertThat(e.fault()).isEqualTo(MessageCode.KEY_PASSPHRASE_WRONG);
        assertThat(e).hasMessageContaining("consensus.key").hasNoCause();
        assertThat(e.toString()).doesNotContain("tell nobody");
    }

    /** A push tries the passphrase on every stored key, and must report a wrong one before the sender gives up. */
    @Test
    void wrongPassphraseIsDerivedOnlyOnceForOneSalt() throws Exception {
        Optional<Path> wrong = Optional.of(passphrase(dir.resolve("passphrase"), "another\r\n", "rw-------"));
        SoftsignKeyFile files = files("");
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long scryptBytes = 16L << 20;

        long before = threads.getCurrentThreadAllocatedBytes();
        refused(() -> read(files, wrong));
        long between = threads.getCurrentThreadAllocatedBytes();
        KeyFaultException again = refused(() -> read(files, wrong));

        assertThat(threads.getCurrentThreadAllocatedBytes() - between).isLessThan(scryptBytes);
        assertThat(between - before).isGreaterThan(scryptBytes);
        assertThat(again.fault()).isEqualTo(MessageCode.KEY_PASSPHRASE_WRONG);
    }

    @Test
    void passphraseFileMustBePrivateAndWhole() throws Exception {
        Path open = passphrase(dir.resolve("open"), RIGHT, "rw-r--r--");
        Path empty = passphrase(dir.resolve("empty"), "", "rw-------");

        assertThat(refused(() -> read(files(RIGHT), Optional.of(open))).fault()).isEqualTo(MessageCode.KEY_PERMISSIONS);
        assertThat(refused(() -> read(files(RIGHT), Optional.of(empty))).fault())
                .isEqualTo(MessageCode.KEY_PASSPHRASE_MISSING);
        assertThat(refused(() -> read(files(RIGHT), Optional.of(dir.resolve("none"))))
                        .fault())
                .isEqualTo(MessageCode.KEY_PASSPHRASE_MISSING);
    }

    @Test
    void openKeyNeedsNoPassphraseUntilItIsNoLongerUsed() throws Exception {
        OpenKeys open = new OpenKeys();
        read(new SoftsignKeyFile(secrets, open.orElse(opener(RIGHT))), Optional.empty())
                .destroy();
        SoftsignKeyFile later = new SoftsignKeyFile(secrets, open.orElse(opener("")));

        open.keepOnly(List.of(seed.ed25519PublicKey()));
        assertOpens(later, Optional.empty());

        open.keepOnly(List.of());
        assertThat(refused(() -> read(later, Optional.empty())).fault()).isEqualTo(MessageCode.KEY_PASSPHRASE_MISSING);
    }

    private void assertOpens(SoftsignKeyFile files, Optional<Path> passphraseFile) throws KeyFaultException {
        try (SecretSeed read = read(files, passphraseFile)) {
            assertThat(read.sameAs(seed)).isTrue();
        }
    }

    private SecretSeed read(SoftsignKeyFile files, Optional<Path> passphraseFile) throws KeyFaultException {
        return files.read(key, SoftsignFormat.BASE64, passphraseFile);
    }

    private SoftsignKeyFile files(String answer) {
        return new SoftsignKeyFile(secrets, opener(answer));
    }

    /** Somebody who types this answer; nobody if it is empty. */
    private Passphrases opener(String answer) {
        return new Passphrases(secrets, question -> {
            asked.add(question);
            return Passphrase.ofTyped(answer.toCharArray());
        });
    }

    private static Passphrase typed(String text) {
        return Passphrase.ofTyped(text.toCharArray()).orElseThrow();
    }

    private static Path passphrase(Path file, String text, String mode) throws IOException {
        Files.writeString(file, text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private static KeyFaultException refused(ThrowingCallable call) {
        return catchThrowableOfType(KeyFaultException.class, call);
    }
}
