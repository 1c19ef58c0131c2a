package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.BLOCK;
import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each test brings real members into a state of a chain, reads its line, follows the advice, and sees signatures again. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("long")
class ChainStatesTest {
    @TempDir
    private Path directory;

    private StatusScene scene;

    /** The states that a test produces. */
    @Retention(RetentionPolicy.RUNTIME)
    private @interface Produces {
        ChainState[] value();
    }

    @AfterEach
    void stop() throws Exception {
        if (scene != null) {
            scene.close();
        }
    }

    private StatusScene single() throws Exception {
        scene = new StatusScene(directory, 1, "");
        return scene;
    }

    @Test
    void everyStateHasATest() {
        assertThat(Stream.of(getClass().getDeclaredMethods())
                        .map(test -> test.getAnnotation(Produces.class))
                        .filter(Objects::nonNull)
                        .flatMap(states -> Stream.of(states.value())))
                .contains(ChainState.values());
    }

    @Test
    @Produces({ChainState.NOT_ENROLLED, ChainState.WAITING_FOR_NODE, ChainState.SIGNING})
    void newChainSignsOnlyOnceASignatureWasSeen() throws Exception {
        single().start();
        String enrol =
                StatusScene.commands(scene.line(ChainState.NOT_ENROLLED).next()).get(0);
        assertThat(scene.status("").out()).startsWith("NOT READY: key of chain chain-1 is not enrolled: ");

        scene.works(enrol + " --new-chain --no-wait");

        assertThat(scene.line(CHAIN, ChainState.WAITING_FOR_NODE, chain -> chain.reason() != null)
                        .next())
                .startsWith("start the node");
        assertThat(scene.status("").out()).startsWith("READY\nNOT SIGNING: no node of chain-1 ");
        scene.startNode();
        assertThat(scene.line(ChainState.MARK_UNCONFIRMED).lastSignedMs()).isNull();
        scene.signsAgain(1, 3);
        assertThat(scene.status("").out()).startsWith("READY\nSIGNING: chain-1 at 3/0/precommit\nHEALTHY: ");
        assertThat(scene.line(ChainState.SIGNING).nodes()).containsExactly("127.0.0.1");
        assertThat(scene.http("/healthz/chains/chain-1")).isEqualTo("200 signing");
        assertThat(scene.http("/api/chains/chain-1")).contains("\"state\" : \"signing\"");
        assertThat(scene.http("/healthz/chains/chain-9")).startsWith("404 ");
        assertThat(scene.status("--chain-id chian-1").err()).contains("did you mean chain-1?");
    }

    @Test
    void chainThatIsBeingPreparedOrHasNoLinkChangesOnlyItsOwnLine() throws Exception {
        single().signing();
        scene.edit(text -> text.replace("chain_ids = [\"chain-1\"]", "chain_ids = [\"chain-1\", \"chain-2\"]")
                + "\n[[chain]]\nid = \"chain-2\"\nkey_format = { type = \"hex\" }\n");
        scene.reload();

        scene.line("chain-2", ChainState.NOT_ENROLLED, chain -> true);
        assertThat(scene.status("").out()).startsWith("READY\nNOT SIGNING on chain-2: 1 of 2 chains sign\nHEALTHY: ");
        assertThat(scene.status("").out()).doesNotContain("WARNING: member");
        assertThat(scene.http("/readyz")).isEqualTo("503 not ready: key of chain chain-2 is not enrolled");
        assertThat(scene.http("/healthz/cluster")).isEqualTo("200 healthy");
        assertThat(scene.http("/healthz/chains/chain-2")).startsWith("503 not_enrolled: ");

        scene.works("state init --new-chain --chain-id chain-2 -c " + scene.file("a"));

        assertThat(scene.line("chain-2", ChainState.WAITING_FOR_NODE, chain -> true)
                        .cause())
                .isEqualTo("no member or relay has a link to a node of chain-2");
        assertThat(scene.report("a").verdict().signing()).isFalse();
    }

