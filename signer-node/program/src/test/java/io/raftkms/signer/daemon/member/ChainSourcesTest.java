package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.cli.chain.OldHomes;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Chains and keys from other signers reach real members. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("long")
class ChainSourcesTest {
    @TempDir
    private Path directory;

    private StatusScene scene;

    @AfterEach
    void stopMembers() throws Exception {
        scene.close();
    }

    @Test
    void everyShapeIsPreparedAndAnExpandedKeySigns() throws Exception {
        scene = new StatusScene(directory, 3, "");
        String node = scene.configuration("a").validators().get(0).address().toString();
        scene.edit(text -> text.substring(0, text.indexOf("[[chain]]")));
        scene.start();
        Map<String, ConsensusPublicKey> expected = new HashMap<>();
        for (OldHomes.Shape shape : OldHomes.writeAll(directory)) {
            String add = "chain add --from " + shape.path() + " --relay host --no-guess-votes --yes";
            boolean repeated = shape.keys().size() > 1 || shape.keys().containsKey("x-64");
            for (String line : repeated ? List.of(add + " --dry-run", add, add) : List.of(add)) {
                Run run = run(line);
                assertThat(run.exitCode())
                        .as("%s%n%s", shape, run.err())
                        .isEqualTo(shape.devices().isEmpty() ? 0 : 22);
                shape.devices()
                        .forEach(id -> assertThat(run.err())
                                .contains("raftkms chain add " + id + " -c " + scene.file("a") + " --from "
                                        + shape.path() + " --relay host --no-guess-votes --public-key PUBLIC_KEY"));
            }
            expected.putAll(shape.keys());
        }
        assertThat(defined())
                .hasSameSizeAs(expected)
                .allSatisfy((id, chain) -> assertThat(chain.key().publicKey()).isEqualTo(expected.get(id)));

        works("chain set x-96 --no-relay --validator " + node);
        works("chain take-over x-96 --new-chain --old-signer-stopped --no-wait");
        scene.moveNodeTo("x-96");
        scene.startNode();
        scene.signsAgain(1, 3);
    }

    @Test
    void chainStopsForASecondSignerUnlessThatIsTurnedOffAndDoctorRecommendsIt() throws Exception {
        scene = new StatusScene(directory, 1, "").start();
        String add = "chain add --key key --yes --relay host ";
        works(add + "on --relay host");
        works(add + "on --relay host");
        works(add + "blind --no-relay-rpc");
        works(add + "off --no-stop-on-foreign-signature");
        works(add + "off");
        works("chain set blind --relay-rpc 1");
        works("chain set off --guess-votes");
        Path exported = Files.writeString(directory.resolve("chains.toml"), works("chain export"));
        works("chain apply --yes " + exported);
        works("chain adopt");

        assertThat(defined().values())
                .filteredOn(ChainDefinition::stopOnForeignSignature)
                .extracting(ChainDefinition::id)
                .containsExactly("blind", CHAIN, "on");
        assertThat(Json.STRICT.readTree(works("chain export --json")).findValues("stop_on_foreign_signature"))
                .extracting(JsonNode::toString)
                .containsExactly("true", "true", "false", "true");
        Run doctor = run("doctor");
        List<String> advice = doctor.out()
                .lines()
                .filter(line -> line.contains("--stop-on-foreign-signature"))
                .toList();
        assertThat(advice).hasSize(1);
        scene.follow(advice.get(0));
        assertThat(defined().get("off").stopOnForeignSignature()).isTrue();
        assertThat(run("doctor").exitCode()).isEqualTo(doctor.exitCode());
    }

    @Test
    void explicitFalseInTheFileSurvivesTheAdoption() throws Exception {
        scene = new StatusScene(directory, 1, "");
        scene.setOnChain("stop_on_foreign_signature = false");
        scene.start();

        works("chain adopt");

        assertThat(defined().get(CHAIN).stopOnForeignSignature()).isFalse();
    }

    @Test
    void removedChainReturnsFromTheFileWithASecondValidator() throws Exception {
        scene = new StatusScene(directory, 1, "").signing();
        String first = scene.key().key().publicKey().hex();
        works("chain adopt");
        works("chain remove " + CHAIN + " --yes --out final.json");
        scene.reload();
        assertThat(works("chain list")).doesNotContain(CHAIN);
        assertThat(run("state import --old-signer-stopped --chain-id " + CHAIN + " final.json")
                        .exitCode())
                .isEqualTo(22);
        assertThat(scene.key().sealed()).isTrue();

        SecretSeed second = SecretSeed.random(new SecureRandom());
        new SoftsignKeyFile(SecretFile.ofThisProcess()).create(scene.file("a").resolveSibling("second.key"), second);
        String name = scene.configuration("a").keys().get(0).name();
        scene.edit(text -> text.replace("[[validator]]\n", "[[validator]]\nkey = '" + name + "'\n")
                + "\n[[providers.softsign]]\nchain_ids = ['" + CHAIN + "']\npath = 'second.key'\n");
        scene.reload();
        works("state import --never-used-elsewhere --old-signer-stopped --chain-id " + CHAIN + " --public-key " + first
                + " final.json");
        works("chain take-over --new-chain --no-wait " + CHAIN + " --public-key "
                + second.publicKey().hex());
        scene.stop("a");
        scene.start().startNode();

        assertThat(scene.votes(4, 8)).isTrue();
        soon().untilAsserted(() -> assertThat(works("chain list")).containsPattern(CHAIN + " .* file "));
        assertThat(run("chain add " + CHAIN + " --key key --relay host --yes").exitCode())
                .isEqualTo(22);
    }

    private Map<String, ChainDefinition> defined() {
        return AcceptedDefinitions.read(
                        new DataDirectory(scene.configuration("a").dataDirectory()))
                .chains();
    }

    private Run run(String line) {
        return scene.run(line + " -c " + scene.file("a"));
    }

    private String works(String line) {
        return scene.works(line + " -c " + scene.file("a"));
    }
}
