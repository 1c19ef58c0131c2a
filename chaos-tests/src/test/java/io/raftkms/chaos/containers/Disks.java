package io.raftkms.chaos.containers;

import com.github.dockerjava.api.DockerClient;
import java.io.IOException;
import java.util.List;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;

/** Faults of a member's volume. If the member may not run on the changed volume, healing checks that it refused to. */
final class Disks {
    /** Name of the place where the copy of a member runs. */
    static final String CLONE = "clone";

    private static final int FIRST_REFUSAL = 20;
    private static final int LAST_REFUSAL = 29;
    /** Exit code if the data directory is empty or cannot be locked: the environment must be repaired first. */
    private static final int UNUSABLE_EXIT = 14;

    private final ContainerCluster cluster;
    private final DockerClient docker = DockerClientFactory.instance().client();
    private GenericContainer<?> twin;

    Disks(ContainerCluster cluster) {
        this.cluster = cluster;
    }

    List<ContainerFault> faults() {
        return List.of(
                ContainerFault.each("fill", this::fill, this::free),
                ContainerFault.each("protect", this::protect, this::unprotect),
                ContainerFault.each("wipe", this::wipe, this::refusedAndPutBack),
                ContainerFault.each("clone", this::duplicate, this::twinRefused));
    }

    private static String home(String member) {
        return Keeper.HOMES + "/" + member;
    }

    private void fill(String member) throws IOException, InterruptedException {
        cluster.keeper().run("dd if=/dev/zero of=" + home(member) + "/fill bs=64k 2>&1 | grep -q 'No space left'");
    }

    private void free(String member) throws IOException, InterruptedException {
        cluster.keeper().run("rm -f " + home(member) + "/fill");
        if (!cluster.isAlive(member)) {
            cluster.start(member);
        }
    }

    /** Restarts the member on a read-only volume, as its host would after the kernel made the file system read-only. */
    private void protect(String member) throws IOException, InterruptedException {
        cluster.kill(member);
        remount(member, "ro");
        cluster.start(member);
    }

    private void unprotect(String member) throws IOException, InterruptedException {
        int code = cluster.awaitEnd(member);
        remount(member, "rw");
        cluster.start(member);
        if (code != UNUSABLE_EXIT) {
            throw new IllegalStateException(member + " ended with " + code + " on a disk that takes no writes");
        }
    }

    private void remount(String member, String how) throws IOException, InterruptedException {
        cluster.keeper().run("mount -o remount," + how + " " + home(member));
    }

    private void wipe(String member) throws IOException, InterruptedException {
        cluster.kill(member);
        keep(member);
        cluster.keeper().run("rm -rf " + home(member) + "/data/*");
        cluster.start(member);
    }

    private void keep(String member) throws IOException, InterruptedException {
        cluster.keeper().run("rm -rf /kept; cp -a " + home(member) + "/data /kept");
    }

    private void refusedAndPutBack(String member) throws IOException, InterruptedException {
        int code = cluster.awaitEnd(member);
        String data = home(member) + "/data";
        cluster.keeper().run("test -z \"$(ls -A " + data + ")\"");
        cluster.keeper().run("rm -rf " + data + "; cp -a /kept " + data);
        cluster.start(member);
        if (code != UNUSABLE_EXIT) {
            throw new IllegalStateException(member + " ended with " + code + " on an empty data directory");
        }
    }

    /**
     * Starts a second member with the same home, as on another machine. The first one keeps running, and is frozen only
     * while its home is copied.
     */
    private void duplicate(String member) throws IOException, InterruptedException {
        String clone = home(CLONE);
        cluster.freeze(member);
        try {
            cluster.keeper().run("rm -rf " + clone + "/*; cp -a " + home(member) + "/. " + clone);
        } finally {
            cluster.thaw(member);
        }
        twin = MemberContainer.of(CLONE, cluster.bridge(), cluster.keeper().volume(CLONE), cluster.label());
        twin.start();
    }

    private void twinRefused(String member) {
        if (twin == null || twin.getContainerId() == null) {
            return;
        }
        ContainerCluster.awaiting("the end of the double of " + member).until(() -> !twin.isRunning());
        int code = twin.getCurrentContainerInfo().getState().getExitCodeLong().intValue();
        docker.removeContainerCmd(twin.getContainerId()).withForce(true).exec();
        twin = null;
        assertRefused("the double of " + member, code);
    }

    private static void assertRefused(String who, int code) {
        if (code < FIRST_REFUSAL || code > LAST_REFUSAL) {
            throw new IllegalStateException(who + " ended with " + code + ", which is no refusal");
        }
    }
}
