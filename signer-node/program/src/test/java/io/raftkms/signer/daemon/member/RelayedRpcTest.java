package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members, a real relay and the real commands. Only the relay is told where the node's RPC is. */
@Timeout(180)
@Tag("slow")
class RelayedRpcTest {
    private static final String TAKE_OVER = "chain take-over " + CHAIN + " --yes --old-signer-stopped";

    @TempDir
    private Path directory;

    @AutoClose
    private StatusScene scene;

    @AutoClose
    private FakeNode rpc;

    @Test
    void aChainIsTakenOverAndWatchedThroughItsRelay() throws Exception {
        scene = new StatusScene(directory, 3, "--relay node").start();
        String key = scene.report("a").answering().get(0).facts().keys().get(0).publicKey();
        int port = ((InetSocketAddress) scene.node().address()).getPort();
        rpc = new FakeNode(
                "other-1", ConsensusAddress.of(ConsensusPublicKey.ofHex(key)).hex());
        int rpcPort = rpc.uri().getPort();
        scene.define(new ChainDraft(CHAIN, key, null)
                .relays(List.of(new RelayNode("node", port, RelayNode.NO_RPC)))
                .definition());
        awaitRefusal("no RPC address");

        scene.works(onA("chain set " + CHAIN + " --relay-rpc " + rpcPort));
        assertThat(scene.works(onA("chain set " + CHAIN + " --relay node:" + port)))
                .contains("already has these settings");
        String exported = scene.works(onA("chain export"));
        assertThat(exported).contains("relays = [\"node:%d,rpc=%d\"]".formatted(port, rpcPort));
        Path file = Files.writeString(directory.resolve("chains.toml"), exported);
        assertThat(scene.works(onA("chain apply " + file))).contains("nothing to change");
        awaitRefusal("the relay is not connected");
        assertThat(scene.run(onA("chain take-over " + CHAIN + " --dry-run --json"))
                        .out())
                .contains("RK-2545", "start_relay");
        scene.startRelay();
        assertThat(awaitRefusal("other-1")).contains("--relay-rpc");

        rpc.network(CHAIN);
        rpc.times(height -> Instant.now());
        String setPort = "chain set " + CHAIN + " --relay-rpc ";
        try (FakeNode other = new FakeNode("other-2", "00")) {
            assertThat(scene.works(onA(setPort + other.uri().getPort()))).contains("--relay-rpc PORT");
        }
        assertThat(scene.works(onA(setPort + rpcPort))).doesNotContain("--relay-rpc PORT");
        assertThat(scene.run(onA(TAKE_OVER + " --rpc " + rpc.uri())).err())
                .contains("RK-2545", "read through its relay");
        CompletableFuture<Run> takeOver =
                CompletableFuture.supplyAsync(() -> scene.run(onA(TAKE_OVER + " --not-rolled-back --wait 120")));
        soon().until(() -> takeOver.isDone() || !scene.report("a").keys().isEmpty());
        assertThat(takeOver).isNotDone();
        soon().ignoreExceptions().until(() -> scene.key().doubt().isEmpty());
        long height = scene.key().mark().height() + 1;
        rpc.haltsAfter(height - 1);
        scene.startNode();
        SigningOutcome.Signed vote = (SigningOutcome.Signed) scene.ask(height, 0, Step.PRECOMMIT, StatusScene.BLOCK);
        rpc.signedIn(scene.lastVote(), vote.signature());
        rpc.isAt(height);
        assertThat(takeOver.get().out()).as(takeOver.get().err()).contains("vote in block " + height);

        rpc.jailedFrom(height + 1);
        rpc.makes(1);
        soon().until(() ->
                scene.report("a").chain(CHAIN).orElseThrow().chainState() == ChainState.NOT_IN_VALIDATOR_SET);

        // A node that hangs keeps reads open, and signatures go past them.
        rpc.hang();
        int before = rpc.asked.size();
        soon().until(() -> rpc.asked.size() > before);
        assertThat(scene.votes(height + 1, height + 1)).isTrue();
        rpc.recover();
    }

    private String awaitRefusal(String why) {
        return soon().until(() -> scene.run(onA(TAKE_OVER + " --dry-run")).err(), err -> err.contains(why));
    }

    private String onA(String line) {
        return line + " -c " + scene.file("a");
    }
}