    @Test
    @Produces(ChainState.PREPARED)
    void preparedChainLeavesTheClusterReady() throws Exception {
        single().signing();
        String key = scene.key().key().publicKey().hex();

        scene.define(new ChainDraft("chain-2", key, null).definition());

        assertThat(scene.line("chain-2", ChainState.PREPARED, chain -> true).next())
                .startsWith("raftkms chain take-over chain-2 -c ");
        assertThat(scene.status("").out()).startsWith("READY");
        assertThat(scene.http("/readyz")).startsWith("200");
    }

    @Test
    void unfinishedRecoveryIsDownUntilItsChainIsGivenUp() throws Exception {
        single().signing().recoverWithoutChain();

        assertThat(scene.run("status -c " + scene.file("a")).exitCode()).isEqualTo(25);
        assertThat(scene.http("/healthz/cluster")).startsWith("503 ");
        assertThat(scene.status("--health").exitCode()).isZero();
        List<Remedy> steps = scene.line(ChainState.NOT_ENROLLED).why().advice().remedies();
        assertThat(steps)
                .extracting(Remedy::command)
                .containsExactly(List.of("chain", "remove"), List.of("state", "recover"));
        String retire = String.join(" ", steps.get(0).words()) + " --yes";
        assertThat(scene.run(retire.replace(" --retire", "")).err()).contains(MessageCode.MARK_UNCONFIRMED.code());
        scene.works(retire + " --dry-run");
        assertThat(scene.http("/healthz/cluster")).startsWith("503 ");

        scene.works(retire);

        assertThat(scene.key().sealed()).isTrue();
        assertThat(scene.key().mark().height()).isEqualTo(3);
        assertThat(scene.http("/healthz/cluster")).isEqualTo("200 healthy");
        assertThat(scene.report("a").overview().problems()).noneMatch(problem -> problem.severity() == Verdict.DOWN);
        scene.works(retire);
        scene.works("state recover --yes -c " + scene.file("a"));
        assertThat(scene.key().sealed()).isTrue();
    }

    @Test
    @Produces(ChainState.PAUSED)
    void pausedChainIsResumed() throws Exception {
        single().signing().works("pause -c " + scene.file("a"));
        assertThat(scene.votes(4, 4)).isFalse();

        scene.follow(scene.line(ChainState.PAUSED).next());

        // The signature of a moment ago is no success: the chain may wait for the vote that was refused since.
        assertThat(scene.line(ChainState.WAITING_FOR_NODE).next()).contains("restart the node");
        scene.startNode();
        scene.signsAgain(4, 4);
    }

    @Test
    @Produces({ChainState.MOVED_OUT, ChainState.NOT_CONFIGURED})
    void chainThatHasLeftIsNotCountedAndCanReturn() throws Exception {
        single().signing();
        String before = Files.readString(scene.file("a"));
        scene.edit(text -> text.replace("\"chain-1\"", "\"chain-2\""));
        scene.reload();

        String retire = StatusScene.commands(
                        scene.line(ChainState.NOT_CONFIGURED).next())
                .get(0);
        scene.works(retire + " --yes");

        assertThat(scene.line(ChainState.MOVED_OUT).next()).isEqualTo("nothing to do");
        assertThat(scene.report("a").summary().total()).isEqualTo(1);
        scene.edit(text -> before);
        scene.reload();
        String back =
                StatusScene.commands(scene.line(ChainState.MOVED_OUT).next()).get(0);
        Path state =
                Files.writeString(directory.resolve("state.json"), "{\"height\": \"9\", \"round\": 0, \"step\": 3}");
        scene.works(back.replace("STATE_FILE", state.toString()) + " --old-signer-stopped --no-wait");
        scene.startNode();
        scene.signsAgain(10, 12);
    }

