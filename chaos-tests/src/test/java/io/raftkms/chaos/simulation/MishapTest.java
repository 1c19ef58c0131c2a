package io.raftkms.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.marks.plan.Plan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Short histories in which nodes disagree or stop. The {@link World} checks every signature as in a random history. */
@Tag("slow")
class MishapTest {
    private Fixtures fixtures;
    private World world;
    private Operator operator;
    private LedgerState bundle;

    @BeforeEach
    void createFixtures(@TempDir Path directory) throws IOException {
        fixtures = new Fixtures(directory);
    }

    @AfterEach
    void closeFixtures() {
        fixtures.close();
    }

    private void startOldSigner(Layout layout, boolean needsValidator) throws IOException {
        world = new World(fixtures, layout, needsValidator, new Random(1));
        world.rpc.set(ModelRpc.Mode.CURRENT);
        operator = new Operator(world);
        assertThat(world.signer).isEqualTo(World.Signer.FILE);
    }

    /** The chain needs our validator, which has voted through the cluster since the bundle. A height has just opened. */
    private Position signThroughCluster(Layout layout) throws IOException {
        startOldSigner(layout, true);
        assertThat(new Healing(world, operator).run()).isTrue();
        bundle = world.leader.ledger;
        long height = world.chain.height() + 5;
        for (int tick = 0; tick < 100 && world.chain.height() < height; tick++) {
            world.run(1);
        }
        return new Position(height + 1, 0, Position.PREVOTE);
    }

    @Test
    void blindTakeoverLeavesTheFirstHeightOpen() throws IOException {
        Random random = new Random(1);
        do {
            world = new World(fixtures, Simulation.History.of(1798906837525L).layout(), true, random);
        } while (world.chain.openHeight() != 1);
        operator = new Operator(world);
        world.rpc.set(ModelRpc.Mode.CURRENT);
        world.startNodes(World.Signer.FILE, false);
        for (int tick = 0; tick < 100 && world.highestSigned().height() == 0; tick++) {
            world.run(1);
        }
        world.stopFileSigner();
        assertThat(operator.takeOver()).isInstanceOf(Plan.Refuse.class);
        assertThat(world.highestSigned().height()).isEqualTo(1);
        assertThat(world.leader.state()).isEmpty();

        assertThat(new Healing(world, operator).run()).isTrue();
        assertThat(world.leader.state().orElseThrow().lowering()).isEmpty();
        assertThat(world.risks).isEmpty();
    }

