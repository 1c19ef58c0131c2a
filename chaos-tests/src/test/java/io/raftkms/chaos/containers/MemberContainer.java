package io.raftkms.chaos.containers;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.Volume;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/** A member in a container as docs/containers.md runs it: read-only, without capabilities, with its home on a volume. */
final class MemberContainer {
    static final String HOME = "/var/lib/raftkms";
    static final String LAUNCHER = "/opt/raftkms/bin/raftkms";
    static final long MEMORY = 1L << 30;
    /** The member whose health docker checks while the file {@link #WATCH} exists. */
    static final String WATCHED = "c";
    /** Name of a file in a member's home. */
    static final String WATCH = "watch";

    private static final String IMAGE = System.getProperty("raftkms.image");

    private MemberContainer() {}

    /** A container that does not run yet. A missing image is an error; it is not pulled. */
    static GenericContainer<?> of(String member, Bridge bridge, String volume, ContainerLabel label) {
        return new GenericContainer<>(DockerImageName.parse(IMAGE))
                .withImagePullPolicy(image -> false)
                .withLabels(label.asMap())
                // The nodes' host is the machine that runs the tests, and its port 26657 is not theirs.
                .withEnv("RAFTKMS_USUAL_RPC_PORT", "off")
                .withTmpFs(Map.of("/tmp", "size=16m"))
                .withCreateContainerCmdModifier(command -> {
                    command.withAliases(member).withIpv4Address(bridge.address(member));
                    command.getHostConfig()
                            .withNetworkMode(bridge.name())
                            .withReadonlyRootfs(true)
                            .withCapDrop(Capability.ALL)
                            .withMemory(MEMORY)
                            .withMemorySwap(MEMORY)
                            .withBinds(new Bind(volume, new Volume(HOME)));
                    watch(member, command);
                });
    }

    /** Turns on the image's own health check, but only for the member, and during the time, in which it is tested. */
    private static void watch(String member, CreateContainerCmd command) {
        HealthCheck check = new HealthCheck();
        if (member.equals(WATCHED)) {
            String status = "/opt/raftkms/bin/probe /api/status";
            check.withTest(List.of("CMD-SHELL", "[ ! -e " + HOME + "/" + WATCH + " ] || exec " + status))
                    .withInterval(TimeUnit.SECONDS.toNanos(5))
                    .withTimeout(TimeUnit.SECONDS.toNanos(12))
                    .withStartPeriod(TimeUnit.SECONDS.toNanos(30))
                    .withRetries(1);
        } else {
            check.withTest(List.of("NONE"));
        }
        command.withHealthcheck(check);
    }
}
