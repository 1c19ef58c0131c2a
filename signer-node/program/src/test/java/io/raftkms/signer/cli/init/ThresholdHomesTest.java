package io.raftkms.signer.cli.init;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.program.Home;
import io.raftkms.signer.program.ShareScene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Homes with shares: how they are made, and what {@code config check} and {@code doctor} say about them. */
@Tag("slow")
class ThresholdHomesTest {
    private static final String INIT = "cluster init --chain-id chain-1 --validator tcp://127.0.0.1:11950 --out @/c"
            + " --member a=127.0.0.1:11900 --member b=127.0.0.1:11910 --member c=127.0.0.1:11920";
    private static final String SPLIT = INIT + " --threshold 2 --key @/key";
    private static final String SHARE = "/secrets/chain-1-consensus.share";
    private static final String CHECK = "config check @/c/a/raftkms.toml";

    private ShareScene scene;
    private Home a;

    @BeforeEach
    void prepare(@TempDir Path directory) throws IOException {
        scene = ShareScene.in(directory);
        a = new Home(scene.file("c/a"));
    }

    @Test
    void eachHomeHasItsOwnShareAndNoneHasTheKey() throws Exception {
        assertThat(scene.works(SPLIT)).contains("any 2 of 3 sign, 1 may fail");

        assertThat(scene.works("config check @/c/b/raftkms.toml"))
                .contains("share 2, any 2 of 3 sign, 1 may fail")
                .doesNotContain("warning");
        scene.works("softsign combine -f base64 --out @/again @/c/a" + SHARE + " @/c/c" + SHARE);
        assertThat(scene.file("again")).hasSameBinaryContentAs(scene.file("key"));
        try (Stream<Path> files = Files.walk(scene.file("c"))) {
            String key = Files.readString(scene.file("key"));
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(file).content().doesNotContain(key));
        }
    }

    @Test
    void witnessGetsNoShareAndDoesNotHelpToSign() throws Exception {
        assertThat(scene.works(SPLIT.replace(":11910", ":11910,witness"))).contains("any 2 of 2 sign, none may fail");

        assertThat(scene.file("c/b/secrets")).isEmptyDirectory();
        assertThat(scene.share("c/c" + SHARE).index()).isEqualTo(2);
        assertThat(scene.works(CHECK)).contains("share 1, any 2 of 2 sign, none may fail");
    }

    @Test
    void secondShareFileOfAKeyIsRefusedButOneFileMayBeNamedTwice() throws Exception {
        scene.works(SPLIT);
        a.append("[[providers.threshold]]\npath = \"link\"\n");
        Files.createSymbolicLink(scene.file("c/a/link"), scene.file("c/a" + SHARE));
        scene.works(CHECK);

        Files.delete(scene.file("c/a/link"));
        scene.works("softsign import @/c/a" + SHARE + " @/c/a/link");

        assertThat(scene.fails(12, CHECK)).contains("RK-1229", "link is a second share file");
    }

    @Test
    void filesInTheMiddleOfAChangeOfTheThresholdWorkWithEveryCommand() throws Exception {
        scene.works(SPLIT);
        scene.works("softsign split --threshold 3 --shares 3 @/key @/next");
        for (String member : List.of("a", "b")) {
            KeyShare old =
                    scene.share("c/" + member + SHARE).shares(Optional.empty()).get(0);
            byte[] value = scene.share("next/share-" + old.index() + ".json")
                    .shares(Optional.empty())
                    .get(0)
                    .value();
            List<KeyShare> both = List.of(KeyShare.of(old.publicKey(), 3, old.index(), 2, value), old);
            Files.write(
                    scene.file("c/" + member + SHARE),
                    ShareFile.of(old.publicKey(), 3, both, Optional.empty(), new SecureRandom())
                            .encode());
        }

        assertThat(scene.works(CHECK)).contains("share 1, any 3 of 3 sign");
        assertThat(scene.works("softsign show @/c/a" + SHARE)).contains("1, threshold 3");
        assertThat(scene.fails(12, "softsign combine --out @/again @/c/a" + SHARE))
                .contains("at least 2 shares");
        scene.works("softsign encrypt --passphrase-file @/pass @/c/a" + SHARE + " @/one");
        scene.works("softsign import --passphrase-file @/pass @/c/b" + SHARE + " @/two");
        scene.works("softsign combine -f base64 --passphrase-file @/pass --out @/again @/one @/two");
        assertThat(scene.file("again")).hasSameBinaryContentAs(scene.file("key"));
    }

    @Test
    void noMoreMayFailThanLeaveAMajority() {
        assertThat(scene.works(SPLIT + " --member d=127.0.0.1:11930 --member e=127.0.0.1:11940"))
                .contains("any 2 of 5 sign, 2 may fail");
    }

    @ParameterizedTest
    @CsvSource({
        "2, --threshold 1 --key @/key, between 2 and 3",
        "2, --threshold 4 --key @/key, 'between 2 and 3'",
        "2, --key @/key --encrypt, need --threshold",
        "2, --threshold 2 --encrypt, nothing to encrypt",
        "2, --threshold 2 --public-key abcd, hexadecimal or base64",
        "2, --threshold 2 --key @/key --public-key abcd, either",
        "12, --threshold 2 --key @/secp, only Ed25519",
        "12, --threshold 2 --key @/cosigner_1/horcrux-1_shard.json, found a Horcrux shard"
    })
    void optionsThatCannotWorkLeaveNothing(int exitCode, String options, String words) {
        scene.works("softsign keygen --algorithm secp256k1 @/secp");

        assertThat(scene.fails(exitCode, INIT + " " + options)).contains(words);
        assertThat(scene.file("c")).doesNotExist();
    }

    @Test
    void encryptedShareIsDescribedWithoutItsPassphrase() throws IOException {
        scene.works(SPLIT + " --passphrase-file @/pass");

        assertThat(scene.works(CHECK)).contains("share 1, any 2 of 3", "passphrase_file in [[providers.threshold]]");
        a.append("passphrase_file = \"" + scene.file("pass") + "\"\n");
        assertThat(scene.works(CHECK)).doesNotContain("warning");
    }

    @Test
    void homesForHorcruxWaitForTheShardOfTheirHost() {
        assertThat(scene.works(INIT + " --threshold 2 --public-key " + ShareScene.HORCRUX_KEY))
                .contains("raftkms softsign import --threshold 2 FILE HOME" + SHARE);
        assertThat(scene.works(CHECK)).contains("no share yet", "raftkms cluster shares repair a");

        scene.works("softsign import --threshold 2 " + ShareScene.shard(3) + " @/c/a" + SHARE);

        assertThat(scene.works(CHECK))
                .contains("key " + ShareScene.HORCRUX_ADDRESS + " of chain-1: share 3, any 2 of 3 sign")
                .doesNotContain("warning");
    }

    @ParameterizedTest
    @CsvSource({
        "key, the whole key",
        "key.json, the whole key",
        "key.pem, the whole key",
        "c/b/secrets/chain-1-consensus.share, share 2 of key"
    })
    void strayKeyFileIsFoundUnderAnyName(String source, String what) throws IOException {
        scene.works(SPLIT);
        scene.works("softsign export @/key @/key.json");
        scene.works("softsign encrypt @/key @/key.pem --passphrase-file @/pass");
        Home.write(scene.file("c/a/old/backup"), Files.readAllBytes(scene.file(source)));

        assertThat(scene.works(CHECK)).contains("warning: " + scene.file("c/a/old/backup") + " holds " + what);
    }

    @Test
    void shardOfHorcruxIsStrayOnlyBesideAShareOfItsKey() throws IOException {
        scene.works(SPLIT);
        Home.write(scene.file("c/a/old/shard"), Files.readAllBytes(scene.file("cosigner_2/horcrux-1_shard.json")));

        assertThat(scene.works(CHECK))
                .as("of another chain, which has not moved yet")
                .doesNotContain("shred");

        Files.delete(scene.file("c/a/secrets/chain-1-consensus.share"));
        scene.works("softsign import --threshold 2 " + ShareScene.shard(1) + " @/c/a/secrets/chain-1-consensus.share");

        assertThat(scene.works(CHECK))
                .contains("old/shard holds a Horcrux shard of key " + ShareScene.HORCRUX_ADDRESS, "shred -u");
    }

    @Test
    void doctorSaysTheSameAndLeavesOtherKeysAlone() throws IOException {
        scene.works(SPLIT);
        scene.works("softsign keygen @/c/a/other.key");
        Files.copy(scene.file("key"), a.key());

        assertThat(scene.run("doctor -c @/c/a/raftkms.toml").out())
                .containsPattern("PASS +threshold .*share 1, any 2 of 3 sign, 1 may fail")
                .containsPattern("WARN +keys .*chain-1-consensus.key holds the whole key")
                .doesNotContain("other.key");
    }

    @Test
    void wholeKeyBesideItsShareIsRefusedEvenForAnotherChain() throws IOException {
        scene.works(SPLIT);
        a.append("[[chain]]\nid = \"chain-2\"\n[[providers.softsign]]\nchain_ids = [\"chain-2\"]\npath = \""
                + scene.file("key") + "\"\n");

        assertThat(scene.fails(10, CHECK)).contains("whole key", "share");
    }

    @Test
    void guessedVotesAreAllowed() throws IOException {
        scene.works(SPLIT);
        a.edit("[[chain]]\n", "[[chain]]\nguess_votes = true\n");

        assertThat(scene.works(CHECK)).contains("any 2 of 3 sign");
    }

    @Test
    void fileOfTheOtherKindIsNamed() throws IOException {
        scene.works(SPLIT);
        Files.copy(scene.file("key"), scene.file("c/b" + SHARE), StandardCopyOption.REPLACE_EXISTING);
        a.edit("providers.threshold", "providers.softsign");

        assertThat(scene.fails(12, CHECK)).contains("RK-1212", "found a share file");
        assertThat(scene.fails(12, "config check @/c/b/raftkms.toml")).contains("RK-1212", "found a whole key");
    }
}
