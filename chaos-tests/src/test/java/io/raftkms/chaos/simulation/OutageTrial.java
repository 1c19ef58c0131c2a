package io.raftkms.chaos.simulation;

import static io.raftkms.chaos.simulation.RemedyWords.name;

import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.simulation.Outage.Memory;
import io.raftkms.chaos.simulation.Outage.Others;
import io.raftkms.chaos.simulation.Outage.Place;
import io.raftkms.chaos.simulation.Outage.State;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.signing.reason.HolderKind;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.RpcSituation;
import io.raftkms.signer.signing.reason.Situation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Plays an {@link Outage}. The operator knows the chain's height and nothing about the last vote, follows the manual, answers
 * every question truthfully, pastes the command that a refusal or the status advises, and gives no override.
 */
@NullMarked
final class OutageTrial {
    /** Time for a round to begin, and for its votes to reach every node. */
    private static final int SETTLING_TICKS = 10;

    private static final int MOST_TICKS = 100;

    private static final Pattern LOOKUP = Pattern.compile("newest block is (\\d+).* HEIGHT with (\\d+)");

    enum Procedure {
        /** {@code state init} alone, beside the nodes of a remote signer that has stopped. */
        INIT,
        /** {@code state init}, the start of the nodes that are not down, and {@code state raise --chain-waits}. */
        INIT_AND_RAISE,
        /** The same with {@code --height}, which is no override. */
        INIT_AND_RAISE_TO_HEIGHT,
        /** {@code state raise --chain-waits} on a single member that was restored from a copy. */
        RAISE,
        /** The same with the command that the status prints for the node's refused request. */
        RAISE_FROM_STATUS,
        RECOVER,
        TAKE_OVER,
        /** The state file is a copy from the height before, which the manual forbids. */
        TAKE_OVER_WITH_OLD_FILE,
        /** The same after {@code chain add --from} has seen the old signer's directory, with its last state file. */
        OLD_FILE_AFTER_DIRECTORY
    }

    final World world;
    final Operator operator;

    /** Where the key signed last, unless the place is {@link Place#NOT_SIGNED}. */
    final Position last;

    private final Outage outage;
    private final Procedure procedure;
    private final List<Integer> nodes;
    private byte[] oldFile = new byte[0];
    private LedgerState backup = LedgerState.EMPTY;

    /** Runs the chain until the outage has happened. All nodes are then stopped. */
    OutageTrial(Fixtures fixtures, Outage outage, Procedure procedure) throws IOException {
        this.outage = outage;
        this.procedure = procedure;
        Layout layout = new Layout(outage.nodes().size(), true, outage.rpc() == Outage.Rpc.INDEPENDENT_NODE_TOO);
        world = new World(fixtures, layout, outage.others() == Others.NONE ? 100 : 40, false, new Random(1));
        if (outage.rpc() == Outage.Rpc.NONE) {
            world.rpc.set(ModelRpc.Mode.ABSENT);
        }
        nodes = world.nodes.surviving();
        operator = new Operator(world);
        operator.relyOnCommands();
        operator.submissions.skipInterruptions();

        launch();
        reachOpenHeight();
        last = new Position(world.chain.openHeight(), 0, outage.step());
        signLast();
        nodes.forEach(node -> world.rebuildNode(node, outage.nodes().get(node).memory().disk));
        world.linked = true;
        if (procedure == Procedure.OLD_FILE_AFTER_DIRECTORY) {
            world.show(world.file());
        }
        if (isRestoredMember()) {
            world.leader.restore(backup);
        } else if (procedure == Procedure.RECOVER) {
            new Exits(world, operator).lose(backup);
            // The first run enrolls the key, so that the nodes can start.
            operator.recover(true, false);
        }
    }

    private boolean isRestoredMember() {
        return procedure == Procedure.RAISE || procedure == Procedure.RAISE_FROM_STATUS;
    }

    private void launch() {
        world.leader.submit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        world.signer = World.Signer.FILE;
        if (isRestoredMember() || procedure == Procedure.RECOVER) {
            world.leader.submit(
                    new Command.Enrol(world.fixtures.key, new Enrolment.NewChain(world.chain.openHeight())));
            world.signer = World.Signer.CLUSTER;
            world.fileMayRun = false;
        }
        // Only the first node signs, one request at a time.
        world.linked = false;
        world.chain.start();
        for (int node : nodes) {
            world.nodes.start(node, false);
            world.serveNext(node);
            world.chain.setConnected(node, node == 0);
        }
        signBlock();
    }

    /** We propose at that height only if the case is about a proposal, which would otherwise hide the fate of the vote. */
    private void reachOpenHeight() {
        do {
            copyDisks(Memory.COPY_OF_EARLIER_HEIGHT);
            signBlock();
        } while (outage.others() != Others.NONE && world.chain.wePropose() != (outage.step() == Position.PROPOSAL));
        oldFile = world.file();
        backup = world.leader.ledger;
    }

    private void signLast() {
        if (outage.step() == Position.PRECOMMIT) {
            signUpTo(new Position(last.height(), 0, Position.PREVOTE));
        }
        world.setHalted(outage.others() == Others.LATE);
        copyDisks(Memory.COPY_OF_OPEN_HEIGHT);
        switch (outage.place()) {
            case FIRST_NODE, STOPPED_PEER -> world.chain.losePeers(0);
            case NETWORK_WITHOUT_SECOND_NODE -> world.chain.losePeers(1);
            case NOT_SIGNED, EVERYWHERE -> {}
        }
        if (outage.place() != Place.NOT_SIGNED) {
            signUpTo(last);
        }
        if (outage.place() == Place.STOPPED_PEER) {
            world.chain.stopPeerOf(0);
        }
    }