    @Test
    @Produces(ChainState.MARK_UNCONFIRMED)
    void haltedChainAfterOneRefusalGetsAdviceThatLeavesItsHeightOpen() throws Exception {
        single().start().works("state init --new-chain --chain-id chain-1 -c " + scene.file("a"));
        scene.startNode();
        assertThat(scene.ask(5001, 0, Step.PREVOTE, BlockId.NIL)).isInstanceOf(SigningOutcome.Refused.class);
        assertThat(scene.status("").out()).contains("\nNOT SIGNING: the last request of chain-1 is refused: ");

        ChainStatus halted = scene.line(
                CHAIN, ChainState.MARK_UNCONFIRMED, chain -> chain.next().contains("raise"));
        assertThat(halted.next())
                .contains("newest block is 5000", "HEIGHT with 5000")
                .endsWith("--height HEIGHT --chain-waits");
        String raise = StatusScene.commands(halted.next()).getFirst().replace("HEIGHT", "5000");
        // The chain has no RPC, so only an override opens its height.
        assertThat(scene.run(raise).err()).contains("RK-2518", "--ignore-rpc");
        scene.works(raise + " --ignore-rpc");

        assertThat(scene.line(ChainState.WAITING_FOR_NODE).next()).contains("restart the node");
        scene.startNode();
        assertThat(scene.ask(5001, 0, Step.PREVOTE, BlockId.NIL)).isInstanceOf(SigningOutcome.Signed.class);
        scene.line(ChainState.SIGNING);
    }

    @Test
    void haltGetsItsRestartAlthoughTheMemberHasForgottenTheRefusal() throws Exception {
        FakeNode rpc = single().signing().rpc();
        rpc.validatorsFrom(
                1, Map.of(ConsensusAddress.of(scene.key().key().publicKey()).hex(), 4L, FakeNode.OTHER, 6L));
        rpc.times(3, Instant.now(), Duration.ofMillis(1));
        rpc.haltsAfter(3);
        scene.works("pause -c " + scene.file("a"));
        assertThat(scene.votes(4, 4)).isFalse();
        scene.works("resume -c " + scene.file("a"));
        scene.stop("a");
        scene.setOnChain("rpc = \"" + rpc.uri() + "\"");
        scene.start().startNode();

        assertThat(scene.line(ChainState.HALTED).why().advice().remedies()).containsExactly(Remedy.restartNode(CHAIN));

        assertThat(scene.votes(4, 4)).isTrue();
        assertThat(scene.report("a").chain(CHAIN).orElseThrow().remedies()).isEmpty();
    }

    @Test
    void pauseForASecondSignerKeepsItsAlarmAndItsStepsAcrossARestart() throws Exception {
        single().signing()
                .commit(new Command.Pause(
                        new KeySelection.One(scene.key().key()), new Pause(OptionalLong.empty(), true)));
        scene.stop("a");
        scene.start();

        ChainStatus chain = scene.line(ChainState.PAUSED);
        assertThat(scene.status("").out()).contains("ALARM: RK-2515");
        assertThat(chain.why().advice().remedies()).startsWith(Remedy.stopOtherSigner(CHAIN));
        scene.follow(chain.next().replace("HEIGHT", "9"));

        scene.startNode();
        scene.signsAgain(10, 12);
        assertThat(scene.status("").out()).doesNotContain("ALARM");
    }

    @Test
    void mistypedHeightOfATakeoverIsReportedAndCanBeLowered() throws Exception {
        FakeNode rpc = takenOverAt(90_000);
        KeyId key = scene.key().key();

        ChainStatus chain = soon().until(
                        () -> scene.report("a").chain(CHAIN).orElseThrow(),
                        line -> line.remedies().size() == 3);
        List<Remedy> steps = chain.why().advice().remedies();
        assertThat(steps.get(1).command()).containsExactly("state", "lower");
        scene.works(String.join(" ", steps.get(0).words()));
        // The command asks for a terminal.
        assertThat(scene.commit(new Command.Lower(key, HeightRoundStep.endOf(20), true, "a test")))
                .isInstanceOf(Answer.Lowered.class);
        scene.works(String.join(" ", steps.get(2).words()));

        signsOnceConfirmed(rpc);
    }

    @Test
    void stepsAfterASecondSignerAlsoFinishATakeover() throws Exception {
        FakeNode rpc = takenOverAt(10);
        scene.commit(new Command.Pause(new KeySelection.One(scene.key().key()), new Pause(OptionalLong.empty(), true)));

        scene.follow(scene.line(ChainState.PAUSED).next().replace("HEIGHT", "20"));

        signsOnceConfirmed(rpc);
    }

