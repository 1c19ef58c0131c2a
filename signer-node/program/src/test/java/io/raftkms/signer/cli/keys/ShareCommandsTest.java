package io.raftkms.signer.cli.keys;

import static io.raftkms.signer.program.ShareScene.shard;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.HorcruxShardFile;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.program.Home;
import io.raftkms.signer.program.ShareScene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code softsign} does with shares and with shards of Horcrux. */
class ShareCommandsTest {
    private static final String SPLIT = "softsign split --threshold 2 --shares 3 @/key ";

    private ShareScene scene;

    @BeforeEach
    void split(@TempDir Path directory) throws IOException {
        scene = ShareScene.in(directory);
        scene.works(SPLIT + "@/s");
    }

    @ParameterizedTest
    @CsvSource({"1,2", "3,1", "2,3"})
    void anyTwoSharesGiveTheKeyFileBack(int one, int other) throws IOException {
        String shares = " @/s/share-" + one + ".json @/s/share-" + other + ".json";

        scene.works("softsign combine -f base64 --out @/again" + shares);
        scene.works("softsign combine --out @/again.json" + shares);

        scene.works("softsign export @/key @/key.json");
        assertThat(scene.file("again")).hasSameBinaryContentAs(scene.file("key"));
        assertThat(scene.file("again.json")).hasSameBinaryContentAs(scene.file("key.json"));
        for (String file : List.of("again", "s/share-" + one + ".json")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(scene.file(file))))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void encryptedSharesAreShownWithoutTheirPassphraseAndCombinedOnlyWithIt() throws Exception {
        scene.works(SPLIT + "@/e --passphrase-file @/pass");
        String combine = "softsign combine -f base64 --out @/again @/e/share-1.json @/e/share-3.json";

        assertThat(scene.works("softsign show @/e/share-3.json")).contains("share       3, threshold 2, encrypted");
        assertThat(scene.fails(12, combine + " --passphrase-file @/key")).contains("RK-1209");
        scene.works(combine + " --passphrase-file @/pass");
        assertThat(scene.file("again")).hasSameBinaryContentAs(scene.file("key"));
    }

