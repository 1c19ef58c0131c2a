package io.raftkms.chaos.containers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import java.util.function.UnaryOperator;
import org.testcontainers.DockerClientFactory;

/**
 * Runs commands in the network of a member, or among its processes. They come from an image with fault tools, which the
 * program's own image does not have.
 */
final class Tools {
    static final String IMAGE = "raftkms-faults";

    private final DockerClient docker = DockerClientFactory.instance().client();
    private final ContainerLabel label;

    Tools(ContainerLabel label) {
        this.label = label;
    }

    /** Runs a script in a container's network, with the right to change it. */
    void inNetworkOf(String container, String script) {
        run(script, host -> host.withNetworkMode("container:" + container).withCapAdd(Capability.NET_ADMIN));
    }

    /** Runs a script among a container's processes, as root: a member hides its open files from its own user. */
    void amongProcessesOf(String container, String script) {
        run(script, host -> host.withNetworkMode("none").withPidMode("container:" + container));
    }

    private void run(String script, UnaryOperator<HostConfig> place) {
        CreateContainerCmd create = docker.createContainerCmd(IMAGE)
                .withCmd("sh", "-ec", script)
                .withLabels(label.asMap())
                .withHostConfig(place.apply(HostConfig.newHostConfig()));
        String id = create.exec().getId();
        try {
            docker.startContainerCmd(id).exec();
            int code = docker.waitContainerCmd(id).start().awaitStatusCode();
            if (code != 0) {
                throw new IllegalStateException("exit code " + code + " of: " + script);
            }
        } finally {
            docker.removeContainerCmd(id).withForce(true).exec();
        }
    }
}
