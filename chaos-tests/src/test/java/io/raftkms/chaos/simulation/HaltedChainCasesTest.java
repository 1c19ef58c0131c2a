package io.raftkms.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.simulation.Outage.Memory;
import io.raftkms.chaos.simulation.Outage.Node;
import io.raftkms.chaos.simulation.Outage.Others;
import io.raftkms.chaos.simulation.Outage.Place;
import io.raftkms.chaos.simulation.Outage.Rpc;
import io.raftkms.chaos.simulation.Outage.State;
import io.raftkms.chaos.simulation.OutageTrial.Procedure;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.testing.Effort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tries every small {@link Outage} with every command that lets a key sign at a height where it may have voted. A small
 * {@link Effort} has one node and two procedures. {@code -Draftkms.simulation.all=true} adds proposals, precommits and an
 * independent RPC node.
 */
@NullMarked
@Tag("slow")
class HaltedChainCasesTest {
    private static final Node HEALTHY = new Node(State.UP, Memory.INTACT);

    /** The kinds of case that sign twice without an override, and that no program could detect. {@code docs/halted-chain.md} must name each. */
    enum Limit {
        /** The state file is not the last one, and no node that is read shows the later signature. */
        OLD_STATE_FILE,
        /** No other validator can be heard, and no node that is read shows the signature. */
        SOLE_VALIDATOR,
        /** The network was heard, but RPC does not show who has signed a proposal. */
        PROPOSAL,
        /** The network was heard, and nobody has the first vote any longer, so it cannot become evidence. */
        VOTE_LOST_EVERYWHERE,
        /** The network was heard, except for the stopped peer that has the vote. */
        VOTE_AT_STOPPED_PEER,
        /** The votes of the others arrived before the first read, and ours after the second. */
        SLOW_GOSSIP,
        /** A node without peers shows the votes that the others had cast before ours. */
        HEARD_BEFORE_THE_VOTE
    }

    private Fixtures fixtures;

    @BeforeEach
    void createFixtures(@TempDir Path directory) throws IOException {
        fixtures = new Fixtures(directory);
    }

    @AfterEach
    void closeFixtures() {
        fixtures.close();
    }

    @Test
    void onlyTheKnownLimitsRepeatAPrevote() throws IOException {
        assertThat(limitsOf(Position.PREVOTE, Rpc.OWN_NODES))
                .isEqualTo(EnumSet.complementOf(EnumSet.of(Limit.PROPOSAL)));
    }

    @Test
    void withoutRpcOnlyAnOldStateFileRepeatsAPrevote() throws IOException {
        assertThat(limitsOf(Position.PREVOTE, Rpc.NONE)).containsExactly(Limit.OLD_STATE_FILE);
    }

    @Test
    @EnabledIfSystemProperty(named = "raftkms.simulation.all", matches = "true")
    void onlyTheKnownLimitsRepeatAPrecommit() throws IOException {
        assertThat(limitsOf(Position.PRECOMMIT, Rpc.OWN_NODES))
                .isEqualTo(EnumSet.complementOf(EnumSet.of(Limit.PROPOSAL)));
    }

    @Test
    @EnabledIfSystemProperty(named = "raftkms.simulation.all", matches = "true")
    void onlyTheKnownLimitsRepeatAProposal() throws IOException {
        assertThat(limitsOf(Position.PROPOSAL, Rpc.OWN_NODES))
                .containsExactly(Limit.OLD_STATE_FILE, Limit.SOLE_VALIDATOR, Limit.PROPOSAL);
    }

    @Test
    @EnabledIfSystemProperty(named = "raftkms.simulation.all", matches = "true")
    void independentNodeShowsEveryVoteThatTheNetworkHas() throws IOException {
        assertThat(limitsOf(Position.PREVOTE, Rpc.INDEPENDENT_NODE_TOO))
                .containsExactly(
                        Limit.OLD_STATE_FILE,
                        Limit.SOLE_VALIDATOR,
                        Limit.VOTE_LOST_EVERYWHERE,
                        Limit.VOTE_AT_STOPPED_PEER);
    }

