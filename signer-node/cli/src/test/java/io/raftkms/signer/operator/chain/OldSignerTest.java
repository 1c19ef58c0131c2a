package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.signer.cli.chain.OldHomes;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.marks.origin.SignedHeights;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldSignerTest {
    @TempDir
    private Path home;

    @TempDir
    private Path elsewhere;

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
    void everyShapeGivesItsKeysAsWindowsSavesIt(String encoding, boolean marked) throws Exception {
        for (OldHomes.Shape shape : OldHomes.writeAll(home)) {
            String text =
                    (marked ? "\uFEFF" : "") + Files.readString(shape.path()).replace("\n", "\r\n");
            Files.writeString(shape.path(), text, Charset.forName(encoding));

            OldSigner old = OldSigner.at(shape.path().getParent(), home, null);

            assertThat(old.chainIds().stream().filter(old::isUsed))
                    .as(text)
                    .hasSize(shape.keys().size() + shape.devices().size());
            shape.keys().forEach((id, key) -> assertThat(keyOf(old, id)).as(id).isEqualTo(key));
            shape.devices().forEach(id -> assertThat(old.chain(id).key()).isInstanceOf(IncomingChain.InDevice.class));
        }
    }

    @Test
    void copiedHomeGivesNoStateFileAndNoKeyThatCouldBeAnotherChains() throws Exception {
        Files.write(home.resolve("consensus.key"), SoftsignKey.encode(SecretSeed.random(new SecureRandom())));
        Files.writeString(home.resolve("state.json"), "{}");
        OldSigner old = read("tmkms.toml", """
                chain = [{ id = "a", state_file = "$/a/state.json" }, { id = "b" }]
                providers.softsign = [
                  { chain_ids = ["a"], path = "$/a/consensus.key" }, { chain_ids = ["b"], path = "$/b/consensus.key" }]
                """.replace("$", home.toString()));

        assertThat(old.chain("a").stateFiles()).isEmpty();
        assertFails(() -> keyOf(old, "a"), MessageCode.KEY_MISSING);
    }

    @Test
    void homeOfASingleMemberGivesItsKeyButNeverTheStateFileOfTmkms() throws Exception {
        SecretSeed seed = SecretSeed.random(new SecureRandom());
        Files.write(home.resolve("consensus.key"), SoftsignKey.encode(seed));
        Path state = Files.writeString(home.resolve("state.json"), "{}");
        String text = """
                chain = [{ id = "a", state_file = "$" }]
                providers.softsign = [{ chain_ids = ["a"], path = "consensus.key" }]
                """.replace("$", state.toString());
        assertThat(read("tmkms.toml", text).chain("a").stateFiles()).containsExactly(state);

        signed("a", seed);
        assertThat(read("tmkms.toml", text).chain("a").stateFiles()).isEmpty();
        Path copy = Files.writeString(elsewhere.resolve("tmkms.toml"), text);
        assertThat(OldSigner.at(copy, elsewhere, null).chain("a").stateFiles()).isEmpty();

        Files.move(home.resolve("tmkms.toml"), home.resolve("raftkms.toml"));
        assertThat(keyOf(OldSigner.at(home, home, null), "a")).isEqualTo(seed.publicKey());
    }

    @Test
    void chainThatASingleMemberGotByChainAddIsRefusedInsteadOfLeftOut() throws Exception {
        SecretSeed seed = SecretSeed.random(new SecureRandom());
        Path key = PushedKeys.fileIn(home, seed.publicKey(), false);
        Files.createDirectories(key.getParent());
        Files.write(key, SoftsignKey.encode(seed));
        signed("added", seed);

        OldSigner old = read("raftkms.toml", "chain = [{ id = 'a' }]");

        assertThat(old.chainIds().stream().filter(old::isUsed)).containsExactly("added");
        assertFails(() -> old.chain("added"), MessageCode.DEFINITION_REFUSED);
    }

    private void signed(String chainId, SecretSeed seed) throws IOException {
        SignedHeights.Key key = new SignedHeights.Key(chainId, seed.publicKey().hex(), 100, null);
        new SignedHeights(1, "", List.of(key), null, List.of()).write(home);
    }

    @Test
    void mistakeConcernsOnlyItsOwnChain() throws Exception {
        OldSigner old = read("tmkms.toml", """
                chain = [{ id = "a" }, { id = "b" }]
                validator = [{ chain_id = "a", addr = "n:1", max_height = "x" }, { chain_id = "b", addr = "n:2", max_height = "7" }]
                """);

        assertFails(() -> old.chain("a"), MessageCode.CONFIGURATION_BAD_VALUE);
        assertThat(old.chain("b").settings().maxHeights()).containsExactly(7L);
    }

    @Test
    void damagedYamlIsRefusedWithItsCode() {
        for (String text : List.of(
                "",
                "signMode: [",
                "\0\0",
                "[".repeat(100_000),
                "&a [*a]",
                "a: *b",
                "a: \"\\UFFFFFFFF\"",
                "&a {<<: *a}")) {
            assertFails(() -> read("config.yaml", text), MessageCode.CONFIGURATION_BAD_VALUE);
        }
    }

    private OldSigner read(String name, String text) throws IOException {
        return OldSigner.at(Files.writeString(home.resolve(name), text), home, null);
    }

    private static ConsensusPublicKey keyOf(OldSigner old, String id) {
        try (GivenKey key = ((IncomingChain.InFile) old.chain(id).key()).read().get()) {
            return key.publicKey();
        }
    }

    private static void assertFails(ThrowingCallable call, MessageCode code) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        e -> assertThat(e.failures().get(0).code()).isEqualTo(code));
    }
}
