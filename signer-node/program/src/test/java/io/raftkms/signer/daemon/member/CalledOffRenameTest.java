package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A chain returns to an id under which its key was sealed, with the commands that are advised. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class CalledOffRenameTest {
    private static final String RENAME = "chain rename " + CHAIN + " chain-2 --yes --new-chain";

    @TempDir
    private Path directory;

    @AutoClose
    private StatusScene scene;

    @BeforeEach
    void rename() throws Exception {
        scene = new StatusScene(directory, 1, "").signing();
        works("chain adopt --yes");
        scene.edit(text ->
                text.replaceAll("(?s)\\[\\[chain]].*(?=\\[\\[providers)", "").replaceAll("chain_ids = .*\n", ""));
        scene.reload();
        works("chain set " + CHAIN + " --max-height 500");
        works(RENAME + " --out final.json");
    }

    @Test
    void theOldChainGetsItsVoteAndTheRenameCanBeMadeLater() throws Exception {
        returnAsAdvised("chain rename chain-2 " + CHAIN + " --yes --new-chain");

        assertThat(works("chain export")).contains("max_height = \"500\"").doesNotContain("chain-2");
        scene.startNode();
        assertThat(scene.ask(3, 0, Step.PRECOMMIT, StatusScene.block(2))).isNotInstanceOf(SigningOutcome.Signed.class);
        assertThat(scene.ask(4, 0, Step.PREVOTE, BlockId.NIL)).isInstanceOf(SigningOutcome.Signed.class);
        scene.signsAgain(5, 8);

        returnAsAdvised(RENAME);
        scene.moveNodeTo("chain-2");
        scene.startNode();
        assertThat(scene.ask(1, 0, Step.PREVOTE, BlockId.NIL)).isInstanceOf(SigningOutcome.Signed.class);
    }

    @Test
    void aTakeoverWithTheClustersOwnFileNamesTheImport() throws Exception {
        String node = "tcp://127.0.0.1:" + ((InetSocketAddress) scene.node().address()).getPort();
        works("chain remove chain-2 --retire --yes");
        works("chain add " + CHAIN + " --key key --yes --validator " + node);

        Run refused = on("chain take-over " + CHAIN + " --old-signer-stopped --chain-waits --yes --state final.json");
        assertThat(refused.err()).contains(MessageCode.IMPORT_REFUSED.code());
        assertThat(scene.key().sealed()).isTrue();
        scene.works(advised(refused) + " --yes");

        scene.startNode();
        assertThat(scene.ask(4, 0, Step.PREVOTE, BlockId.NIL)).isInstanceOf(SigningOutcome.Signed.class);
    }

    private void returnAsAdvised(String rename) {
        Run refused = on(rename);
        assertThat(refused.err()).contains(MessageCode.DEFINITION_REFUSED.code());
        assertThat(advised(refused)).startsWith("chain rename");
        scene.works(advised(refused) + " --yes");
        List<String> steps = scene.works(advised(refused) + " --yes")
                .lines()
                .filter(line -> line.startsWith("  raftkms "))
                .map(line -> line.substring("  raftkms ".length()))
                .toList();
        assertThat(steps).hasSize(2);
        soon().until(() -> scene.run(steps.get(0)).exitCode() == 0);
        scene.works(steps.get(1) + " --chain-waits --yes");
    }

    private static String advised(Run run) {
        return run.err()
                .lines()
                .flatMap(line -> StatusScene.commands(line).stream())
                .findFirst()
                .orElseThrow(() -> new AssertionError(run.err()));
    }

    private Run on(String line) {
        return scene.run(line + " -c " + scene.file("a"));
    }

    private String works(String line) {
        return scene.works(line + " -c " + scene.file("a"));
    }
}
