package io.raftkms.chaos.simulation;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.report.ProblemReport;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Something that happens to a validator, with what the status may say about it, and what ends it. */
@NullMarked
enum Incident {
    NODES_STOP,
    NODES_LOSE_PEERS,
    /** The nodes drop their peers over a block that they reject. Only new data brings them back. */
    WRONG_APP_HASH,
    NODES_SYNC,
    NIL_VOTES,
    RELAYS_STOP,
    STANDBY_STOPS,
    RPC_FAILS,
    LEAVES_THE_SET,
    OTHERS_UPGRADE,
    AWAITS_GENESIS;

    /** The only problem of the status. */
    record Truth(Verdict verdict, Set<String> codes) {
        Truth(Verdict verdict, String... codes) {
            this(verdict, Set.of(codes));
        }
    }

    boolean canHappen(Layout layout, boolean needed) {
        return switch (this) {
            // A node with a third of the power leaves block sync at once, and no block is committed that it rejects.
            case NODES_SYNC, WRONG_APP_HASH -> !needed;
            case RELAYS_STOP -> layout.relayedRpc();
            case STANDBY_STOPS -> layout.nodes() > 1;
            default -> true;
        };
    }

    /** Long enough for every consequence to show. Twice this time must not get the validator jailed. */
    int seconds() {
        return switch (this) {
            case STANDBY_STOPS -> 65;
            case NIL_VOTES -> 35;
            default -> 22;
        };
    }

    void plant(WatchedWorld watched) {
        World world = watched.world;
        List<Integer> nodes = world.nodes.surviving();
        switch (this) {
            case NODES_STOP -> world.stopNodes();
            case NODES_LOSE_PEERS, WRONG_APP_HASH -> nodes.forEach(world.chain::losePeers);
            case NODES_SYNC -> {
                nodes.forEach(world.chain::losePeers);
                world.startNodes(World.Signer.CLUSTER, false);
            }
            case NIL_VOTES -> nodes.forEach(node -> world.chain.setAlwaysLate(node, true));
            case RELAYS_STOP -> watched.setRelaysRunning(false);
            case STANDBY_STOPS -> world.stopNode(1);
            case RPC_FAILS -> world.rpc.set(ModelRpc.Mode.UNREADABLE);
            case AWAITS_GENESIS -> world.rpc.setOpen(false);
            case LEAVES_THE_SET -> world.chain.jail();
            case OTHERS_UPGRADE -> world.setHalted(true);
        }
    }

    Truth truth(Layout layout, boolean needed) {
        boolean seesChain = layout.independentRpc();
        boolean seesNodes = layout.relayedRpc() || layout.addressed() > 0;
        Truth undecided = new Truth(Verdict.DOWN, needed ? "halted" : "node_stuck_or_chain_halted");
        return switch (this) {
            case NODES_STOP -> new Truth(Verdict.DOWN, "node_absent");
            case NODES_LOSE_PEERS, WRONG_APP_HASH -> {
                if (!seesChain) {
                    yield undecided;
                }
                yield needed
                        ? new Truth(Verdict.DOWN, "halted", "missing_from_commits")
                        : new Truth(Verdict.DOWN, seesNodes ? "node_stuck" : "missed_blocks");
            }
            case NODES_SYNC ->
                seesNodes
                        ? new Truth(Verdict.DOWN, "node_syncing")
                        : new Truth(Verdict.DOWN, "missed_blocks", "waiting_for_node");
            case NIL_VOTES -> needed ? undecided : new Truth(Verdict.DEGRADED, "nil_votes");
            case RELAYS_STOP -> new Truth(Verdict.DOWN, "relay_silent");
            case STANDBY_STOPS -> new Truth(Verdict.DEGRADED, "standby_unfit");
            case RPC_FAILS ->
                new Truth(
                        Verdict.DEGRADED,
                        layout.relayedRpc() && layout.independentRpc() ? "spare_rpc_failing" : "rpc_failing");
            case LEAVES_THE_SET -> new Truth(Verdict.DOWN, "not_in_validator_set");
            case OTHERS_UPGRADE -> seesChain ? new Truth(Verdict.DEGRADED, "waiting_for_others") : undecided;
            case AWAITS_GENESIS -> new Truth(Verdict.DEGRADED, "waiting_for_genesis");
        };
    }

    /** Whether it ends without the operator. */
    boolean isOrdinary() {
        return this == OTHERS_UPGRADE || this == AWAITS_GENESIS;
    }

    /** The operator takes the steps of the advice, and finds a fault only where the advice says to look. */
    void follow(ProblemReport problem, WatchedWorld watched) {
        World world = watched.world;
        for (Remedy step : RemedyReport.advice("", problem.remedies()).remedies()) {
            if (!step.optional()) {
                switch (step.action()) {
                    case START_NODE, RESTART_NODE -> world.startNodes(World.Signer.CLUSTER, false);
                    case START_RELAY -> watched.setRelaysRunning(true);
                    case UNJAIL -> world.chain.unjail();
                    default -> throw new AssertionError("a needless step: " + step);
                }
            }
        }
        String advice = problem.next();
        // The suite "missed" shows that this command leads to the node.
        boolean examinesNode = advice.contains("chain missed");
        boolean checksPeers = examinesNode || advice.contains("peers");
        boolean readsLog = examinesNode || advice.contains(" log");
        if (this == WRONG_APP_HASH ? readsLog && !advice.contains("not be wiped") : checksPeers) {
            world.nodes.surviving().forEach(world::regainPeers);
        }
        if (readsLog) {
            world.nodes.surviving().forEach(node -> world.chain.setAlwaysLate(node, false));
        }
        if (advice.contains("RPC")) {
            world.rpc.set(ModelRpc.Mode.CURRENT);
        }
        if (isOrdinary()) {
            world.rpc.setOpen(true);
            world.chain.start();
            world.setHalted(false);
        }
    }
}
