package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.PublicKeyText;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.marks.rpc.FakeNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code chain rotate} with real members, and what the other commands and the status make of a rotation. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("slow")
class ChainRotateCommandTest {
    private static final String ROTATE = "chain rotate " + CHAIN + " --yes";

    @TempDir
    private Path directory;

    @AutoClose
    private StatusScene scene;

    @AutoClose
    private FakeNode rpc;

    @Test
    void aRotationIsRefusedCompletedCancelledAndTakenUpAgainAsShares() throws Exception {
        scene = new StatusScene(directory, 3, "").start();
        refusedUntilTheChainSignsWithRpc();
        String old = definition().publicKey();

        ChainDefinition pending = pendingWhileAMemberIsDown();
        otherCommandsKeepIt(pending);
        cancelledAndTakenUpAgain(pending);

        Files.writeString(directory.resolve("pass"), "a long passphrase");
        Files.setPosixFilePermissions(directory.resolve("pass"), PosixFilePermissions.fromString("rw-------"));
        String shares = ROTATE + " --threshold 2 --backup shares.key --backup-passphrase-file pass";
        String transaction = transaction(works("a", shares));
        assertThat(transaction(works("a", shares))).isEqualTo(transaction);
        assertThat(scene.works("softsign decrypt %1$s/shares.key %1$s/plain.key --passphrase-file %1$s/pass"
                        .formatted(directory)))
                .contains(PublicKeyText.cosmosJson(next().publicKey()));
        switched(old);
    }

    @Test
    void theClusterFollowsTheChainToAKeyWhoseRotationWasCancelledLongAgo() throws Exception {
        String old = pendingOn(3);
        KeyId first = next();
        rpc.fail();
        works("a", "chain rotate --cancel " + CHAIN);
        rpc.recover();
        assertThat(definition().next()).isNull();
        soon().untilAsserted(() -> assertThat(scene.report("a").chains())
                .extracting(ChainStatus::nextKey)
                .containsOnlyNulls());
        assertThat(works("a", "chain show " + CHAIN).out()).contains(address(first));

        works("a", ROTATE + " --no-backup");
        KeyId second = next();
        works("a", ROTATE + " --cancel");
        for (KeyId kept : List.of(first, second)) {
            assertThat(on("a", "key delete --dry-run " + address(kept)).err())
                    .contains(MessageCode.KEY_DELETION_REFUSED.toString());
        }
        String leader = scene.report("a").leader();
        scene.stop(leader);
        scene.start();

        rpc.validators(Map.of(old, 1L, FakeNode.OTHER, 9L));
        rpc.validatorsFrom(FakeNode.FIRST + 500, Map.of(address(first), 1L, FakeNode.OTHER, 9L));
        rpc.isAt(FakeNode.FIRST + 500);
        soon().until(() -> definition().key().equals(first));

        rpc.validatorsFrom(FakeNode.FIRST + 1000, Map.of(address(second), 1L, FakeNode.OTHER, 9L));
        rpc.isAt(FakeNode.FIRST + 1000);
        soon().until(() -> definition().keys().equals(List.of(second)));
        soon().untilAsserted(() -> assertThat(scene.report("a").keys())
                .extracting(KeyReport::address)
                .containsExactly(address(second)));
    }

    @Test
    void aCancelledKeyHidesNoTmkmsAndCanBeDeletedOnceItIsForgotten() throws Exception {
        pendingOn(1);
        String delete = "key delete --dry-run " + address(next());
        works("a", ROTATE + " --cancel");

        Path state = scene.configuration("a").home().resolve(CHAIN + "_priv_validator_state.json");
        AtomicLong height = new AtomicLong();
        soon().until(() -> {
            Files.writeString(
                    state,
                    "{\"height\":\"%d\",\"round\":\"0\",\"step\":2,\"block_id\":null}"
                            .formatted(height.incrementAndGet()));
            return scene.report("a").keys().stream().anyMatch(key -> Boolean.TRUE.equals(key.secondSigner()));
        });

        refused("a", "chain rotate --cancel --forget " + CHAIN, "--yes");
        assertThat(on("a", delete).exitCode()).isNotZero();
        works("a", ROTATE + " --cancel --forget");
        assertThat(definition().successors()).isEmpty();
        works("a", delete);
    }

