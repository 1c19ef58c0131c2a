package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.GivenKey;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.program.ShareScene;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator defines chains with the real commands, on real members. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("slow")
class ChainCommandsTest {
    private static final SecretSeed SEED_1 = SecretSeed.random(new SecureRandom());
    private static final SecretSeed SEED_2 = SecretSeed.random(new SecureRandom());
    private static final String KEY_1 = SEED_1.publicKey().hex();
    private static final String KEY_2 = SEED_2.publicKey().hex();

    @TempDir
    private Path directory;

    private StatusScene scene;

    @AfterEach
    void stopMembers() throws Exception {
        scene.close();
    }

    @Test
    void aChainIsAddedWhileAMemberIsDownAndRepeatingCompletesIt() throws Exception {
        scene = new StatusScene(directory, 3, "").start();
        scene.works("softsign keygen two.key");
        String add = "chain add two --key two.key --relay host --yes";
        scene.stop("c");
        soon().until(() ->
                List.of("a", "b").contains(String.valueOf(scene.report("a").leader()))
                        && scene.report("a").health().healthy());

        assertThat(works(add + " --dry-run")).contains("two would be added", "nothing was changed");
        assertThat(works("chain list")).doesNotContain("two");
        assertThat(works(add))
                .contains("two was added", "priv_validator_laddr = \"tcp://127.0.0.1:27101\"")
                .contains("raftkms chain take-over two -c " + scene.file("a"), "raftkms relay init host --member ")
                .doesNotContain("container", "double_sign_check_height");
        soon().untilAsserted(() -> assertThat(works("chain list"))
                .containsPattern("(?m)^two +prepared +cluster +a,b +host:27101$")
                .containsPattern("(?m)^" + CHAIN + " .* file +a,b ")
                .contains("Member c does not answer"));
        assertThat(scene.report("a").keys()).isEmpty();

        scene.start();
        assertThat(works(add)).contains("two is already defined", "27101");
        soon().untilAsserted(() -> assertThat(works("chain show two")).containsPattern("key on +a, b, c\n"));
        assertThat(works("chain add two --key two.key --yes --json")).contains("\"already\" : true");

        String other = refused(add + " --guess-votes --max-height 9", 22);
        assertThat(other).contains("two already exists");
        scene.follow(other.lines()
                .filter(line -> line.contains("chain set"))
                .findFirst()
                .orElseThrow());
        assertThat(works("chain show two")).contains("guess_votes = true", "max_height = \"9\"");
        onlyTheSelectedChainsAreReported();
        assertThat(refused("chain add two --public-key " + KEY_1, 22))
                .contains("RK-2520", "cannot change a chain's key");

        giveBothKeys();
        String three = "chain add three --public-key " + KEY_1;
        assertThat(refused(three, 2)).contains("--relay NAME, or --validator");
        assertThat(refused(three + " --relay host:27101", 22)).contains("belongs to the node of two");
        String nodeInFile =
                scene.configuration("a").validators().get(0).address().toString();
        assertThat(refused(three + " --validator " + nodeInFile, 22)).contains("belongs to the node of " + CHAIN);
        assertThat(refused(three + " --relay host --rpc http://user:hunter2@node:1", 2))
                .doesNotContain("hunter2");
        assertThat(refused("chain add " + CHAIN + " --key key --relay host --yes", 22))
                .contains("raftkms chain adopt " + CHAIN);
        assertThat(works(three + " --relay host")).contains("27102");
    }

    private void onlyTheSelectedChainsAreReported() {
        try (MemberConnection member =
                new MemberConnection(scene.configuration("b"), Poller.SYSTEM, new PrintWriter(System.err))) {
            Map.of(List.<String>of(), List.of(CHAIN), List.of("two"), List.of(CHAIN, "two"))
                    .forEach((asked, reported) -> soon().untilAsserted(() -> assertThat(
                                    member.members(asked).answering())
                            .hasSize(3)
                            .allSatisfy(one -> assertThat(one.facts().keys())
                                    .extracting(MemberFacts.Key::chainId)
                                    .containsExactlyInAnyOrderElementsOf(reported))));
        }
    }

