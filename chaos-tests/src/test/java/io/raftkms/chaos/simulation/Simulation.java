package io.raftkms.chaos.simulation;

import io.raftkms.chaos.chain.Disk;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.marks.plan.Plan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One history: its steps, and then the healing. The same seed and steps always give the same log. */
final class Simulation {
    private static final int STEPS = 40;
    /** Time for a node to reach its prevote, even without a proposal. */
    private static final int OUTAGE_TICKS = 8;

    private static final int RECENT_COPIES = 6;

    /**
     * @param pick the seed of the step's own choices, so that other steps can be left out
     * @param interruptedAt the question at which the operator loses the connection; 0 for none
     */
    record Move(Action action, long pick, int interruptedAt) {}

    /** @param seed decides the chain and its state before the first move */
    record History(long seed, Layout layout, List<Move> moves) {
        /** One node that keeps its peers, an independent RPC node, and no interruption at a question. */
        static History plain(long seed) {
            Random random = scrambled(~seed);
            return new History(
                    seed,
                    Layout.ONLY_INDEPENDENT_RPC,
                    Stream.generate(() -> new Move(Action.pickPlain(random), random.nextLong(), 0))
                            .limit(STEPS)
                            .toList());
        }

        /** The plain history in any layout, with mishaps and interruptions. */
        static History of(long seed) {
            Random random = scrambled(Long.reverse(seed) + 1);
            Layout layout = Layout.pick(random);
            List<Move> moves = new ArrayList<>();
            // These need an old signer that runs, or a halt with an unconfirmed mark. Both are rare later in a history.
            switch (random.nextInt(8)) {
                case 0 -> moves.add(new Move(Action.TAKE_OVER_BESIDE_OLD_SIGNER, random.nextLong(), 0));
                case 1, 2 -> moves.add(new Move(Action.INTERRUPT_TAKE_OVER, random.nextLong(), 0));
                case 3 ->
                    Stream.of(Action.HALT, Action.IMPORT, Action.START_NODE, Action.RAISE_FOR_WAITING_CHAIN)
                            .forEach(action -> moves.add(new Move(action, random.nextLong(), 0)));
                case 4 -> moves.add(new Move(Action.LOSE_STATE_FILE, random.nextLong(), 0));
                case 5 ->
                    Stream.of(Action.SHOW_OLD_DIRECTORY, Action.RESET, Action.START_NODE, Action.WAIT, Action.TAKE_OVER)
                            .forEach(action -> moves.add(new Move(action, seed + action.ordinal(), 0)));
                default -> {}
            }
            for (Move move : plain(seed).moves()) {
                if (random.nextInt(3) == 0) {
                    moves.add(new Move(Action.pickMishap(random), random.nextLong(), 0));
                }
                moves.add(new Move(move.action(), move.pick(), random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0));
            }
            return new History(seed, layout, moves);
        }
    }

    /** @param done the actions that have succeeded */
    record Result(Optional<String> broken, List<String> log, Set<Action> done, Set<Event> events, Set<Risk> risks) {}

    private final World world;
    private final Operator operator;
    private final Exits exits;
    private final Set<Action> done = EnumSet.noneOf(Action.class);

    private Simulation(World world) {
        this.world = world;
        this.operator = new Operator(world);
        this.exits = new Exits(world, operator);
    }

