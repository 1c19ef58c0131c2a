package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mistakes about a node on the first day. The printed advice is carried out against real members. */
@Timeout(180)
@Tag("slow")
class NodeAdviceTest {
    private static final Pattern FIRST_COMMAND = Pattern.compile(": raftkms (chain (?:rename|set) [^;\n]*)");

    @TempDir
    private Path directory;

    @AutoClose
    private StatusScene scene;

    @AutoClose
    private FakeNode rpc;

    @AutoClose
    private FakeNode secondRpc;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mistypedChainIdIsNamedAndTheRenameCorrectsIt(boolean shares) throws Exception {
        start(shares ? 3 : 1, "");
        scene.works("softsign keygen real.key");
        rpc = node("real-1");

        String added = worksInTheEnd(onA("chain add real1 --key real.key --yes --validator tcp://127.0.0.1:1 --rpc "
                + rpc.uri() + (shares ? " --threshold 2" : "")));
        Run takeOver = scene.run(onA("chain take-over real1 --json"));
        Run withHeight = scene.run(onA("chain take-over real1 --old-signer-stopped --height 100"));
        ChainStatus line =
                scene.line("real1", ChainState.PREPARED, chain -> chain.cause().contains("real-1"));

        assertThat(takeOver.out()).contains("RK-2545", "real-1").doesNotContain("stop_other_signer");
        assertThat(scene.report("a").keys()).isEmpty();
        if (!shares) {
            assertThat(scene.run(onA("doctor --json")).out()).contains("chain rename real1 real-1");
        }
        assertThat(List.of(firstCommand(withHeight.err()), firstCommand(line.next())))
                .containsOnly(firstCommand(added));
        worksInTheEnd(firstCommand(added));

        assertTakeOverCanBegin("real-1");
        assertThat(scene.report("a").chain("real1")).isEmpty();
    }

    @Test
    void relayThatReadsTheNodeOfAnotherChainGetsAnotherPort() throws Exception {
        start(3, "--relay node");
        rpc = node("osmosis-1");
        secondRpc = node(CHAIN);
        scene.define(new ChainDraft(CHAIN, key(), null)
                .relays(List.of(new RelayNode("node", signerPort(), rpc.uri().getPort())))
                .definition());
        scene.startRelay();

        ChainStatus line =
                scene.line(CHAIN, ChainState.PREPARED, chain -> chain.cause().contains("osmosis-1"));
        String added = scene.works(onA("chain add " + CHAIN + " --public-key " + key()));

        assertThat(firstCommand(added)).isEqualTo(firstCommand(line.next()));
        soon().untilAsserted(() -> assertThat(scene.run("doctor -c " + directory.resolve("m/relay/relay.toml"))
                        .out())
                .contains("chain set " + CHAIN + " --relay-rpc PORT", "chain rename " + CHAIN + " osmosis-1"));
        scene.works(firstCommand(added)
                .replace("PORT", Integer.toString(secondRpc.uri().getPort())));
        assertTakeOverCanBegin(CHAIN);
    }

    @Test
    void nodeThatAsksForAnotherIdSignsAfterTheRename() throws Exception {
        start(1, "");
        scene.works(onA("chain adopt " + CHAIN));
        scene.works(onA("chain take-over " + CHAIN + " --new-chain --no-wait"));
        scene.moveNodeTo("chain1");

        ChainStatus line = soon().until(
                        () -> {
                            Throwable unused = catchThrowable(scene.node()::restart);
                            return scene.report("a").chain(CHAIN).orElseThrow();
                        },
                        chain -> ReasonCode.WRONG_CHAIN.word().equals(chain.reason())
                                && chain.next().contains("rename"));
        // The options are the answers to the command's questions.
        scene.works(firstCommand(line.next()) + " --new-chain --yes");

        scene.startNode();
        scene.signsAgain(1, 2);
    }

    /** The published port accepts and closes until the node listens behind it, as Docker's proxy does. */
    @Test
    void nodeBehindAPublishedPortSignsOnceItListensThere() throws Exception {
        start(1, "");
        scene.works(onA("state init --new-chain --chain-id " + CHAIN));
        CompletableFuture<Void> proxy;
        try (ServerSocket published = new ServerSocket(signerPort(), 50, InetAddress.getLoopbackAddress())) {
            proxy = CompletableFuture.runAsync(() -> closeEveryConnection(published), task -> new Thread(task).start());

            ChainStatus line = soon().until(
                            () -> scene.report("a").chain(CHAIN).orElseThrow(),
                            chain -> chain.cause().contains("closes them at once"));

            assertThat(line.reason()).isEqualTo(ReasonCode.NODE_NOT_LISTENING.word());
            assertThat(line.next()).contains("container", "0.0.0.0");
        }
        proxy.join();

        scene.startNode();
        scene.signsAgain(1, 2);
    }

    private static void closeEveryConnection(ServerSocket port) {
        try {
            while (true) {
                port.accept().close();
            }
        } catch (IOException closed) {
            // The test has closed the port.
        }
    }

    /** On a busy machine, the outcome of a definition can be unknown. The command then asks to be repeated. */
    private String worksInTheEnd(String line) {
        Run last =
                soon().until(() -> scene.run(line), run -> !run.err().contains(MessageCode.OUTCOME_UNKNOWN.toString()));
        assertThat(last.exitCode()).as("%s%n%s%s", line, last.out(), last.err()).isZero();
        return last.out();
    }

    private void start(int members, String options) throws Exception {
        scene = new StatusScene(directory, members, options).start();
    }

    private FakeNode node(String chainId) throws IOException {
        FakeNode node = new FakeNode(
                chainId, ConsensusAddress.of(ConsensusPublicKey.ofHex(key())).hex());
        node.times(height -> Instant.now());
        return node;
    }

    private void assertTakeOverCanBegin(String chainId) {
        // The blocks of the fake node lack the validator's votes.
        String takeOver = "chain take-over " + chainId + " --yes --old-signer-stopped --not-rolled-back --dry-run";
        soon().untilAsserted(() -> scene.works(onA(takeOver)));
    }

    private String key() {
        return scene.report("a").answering().get(0).facts().keys().get(0).publicKey();
    }

    private int signerPort() {
        return ((InetSocketAddress) scene.node().address()).getPort();
    }

    private static String firstCommand(String printed) {
        Matcher command = FIRST_COMMAND.matcher(printed);
        assertThat(command.find()).as(printed).isTrue();
        return command.group(1);
    }

    private String onA(String line) {
        return line + " -c " + scene.file("a");
    }
}
