package io.raftkms.chaos.faults;

import io.raftkms.chaos.cluster.Cluster;
import io.raftkms.chaos.faults.Schedule.Victim;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;

/** A fault that happens once. */
public interface Nemesis {
    /**
     * Begins the fault.
     *
     * @return names of those that it hit, for people; empty if nobody was left to hit
     */
    String begin() throws IOException, InterruptedException;

    /** Undoes the fault. Harmless if it hit nobody, or if somebody else has undone it. */
    void heal() throws IOException, InterruptedException;

    /** A kind of fault, by its word in scripts. {@link Fault} has the kinds that exist in every cluster. */
    public interface FaultKind {
        /** In upper case; scripts have lower case. */
        String name();

        Nemesis on(Targets targets, Victim victim);

        /** Whether the fault waits until all earlier faults are healed, and has ended when {@link #begin} returns. */
        default boolean runsAlone() {
            return false;
        }
    }

    /**
     * What faults act on.
     *
     * @param network between the members, and between them and the validator nodes
     * @param nodes names of the validator nodes
     * @param random chooses victims where the script leaves a choice
     * @param machines disk and clock of each member, by its name; empty if faults cannot change them
     * @param dark while it is true, healing a fault starts no member
     */
    public record Targets(
            Cluster cluster,
            Network network,
            List<String> nodes,
            Random random,
            Map<String, Machine> machines,
            AtomicBoolean dark) {
        public Targets(
                Cluster cluster, Network network, List<String> nodes, Random random, Map<String, Machine> machines) {
            this(cluster, network, nodes, random, machines, new AtomicBoolean());
        }

        public Targets(Cluster cluster, Network network, List<String> nodes, Random random) {
            this(cluster, network, nodes, random, Map.of());
        }

        void startAgain(String member) throws IOException, InterruptedException {
            if (!dark.get() && !cluster.isAlive(member)) {
                cluster.start(member);
            }
        }

        Machine machine(String member) {
            Machine machine = machines.get(member);
            if (machine == null) {
                throw new IllegalStateException("the disk and the clock of " + member + " are in nobody's hand here");
            }
            return machine;
        }
    }
}