    @Test
    void definitionsAreSetExportedAndApplied() throws Exception {
        scene = new StatusScene(directory, 1, "").start();
        apply(works("chain export"));
        giveBothKeys();
        works("chain add one --public-key " + KEY_1
                + " --relay r:1 --relay s:1 --network celestia --rpc http://127.0.0.1:1");
        works("chain add two --public-key " + KEY_2 + " --validator tcp://127.0.0.1:2 --max-height 7");

        assertThat(refused("chain set two --relay r", 2)).contains("add --no-validator");
        assertThat(refused("chain set twoo --network celestia", 22)).contains("did you mean two?");
        assertThat(works("chain set one --no-network --no-rpc --dry-run"))
                .contains("- network = \"celestia\"", "- rpc");
        String exported = works("chain export");
        assertThat(exported).contains("relays = [\"r:1\", \"s:1\"]", "shared_key = true", "network = \"celestia\"");
        assertThat(apply("\uFEFF" + exported.replace("\n", "\r\n")).out()).contains("nothing to change");

        works("chain set one --no-network --no-rpc --no-relay --guess-votes");
        works("chain set two --no-validator --relay r:1 --no-max-height");
        assertThat(works("chain export")).doesNotContain("network", "rpc", "validators", "max_height", "s:1");
        assertThat(refused("chain apply chains.toml", 22))
                .contains("RK-2540", "--yes was not given", "- guess_votes = true");
        assertThat(works("chain apply chains.toml --dry-run")).contains("+ max_height = \"7\"");
        // The first chain of the file needs the port that the second one frees.
        assertThat(apply(exported).out()).contains("Changed 2 chains.");
        assertThat(works("chain export")).isEqualTo(exported);

        assertThat(apply(exported.replace("network", "netwrk")).err())
                .contains("chains.toml:9:1: unknown setting", "netwrk");
        assertThat(apply(exported.replace("r:1", "r")).err()).contains("chains.toml:4:1: one: a relay");
        assertThat(apply(exported.replace("\"7\"", "\"8\"").replace(KEY_1, publicKey()))
                        .err())
                .contains("cannot change a chain's key");
        assertThat(apply("chain = []").out()).contains("Not in the file, and kept: one, two");
        assertThat(works("chain export")).isEqualTo(exported);

        try (MemberConnection member =
                new MemberConnection(scene.configuration("a"), Poller.SYSTEM, new PrintWriter(System.err))) {
            ChainClient client = new ChainClient(member, false);
            ChainDefinition two = client.inUse("two");
            client.define(two, two.withRemoved(true));
        }
        assertThat(apply(exported).out()).contains("Removed earlier, and skipped: two", "nothing to change");
        assertThat(works("chain list")).doesNotContain("two");
        assertThat(works("chain list --all")).containsPattern("two +removed");
        assertThat(works("chain add two --public-key " + KEY_2 + " --relay r")).contains("two was added");
    }

    @Test
    void aNewRelayInheritsThePortsUnlessTheyAreGivenOrTaken() throws Exception {
        scene = new StatusScene(directory, 1, "").start();
        giveBothKeys();
        works("chain add one --public-key " + KEY_1 + " --relay r:1 --relay-rpc 2");
        works("chain add two --public-key " + KEY_2 + " --relay busy:5");

        assertThat(relaysAfter("--relay s")).isEqualTo("s:1,rpc=2");
        assertThat(relaysAfter("--relay s --relay t")).isEqualTo("s:1,rpc=2 t:1,rpc=2");
        assertThat(relaysAfter("--relay s --relay u:5,rpc=off")).isEqualTo("s:1,rpc=2 u:5,rpc=off");
        assertThat(relaysAfter("--relay s --relay v")).isEqualTo("s:1,rpc=2 v:5,rpc=off");
        assertThat(relaysAfter("--relay w --relay x")).isEqualTo("w:1,rpc=2 x:5,rpc=off");
        assertThat(relaysAfter("--relay w --relay busy")).isEqualTo("w:1,rpc=2 busy:27101,rpc=off");
    }