    @Test
    void exportedShardsAreSharesOfTheSameKey() throws Exception {
        scene.works("softsign export --format horcrux @/s/share-1.json @/one");
        scene.works("softsign export --format horcrux @/s/share-3.json @/three");

        List<KeyShare> shards = List.of(
                HorcruxShardFile.parse(Files.readAllBytes(scene.file("one")), 2),
                HorcruxShardFile.parse(Files.readAllBytes(scene.file("three")), 2));
        assertThat(shards).extracting(KeyShare::index).containsExactly(1, 3);
        assertThat(shards.get(0).publicKey())
                .isEqualTo(scene.share("s/share-1.json").publicKey());
        assertThat(Shares.combine(shards)).isPresent();
        assertThat(Files.getPosixFilePermissions(scene.file("one")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        scene.fails(11, "softsign export --format horcrux @/s/share-2.json @/one");
    }

    @ParameterizedTest
    @CsvSource({"key", "four/share-4.json", "empty"})
    void whatHorcruxCannotUseIsNotExported(String file) {
        scene.works("softsign split --threshold 2 --shares 4 @/key @/four");
        scene.works("softsign empty-share --threshold 2 --public-key " + ShareScene.HORCRUX_KEY + " @/empty");

        assertThat(scene.fails(12, "softsign export --format horcrux @/" + file + " @/shard"))
                .contains(MessageCode.SHARE_NOT_EXPORTED.code());
        assertThat(scene.file("shard")).doesNotExist();
    }

    @Test
    void shareIsEncryptedAndDecrypted() throws Exception {
        scene.works("softsign encrypt @/s/share-1.json @/locked --passphrase-file @/pass");
        scene.works("softsign decrypt @/locked @/open --passphrase-file @/pass");

        assertThat(scene.share("locked").salt()).isPresent();
        assertThat(scene.file("open")).hasSameBinaryContentAs(scene.file("s/share-1.json"));
    }

    @Test
    void nothingIsOverwritten() throws Exception {
        ShareFile share = scene.share("s/share-1.json");
        String key = Files.readString(scene.file("key"));

        scene.fails(11, SPLIT + "@/s");
        scene.fails(11, "softsign import @/s/share-2.json @/s/share-1.json");
        scene.fails(11, "softsign import @/s/share-2.json @/key");
        scene.fails(11, "softsign combine --out @/key @/s/share-1.json @/s/share-2.json");

        assertThat(scene.share("s/share-1.json")).isEqualTo(share);
        assertThat(scene.file("key")).hasContent(key);
    }

    @ParameterizedTest
    @CsvSource({
        "@/s/share-1.json, 'needs at least 2 shares, not 1'",
        "@/s/share-1.json @/other/share-1.json, are both share 1",
        "@/s/share-1.json @/other/share-2.json, different splits",
        "@/s/share-1.json @/cosigner_2/horcrux-1_shard.json, is a share of key",
        "@/s/share-1.json @/key, found a whole key"
    })
    void sharesThatDoNotGiveTheKeyAreRefused(String files, String words) {
        scene.works(SPLIT + "@/other");

        assertThat(scene.fails(12, "softsign combine --out @/again " + files)).contains(words);
        assertThat(scene.file("again")).doesNotExist();
    }

    @Test
    void filesOfAnUnfinishedRefreshCombineButThoseAroundAFinishedOneDoNot() throws Exception {
        KeyShare old = scene.share("s/share-1.json").shares(Optional.empty()).get(0);
        KeyShare next = KeyShare.of(
                old.publicKey(),
                2,
                1,
                2,
                Shares.split(new byte[32], 2, 2, new SecureRandom()).get(0).value());
        write("both", List.of(next, old));
        write("refreshed", List.of(next));

        assertThat(scene.fails(12, "softsign combine --out @/again @/refreshed @/s/share-2.json"))
                .contains("refreshed is from generation 2", "share-2.json is from generation 1");
        scene.works("softsign combine -f base64 --out @/again @/both @/s/share-2.json");
        assertThat(scene.file("again")).hasSameBinaryContentAs(scene.file("key"));
    }

    @ParameterizedTest
    @CsvSource({
        "softsign export @/s/share-1.json @/new, found a share file",
        "softsign show -f json @/s/share-1.json, found a share file",
        "softsign show -f base64 @/cosigner_1/horcrux-1_shard.json, found a Horcrux shard",
        "softsign split --threshold 2 --shares 2 @/cosigner_1/horcrux-1_shard.json @/new, found a Horcrux shard"
    })
    void shareIsNotTakenForAWholeKey(String line, String words) {
        assertThat(scene.fails(12, line)).contains("RK-1212", words);
    }

    @Test
    void onlyEd25519KeysAreSplitAndOnlyWithAThresholdThatCanBeReached() {
        scene.works("softsign keygen --algorithm secp256k1 @/secp");

        assertThat(scene.fails(12, "softsign split --threshold 2 --shares 3 @/secp @/new"))
                .contains("only Ed25519 keys");
        scene.fails(2, "softsign split --threshold 1 --shares 3 @/key @/new");
        scene.fails(2, "softsign split --threshold 4 --shares 3 @/key @/new");
        scene.fails(2, "softsign import --threshold 2 @/key @/new");
        assertThat(scene.file("new")).doesNotExist();
    }

    @Test
    void shardBecomesAShareThatFitsTheOtherShards() throws Exception {
        assertThat(scene.works("softsign show " + shard(2)))
                .contains("2, a Horcrux shard", ShareScene.HORCRUX_KEY, ShareScene.HORCRUX_ADDRESS);
        assertThat(scene.fails(2, "softsign import " + shard(2) + " @/two")).contains("add --threshold");

        scene.works("softsign import --threshold 2 " + shard(2) + " @/two");

        assertThat(scene.works("softsign combine -f expanded --out @/expanded @/two " + shard(3)))
                .contains(ShareScene.HORCRUX_ADDRESS, "tmkms");
        assertThat(Base64.getDecoder().decode(Files.readString(scene.file("expanded"))))
                .hasSize(64);
    }

    @ParameterizedTest
    @CsvSource({"signMode: threshold, thresholdMode", "chain-id: horcrux-1, cosigner"})
    void shardGetsTheThresholdOfTheConfigurationBesideIt(String version, String section) throws Exception {
        Home.write(scene.file("cosigner_1/config.yaml"), version + "\n" + section + ":\n  threshold: 2\n");
        scene.works("softsign empty-share --threshold 3 --public-key " + ShareScene.HORCRUX_KEY + " @/own");

        assertThat(scene.works("softsign show " + shard(1))).contains("threshold 2 in its config.yaml");
        assertThat(scene.fails(12, "softsign import --threshold 3 " + shard(1) + " @/own"))
                .contains("RK-1226", "2, not 3");
        assertThat(scene.run("softsign import " + shard(1) + " @/own").err()).contains("was created for threshold 3");
        assertThat(scene.works("softsign show @/own")).contains("1, threshold 2");
    }

    @Test
    void onlyTheThresholdOfAnImportedShardIsCorrected() throws Exception {
        Home.write(scene.file("cosigner_1/config.yaml"), "alerts:\n  threshold: 5\n");
        scene.works("softsign import --threshold 3 --passphrase-file @/pass " + shard(1) + " @/own");

        scene.works("softsign set-threshold --threshold 2 --passphrase-file @/pass @/own");

        assertThat(scene.works("softsign show @/own")).contains("1, threshold 2, encrypted");
        scene.works("softsign combine -f expanded --passphrase-file @/pass --out @/again @/own " + shard(2));
        assertThat(scene.fails(12, "softsign set-threshold --threshold 3 @/s/share-1.json"))
                .contains("its threshold 2 is correct");
    }

    @Test
    void aBackupOfShardsIsCombinedAndSplitAgain() throws Exception {
        scene.works("softsign combine -f expanded --out @/expanded " + shard(1) + " " + shard(3));

        assertThat(scene.works("softsign split --threshold 3 --shares 4 @/expanded @/new"))
                .contains(ShareScene.HORCRUX_ADDRESS);

        scene.works(
                "softsign combine -f expanded --out @/again @/new/share-1.json @/new/share-2.json @/new/share-4.json");
        assertThat(scene.file("again")).hasSameBinaryContentAs(scene.file("expanded"));
    }

    @Test
    void shardsGiveNoOrdinaryKeyFile() {
        assertThat(scene.fails(12, "softsign combine --out @/again " + shard(1) + " " + shard(2)))
                .contains("RK-1213", "seed", "-f expanded");
        assertThat(scene.file("again")).doesNotExist();
    }

    @Test
    void fileWithoutAShareTakesOnlyOneOfItsKeyAndThresholdAndStaysEncrypted() throws Exception {
        scene.works("softsign empty-share --threshold 2 --passphrase-file @/pass --public-key " + ShareScene.HORCRUX_KEY
                + " @/own");
        String shard = " " + shard(3) + " @/own";

        assertThat(scene.fails(11, "softsign import @/s/share-1.json @/own")).contains("RK-1101", "expects a share");
        assertThat(scene.fails(11, "softsign import --threshold 3" + shard)).contains("with threshold 3");
        assertThat(scene.fails(12, "softsign import --threshold 2" + shard)).contains("--encrypt");
        assertThat(scene.share("own").index()).isZero();

        scene.works("softsign import --threshold 2 --passphrase-file @/pass" + shard);

        assertThat(scene.works("softsign show @/own")).contains("share       3, threshold 2, encrypted");
    }

    private void write(String name, List<KeyShare> shares) throws IOException {
        Home.write(
                scene.file(name),
                ShareFile.of(shares.get(0).publicKey(), 2, shares, Optional.empty(), new SecureRandom())
                        .encode());
        Home.mode(scene.file(name), "rw-------");
    }
}
