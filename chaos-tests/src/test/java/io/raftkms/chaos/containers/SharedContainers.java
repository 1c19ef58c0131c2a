package io.raftkms.chaos.containers;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.faults.Network;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Checker.Hearing;
import io.raftkms.chaos.validators.Driver.Heights;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.ObjectMapper;

/** A {@link ContainerCluster} that several scenarios share, with its network and the present heights of its chains. */
final class SharedContainers implements AutoCloseable {
    private static final Duration READY = Duration.ofMinutes(2);
    /** How far a chain moves on between scenarios: more than any node can have been ahead of the honest one. */
    private static final long STEP = 10;

    private final Path directory = Workplace.create();
    private final List<Path> seen = new ArrayList<>();
    private final ContainerCluster cluster;
    private final Network network;
    private final List<Heights> heights;
    private final Hearing hearing;
    private Optional<ChildProcess> relay = Optional.empty();
    private boolean sound = true;

    private SharedContainers(Layout layout, Random random) throws IOException, InterruptedException {
        cluster = ContainerCluster.make(directory, layout, random);
        network = Sites.of(cluster, random);
        heights = Stream.generate(() -> new Heights(0)).limit(layout.chains()).toList();
        hearing = new Checker(Set.of(cluster.publicKey())).hearing();
    }

    /** Makes a cluster and starts it. */
    static SharedContainers make(Layout layout, Random random) throws IOException, InterruptedException {
        SharedContainers containers = new SharedContainers(layout, random);
        try {
            containers.cluster.begin();
            if (layout.relayed()) {
                containers.relay = Optional.of(containers.cluster.homes().startRelay(containers.directory));
                containers.awaitRelay();
            }
            return containers;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            containers.close();
            throw failed;
        }
    }

    /** A node gives up after some seconds without a signer, and the relay's JVM can take longer than that to start. */
    private void awaitRelay() {
        ContainerCluster.awaiting("the relay").until(() -> {
            String status = cluster.attempt(cluster.awaitLeaderName(), "cluster", "status", "--json")
                    .getStdout();
            return !new ObjectMapper().readTree(status).path("relays").isEmpty();
        });
    }

    /** Waits until all members are up and ready, and moves every chain to heights that no node has asked for. */
    void prepare() {
        for (String member : cluster.names()) {
            if (!cluster.isAlive(member)) {
                cluster.start(member);
            }
        }
        cluster.awaitRecovery(READY);
        // A new chain begins at its first height: the key signs nothing above it before it has seen where the chain is.
        heights.stream().filter(chain -> chain.highest() > 0).forEach(chain -> chain.reached(chain.highest() + STEP));
    }

    ContainerCluster cluster() {
        return cluster;
    }

    Network network() {
        return network;
    }

    List<Heights> heights() {
        return heights;
    }

    /** A new file for observations. */
    Path newObservations() {
        seen.add(directory.resolve("observations-" + seen.size() + ".jsonl"));
        return seen.get(seen.size() - 1);
    }

    /** All files of observations so far. */
    List<Path> observations() {
        return List.copyOf(seen);
    }

    /** Marks the cluster as broken: no further scenario may use it. */
    void spoil() {
        sound = false;
    }

    boolean isSound() {
        return sound;
    }

    /** The judge of all scenarios on this cluster: a signature may conflict with one from an earlier scenario. */
    Hearing hearing() {
        return hearing;
    }

    @Override
    public void close() throws IOException {
        relay.ifPresent(ChildProcess::close);
        network.close();
        cluster.close();
        Workplace.remove(directory);
    }
}