    private String relaysAfter(String options) {
        works("chain set one " + options);
        return relaysOf("one");
    }

    private String relaysOf(String id) {
        try (MemberConnection member =
                new MemberConnection(scene.configuration("a"), Poller.SYSTEM, new PrintWriter(System.err))) {
            return String.join(
                    " ",
                    new ChainClient(member, false)
                            .inUse(id).relays().stream()
                                    .map(ChainDefinition.RelayNode::text)
                                    .toList());
        }
    }

    @Test
    void aStandbyJoinsAllChainsOfAHostWhichCanThenRetire() throws Exception {
        scene = new StatusScene(directory, 3, "").signing();
        giveBothKeys();
        works("chain add one --public-key " + KEY_1 + " --relay old:1 --relay-rpc 2");
        works("chain add two --public-key " + KEY_2 + " --relay old:3");
        String standby = "cluster relay standby new --for old";
        assertThat(refused(standby, 22)).contains("cluster relay invite new");
        works("cluster relay admit old --fingerprint " + "ab".repeat(32));
        works("cluster relay admit new --fingerprint " + "cd".repeat(32));
        refused("cluster relay standby old --for old", 2);
        assertThat(refused("cluster relay standby new --for olt", 22)).contains("did you mean old?");
        refused("cluster relay retire olt", 22);

        // As after an interruption, only one chain has the standby.
        works("chain set two --relay old --relay new:4");
        String before = works("chain export");
        assertThat(refused("cluster relay retire old", 22)).contains("only node of one");
        assertThat(works(standby + " --dry-run")).contains("new:1,rpc=2");
        assertThat(works("chain export")).isEqualTo(before);

        assertThat(works(standby)).contains("tcp://127.0.0.1:1", "Changed 1 chain.");
        assertThat(works(standby + " --json")).containsPattern("\"changes\" : \\[ *]");
        works("cluster relay retire old --dry-run");
        assertThat(relaysOf("one")).isEqualTo("old:1,rpc=2 new:1,rpc=2");
        assertThat(relaysOf("two")).isEqualTo("old:3 new:4");

        assertThat(works("cluster relay retire old")).contains("Changed 2 chains.");
        works("cluster relay retire old");
        assertThat(relaysOf("one")).isEqualTo("new:1,rpc=2");
        assertThat(relaysOf("two")).isEqualTo("new:4");
    }

    @Test
    void aChainMovesIntoTheClusterWhileItSignsAndItsTablesCanGo() throws Exception {
        scene = new StatusScene(directory, 3, "").signing();
        String ofB = Files.readString(scene.file("b"));
        Files.writeString(scene.file("b"), ofB.replace("[[validator]]\n", "[[validator]]\nmax_height = \"99\"\n"));
        assertThat(refused("chain adopt", 22)).contains("member b has different settings", "+ max_height = \"99\"");
        Files.writeString(scene.file("b"), "broken");
        assertThat(refused("chain adopt", 22)).contains("The settings of b cannot be compared", "RK-2540");
        Files.writeString(scene.file("b"), ofB);

        assertThat(works("chain adopt")).contains(CHAIN + " is now in the cluster", "You can delete its [[chain]]");
        scene.signsAgain(4, 5);
        assertThat(works("chain adopt")).contains("already in the cluster", "Keep the table of its key");

        scene.edit(text ->
                text.replaceAll("(?s)\\[\\[chain]].*(?=\\[\\[providers)", "").replaceAll("chain_ids = .*\n", ""));
        scene.reload();
        scene.signsAgain(6, 7);
        assertThat(works("chain list")).containsPattern(CHAIN + " +signing +cluster +a,b,c ");
    }

