package io.raftkms.chaos.containers;

import com.github.dockerjava.api.DockerClient;
import java.io.IOException;
import java.util.List;
import org.testcontainers.DockerClientFactory;

/** Faults that leave a member too little processor time, memory or open files. */
final class Limits {
    private static final long PERIOD_MICROS = 100_000;
    private static final long MEGABYTE = 1 << 20;
    /** Less memory than the program needs to start. */
    private static final long LITTLE = 48 * MEGABYTE;
    /** Without further capabilities, only the member's own user can change its limits. */
    private static final String PRLIMIT = "setpriv --reuid 26670 --regid 26670 --clear-groups prlimit --pid 1";

    private final DockerClient docker = DockerClientFactory.instance().client();
    private final ContainerCluster cluster;
    private final Tools tools;

    Limits(ContainerCluster cluster) {
        this.cluster = cluster;
        tools = new Tools(cluster.label());
    }

    List<ContainerFault> faults() {
        return List.of(
                ContainerFault.each("starve", member -> quota(member, PERIOD_MICROS / 20), member -> quota(member, -1)),
                ContainerFault.each("squeeze", this::squeeze, this::unsqueeze),
                ContainerFault.each("few_files", this::fewFiles, this::manyFiles));
    }

    private void quota(String member, long micros) {
        docker.updateContainerCmd(cluster.id(member))
                .withCpuPeriod(PERIOD_MICROS)
                .withCpuQuota(micros)
                .exec();
    }

    /** Restarts the member with so little memory that the kernel kills it. */
    private void squeeze(String member) {
        cluster.kill(member);
        memory(member, LITTLE);
        cluster.start(member);
    }

    private void unsqueeze(String member) {
        int code = cluster.awaitEnd(member);
        memory(member, MemberContainer.MEMORY);
        cluster.start(member);
        if (code == 0) {
            throw new IllegalStateException(member + " ended in order with " + LITTLE + " bytes of memory");
        }
    }

    private void memory(String member, long bytes) {
        docker.updateContainerCmd(cluster.id(member))
                .withMemory(bytes)
                .withMemorySwap(bytes)
                .exec();
    }

    /**
     * Allows no more open files than the member has now: it can open no new connection and no new segment of the log.
     */
    private void fewFiles(String member) throws IOException, InterruptedException {
        tools.amongProcessesOf(cluster.id(member), PRLIMIT + " --nofile=$(ls /proc/1/fd | wc -l):");
    }

    /** Restores the limit. If the member ended because of the limit, starting it restores the limit too. */
    private void manyFiles(String member) {
        if (cluster.isAlive(member)) {
            tools.amongProcessesOf(
                    cluster.id(member), PRLIMIT + " --nofile=$(" + PRLIMIT + " --nofile --output HARD --noheadings):");
        } else {
            cluster.start(member);
        }
    }
}
