package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The consensus key is also configured as the identity key of connections: this is refused whenever a home is checked
 * or made.
 */
class ReusedKeyTest {
    @TempDir
    private Path directory;

    private Home home;
    private String secret;

    @BeforeEach
    void makeAHome() throws IOException {
        secret = Home.cluster(directory.resolve("homes"));
        home = new Home(directory.resolve("homes/a"));
        assertThat(check().exitCode()).isZero();
    }

    @Test
    void copyOfTheKeyIsRefused() throws Exception {
        Files.copy(home.key(), home.identity(), StandardCopyOption.REPLACE_EXISTING);

        assertRefused(
                check(), home.identity() + ", the secret_key of a [[validator]], contains the same consensus key as ");
    }

    @Test
    void sameKeyInAnotherFormIsRefused() throws Exception {
        Files.copy(home.key(), home.identity(), StandardCopyOption.REPLACE_EXISTING);
        SecretSeed seed = SecretSeed.copyOf(Base64.getDecoder().decode(secret));
        Files.write(home.key(), new PrivValidatorKeyFile(seed.ed25519PublicKey(), seed).encode());
        home.edit("key_format = \"base64\"", "key_format = \"json\"");

        assertRefused(check(), "the same consensus key");
    }

    @Test
    void oneFileForBothIsRefusedWhetherItIsThereOrNot() throws Exception {
        home.edit("secrets/kms-identity.key", "secrets/chain-1-consensus.key");
        assertRefused(check(), "both as a consensus key and as secret_key");

        Files.delete(home.key());

        assertThat(check().err())
                .contains("RK-1201 the consensus key of chain-1", "RK-1207 ")
                .doesNotContain("keygen " + home.key());
    }

    /** The identity key for one validator node is the consensus key of another chain. */
    @Test
    void keyOfAnotherChainIsRefused() throws Exception {
        Path other = home.path().resolve("secrets/other.key");
        CommandRun.in(directory, "softsign", "keygen", other.toString());
        Files.copy(other, home.path().resolve("secrets/second.key"), StandardCopyOption.COPY_ATTRIBUTES);
        home.append(
                "[[chain]]\nid = \"other\"\n[[providers.softsign]]\nchain_ids = [\"other\"]\npath = \"secrets/other.key\"\n"
                        + "[[validator]]\nchain_id = \"other\"\naddr = \"tcp://127.0.0.1:11951\"\nsecret_key = \"secrets/second.key\"\n");

        assertRefused(
                check(), "second.key, the secret_key of a [[validator]], contains the same consensus key as " + other);
    }

    /** Connections over a unix socket have no identity. */
    @Test
    void connectionOverAUnixSocketHasNoIdentity() throws Exception {
        Files.copy(home.key(), home.identity(), StandardCopyOption.REPLACE_EXISTING);
        home.edit("tcp://127.0.0.1:11950", "unix:///tmp/node.sock");

        assertThat(check().exitCode()).isZero();
    }

    @Test
    void initMakesNoMemberOfAHomeThatHasIt() throws Exception {
        Path old = Files.createDirectories(directory.resolve("old/secrets"));
        Files.copy(home.key(), old.resolve("kms-identity.key"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.copy(home.key(), old.resolve("cosmoshub-4-consensus.key"), StandardCopyOption.COPY_ATTRIBUTES);

        assertRefused(CommandRun.in(directory, "init", "old"), "the same consensus key");
        assertThat(directory.resolve("old")).isDirectoryContaining(path -> path.endsWith("secrets"));
        assertThat(directory.resolve("old/raftkms.toml")).doesNotExist();

        Files.writeString(
                directory.resolve("old/tmkms.toml"),
                "[[chain]]\nid = \"c\"\n[[validator]]\nchain_id = \"c\"\naddr = \"tcp://127.0.0.1:11950\"\n"
                        + "[[providers.softsign]]\nchain_ids = [\"c\"]\npath = \"secrets/cosmoshub-4-consensus.key\"\n");
        assertRefused(CommandRun.in(directory, "init", "old"), "the same consensus key");
        assertThat(directory.resolve("old/data")).doesNotExist();
    }

    /** Following the message leads to a valid home, and the consensus key stays where it was. */
    @Test
    void followingTheMessageFixesTheHome() throws Exception {
        Files.copy(home.key(), home.identity(), StandardCopyOption.REPLACE_EXISTING);
        String said = check().err();
        Path fresh = home.identity().resolveSibling("new-kms-identity.key");
        assertThat(said).contains("raftkms softsign keygen " + fresh, "secret_key = \"" + fresh + "\"");

        CommandRun.in(directory, "softsign", "keygen", fresh.toString());
        home.edit("secrets/kms-identity.key", fresh.toString());

        assertThat(check().exitCode()).isZero();
        assertThat(home.key()).hasContent(secret);
    }

    private CommandRun check() {
        return CommandRun.in(directory, "config", "check", home.configuration().toString());
    }

    private void assertRefused(CommandRun run, String says) {
        assertThat(run.exitCode()).isEqualTo(12);
        assertThat(run.err())
                .startsWith("RK-1207 ")
                .contains(List.of(says, "To do: "))
                .doesNotContain(secret);
    }
}