    @Test
    void anAddedChainSignsOnlyAfterTheTakeOverAndStaysSealedWhenItIsAddedAgain() throws Exception {
        scene = new StatusScene(directory, 1, "");
        String node = scene.configuration("a").validators().get(0).address().toString();
        scene.edit(text -> text.substring(0, text.indexOf("[[chain]]")));
        scene.start();
        String add = "chain add " + CHAIN + " --key key --yes --validator " + node;

        works(add);
        assertThat(scene.report("a").chain(CHAIN).orElseThrow().links()).isEmpty();
        works("chain take-over " + CHAIN + " --new-chain --old-signer-stopped --no-wait");
        scene.startNode();
        scene.signsAgain(1, 3);
        assertThat(works(add)).contains("Its key is enrolled").doesNotContain("take-over");

        works("chain remove " + CHAIN + " --yes");
        assertThat(works(add)).contains(CHAIN + " was added", "Its key stays sealed");
        assertThat(scene.key().sealed()).isTrue();
    }

    @Test
    void allChainsOfTmkmsArePreparedAndTheOthersAreNamed() throws Exception {
        scene = new StatusScene(directory, 1, "").start();
        scene.works("softsign keygen plain.key");
        Path passphrase = Files.writeString(directory.resolve("words"), "a long passphrase for the test");
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
        scene.works("softsign encrypt --passphrase-file " + passphrase + " " + directory.resolve("plain.key") + " "
                + directory.resolve("old.key"));
        Path state = Files.writeString(directory.resolve("hub.json"), "{}");
        Files.writeString(directory.resolve("tmkms.toml"), """
                [[chain]]
                id = "hub"
                state_file = "%s"
                [[chain]]
                id = "zone"
                [[chain]]
                id = "hsm"
                [[validator]]
                chain_id = "hub"
                addr = "tcp://127.0.0.1:27101"
                max_height = "500"
                [[validator]]
                chain_id = "zone"
                addr = "unix:///nowhere/zone.sock"
                [[providers.softsign]]
                chain_ids = ["hub", "zone"]
                path = "old.key"
                passphrase_file = "words"
                [[providers.ledgertm]]
                chain_ids = ["hsm"]
                """.formatted(state));

        assertThat(refused("chain add --from tmkms.toml --dry-run", 22)).contains("Unix socket");
        assertThat(refused("chain add hsm --from tmkms.toml --threshold 2", 22)).contains("cannot be split");
        Files.writeString(
                directory.resolve("wrong.toml"),
                Files.readString(directory.resolve("tmkms.toml"))
                        .replace("path = ", "public_key = \"" + KEY_1 + "\"\npath = "));
        assertThat(refused("chain add hub --from wrong.toml --yes", 22)).contains("but public_key is " + KEY_1);
        assertThat(works("chain add zone --from tmkms.toml --relay host --dry-run"))
                .as("tmkms dials 27101 for another chain")
                .contains("127.0.0.1:27102");
        assertThat(works("chain add hub --from tmkms.toml --relay host:27101 --dry-run"))
                .contains("127.0.0.1:27101");
        Run run = run("chain add --from tmkms.toml --relay host --yes");

        assertThat(run.exitCode()).isEqualTo(22);
        assertThat(run.err()).contains("hsm was skipped", "--public-key");
        assertThat(run.out())
                .contains("raftkms chain take-over hub -c " + scene.file("a") + "\n", "zone was added")
                .doesNotContain("--state " + state);
        giveBothKeys();
        assertThat(works("chain add hsm --from tmkms.toml --relay host --public-key " + KEY_1))
                .contains("Its key is in a device");
        assertThat(works("chain export"))
                .contains("max_height = \"500\"", "host:27102", "host:27103", "host:27104")
                .as("the port of tmkms")
                .doesNotContain("host:27101");
    }

