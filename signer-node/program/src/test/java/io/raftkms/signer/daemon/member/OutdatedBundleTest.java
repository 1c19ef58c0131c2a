package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.daemon.member.StatusScene.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which commands tell the operator to export a new bundle. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class OutdatedBundleTest {
    @TempDir
    private Path directory;

    @AutoClose
    private StatusScene scene;

    @Test
    void onlyAChangeThatARecoveryNeedsAsksForANewBundle() throws Exception {
        scene = new StatusScene(directory, 3, "").start();
        String admit = "cluster relay admit one --fingerprint " + "ab".repeat(32);
        String set = "chain set " + CHAIN + " --max-height 900";

        // No bundle can exist before the first key.
        keeps("state init --new-chain --chain-id " + CHAIN);
        outdates("chain adopt --yes");
        keeps(set + " --dry-run");
        outdates(set);
        keeps(set);
        keeps(set + "0 --json");
        keeps(admit + " --dry-run");
        outdates(admit);
        keeps(admit);
        outdates("chain set " + CHAIN + " --no-validator --relay one");
        outdates("cluster relay admit two --fingerprint " + "cd".repeat(32));
        outdates("cluster relay standby two --for one");
        outdates("cluster relay retire one");
        outdates("cluster relay revoke one");
        keeps("state raise --height 50 --chain-id " + CHAIN);
        outdates("pause --chain-id " + CHAIN);
        outdates("resume --chain-id " + CHAIN);
        keeps("chain list");
        keeps("state export --out plain.json --chain-id " + CHAIN);
        keeps("chain remove --retire --dry-run " + CHAIN);
        outdates("chain remove --retire --yes " + CHAIN);
    }

    private void outdates(String line) throws IOException {
        List<String> notes = notes(line);
        assertThat(notes).as(line).hasSize(1);

        String export = StatusScene.commands(notes.get(0)).get(0);
        scene.works(export);
        Path bundle = directory.resolve(export.replaceFirst(".*--out (\\S+).*", "$1"));
        scene.works("state verify " + bundle + " --ca m/ca/ca.pem");
        Files.delete(bundle);
    }

    private void keeps(String line) {
        assertThat(notes(line)).as(line).isEmpty();
    }

    private List<String> notes(String line) {
        Run run = scene.run(line + " -c " + scene.file("b"));
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isZero();
        assertThat(run.out()).doesNotContain("--out bundle");
        return run.err().lines().filter(said -> said.contains("--out bundle")).toList();
    }
}