    /** Returns the address of the present key. */
    private String pendingOn(int members) throws Exception {
        scene = new StatusScene(directory, members, "").start();
        works("a", "chain adopt --yes");
        works("a", "chain take-over " + CHAIN + " --new-chain --no-wait");
        String old = address(definition().key());
        rpc = new FakeNode(CHAIN, old);
        rpc.makes(0);
        works("a", "chain set " + CHAIN + " --rpc " + rpc.uri());
        works("a", ROTATE + " --no-backup");
        return old;
    }

    private void refusedUntilTheChainSignsWithRpc() throws Exception {
        refused("a", ROTATE + " --no-backup", "chain adopt");
        works("a", "chain adopt --yes");
        refused("a", ROTATE + " --no-backup", "RK-2530", "only prepared");
        works("a", "chain take-over " + CHAIN + " --new-chain --no-wait");
        refused("a", ROTATE + " --no-backup", "RK-2530", "has no RPC");
        rpc = new FakeNode(CHAIN, address(definition().key()));
        rpc.makes(0);
        rpc.waitsForTransactions();
        works("a", "chain set " + CHAIN + " --rpc " + rpc.uri());
        refused("a", ROTATE, "--backup or --no-backup");
        assertThat(on("a", ROTATE + " --backup key").err()).contains("already exists");
        refused("a", ROTATE + " --key key --never-signed", "already has this key");

        scene.works("softsign keygen given.key");
        refused("a", ROTATE + " --key given.key", "--never-signed");
        assertThat(works("a", ROTATE + " --backup new.json --dry-run").out()).contains("would rotate");
        assertThat(directory).isDirectoryNotContaining("glob:**/new.json*");
        assertThat(directory.resolve("m/a/pushed-keys")).doesNotExist();
    }