    @Test
    void eachCosignerOfHorcruxGivesItsOwnShardToItsOwnMember() throws Exception {
        scene = new StatusScene(directory, 3, "").start();
        List<String> members = List.of("a", "b", "c");
        String printed = "";
        for (int i = 1; i <= 3; i++) {
            Path home = Files.createDirectories(directory.resolve("cosigner_" + i + "/state"))
                    .getParent();
            for (String file : List.of("horcrux-1_shard.json", "state/horcrux-1_share_sign_state.json")) {
                try (InputStream in = getClass().getResourceAsStream("/horcrux/cosigner_" + i + "/" + file)) {
                    Files.copy(in, home.resolve(file));
                }
            }
            Files.writeString(home.resolve("config.yaml"), """
                    signMode: threshold
                    thresholdMode:
                      threshold: 2 # of 3
                      cosigners:
                      - shardID: 1
                        p2pAddr: tcp://127.0.0.1:5
                      - shardID: 2
                        p2pAddr: tcp://127.0.0.1:6
                      - shardID: 3
                        p2pAddr: tcp://127.0.0.1:7
                    chainNodes:
                    - privValAddr: "tcp://127.0.0.1:4"
                    debugAddr: ""
                    """.replace("\n", "\r\n"));
            String member = members.get(i - 1);
            printed = scene.works("chain add --from " + home + " -c " + scene.file(member));
            assertThat(printed)
                    .contains("take-over horcrux-1 -c " + scene.file(member) + " --state "
                            + home.resolve("state/horcrux-1_share_sign_state.json"));
            soon().until(() -> members.stream()
                    .allMatch(one -> scene.run("chain show horcrux-1 -c " + scene.file(one))
                            .out()
                            .contains("threshold = 2")));
            String holders = String.join(", ", members.subList(0, i));
            soon().untilAsserted(() ->
                    assertThat(works("chain show horcrux-1")).containsPattern("  key on +" + holders + "\n"));
            if (i == 1) {
                soon().untilAsserted(() -> assertThat(works("chain show horcrux-1"))
                        .contains("Horcrux home", "on member b: raftkms chain add horcrux-1"));
            }
        }

        soon().untilAsserted(() -> assertThat(works("chain show horcrux-1"))
                .contains("validators = [\"tcp://127.0.0.1:4\"]")
                .doesNotContain("unusable"));
        String takeOver =
                printed.substring(printed.lastIndexOf("chain take-over")).strip() + " --old-signer-stopped --no-wait";
        assertThat(scene.run(takeOver).err()).contains(MessageCode.OLD_SIGNER_HAS_KEY.code());
        assertThat(scene.run("state init horcrux-1 --height 900 -c " + scene.file("c"))
                        .err())
                .contains(MessageCode.OLD_SIGNER_HAS_KEY.code());
        for (String member : List.of("c", "b")) {
            Path home = directory.resolve("cosigner_" + (members.indexOf(member) + 1));
            Files.delete(home.resolve("horcrux-1_shard.json"));
            String leave = "chain leave-horcrux horcrux-1 " + home + " -c " + scene.file(member);
            assertThat(scene.run(takeOver).err()).contains(MessageCode.OLD_SIGNER_HAS_KEY.code(), leave);
            scene.works(leave);
        }
        scene.works(takeOver);

        soon().untilAsserted(() -> works("cluster shares refresh"));
        Path share = PushedKeys.directory(scene.configuration("a")).resolve(ShareScene.HORCRUX_ADDRESS + ".share");
        works("chain add --from " + directory.resolve("cosigner_1"));
        assertThat(ShareFile.parse(Files.readAllBytes(share)).shares(Optional.empty()))
                .first()
                .extracting(KeyShare::generation)
                .isEqualTo(2L);
    }

    /** {@code --public-key} names only a key that a member has. */
    private void giveBothKeys() {
        PrintWriter unread = new PrintWriter(new StringWriter());
        try (MemberConnection a = new MemberConnection(scene.configuration("a"), Poller.SYSTEM, unread)) {
            new KeyPush(a, unread, true, List.of(), new SecureRandom())
                    .give(List.of(GivenKey.whole(SEED_1, null), GivenKey.whole(SEED_2, null)), false);
        }
    }

    private Run apply(String toml) throws IOException {
        Files.writeString(directory.resolve("chains.toml"), toml);
        return run("chain apply chains.toml --yes");
    }

    private Run run(String line) {
        return scene.run(line + " -c " + scene.file("a"));
    }

    private String works(String line) {
        return scene.works(line + " -c " + scene.file("a"));
    }

    private String refused(String line, int exitCode) {
        Run run = run(line);
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isEqualTo(exitCode);
        return run.err();
    }

    private static String publicKey() {
        try (SecretSeed seed = SecretSeed.random(new SecureRandom())) {
            return seed.publicKey().hex();
        }
    }
}