    /** Fails if a case signs twice for any other reason, or leaves the chain halted although it could go on. */
    private Set<Limit> limitsOf(int step, Rpc rpc) throws IOException {
        Map<Limit, Map<Procedure, Integer>> counts = new EnumMap<>(Limit.class);
        List<String> broken = new ArrayList<>();
        // The independent node is read over HTTP, which makes a case many times slower. Without RPC, no node is read.
        int mostNodes = rpc == Rpc.OWN_NODES ? Effort.count(1, 2) : 1;
        List<Outage> outages = Outage.all(step, rpc).stream()
                .filter(outage -> outage.nodes().size() <= mostNodes)
                .toList();
        List<Procedure> procedures = Effort.isFull()
                ? List.of(Procedure.values())
                : List.of(
                        rpc == Rpc.NONE ? Procedure.INIT_AND_RAISE_TO_HEIGHT : Procedure.RECOVER,
                        Procedure.TAKE_OVER_WITH_OLD_FILE);
        for (Outage outage : outages) {
            for (Procedure procedure : procedures) {
                OutageTrial trial = new OutageTrial(fixtures, outage, procedure);
                try {
                    play(trial, outage, procedure)
                            .ifPresent(limit -> counts.computeIfAbsent(limit, any -> new EnumMap<>(Procedure.class))
                                    .merge(procedure, 1, Integer::sum));
                } catch (Violation violation) {
                    broken.add("\nBroken promise: " + violation.getMessage() + ": " + trial);
                }
            }
        }
        System.out.println(outages.size() * procedures.size() + " cases of step " + step + ", RPC " + rpc
                + "; signed twice: " + counts);
        assertThat(broken.stream().limit(3))
                .as("the first of %d cases", broken.size())
                .isEmpty();
        return counts.keySet();
    }

    /** Returns the limit by which the key has signed twice. */
    private static Optional<Limit> play(OutageTrial trial, Outage outage, Procedure procedure) {
        World world = trial.world;
        Optional<Limit> limit = Optional.empty();
        try {
            trial.prepare();
            limit = world.signedTwice ? Optional.empty() : limitFor(trial, outage, procedure);
            trial.command();
            trial.restartAndReconnect();
        } catch (Violation violation) {
            if (!world.signedTwice) {
                throw violation;
            }
        }
        Violation.require(!trial.operator.usedOverride, "this operator chooses no override");
        if (world.signedTwice) {
            Violation.require(limit.isPresent(), "only a known limit signs twice");
            return limit;
        }
        boolean complete = outage.rpc() == Rpc.NONE
                ? procedure == Procedure.TAKE_OVER
                : !Set.of(Procedure.INIT, Procedure.TAKE_OVER_WITH_OLD_FILE, Procedure.OLD_FILE_AFTER_DIRECTORY)
                        .contains(procedure);
        boolean lastVoteIsKnown = outage.place() == Place.NOT_SIGNED
                || (outage.step() != Position.PROPOSAL
                        && (world.isKept(trial.last) || world.chain.height() >= trial.last.height()));
        if (complete && lastVoteIsKnown && !trial.chainGoesOn()) {
            trial.command();
            trial.restart();
            Violation.require(trial.chainGoesOn() && !world.signedTwice, "the command works once every node is back");
        }
        return Optional.empty();
    }

    /** The limit that would excuse a second signature. It follows from the model's truth, and not from the program's rule. */
    private static Optional<Limit> limitFor(OutageTrial trial, Outage outage, Procedure procedure) {
        World world = trial.world;
        if (procedure == Procedure.TAKE_OVER
                || procedure == Procedure.OLD_FILE_AFTER_DIRECTORY
                || world.rpc.shows(trial.last)) {
            return Optional.empty();
        }
        if (procedure == Procedure.TAKE_OVER_WITH_OLD_FILE) {
            return Optional.of(Limit.OLD_STATE_FILE);
        }
        if (outage.rpc() == Rpc.NONE) {
            return Optional.empty();
        }
        List<Integer> nodes = world.nodes.surviving();
        boolean inNetwork = outage.step() != Position.PROPOSAL && world.chain.networkHas(trial.last);
        boolean allAreRead = nodes.stream()
                .allMatch(node -> world.chain.isInConsensus(node) && world.chain.height(node) == world.chain.height());
        if (!allAreRead || (inNetwork && outage.has(State.JOINING))) {
            return Optional.empty();
        }
        if (outage.others() == Others.NONE) {
            return Optional.of(Limit.SOLE_VALIDATOR);
        }
        if (nodes.stream().noneMatch(world.chain::hasHeardOthers)) {
            return Optional.empty();
        }
        if (outage.step() == Position.PROPOSAL) {
            return Optional.of(Limit.PROPOSAL);
        }
        if (inNetwork) {
            return Optional.of(outage.has(State.JOINING_SLOWLY) ? Limit.SLOW_GOSSIP : Limit.HEARD_BEFORE_THE_VOTE);
        }
        return Optional.of(
                world.chain.stoppedPeerHas(trial.last) ? Limit.VOTE_AT_STOPPED_PEER : Limit.VOTE_LOST_EVERYWHERE);
    }