    private void copyDisks(Memory memory) {
        nodes.stream()
                .filter(node -> outage.nodes().get(node).memory() == memory)
                .forEach(world.chain::copyDisk);
    }

    /** Afterward the others have prevoted at the next height, and we have not. */
    private void signBlock() {
        long open = world.chain.openHeight();
        signUntil(() -> world.chain.height() == open);
        world.serveNext(0);
        world.chain.setConnected(0, false);
        world.run(SETTLING_TICKS);
        world.chain.setConnected(0, true);
    }

    private void signUpTo(Position at) {
        signUntil(() -> world.highestSigned().equals(World.position(at)));
    }

    private void signUntil(BooleanSupplier done) {
        for (int tick = 0; !done.getAsBoolean(); tick++) {
            Violation.require(tick < MOST_TICKS, "the chain reaches the outage");
            world.run(1);
            world.serveNext(0);
        }
    }

    /** Brings the nodes into their states. */
    void prepare() {
        if (procedure == Procedure.INIT_AND_RAISE || procedure == Procedure.INIT_AND_RAISE_TO_HEIGHT) {
            asAdvised(operator.init(operator.endOfNewest()));
        }
        world.signer = world.leader.state().isPresent() ? World.Signer.CLUSTER : World.Signer.STOPPED;
        for (int node : nodes) {
            State state = outage.nodes().get(node).state();
            if (state == State.UP) {
                world.chain.regainPeers(node);
            } else {
                world.chain.losePeers(node);
            }
            if (state != State.DOWN) {
                world.nodes.start(node, false);
            }
        }
        world.run(SETTLING_TICKS);
        for (int node : nodes) {
            switch (outage.nodes().get(node).state()) {
                case JOINING -> world.chain.regainPeers(node, Duration.ofSeconds(1));
                case JOINING_SLOWLY -> world.chain.regainPeers(node, Duration.ofMinutes(1));
                case DOWN, PEERLESS, UP -> {}
            }
        }
        world.note(world.describe());
    }

    /** The command that opens the height. */
    Plan command() {
        return asAdvised(
                switch (procedure) {
                    case INIT -> operator.init(operator.endOfNewest());
                    case INIT_AND_RAISE_TO_HEIGHT -> raise(Optional.of(operator.endOfNewest()));
                    case INIT_AND_RAISE, RAISE -> raise(Optional.empty());
                    case RAISE_FROM_STATUS -> status().flatMap(this::paste).orElseGet(() -> raise(Optional.empty()));
                    case RECOVER -> operator.recover(true, false);
                    case TAKE_OVER -> operator.giveFile(world.file(), true, true);
                    case TAKE_OVER_WITH_OLD_FILE, OLD_FILE_AFTER_DIRECTORY -> operator.giveFile(oldFile, true, true);
                });
    }

    private Plan raise(Optional<HeightRoundStep> mark) {
        return operator.raiseForWaitingChain(mark, false);
    }

    /** The status takes the halted height from our node, which may be stuck. */
    private Optional<Advice> status() {
        return world.nodes
                .refusal()
                .map(refusal -> ReasonCode.UNCONFIRMED.advice(new Situation(
                        Fixtures.CHAIN,
                        "raftkms.toml",
                        new Situation.Holder(HolderKind.THIS_MEMBER, "a"),
                        RpcSituation.NONE,
                        OptionalLong.of(refusal.asked().height()))));
    }

    private Plan asAdvised(Plan end) {
        return Submissions.failure(end)
                .filter(why -> why.code() == MessageCode.MARK_BELOW_SIGNATURE)
                .flatMap(why -> paste(why.advice()))
                .orElse(end);
    }

    /** Runs the advised command that opens a height without an override; empty if there is none, or its condition is false. */
    private Optional<Plan> paste(Advice advice) {
        return advice.remedies().stream()
                .filter(remedy -> name(remedy).equals("state init")
                        || (name(remedy).equals("state raise")
                                && remedy.arguments().contains("--chain-waits")))
                .filter(remedy -> !RemedyWords.isOverride(remedy))
                .findFirst()
                .flatMap(remedy -> height(remedy, advice)
                        .map(height -> RemedyWords.position(remedy, height))
                        .map(at -> name(remedy).equals("state init") ? operator.init(at) : raise(Optional.of(at))));
    }

    /** The printed height. For a placeholder, the operator does what the text says, with a block explorer that is right. */
    private Optional<Long> height(Remedy remedy, Advice advice) {
        if (!remedy.placeholders().contains(Placeholder.HEIGHT)) {
            return RemedyWords.value(remedy, "--height").map(Long::valueOf);
        }
        Matcher lookup = LOOKUP.matcher(advice.sentence());
        Violation.require(lookup.find(), "the advice says how to find the height: " + advice.sentence());
        boolean isNewest = Long.parseLong(lookup.group(1)) == world.chain.height();
        return isNewest ? Optional.of(Long.valueOf(lookup.group(2))) : Optional.empty();
    }

    /** Restarts the nodes as they are, and then ends every fault. A node without peers asks for nil, and then for the block. */
    void restartAndReconnect() {
        restart();
        world.chain.startPeer();
        world.setHalted(false);
        world.nodes.surviving().forEach(world::regainPeers);
        restart();
    }

    void restart() {
        world.startNodes(World.Signer.CLUSTER, false);
        world.run(4);
    }

    /** Whether the cluster's votes make the next block. */
    boolean chainGoesOn() {
        long open = world.chain.openHeight();
        for (int tick = 0; tick < MOST_TICKS && world.chain.height() < open; tick++) {
            world.run(1);
        }
        return world.chain.lastVotedHeight() >= open;
    }

    @Override
    public String toString() {
        return procedure + " after " + outage + "\n" + String.join("\n", world.log) + "\n    " + world.describe();
    }
}