    /** Enrols the key without a state file. RPC answers only afterwards, and shows block 20. */
    private FakeNode takenOverAt(long height) throws Exception {
        single().start()
                .works("chain take-over " + CHAIN + " --old-signer-stopped --no-wait --rpc http://127.0.0.1:"
                        + FreePorts.take(1).get(0) + " --height " + height + " -c " + scene.file("a"));
        assertThat(scene.key().lacksStateFile()).isTrue();
        FakeNode rpc = scene.rpc();
        rpc.times(block -> Instant.now());
        rpc.isAt(20);
        scene.setOnChain("rpc = \"" + rpc.uri() + "\"");
        scene.reload();
        return rpc;
    }

    private void signsOnceConfirmed(FakeNode rpc) throws Exception {
        AtomicLong height = new AtomicLong(20);
        soon().pollInterval(Duration.ofMillis(500)).until(() -> {
            rpc.isAt(height.incrementAndGet());
            return scene.key().doubt().isEmpty();
        });
        scene.startNode();
        assertThat(scene.votes(height.get() + 1, height.get() + 1)).isTrue();
    }

    @Test
    @Produces(ChainState.REFUSED)
    void nodeThatRestartsAtRoundZeroIsToldThatItsHeightIsNotLost() throws Exception {
        single().signing().ask(4, 57, Step.PREVOTE, BlockId.NIL);
        scene.startNode();
        scene.ask(4, 0, Step.PREVOTE, BlockId.NIL);

        ChainStatus chain = scene.line(ChainState.REFUSED);

        assertThat(chain.reason()).isEqualTo("round_regression");
        assertThat(chain.next()).startsWith("nothing to do").contains("at this height", "round 57");
        assertThat(scene.ask(4, 57, Step.PRECOMMIT, BlockId.NIL)).isInstanceOf(SigningOutcome.Signed.class);
        scene.line(ChainState.SIGNING);
    }

    @Test
    @Produces(ChainState.NETWORK_MISMATCH)
    void requestOfAForkNamesTheSettingWhileVotesAreSigned() throws Exception {
        single().signing();

        assertThat(scene.node().signRawBytes("compactBlock", ByteString.copyFromUtf8("a block")))
                .isInstanceOf(SigningOutcome.Refused.class);
        assertThat(scene.votes(4, 4)).isTrue();

        ChainStatus chain = scene.line(ChainState.NETWORK_MISMATCH);
        assertThat(scene.status("").out()).startsWith("NOT READY: chain chain-1 needs network = \"celestia\"");
        assertThat(scene.http("/readyz")).startsWith("200");

        scene.setOnChain("network = \"celestia\"");
        scene.follow(chain.next());
        scene.signsAgain(5, 7);
        String address = ConsensusAddress.of(scene.key().key().publicKey()).bech32("celestiavalcons");
        for (String command : List.of("cluster status", "chain list", "chain show " + CHAIN)) {
            assertThat(scene.works(command + " -c " + scene.file("a"))).contains(address);
        }
    }