    /** The first numbers of {@link Random} are nearly equal for neighboring seeds. */
    private static Random scrambled(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    static Result run(Fixtures fixtures, History history) throws IOException {
        World world = new World(fixtures, history.layout(), scrambled(history.seed()));
        Simulation simulation = new Simulation(world);
        Optional<String> broken = Optional.empty();
        try {
            history.moves().forEach(simulation::step);
            simulation.step(new Move(Action.HEAL, 0, 0));
        } catch (RuntimeException e) {
            world.note(world.describe());
            broken = Optional.of(
                    e instanceof Violation
                            ? e.getMessage()
                            : e + " at " + Stream.of(e.getStackTrace()).limit(5).toList());
        }
        return new Result(broken, world.log, simulation.done, world.events, world.risks);
    }

    /** Leaves out every step of a failing history that the failure does not need. */
    static Result shortest(Fixtures fixtures, History history) throws IOException {
        List<Move> moves = history.moves();
        Result best = run(fixtures, history);
        for (int size : List.of(8, 3, 1, 1)) {
            for (int end = moves.size(); end > 0; end -= size) {
                List<Move> fewer = new ArrayList<>(moves);
                fewer.subList(Math.max(0, end - size), end).clear();
                Result result = run(fixtures, new History(history.seed(), history.layout(), fewer));
                if (result.broken().equals(best.broken())) {
                    moves = fewer;
                    best = result;
                }
            }
        }
        return best;
    }

    private void step(Move move) {
        if (!isPossible(move.action())) {
            return;
        }
        Random random = new Random(move.pick());
        world.log.add(move.action().name());
        operator.submissions.stopKilling();
        if (random.nextInt(4) == 0) {
            operator.submissions.killAfter(1 + random.nextInt(3));
        }
        operator.interruptAt(move.interruptedAt());
        if (perform(move.action(), random)) {
            done.add(move.action());
        }
        Violation.require(
                !world.fileMayRun || !world.leader.is(key -> !key.sealed() && !key.pausedForRecovery()),
                "a key that was moved out stays out");
        if (world.signer != rightSigner()
                && move.action() != Action.STOP_NODE
                && move.action() != Action.STOP_ONE_NODE
                && random.nextBoolean()) {
            world.startNodes(rightSigner(), random.nextBoolean());
        }
        world.runBriefly(random);
        if (world.leader.state().isPresent()) {
            world.leader.backups.add(world.leader.ledger);
            world.bundles.add(world.leader.ledger);
        }
        new Status(world).checkTruth();
        world.note(world.describe());
    }

    private boolean isPossible(Action action) {
        Leader leader = world.leader;
        boolean inCluster = leader.is(key -> !key.sealed());
        boolean seenVoting = world.signer == World.Signer.FILE
                && world.rpc.isCurrent()
                && world.nodes.withPeers(false).isEmpty()
                && !world.chain.jailed()
                && !world.halted
                && world.chain.lastVotedHeight() == world.chain.height();
        return switch (action) {
            case END_HALT -> world.halted;
            case UNJAIL -> world.chain.jailed();
            case RESET -> world.chain.height() >= World.OLD_CHAIN_HEIGHT;
            case TAKE_OVER_NEW_CHAIN -> world.chain.highestSigned().isEmpty();
            // The nodes of a chain that begins above height 1 list no validators before its first block.
            case TAKE_OVER_WRONG_KEY -> seenVoting && (world.chain.height() > 0 || world.chain.openHeight() == 1);
            case TAKE_OVER_BESIDE_OLD_SIGNER -> seenVoting;
            case RAISE, RAISE_FOR_WAITING_CHAIN, PAUSE, GROW, RESTORE -> inCluster;
            case RESUME -> leader.is(KeyState::paused);
            case LOWER -> inCluster && leader.mark().height() > world.chain.openHeight();
            case REMOVE, REMOVE_WITH_FILE, LOSE_CLUSTER -> leader.state().isPresent();
            case REMOVE_UNCONFIRMED -> inCluster && world.isAboveAllSignatures(leader.mark());
            case RECOVER, RECOVER_WITH_HEIGHT, RECOVER_WAITING_CHAIN -> leader.lost.isPresent();
            case STOP_ONE_NODE -> !world.nodes.started().isEmpty();
            case RESTART_ONE_NODE -> world.signer == World.Signer.CLUSTER;
            case LOSE_PEERS -> !world.nodes.withPeers(true).isEmpty();
            case REGAIN_PEERS -> !world.nodes.withPeers(false).isEmpty();
            case LOSE_NODE -> world.nodes.surviving().size() > 1;
            case HOLD_VOTE -> world.nodes.started().stream().anyMatch(world.chain::isUp);
            case LOSE_CLUSTER_WITH_OLDEST_BUNDLE -> leader.state().isPresent();
            case RECOVER_AFTER_OUTAGE -> inCluster && world.signer == World.Signer.CLUSTER;
            case INTERRUPT_TAKE_OVER -> world.signer == World.Signer.FILE;
            case REGAIN_PEERS_SLOWLY -> !runningWithoutPeers().isEmpty();
            case LOSE_STATE_FILE ->
                world.signer == World.Signer.FILE && world.bundles.isEmpty() && world.chain.closedHeight() > 0;
            default -> true;
        };
    }

    private boolean perform(Action action, Random random) {
        return switch (action) {
            case WAIT -> always(() -> world.run(random.nextInt(24)));
            case START_NODE -> always(() -> world.startNodes(rightSigner(), false));
            case LOSE_WAL -> always(() -> world.startNodes(rightSigner(), true));
            case STOP_NODE -> always(world::stopNodes);
            case HALT -> always(() -> world.setHalted(true));
            case END_HALT -> always(() -> world.setHalted(false));
            case JAIL -> always(world.chain::jail);
            case UNJAIL -> always(world.chain::unjail);
            case PRUNE -> always(world.chain::prune);
            case RESET -> always(world::reset);
            case CHANGE_RPC -> always(() -> world.rpc.set(any(List.of(ModelRpc.Mode.values()), random)));
            case ELECT -> always(world.leader::forgetAttempt);
            case UPGRADE -> changes(operator::upgrade);
            case TAKE_OVER -> changes(operator::takeOver);
            case TAKE_OVER_NEW_CHAIN -> changes(operator::takeOverNewChain);
            case TAKE_OVER_WRONG_KEY -> always(operator::takeOverWrongKey);
            case TAKE_OVER_BESIDE_OLD_SIGNER -> changes(operator::takeOver) && always(this::runSecondSigner);
            case TAKE_OVER_WITH_FILE -> changes(() -> operator.giveFile(anyFile(random), true, false));
            case TAKE_OVER_WAITING_CHAIN -> changes(() -> operator.giveFile(anyFile(random), true, true));
            case IMPORT -> changes(() -> operator.giveFile(anyFile(random), false, false));
            case RAISE -> changes(operator::raise);
            case RAISE_FOR_WAITING_CHAIN -> changes(() -> operator.raiseForWaitingChain(Optional.empty(), false));
            case PAUSE -> changes(operator::pause);
            case RESUME -> changes(operator::resume);
            case LOWER -> operator.pause() instanceof Plan.Done && changes(operator::lower);
            case REMOVE -> exits.remove(Optional.empty(), false);
            case REMOVE_WITH_FILE -> exits.remove(Optional.of(anyFile(random)), false);
            case REMOVE_UNCONFIRMED -> exits.remove(Optional.empty(), true);
            case GROW -> exits.grow();
            case RESTORE -> always(() -> restore(anyBackup(random)));
            case LOSE_CLUSTER -> always(() -> exits.lose(anyBackup(random)));
            case RECOVER -> changes(() -> operator.recover(false, false));
            case RECOVER_WITH_HEIGHT -> changes(() -> operator.recover(false, true));
            case RECOVER_WAITING_CHAIN -> changes(() -> operator.recover(true, random.nextBoolean()));
            case HEAL -> new Healing(world, operator).run();
            case STOP_ONE_NODE -> always(() -> world.stopNode(any(world.nodes.started(), random)));
            case RESTART_ONE_NODE -> always(() -> world.nodes.start(any(world.nodes.surviving(), random), false));
            case LOSE_PEERS -> always(() -> world.chain.losePeers(any(world.nodes.withPeers(true), random)));
            case REGAIN_PEERS -> always(() -> world.regainPeers(any(world.nodes.withPeers(false), random)));
            case LOSE_NODE -> always(() -> world.loseNode(any(world.nodes.surviving(), random)));
            case HOLD_VOTE -> holdVote(any(world.nodes.started(), random));
            case LOSE_CLUSTER_WITH_OLDEST_BUNDLE -> always(() -> exits.lose(world.bundles.get(0)));
            case RECOVER_AFTER_OUTAGE -> recoverAfterOutage(random);
            case COPY_DISK -> always(() -> world.nodes.surviving().forEach(world.chain::copyDisk));
            case REBUILD_NODE -> always(() -> rebuild(any(world.nodes.surviving(), random), random));
            case REGAIN_PEERS_SLOWLY ->
                always(() -> world.chain.regainPeers(
                        any(runningWithoutPeers(), random), Duration.ofSeconds(1 + random.nextInt(10))));
            case LOSE_STATE_FILE -> loseStateFile(random);
            case SHOW_OLD_DIRECTORY -> always(() -> world.show(anyFile(random)));
            case INTERRUPT_TAKE_OVER -> {
                operator.interruptAt(1 + random.nextInt(2));
                yield changes(operator::takeOver) && world.events.contains(Event.INTERRUPTED);
            }
        };
    }

    private List<Integer> runningWithoutPeers() {
        return world.nodes.withPeers(false).stream().filter(world.chain::isUp).toList();
    }

    /** A rebuilt node often has no peers at first. */
    private void rebuild(int node, Random random) {
        world.rebuildNode(node, any(List.of(Disk.WITHOUT_WAL, Disk.RESTORED, Disk.STATE_SYNC), random));
        if (random.nextBoolean()) {
            world.chain.losePeers(node);
        }
    }

    /** The chain halts after our vote, and the node's disk is lost. The operator may forget to start the node. */
    private boolean loseStateFile(Random random) {
        world.setHalted(true);
        world.run(OUTAGE_TICKS);
        rebuild(world.nodes.started().get(0), random);
        if (!operator.networkWouldTell() || !changes(() -> operator.init(operator.endOfNewest()))) {
            return false;
        }
        if (random.nextBoolean()) {
            world.startNodes(World.Signer.CLUSTER, false);
        }
        operator.raiseForWaitingChain(Optional.of(operator.endOfNewest()), false);
        world.startNodes(World.Signer.CLUSTER, false);
        world.run(OUTAGE_TICKS);
        return true;
    }

    /** A node loses its peers, and votes while the other node restarts. */
    private boolean holdVote(int node) {
        List<Integer> others =
                world.nodes.started().stream().filter(other -> other != node).toList();
        others.forEach(world::stopNode);
        world.chain.losePeers(node);
        world.run(OUTAGE_TICKS);
        others.forEach(other -> world.nodes.start(other, false));
        return world.chain.heldBy(node).isPresent();
    }

    /** One outage cuts a node off, halts the chain and destroys the cluster. */
    private boolean recoverAfterOutage(Random random) {
        int node = any(world.nodes.started(), random);
        world.setHalted(world.halted || !world.needsValidator || random.nextBoolean());
        if (random.nextBoolean()) {
            holdVote(node);
        } else {
            world.chain.losePeers(node);
            world.run(OUTAGE_TICKS);
        }
        exits.lose(any(world.bundles, random));
        switch (random.nextInt(6)) {
            case 0 -> world.stopNode(any(world.nodes.started(), random));
            case 1 -> world.nodes.surviving().stream().skip(1).forEach(world::loseNode);
            default -> {}
        }
        world.note(world.describe());
        boolean recovered = changes(() -> operator.recover(true, false));
        world.startNodes(rightSigner(), false);
        world.run(OUTAGE_TICKS);
        return recovered;
    }

    private static boolean always(Runnable event) {
        event.run();
        return true;
    }

    /** A command that finds nothing to do does not count as a success. */
    private boolean changes(Supplier<Plan> command) {
        LedgerState before = world.leader.ledger;
        return command.get() instanceof Plan.Done && !world.leader.ledger.equals(before);
    }

    /** A service manager starts the old signer again right after a takeover without a state file. */
    private void runSecondSigner() {
        boolean watched = !world.leader.is(KeyState::paused);
        HeightRoundStep before = world.highestSigned();
        world.startNodes(World.Signer.FILE, false);
        world.run(40);
        world.stopNodes();
        // A signer whose file is from before a reset signs nothing.
        boolean signed = !world.highestSigned().equals(before);
        Violation.require(
                !watched || !signed || world.leader.is(KeyState::pausedForSecondSigner),
                "a second signer pauses the key");
    }

    private void restore(LedgerState backup) {
        world.leader.restore(backup);
        world.usedElsewhere |= !world.isAboveAllSignatures(world.leader.mark());
        world.nodes.forgetRequests();
    }

    private World.Signer rightSigner() {
        return world.fileMayRun ? World.Signer.FILE : World.Signer.CLUSTER;
    }

    private LedgerState anyBackup(Random random) {
        return random.nextInt(3) == 0 ? world.leader.ledger : any(world.leader.backups, random);
    }

    private byte[] anyFile(Random random) {
        List<byte[]> files = world.files;
        return switch (random.nextInt(10)) {
            case 0 -> world.fixtures.wrongFile;
            case 1 -> any(files, random);
            case 2, 3, 4 -> any(files.subList(Math.max(0, files.size() - RECENT_COPIES), files.size()), random);
            default -> world.file();
        };
    }

    private static <T> T any(List<T> choices, Random random) {
        return choices.get((int) (random.nextDouble() * choices.size()));
    }
}
