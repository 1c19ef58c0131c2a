package io.raftkms.chaos.simulation;

import io.raftkms.chaos.chain.Disk;
import io.raftkms.chaos.judge.Canonical.Position;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One small case of a halted chain: what the key signed last, who has that signature, and what is left of our nodes.
 *
 * @param step of the last signature, as in a {@link Position}
 * @param nodes the first one has asked for that signature
 */
@NullMarked
record Outage(Others others, int step, Place place, List<Node> nodes, Rpc rpc) {
    /** What the cluster reads. */
    enum Rpc {
        NONE,
        OWN_NODES,
        INDEPENDENT_NODE_TOO
    }

    /** The other validators. */
    enum Others {
        WAITING,
        /** So many are stopped that our vote would not make two thirds. */
        LATE,
        /** Our validator has all the power, and its peers are full nodes. */
        NONE
    }

    /** How far the last signature got before the outage. */
    enum Place {
        NOT_SIGNED,
        FIRST_NODE,
        STOPPED_PEER,
        NETWORK_WITHOUT_SECOND_NODE,
        EVERYWHERE
    }

    /** A node while the commands run. */
    enum State {
        DOWN,
        PEERLESS,
        UP,
        /** It has just found peers, and our old vote arrives a second after the votes of the others. */
        JOINING,
        /** The same, but our old vote takes a minute. */
        JOINING_SLOWLY
    }

    /** What a node has kept. */
    enum Memory {
        INTACT(Disk.INTACT),
        LOST_WAL(Disk.WITHOUT_WAL),
        /** The copy has the prevotes of the others at the height before. */
        COPY_OF_EARLIER_HEIGHT(Disk.RESTORED),
        /** The copy has the votes of the others, and was made just before our last signature. */
        COPY_OF_OPEN_HEIGHT(Disk.RESTORED),
        STATE_SYNC(Disk.STATE_SYNC);

        final Disk disk;

        Memory(Disk disk) {
            this.disk = disk;
        }
    }

    record Node(State state, Memory memory) {
        @Override
        public String toString() {
            return state + " " + memory;
        }
    }

    /** The last signature is a prevote, and the cluster reads only our nodes. */
    static Outage of(Others others, Place place, Node... nodes) {
        return new Outage(others, Position.PREVOTE, place, List.of(nodes), Rpc.OWN_NODES);
    }

    /** One node in every state with every memory, and two nodes that are down, peerless or up, and intact or rebuilt. */
    private static List<List<Node>> allNodes() {
        List<List<Node>> all = new ArrayList<>();
        nodes(List.of(State.values()), List.of(Memory.values())).forEach(node -> all.add(List.of(node)));
        List<Node> plain =
                nodes(List.of(State.DOWN, State.PEERLESS, State.UP), List.of(Memory.INTACT, Memory.LOST_WAL));
        plain.forEach(first -> plain.forEach(second -> all.add(List.of(first, second))));
        return all;
    }

    private static List<Node> nodes(List<State> states, List<Memory> memories) {
        return states.stream()
                .flatMap(state -> memories.stream().map(memory -> new Node(state, memory)))
                .toList();
    }

    static List<Outage> all(int step, Rpc rpc) {
        List<Outage> all = new ArrayList<>();
        for (Others others : Others.values()) {
            for (Place place : Place.values()) {
                allNodes().stream()
                        .filter(nodes -> nodes.size() > 1 || place != Place.NETWORK_WITHOUT_SECOND_NODE)
                        .filter(nodes -> step == Position.PREVOTE || place != Place.NOT_SIGNED)
                        .forEach(nodes -> all.add(new Outage(others, step, place, nodes, rpc)));
            }
        }
        return all;
    }

    boolean has(State state) {
        return nodes.stream().anyMatch(node -> node.state() == state);
    }
}