    @Test
    @Produces({ChainState.NOT_IN_VALIDATOR_SET, ChainState.MISSING_FROM_COMMITS, ChainState.HALTED})
    void rpcShowsJailMissingVotesAndAHalt() throws Exception {
        FakeNode rpc = single().signing().rpc();
        String address = ConsensusAddress.of(scene.key().key().publicKey()).hex();
        rpc.times(3, Instant.now(), Duration.ofMillis(1));
        rpc.isAt(3);
        rpc.jailedFrom(1);
        scene.setOnChain("rpc = \"" + rpc.uri() + "\"");
        scene.reload();

        assertThat(scene.line(ChainState.NOT_IN_VALIDATOR_SET).next()).contains("unjail");
        assertThat(scene.status("").out())
                .startsWith("READY\nNOT SIGNING: the validator of chain-1 is not in the validator set");

        // It is unjailed, but its votes do not reach the other nodes.
        rpc.validatorsFrom(4, Map.of(address, 1L, FakeNode.OTHER, 9L));
        AtomicLong height = new AtomicLong(3);
        soon().until(() -> {
            long next = height.incrementAndGet();
            assertThat(scene.votes(next, next)).isTrue();
            rpc.isAt(next);
            return scene.report("a").chain(CHAIN).orElseThrow().chainState() == ChainState.MISSING_FROM_COMMITS;
        });
        ChainStatus missing = scene.line(ChainState.MISSING_FROM_COMMITS);
        assertThat(missing.missedBlocks()).isGreaterThanOrEqualTo(3);
        assertThat(scene.works(String.join(
                        " ", missing.why().advice().remedies().get(0).words())))
                .startsWith(CHAIN + " has a problem now:")
                .contains("\n" + CHAIN + ": ");

        rpc.haltsAfter(height.get());
        scene.line(CHAIN, ChainState.WAITING_FOR_NODE, chain -> chain.cause().contains("may be stuck"));

        // Only the votes of other validators begin new rounds.
        rpc.inRound(1);
        assertThat(scene.line(ChainState.HALTED).cause())
                .isEqualTo("chain chain-1 is halted at height " + (height.get() + 1));

        long next = height.incrementAndGet();
        SigningOutcome.Signed precommit = (SigningOutcome.Signed) scene.ask(next, 0, Step.PRECOMMIT, BLOCK);
        rpc.signedIn(scene.lastVote(), precommit.signature());
        rpc.isAt(next + 1);
        scene.line(ChainState.SIGNING);
    }

    @Test
    @Produces(ChainState.KEY_UNUSABLE)
    void sharesSignAfterALoweringOnceMembersHaveAcceptedIt() throws Exception {
        scene = new StatusScene(directory, 3, "--threshold 2").signing();
        scene.signsAgain(900, 900);
        scene.works("pause -c " + scene.file("a"));
        assertThat(scene.commit(new Command.Lower(scene.key().key(), HeightRoundStep.endOf(9), true, "a test")))
                .isInstanceOf(Answer.Lowered.class);
        scene.works("resume -c " + scene.file("a"));

        ChainStatus chain =
                scene.line(CHAIN, ChainState.KEY_UNUSABLE, one -> one.cause().contains("by a, b, c"));

        String accept = StatusScene.commands(chain.next()).get(0).replace("--height HEIGHT", "--height 9");
        for (String member : List.of("a", "b", "c")) {
            scene.works(accept.replace(
                    scene.file("a").toString(), scene.file(member).toString()));
        }
        scene.signsAgain(10, 12);
    }

    /** The key passes its self-test, since the other members still have their shares. */
    @Test
    @Produces(ChainState.UNANSWERED)
    void votesGetNoAnswerWhileTheOtherSharesAreNotGiven() throws Exception {
        scene = new StatusScene(directory, 3, "--threshold 2").signing();
        Map<String, String> before =
                Map.of("b", Files.readString(scene.file("b")), "c", Files.readString(scene.file("c")));
        for (String member : before.keySet()) {
            Files.writeString(
                    scene.file(member),
                    before.get(member)
                            .replace("\"chain-1\"", "\"chain-2\"")
                            .replaceAll("tcp://[0-9.:]+", "unix://" + directory.resolve("no-node")));
        }
        scene.reload();
        soon().until(() -> "a".equals(scene.report("a").leader()));
        scene.startNode();
        assertThat(scene.ask(4, 0, Step.PREVOTE, BLOCK)).isInstanceOf(SigningOutcome.Lost.class);

        ChainStatus chain = scene.line(ChainState.UNANSWERED);

        // Which step of the last attempt failed depends on when the self-test of the key ran.
        assertThat(chain.reason()).isIn("key_failed", "key_unusable", "too_late");
        assertThat(scene.run(StatusScene.commands(chain.next()).get(0)).out()).contains("member b");
        for (String member : before.keySet()) {
            Files.writeString(scene.file(member), before.get(member));
        }
        scene.reload();
        scene.startNode();
        scene.signsAgain(4, 5);
    }

