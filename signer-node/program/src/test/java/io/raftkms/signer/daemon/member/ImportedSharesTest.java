package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.program.ShareScene;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members find mistakes in the share files that they were given, and the operator corrects them. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("slow")
class ImportedSharesTest {
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final String TAKE_OVER = "chain take-over horcrux-1 --new-chain --ignore-horcrux --no-wait";

    @TempDir
    private Path directory;

    private StatusScene scene;

    @AfterEach
    void stopMembers() throws Exception {
        scene.close();
    }

    @Test
    void wrongThresholdStopsTheTakeOverUntilItIsCorrected() throws Exception {
        ShareScene horcrux = ShareScene.in(Files.createDirectory(directory.resolve("old")));
        scene = new StatusScene(directory, 3, "").start();
        for (int i = 1; i <= 3; i++) {
            horcrux.works("chain add horcrux-1 --threshold 3 --validator tcp://127.0.0.1:4 --yes --key "
                    + ShareScene.shard(i) + " -c " + scene.file(MEMBERS.get(i - 1)));
            soon().until(() -> MEMBERS.stream()
                    .allMatch(one ->
                            scene.works("chain export -c " + scene.file(one)).contains("horcrux-1")));
        }
        String outdated = works("chain export");

        List<String> advice = soon().until(() -> warnings("any 2 shares"), all -> all.size() == 3);
        assertThat(works("chain show horcrux-1")).contains("NOT VERIFIED");
        assertThat(run(TAKE_OVER).err()).contains("RK-2545", "show threshold 2", "Keep the old signer running");

        MEMBERS.forEach(scene::stop);
        advice.forEach(scene::follow);
        scene.start();

        soon().untilAsserted(() -> assertThat(works("chain show horcrux-1"))
                .contains("2, verified", "threshold = 2")
                .doesNotContain("unusable"));
        assertThat(warnings("RK-1226")).isEmpty();
        works(TAKE_OVER);
        commandsFollowTheShareFiles(outdated);
    }

    /** The stored definition still has threshold 3, as it would after a resharing. */
    private void commandsFollowTheShareFiles(String outdated) throws Exception {
        String exported = works("chain export");
        assertThat(exported).contains("threshold = 2");
        assertThat(apply(exported).out()).contains("nothing to change");
        assertThat(apply(exported + "shared_key = true\n").out()).contains("Changed 1 chain");
        Run old = apply(outdated);
        assertThat(old.exitCode()).isZero();
        assertThat(old.err()).contains("export the file again");
        assertThat(apply(exported.replace("threshold = 2", "threshold = 4")).err())
                .contains("RK-2520", "have threshold 2");
        String add = "chain add horcrux-1 --yes --public-key " + ShareScene.HORCRUX_KEY + " --threshold ";
        assertThat(works(add + 2)).contains("already defined");
        assertThat(run(add + 3).err()).contains("as shares with threshold 2");

        // A member that has lost its share gets an empty file, and the advice has the present threshold.
        scene.stop("c");
        Files.delete(PushedKeys.directory(scene.configuration("c")).resolve(ShareScene.HORCRUX_ADDRESS + ".share"));
        scene.start();
        assertThat(works("chain push --yes")).contains("c is missing key shares", "Run 2 of these commands");
    }

    @Test
    void secondShareFileFailsAReloadButNotAStart() throws Exception {
        scene = new StatusScene(directory, 3, "--threshold 2");
        Path first = scene.configuration("a").shareFiles().get(0).path();
        scene.works("softsign import " + first + " " + directory.resolve("second"));
        String once = Files.readString(scene.file("a"));
        String twice = once + "[[providers.threshold]]\npath = \"" + directory.resolve("second") + "\"\n";
        Files.writeString(scene.file("a"), twice);

        scene.signing();
        works("reload");
        assertThat(warnings("RK-1229")).singleElement().asString().contains("never refreshed");

        Files.writeString(scene.file("a"), once);
        works("reload");
        soon().until(() -> warnings("RK-1229").isEmpty());

        Files.writeString(scene.file("a"), twice);
        Run refused = run("reload");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains("RK-1229");
    }

    private List<String> warnings(String words) {
        return scene.report("a").answering().stream()
                .flatMap(member -> member.facts().warnings().stream())
                .filter(warning -> warning.contains(words))
                .toList();
    }

    private Run apply(String toml) throws Exception {
        Files.writeString(directory.resolve("chains.toml"), toml);
        return run("chain apply chains.toml --yes");
    }

    private Run run(String line) {
        return scene.run(line + " -c " + scene.file("a"));
    }

    private String works(String line) {
        return scene.works(line + " -c " + scene.file("a"));
    }
}
