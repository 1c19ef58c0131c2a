package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.marks.origin.HomeOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A home that an earlier release has grown, and that has imported no key yet. */
@Tag("slow")
@NullMarked
class UnfinishedGrowthTest {
    @Test
    void importNamesTheReleaseThatFinishesTheGrowth(@TempDir Path directory) throws Exception {
        try (StatusScene scene = new StatusScene(directory, 1, "")) {
            ChainKey key =
                    new ChainKey("grown-1", new RecordedKey(1).publicKey().hex());
            Files.writeString(
                    scene.configuration("a").home().resolve(HomeOrigin.FILE),
                    HomeOrigin.of(HomeOrigin.GROW, "grown", List.of(key)).text());
            Files.write(
                    directory.resolve("state.json"),
                    new StateFile.TmkmsStateFile(new HeightRoundStep(5, 0, Step.PRECOMMIT), StatusScene.BLOCK)
                            .encode());
            scene.start();

            Run run =
                    scene.run("state import --chain-id grown-1 --old-signer-stopped state.json -c " + scene.file("a"));

            assertThat(run.err()).contains(MessageCode.ENROLMENT_ELSEWHERE.code(), "0.3.1");
            assertThat(scene.report("a").keys()).isEmpty();
        }
    }
}
