package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.BLOCK;
import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignConsensusKey;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A key that has signed elsewhere, and of which a copy signs again later. The member reads the chain's commits. */
@Tag("long")
@Timeout(300)
class CopiedKeyTest {
    /** Block 500 is from now, because only a recent vote shows that another signer runs. */
    private final Instant genesis = Instant.now().minusSeconds(500);

    private long newest = 500;

    @TempDir
    static Path directory;

    @AutoClose
    private StatusScene scene;

    @AutoClose
    private SoftsignConsensusKey copy;

    @AutoClose
    private FakeNode chain;

    @BeforeEach
    void start() throws Exception {
        scene = new StatusScene(directory, 1, "");
        copy = new SoftsignConsensusKey(
                new SoftsignKeyFile(SecretFile.ofThisProcess()).readAnyForm(directory.resolve("key")));
        chain = new FakeNode(CHAIN, ConsensusAddress.of(copy.publicKey()).hex());
        chain.makes(0);
        chain.times(genesis::plusSeconds);
        copySignsUntil(480);
        moveTo(newest);
        scene.setOnChain("rpc = \"" + chain.uri() + "\"");
        scene.start();
    }

    @Test
    void keyNeverSignsWhereTheChainHasASignatureOfIt() throws Exception {
        assertRefused("--new-chain");
        assertThat(assertRefused("--height 300")).contains("raftkms chain take-over " + CHAIN);
        CompletableFuture<String> takeover = CompletableFuture.supplyAsync(() -> scene.works(
                "chain take-over " + CHAIN + " --height 500 --old-signer-stopped --no-wait -c " + scene.file("a")));
        makeBlocksUntil(takeover::isDone);
        takeover.join();
        signsOnceConfirmed();

        // The copy keeps signing. Its older signatures may only raise the mark.
        newest = 600;
        soon().until(() -> {
            copySignsUntil(newest);
            moveTo(newest + 1);
            return scene.key().pausedForSecondSigner();
        });
        soon().until(() -> scene.key().mark().height() == newest - 1);

        scene.works("resume --chain-id " + CHAIN + " -c " + scene.file("a"));
        scene.startNode();
        assertThat(scene.ask(590, 0, Step.PREVOTE, BLOCK)).isInstanceOf(SigningOutcome.Refused.class);
        signsOnceConfirmed();
    }

    private void signsOnceConfirmed() throws InterruptedException {
        makeBlocksUntil(() -> scene.key().doubt().isEmpty());
        scene.startNode();
        assertThat(scene.votes(newest + 2, newest + 4)).isTrue();
    }

    private void makeBlocksUntil(BooleanSupplier done) {
        soon().pollInterval(Duration.ofSeconds(1)).until(() -> {
            moveTo(newest + 1);
            return done.getAsBoolean();
        });
    }

    private void moveTo(long height) {
        newest = height;
        chain.notFinalFrom(height);
        chain.isAt(height);
    }

    private void copySignsUntil(long last) {
        chain.signedIn(
                height -> height <= last,
                height -> new CanonicalVote(
                        Step.PRECOMMIT.messageType(), height, 0, BLOCK, genesis.plusSeconds(height), CHAIN),
                bytes -> copy.sign(bytes, Duration.ofMinutes(1)).join());
    }

    private String assertRefused(String mark) {
        StatusScene.Run run = scene.run("state init --chain-id " + CHAIN + " " + mark + " -c " + scene.file("a"));
        assertThat(run.exitCode()).as(run.err()).isEqualTo(22);
        assertThat(run.err()).contains("RK-2516", "block 480");
        return run.err();
    }
}