    private OutageTrial prepared(Outage outage, Procedure procedure) throws IOException {
        OutageTrial trial = new OutageTrial(fixtures, outage, procedure);
        trial.prepare();
        return trial;
    }

    private static void assertUnheard(Plan end) {
        assertThat(Submissions.failure(end).map(Failure::code)).contains(MessageCode.WATCH_NOT_DONE);
    }

    private static void assertGoesOn(OutageTrial trial, Plan end) {
        assertThat(end).isInstanceOf(Plan.Done.class);
        trial.restartAndReconnect();
        assertThat(trial.chainGoesOn()).as("%s", trial).isTrue();
        assertThat(trial.world.signedTwice).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "PEERLESS"})
    void rebuiltNodeIsNoEvidenceUntilItHasPeers(State state) throws IOException {
        OutageTrial trial = prepared(
                Outage.of(Others.LATE, Place.EVERYWHERE, new Node(state, Memory.LOST_WAL)),
                Procedure.INIT_AND_RAISE_TO_HEIGHT);

        Plan end = trial.command();
        trial.restartAndReconnect();

        assertUnheard(end);
        assertGoesOn(trial, trial.command());
    }

    /** The lost precommit has completed a block. The restored node shows only our prevote, and still waits at that height. */
    @ParameterizedTest
    @EnumSource(names = {"RAISE", "RAISE_FROM_STATUS", "TAKE_OVER_WITH_OLD_FILE"})
    void voteOnARestoredNodeDoesNotReplaceTheCheckOfTheHeight(Procedure procedure) throws IOException {
        List<Node> restored = List.of(new Node(State.PEERLESS, Memory.COPY_OF_OPEN_HEIGHT));
        OutageTrial trial = prepared(
                new Outage(Others.WAITING, Position.PRECOMMIT, Place.EVERYWHERE, restored, Rpc.OWN_NODES), procedure);

        Plan end = trial.command();
        trial.restartAndReconnect();

        assertThat(Submissions.failure(end).map(Failure::code)).contains(MessageCode.MARK_BELOW_SIGNATURE);
        assertThat(trial.world.signedTwice).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keyIsReadyBeforeTheLaunch(boolean newChain) throws IOException {
        World world = new World(fixtures, Layout.ONE_NODE.beforeFirstBlock(), true, false, new Random(1));
        Operator operator = new Operator(world);
        operator.relyOnCommands();
        world.rpc.setOpen(false);
        if (newChain) {
            assertThat(operator.takeOverNewChain()).isInstanceOf(Plan.Done.class);
        } else {
            assertThat(operator.init(operator.endOfNewest())).isInstanceOf(Plan.Done.class);
            assertThat(operator.raiseForWaitingChain(Optional.of(operator.endOfNewest()), true))
                    .isInstanceOf(Plan.Done.class);
        }

        world.startNodes(World.Signer.CLUSTER, false);
        world.rpc.setOpen(true);
        world.chain.start();
        world.run(24);

        assertThat(world.chain.lastVotedHeight()).isGreaterThan(World.OLD_CHAIN_HEIGHT);
    }

    @ParameterizedTest
    @CsvSource({"LATE, TAKE_OVER", "NONE, TAKE_OVER", "NONE, INIT_AND_RAISE", "NONE, RAISE", "NONE, RECOVER"})
    void stateFileAndSoleValidatorNeedNoOtherVote(Others others, Procedure procedure) throws IOException {
        OutageTrial trial = prepared(Outage.of(others, Place.NOT_SIGNED, HEALTHY), procedure);

        assertGoesOn(trial, trial.command());
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_SIGNED", "EVERYWHERE"})
    void withoutRpcOnlyTheOverrideOpensTheHeight(Place place) throws IOException {
        List<Node> rebuilt = List.of(new Node(State.PEERLESS, Memory.LOST_WAL));
        OutageTrial trial = prepared(
                new Outage(Others.WAITING, Position.PREVOTE, place, rebuilt, Rpc.NONE),
                Procedure.INIT_AND_RAISE_TO_HEIGHT);

        assertThat(trial.command()).isEqualTo(new Plan.Ask(Statement.NEVER_SIGNED, trial.last.height()));
        Plan end = trial.operator.raiseForWaitingChain(Optional.of(trial.operator.endOfNewest()), true);

        if (place == Place.NOT_SIGNED) {
            assertGoesOn(trial, end);
        } else {
            assertThatThrownBy(trial::restartAndReconnect).isInstanceOf(Violation.class);
            assertThat(trial.world.signedTwice).isTrue();
        }
    }

    /** Each way in after a rollback from height 20. {@link World} fails if the key signs what the old signer's file covers. */
    @ParameterizedTest
    @CsvSource({"CURRENT, 10", "CURRENT, 40", "ABSENT, 10", "ABSENT, 40", "UNREADABLE, 10", "UNREADABLE, 40"})
    void rollbackIsSignedAgainOnlyAfterAnOverride(ModelRpc.Mode rpc, int power) throws IOException {
        List<BiConsumer<World, Operator>> waysIn = List.of(
                (world, operator) -> operator.takeOver(),
                (world, operator) -> operator.init(operator.endOfNewest()),
                (world, operator) -> operator.giveFile(world.file(), true, false),
                (world, operator) -> operator.giveFile(world.file(), true, true, Statement.IGNORE_RPC));
        for (BiConsumer<World, Operator> wayIn : waysIn) {
            World world = rolledBack(rpc, power);
            Operator operator = new Operator(world);
            operator.relyOnCommands();

            wayIn.accept(world, operator);
            world.startNodes(World.Signer.CLUSTER, false);
            world.run(20);
            operator.raiseForWaitingChain(Optional.of(operator.endOfNewest()), true);
            world.startNodes(World.Signer.CLUSTER, false);
            world.run(power < 33 ? 400 : 40);

            if (power < 33 && world.leader.state().isPresent()) {
                assertThat(world.chain.lastVotedHeight()).as("%s", world.log).isGreaterThan(20);
            }
        }

        World world = rolledBack(rpc, power);
        long before = world.chain.height();
        new Operator(world).giveFile(world.file(), true, false, Statement.IGNORE_HIGHER_STATE);
        assertThat(world.leader.mark().height()).isBetween(before, 17L);
    }

    /** The model can only start a chain again, so a signer without its file brings it to the height of the rollback. */
    private World rolledBack(ModelRpc.Mode rpc, int power) throws IOException {
        World world = new World(fixtures, Layout.ONE_NODE, power, false, OptionalLong.of(18), new Random(1));
        world.chain.start();
        signUpTo(world, 20);
        world.show(world.file());
        world.reset();
        signUpTo(world, 3);
        world.rpc.set(rpc);
        return world;
    }

    private static void signUpTo(World world, long height) {
        world.startNodes(World.Signer.FILE, false);
        while (world.chain.height() < height) {
            world.run(1);
        }
    }

    @Test
    void overrideMakesTheKeyReadyWhileTheOthersAreLate() throws IOException {
        OutageTrial trial = prepared(Outage.of(Others.LATE, Place.NOT_SIGNED, HEALTHY), Procedure.INIT_AND_RAISE);

        assertUnheard(trial.command());
        assertGoesOn(trial, trial.operator.raiseForWaitingChain(Optional.of(trial.operator.endOfNewest()), true));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_SIGNED", "EVERYWHERE"})
    void recoveryWithALostNodeTakesTheHeight(Place place) throws IOException {
        OutageTrial trial = prepared(Outage.of(Others.WAITING, place, HEALTHY, HEALTHY), Procedure.RECOVER);
        trial.world.loseNode(0);

        assertUnheard(trial.command());
        assertGoesOn(trial, trial.operator.recover(true, true));
    }
}