    private ChainDefinition pendingWhileAMemberIsDown() throws Exception {
        String down = scene.report("a").leader().equals("c") ? "b" : "c";
        // Without --yes, the command ends after the backup and before the push.
        assertThat(on("a", "chain rotate " + CHAIN + " --backup new.json").exitCode())
                .isNotZero();
        byte[] backup = Files.readAllBytes(directory.resolve("new.json." + CHAIN + ".unfinished"));
        assertThat(definition().next()).isNull();
        scene.stop(down);
        refused("a", ROTATE + " --backup new.json --dry-run", "RK-2531");

        Run incomplete = refused("a", ROTATE + " --backup new.json", "RK-2531", "no answer from " + down);
        assertThat(incomplete.out() + incomplete.err())
                .contains("Do not send the transaction yet")
                .doesNotContain("rotate-cons-pub-key");
        assertThat(directory.resolve("new.json")).hasBinaryContent(backup);
        assertThat(Files.getPosixFilePermissions(directory.resolve("new.json")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        scene.start();
        soon().untilAsserted(() -> assertThat(scene.report("a").verdict().warnings())
                .anyMatch(warning -> warning.contains("missing or unusable on " + down + ":")));

        String transaction = transaction(works("a", ROTATE));
        assertThat(transaction).contains(PublicKeyText.cosmosJson(next().publicKey()));
        assertThat(scene.works("softsign show " + directory.resolve("new.json")))
                .contains(address(next()));
        assertThat(transaction(works(down, ROTATE + " --backup new.json"))).isEqualTo(transaction);
        refused("a", ROTATE + " --backup another.json", "is not its backup");
        Files.copy(directory.resolve("given.key"), directory.resolve("new.json." + CHAIN + ".unfinished"));
        works("a", ROTATE + " --backup new.json");
        assertThat(directory.resolve("new.json")).hasBinaryContent(backup);
        refused("a", ROTATE + " --threshold 2", "already has a pending rotation");
        return definition();
    }

    private void otherCommandsKeepIt(ChainDefinition pending) throws Exception {
        scene.startNode();
        assertThat(scene.votes(1, 3)).isTrue();
        soon().untilAsserted(() -> {
            ClusterReport status = scene.report("a");
            assertThat(status.ready()).as(status.cause()).isTrue();
            assertThat(status.verdict().warnings()).isEmpty();
            assertThat(status.chains()).extracting(ChainStatus::nextKey).containsExactly(address(next()));
        });
        assertThat(works("a", "chain show " + CHAIN).out()).contains("rotates to", address(next()));
        Files.writeString(
                directory.resolve("before.toml"), works("a", "chain export").out());
        works("a", "chain set " + CHAIN + " --network celestia");
        works("a", "chain apply before.toml --yes");
        works("a", "state export --out pending.json --chain-id " + CHAIN);
        refused("a", "chain remove --yes " + CHAIN, "is pending");
        refused("a", "chain rename " + CHAIN + " chain-2 --yes --new-chain", "is pending");
        assertThat(definition()).isEqualTo(pending);
    }

    private void cancelledAndTakenUpAgain(ChainDefinition pending) {
        works("a", ROTATE + " --cancel --ignore-rpc");
        works("a", "chain apply before.toml --yes");
        assertThat(definition().cancelled()).containsExactly(pending.next());
        works("a", ROTATE + " --never-signed --public-key " + pending.next().publicKey());
        assertThat(definition()).isEqualTo(pending);

        String undo = works("a", ROTATE + " --cancel --forget")
                .out()
                .lines()
                .filter(line -> line.contains("raftkms chain rotate"))
                .findFirst()
                .orElseThrow()
                .replaceFirst(" *raftkms ", "");
        assertThat(definition().next()).isNull();

        String taken = address(pending.rotated().orElseThrow().key());
        rpc.validators(Map.of(address(pending.key()), 1L, taken, 9L));
        assertThat(scene.run(undo).err()).contains("has signed block");
        rpc.hasOnePartOf(10);
        scene.works(undo);

        assertThat(definition()).isEqualTo(pending);
        works("a", ROTATE + " --cancel");
    }

    private void switched(String old) throws Exception {
        KeyId next = next();
        ChainDefinition pending = definition();
        scene.commit(new Command.Rotate(pending.key(), next.publicKey(), false));
        scene.define(pending.rotated().orElseThrow());
        soon().until(() -> definition().key().equals(next));

        soon().untilAsserted(() -> {
            ClusterReport status = scene.report("a");
            assertThat(status.keys()).extracting(KeyReport::address).containsExactly(address(next));
            assertThat(status.chains()).extracting(ChainStatus::nextKey).containsOnlyNulls();
            assertThat(status.verdict().warnings()).isEmpty();
        });
        assertThat(works("a", ROTATE + " --cancel").out()).contains("No rotation");
        assertThat(works("a", ROTATE + " --key plain.key --never-signed --json").out())
                .contains("\"switched\"");
        assertThat(works("a", ROTATE + " --no-backup --dry-run").err())
                .as("a repeated command names the rotation that has just finished")
                .contains(address(pending.key()), address(next), "chain rotate " + CHAIN);
        refused("a", "chain apply before.toml --yes", "If the key was rotated");
        refused("a", ROTATE + " --whole --never-signed --public-key " + old, "former key of " + CHAIN);
        works("a", "pause --chain-id " + CHAIN);
        works("a", "state export --out rotated.json --chain-id " + CHAIN);
        works("a", "chain remove --yes --format tmkms " + CHAIN);
        soon().until(() -> scene.report("a").keys().isEmpty());
        soon().untilAsserted(() ->
                assertThat(works("a", "chain list --all").out()).containsPattern(CHAIN + " +removed +cluster +a,b,c "));
    }

    private static String transaction(Run run) {
        return run.out()
                .lines()
                .filter(line -> line.contains(" tx staking rotate-cons-pub-key "))
                .findFirst()
                .orElseThrow();
    }

    private KeyId next() {
        return definition().rotated().orElseThrow().key();
    }

    private static String address(KeyId key) {
        return ConsensusAddress.of(key.publicKey()).hex();
    }

    private ChainDefinition definition() {
        try (AdminClient client =
                new AdminClient(scene.configuration("a").admin().socket())) {
            return client.get(AdminRoute.DEFINITIONS).chain(CHAIN).orElseThrow();
        }
    }

    private Run on(String member, String line) {
        return scene.run(line + " -c " + scene.file(member));
    }

    private Run works(String member, String line) {
        Run run = on(member, line);
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isZero();
        return run;
    }

    private Run refused(String member, String line, String... texts) {
        Run run = on(member, line);
        assertThat(run.err()).as(line).contains(texts);
        assertThat(run.exitCode()).as(run.err()).isEqualTo(22);
        return run;
    }
}