    /** Without RPC, the validator has missed several blocks, and the cluster has just signed its first request since. */
    private void signAfterSilence() throws IOException {
        startOldSigner(Layout.ONE_NODE, false);
        assertThat(new Healing(world, operator).run()).isTrue();
        world.rpc.set(ModelRpc.Mode.ABSENT);
        assertThat(operator.pause()).isInstanceOf(Plan.Done.class);
        for (int block = 0; block < 6; block++) {
            world.runToNextBlock();
        }
        assertThat(operator.resume()).isInstanceOf(Plan.Done.class);
        for (int tick = 0; tick < 100 && !world.nodes.answered(); tick++) {
            world.run(1);
        }
        assertThat(world.blocksMissedByHealthyNodes()).isGreaterThanOrEqualTo(5);
        assertThat(new Status(world).read(false)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statusMayBeOkFromTheFirstVoteAfterASilence(boolean halted) throws IOException {
        signAfterSilence();
        world.setHalted(halted);

        assertThatCode(new Status(world)::checkTruth).doesNotThrowAnyException();
    }

    /** The model's status does not see a cut link, so it stays OK. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void simulationRejectsAnOkWhoseVoteReachesNoCommit(int blocksLater) throws IOException {
        signAfterSilence();
        world.linked = false;
        world.chain.setConnected(0, false);
        for (int block = 0; block < blocksLater; block++) {
            world.runToNextBlock();
        }

        assertThatThrownBy(new Status(world)::checkTruth).isInstanceOf(Violation.class);
    }

    private void holdPrevote(int node, Position prevote) {
        world.nodes.started().stream().filter(other -> other != node).forEach(world::stopNode);
        world.chain.losePeers(node);
        world.run(8);
        world.nodes.stopped().forEach(other -> world.nodes.start(other, false));
        world.run(8);
        assertThat(world.chain.heldBy(node)).contains(prevote);
    }

    private Plan recoverWaitingChain() {
        new Exits(world, operator).lose(bundle);
        return operator.recover(true, false);
    }

    /** The recovery waits until this change lets one of our nodes hear the other validators. */
    private Plan recoverOnceHeard(Runnable change) {
        assertThat(Submissions.failure(recoverWaitingChain()).map(Failure::code))
                .contains(MessageCode.WATCH_NOT_DONE);
        change.run();
        return operator.recover(true, false);
    }

    private void restartAndHeal() {
        world.startNodes(World.Signer.CLUSTER, false);
        world.run(8);
        assertThat(new Healing(world, operator).run()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void recoveryFindsThePrevoteThatANodeWithoutPeersLacks(int cutOff) throws IOException {
        Position prevote = signThroughCluster(Layout.TWO_NODES);
        world.chain.losePeers(cutOff);
        world.setHalted(true);
        world.run(8);
        assertThat(world.chain.networkHas(prevote)).isTrue();
        assertThat(world.chain.nodeHas(cutOff, prevote)).isFalse();

        assertThat(recoverOnceHeard(() -> world.setHalted(false))).isInstanceOf(Plan.Done.class);
        restartAndHeal();
    }

    @ParameterizedTest
    @CsvSource({"2, 0, false", "2, 1, false", "2, 1, true", "1, 0, true"})
    void recoveryFindsThePrevoteThatOnlyANodeWithoutPeersHas(int nodes, int holder, boolean independentRpc)
            throws IOException {
        Position prevote = signThroughCluster(new Layout(nodes, true, independentRpc));
        holdPrevote(holder, prevote);

        Plan end = nodes > 1 ? recoverWaitingChain() : recoverOnceHeard(() -> world.regainPeers(holder));

        assertThat(end).isInstanceOf(Plan.Done.class);
        HeightRoundStep mark = world.leader.mark();
        restartAndHeal();
        assertThat(mark).isEqualTo(World.position(prevote));
    }

    @Test
    void recoveryWaitsForAStoppedNodeThatHoldsThePrevote() throws IOException {
        Position prevote = signThroughCluster(Layout.TWO_NODES);
        holdPrevote(1, prevote);
        world.stopNode(1);

        assertThat(Submissions.failure(recoverWaitingChain()).map(Failure::code))
                .contains(MessageCode.WATCH_NOT_DONE);
        assertThat(world.leader.is(KeyState::pausedForRecovery)).isTrue();
        restartAndHeal();
    }

    @ParameterizedTest
    @CsvSource({"2, 1, false", "1, 0, false", "2, 2, true"})
    void recoveryNeedsTheRpcOfEveryNodeOnADirectLink(int nodes, int addressed, boolean recovers) throws IOException {
        Position prevote = signThroughCluster(Layout.direct(nodes, addressed));
        holdPrevote(nodes - 1, prevote);

        Plan end = recoverWaitingChain();
        restartAndHeal();

        assertThat(end).isInstanceOf(recovers ? Plan.Done.class : Plan.Wait.class);
    }

    @Test
    void voteBeforeTheFirstBlockRefusesTheStateFileOfTheExport() throws IOException {
        startOldSigner(Layout.ONLY_INDEPENDENT_RPC.beforeFirstBlock(), true);
        String exported = "{\"height\":\"" + world.chain.closedHeight() + "\",\"round\":0,\"step\":3}";

        Plan end = operator.giveFile(exported.getBytes(StandardCharsets.UTF_8), true, true);
        world.startNodes(World.Signer.CLUSTER, true);
        world.run(8);

        assertThat(Submissions.failure(end).map(Failure::code)).contains(MessageCode.MARK_BELOW_SIGNATURE);
        restartAndHeal();
    }

    @Test
    void recoveryBeforeTheFirstBlockSignsAboveTheLastVote() throws IOException {
        startOldSigner(Layout.TWO_NODES.beforeFirstBlock(), true);
        assertThat(operator.giveFile(world.file(), true, true)).isInstanceOf(Plan.Done.class);
        bundle = world.leader.ledger;
        world.startNodes(World.Signer.CLUSTER, false);
        world.run(8);

        // No node can list the validators yet, so the operator must give the height.
        assertThat(recoverWaitingChain()).isInstanceOf(Plan.Wait.class);
        assertThat(operator.recover(true, true)).isInstanceOf(Plan.Done.class);

        assertThat(world.leader.mark()).isEqualTo(world.highestSigned());
        restartAndHeal();
    }

    @Test
    void recoveryEndsAlthoughANodeIsLostForGood() throws IOException {
        signThroughCluster(Layout.TWO_NODES);
        world.loseNode(0);
        new Exits(world, operator).lose(bundle);

        restartAndHeal();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "1, 2", "2, 2"})
    void takeOverCanBeRepeatedAfterEveryQuestion(int nodes, int question) throws IOException {
        startOldSigner(new Layout(nodes, true, false), false);
        operator.interruptAt(question);

        assertThat(operator.takeOver()).isInstanceOf(Plan.Done.class);
        assertThat(world.events).contains(question == 1 ? Event.INTERRUPTED : Event.INTERRUPTED_WITHOUT_RPC);
        assertThat(world.leader.is(KeyState::lacksStateFile)).isTrue();
        restartAndHeal();
    }
}
