package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.files.StateFile.TmkmsStateFile;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.DefineChainRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.marks.origin.SignedHeights;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways out of a cluster, with a real member. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class ChainExitTest {
    @TempDir
    private Path directory;

    @AutoClose
    private StatusScene scene;

    @BeforeEach
    void start() throws Exception {
        scene = new StatusScene(directory, 1, "");
        scene.start();
    }

    @Test
    void goingBackNeedsTheOldFileOnceTheClusterHasVoted() throws Exception {
        works("state import --old-signer-stopped --chain-id " + CHAIN + " " + stateFile(20));
        scene.startNode();
        assertThat(scene.votes(21, 21)).isTrue();
        String remove = "chain remove " + CHAIN + " --yes --out final.json";

        for (String refused : List.of(remove, remove + " --dry-run", remove + " --state " + stateFile(0))) {
            assertThat(run(refused).err()).contains("RK-2519", "--state STATE_FILE");
        }
        assertThat(scene.key().sealed()).isFalse();

        assertThat(works(remove + " --state " + stateFile(20))).contains("[[chain]]");
        assertThat(written("final.json").at()).isEqualTo(at(21));
        assertThat(written("final.json").last()).isPresent();
        works("state export --final --yes --format tmkms --out later.json --chain-id " + CHAIN + " --state "
                + stateFile(30));
        assertThat(written("later.json").at()).isEqualTo(at(30));
        works("chain remove " + CHAIN + " --retire");
    }

    @Test
    void goingBackToTmkmsNeverLowersItsStateFile() throws Exception {
        Path live = directory.resolve("live.json");
        scene.setOnChain("state_file = \"" + live + "\"");
        Files.copy(stateFile(2), live);
        String back = "state export --final --yes --format tmkms --chain-id " + CHAIN + " --out ";

        // Never taken over: only a file from earlier stands in the way.
        works(back + "final.json");
        assertThat(directory.resolve("final.json")).doesNotExist();
        assertThat(run(back + stateFile(1)).err()).startsWith(MessageCode.FILE_EXISTS.code());

        scene.signing();
        works(back + "final.json");
        Files.move(directory.resolve("final.json"), live, StandardCopyOption.REPLACE_EXISTING);
        assertThat(written("live.json").at()).isEqualTo(at(3));
        works(back + "same.json");

        // tmkms has signed since.
        Files.copy(stateFile(9), live, StandardCopyOption.REPLACE_EXISTING);
        String refusal = run(back + "final.json").err();
        assertThat(refusal).contains(MessageCode.EXPORT_REFUSED.code());
        assertThat(directory.resolve("final.json")).doesNotExist();
        scene.follow(refusal.strip());
        assertThat(written("final.json").at()).isEqualTo(at(9));

        Path shared = Files.copy(scene.file("a"), scene.file("a").resolveSibling("tmkms.toml"));
        assertThat(scene.works("chain remove " + CHAIN + " --retire -c " + shared))
                .contains("Keep " + shared);
    }

    @Test
    void aHomeThatHasSignedAndLostItsLedgerDoesNotVouchForTheFileOfTmkms() throws Exception {
        SignedHeights.Key lost = new SignedHeights.Key(CHAIN, "ab".repeat(32), 500, null);
        new SignedHeights(1, "", List.of(lost), null, null)
                .write(scene.file("a").getParent());

        assertThat(run("state export --final --yes --format tmkms --out final.json --chain-id " + CHAIN)
                        .err())
                .startsWith(MessageCode.EXPORT_REFUSED.code());
    }

    @Test
    void wrongKeyIsRetiredAsAdvisedAfterASecondTakeover() throws Exception {
        scene.works("softsign keygen " + scene.file("a").resolveSibling("wrong.key"));
        String withRightKey = Files.readString(scene.file("a"));
        scene.edit(text -> text.replaceFirst("(?m)^path = .*$", "path = 'wrong.key'"));
        scene.reload();
        works("chain take-over " + CHAIN + " --old-signer-stopped --no-wait --state " + stateFile(20));
        scene.edit(text -> withRightKey);
        scene.reload();
        works("chain take-over " + CHAIN + " --new-chain --no-wait");
        scene.startNode();
        assertThat(scene.votes(1, 3)).isTrue();

        soon().until(() -> run("status").out().contains("--retire --yes"));
        ProblemReport problem = scene.report("a").overview().problems().get(0);
        assertThat(run("doctor").out()).doesNotContain("raftkms doctor");
        String removed = scene.works(problem.remedies().get(0).line().substring("raftkms ".length()));

        assertThat(removed).doesNotContain("[[chain]]");
        soon().until(() -> run("status").exitCode() == 0);
    }

    @Test
    void aRemovalSurvivesAChangedSettingAndCanBeRepeatedLater() throws Exception {
        signAsAdopted();
        try (AdminClient client = new AdminClient(socket())) {
            ChainDefinition before =
                    client.get(AdminRoute.DEFINITIONS).chain(CHAIN).orElseThrow();
            works("chain set " + CHAIN + " --max-height 99");
            works("state export --final --yes --out final.json --chain-id " + CHAIN);
            assertThat(client.call(
                                    AdminRoute.DEFINE_CHAIN,
                                    new DefineChainRequest(before, before.withRemoved(true), false))
                            .changed())
                    .isTrue();
        }

        works("chain remove " + CHAIN + " --out final.json");
        assertThat(run("chain remove " + CHAIN + " --out again.json").err()).contains("lower bound");

        assertThat(written("again.json").at()).isEqualTo(at(3));
        assertThat(run("chain remove " + CHAIN + " --out final.json --state " + stateFile(9))
                        .err())
                .contains(MessageCode.FILE_EXISTS.code());
    }

    @Test
    void aRenameFollowsACorrectedInitialHeight() throws Exception {
        signAsAdopted();
        String rename = "chain rename " + CHAIN + " chain-2 --yes --new-chain";
        assertThat(run(rename + " --out missing/final.json").exitCode()).isNotZero();
        assertThat(works("chain list --all")).doesNotContain("chain-2");

        assertThat(works(rename)).contains("On member a");
        works(rename + " --initial-height 7000000");

        scene.moveNodeTo("chain-2");
        scene.startNode();
        assertThat(scene.votes(1, 1)).isFalse();
        assertThat(scene.votes(7_000_000, 7_000_000)).isTrue();
    }

    @Test
    void aRenameFinishesAfterAnyLostReply() throws Exception {
        signAsAdopted();
        boolean lost = true;
        for (int request = 1; lost; request++) {
            String rename = "chain rename chain-%d chain-%d --yes --new-chain".formatted(request, request + 1);
            lost = losing(request, rename);
            works(rename);
            assertThat(scene.report("a").keys())
                    .extracting(key -> key.chainId() + " " + key.state())
                    .containsExactly("chain-" + (request + 1) + " enrolled");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"chain remove " + CHAIN, "state export --final --chain-id " + CHAIN})
    void aStateFileIsWrittenAfterAnyLostReplyAndByTwoRunsAtOnce(String command) throws Exception {
        signAsAdopted();
        loseEveryReplyInTurn(command + " --yes --out final.json");
        CompletableFuture<String> other =
                CompletableFuture.supplyAsync(() -> works(command + " --yes --out twice.json"));
        works(command + " --yes --out twice.json");

        assertThat(other.get()).contains("twice.json");
        assertThat(written("final.json").at()).isEqualTo(at(3));
        assertThat(written("twice.json").at()).isEqualTo(at(3));
    }

    private void loseEveryReplyInTurn(String line) throws IOException {
        int request = 1;
        while (losing(request, line)) {
            request++;
        }
        assertThat(request).isGreaterThan(2);
        works(line);
    }

    /** Returns whether the command made that many requests. */
    private boolean losing(int request, String line) throws IOException {
        try (LossySocket lossy = new LossySocket(socket(), request)) {
            run(line);
            return lossy.hasLostAReply();
        }
    }

    private void signAsAdopted() throws Exception {
        scene.signing();
        works("chain adopt --yes");
    }

    private Path socket() {
        return scene.configuration("a").admin().socket();
    }

    private Path stateFile(long height) throws IOException {
        return Files.write(
                directory.resolve("own-" + height + ".json"),
                new TmkmsStateFile(at(height), height == 0 ? BlockId.NIL : StatusScene.BLOCK).encode());
    }

    private StateFile written(String name) throws Exception {
        return StateFile.parse(Files.readAllBytes(directory.resolve(name)));
    }

    private static HeightRoundStep at(long height) {
        return new HeightRoundStep(height, 0, Step.PRECOMMIT);
    }

    private Run run(String line) {
        return scene.run(line + " -c " + scene.file("a"));
    }

    private String works(String line) {
        return scene.works(line + " -c " + scene.file("a"));
    }
}