    @Test
    @Produces(ChainState.NO_LEADER)
    void withoutAMajorityTheClusterIsNotHealthy() throws Exception {
        scene = new StatusScene(directory, 3, "").signing();
        scene.stop("b");
        scene.stop("c");

        scene.line(
                CHAIN,
                ChainState.NO_LEADER,
                chain -> chain.remedies().stream()
                        .filter(step -> step.action().equals("start_member"))
                        .map(step -> step.name())
                        .sorted()
                        .toList()
                        .equals(List.of("b", "c")));
        assertThat(scene.http("/healthz/cluster")).startsWith("503 not healthy: no leader");

        scene.start().startNode();
        scene.signsAgain(4, 4);
    }

    @Test
    void guessOfADeadLeaderNamesTheCommandOnThatMember() throws Exception {
        scene = new StatusScene(directory, 3, "");
        scene.setOnChain("guess_votes = true");
        scene.signing();
        AtomicLong height = new AtomicLong(3);
        KeyState guessed = soon().until(
                        () -> {
                            scene.ask(height.incrementAndGet(), 0, Step.PREVOTE, BLOCK);
                            scene.report("a");
                            return scene.key();
                        },
                        key -> !key.guesses().isEmpty());
        Guess guess = guessed.guesses().get(0);
        String dead = guess.member().substring(0, 1);
        // A planned stop returns the guess. A crash would have left it in the ledger.
        scene.stop(dead);
        scene.commit(new Command.Guess(
                guessed.key(),
                guess,
                guessed.recent().at(guess.at()).orElseThrow().signBytes()));
        scene.startNode();
        assertThat(scene.ask(height.get(), 0, Step.PRECOMMIT, BlockId.NIL)).isInstanceOf(SigningOutcome.Refused.class);

        ChainStatus chain = scene.line(ChainState.REFUSED);

        assertThat(chain.next())
                .contains("start member " + dead)
                .endsWith("raftkms state free -c " + scene.file(dead) + " --chain-id chain-1");
        scene.start();
        soon().until(() -> scene.report(dead).keys().get(0).guesses() == null);
        scene.follow(chain.next());
        scene.startNode();
        assertThat(scene.ask(height.get(), 0, Step.PRECOMMIT, BlockId.NIL)).isInstanceOf(SigningOutcome.Signed.class);
        scene.line(ChainState.SIGNING);
    }

    @Test
    void relayThatRefusesANewChainIdIsNamedOnTheNewChainsLine() throws Exception {
        scene = new StatusScene(directory, 3, "--relay node");
        scene.startRelay();
        scene.signing().edit(text -> text.replace("\"chain-1\"", "\"chain-2\""));
        scene.reload();
        scene.works("state init --new-chain --chain-id chain-2 -c " + scene.file("a"));
        assertThat(scene.line("chain-2", ChainState.WAITING_FOR_NODE, chain -> true)
                        .next())
                .contains("relay.toml");
        scene.moveNodeTo("chain-2");
        soon().untilAsserted(() -> assertThatThrownBy(scene.node()::restart)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("chain-2"));

        ChainStatus chain = scene.line("chain-2", ChainState.REFUSED, one -> true);

        assertThat(chain.next()).contains("relay.toml of relay node");
        Path homes = directory.resolve("m");
        Path relay = homes.resolve("relay/relay.toml");
        Files.writeString(homes.resolve("relay.csr"), scene.works("cluster cert request --print -c " + relay));
        StatusScene.Run renewal =
                scene.runIn(homes, StatusScene.commands(chain.next()).get(0) + " --request relay.csr");
        assertThat(renewal.exitCode()).as(renewal.err()).isZero();
        Files.writeString(relay, Files.readString(relay).replace("\"chain-1\"", "\"chain-2\""));
        scene.works("cluster cert install " + Files.writeString(homes.resolve("relay.pem"), renewal.out()) + " -c "
                + relay);
        scene.startRelay();
        scene.startNode();
        scene.signsAgain(1, 3);
    }
}
