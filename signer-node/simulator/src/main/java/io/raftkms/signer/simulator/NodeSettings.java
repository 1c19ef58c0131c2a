package io.raftkms.signer.simulator;

import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.Dialect;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;

/**
 * The settings of a simulated validator node.
 *
 * @param name name of the node in observations
 * @param listen an {@link InetSocketAddress} (Secret Connection) or a {@link java.net.UnixDomainSocketAddress}
 * @param dialect which fields it reads from replies, and how long a reply may be
 * @param extensions whether its chain has vote extensions; ignored in dialects without them
 * @param network whose node it is: what it asks, and which replies it accepts
 */
public record NodeSettings(
        String name,
        SocketAddress listen,
        String chainId,
        Dialect dialect,
        AcceptGeneration generation,
        NodeTimings timings,
        boolean extensions,
        Network network) {
    /** A node of a current version, with the times of a real node. */
    public static NodeSettings defaults(String name, SocketAddress listen, String chainId) {
        return new NodeSettings(
                name,
                listen,
                chainId,
                Dialect.V0_38,
                AcceptGeneration.REARMING,
                NodeTimings.defaults(),
                true,
                Network.stock());
    }

    /** A node of this network, in the dialect of its version. */
    public NodeSettings withNetwork(Network other) {
        return new NodeSettings(name, listen, chainId, other.node().dialect(), generation, timings, extensions, other);
    }

    public NodeSettings withDialect(Dialect other) {
        return new NodeSettings(name, listen, chainId, other, generation, timings, extensions, network);
    }

    public NodeSettings withGeneration(AcceptGeneration other) {
        return new NodeSettings(name, listen, chainId, dialect, other, timings, extensions, network);
    }

    public NodeSettings withTimings(NodeTimings other) {
        return new NodeSettings(name, listen, chainId, dialect, generation, other, extensions, network);
    }

    NodeSettings withListen(SocketAddress other) {
        return new NodeSettings(name, other, chainId, dialect, generation, timings, extensions, network);
    }

    /** The same node on a chain with or without vote extensions. */
    public NodeSettings withExtensions(boolean enabled) {
        return new NodeSettings(name, listen, chainId, dialect, generation, timings, enabled, network);
    }

    /** Whether it expects an extension signature with every precommit for a block. */
    boolean wantsExtensions() {
        return extensions && dialect.readsExtensionSignatures();
    }

    /** Only v1 nodes have a field for this. */
    boolean skipsExtensions() {
        return !extensions && dialect == Dialect.V1;
    }

    /** Versions from v0.39 to v1 write through a buffer, and do not notice the first failed flush. */
    boolean bufferedWriter() {
        return dialect == Dialect.V0_40 || dialect == Dialect.V1;
    }

    boolean encrypted() {
        return listen instanceof InetSocketAddress;
    }

    /**
     * The time limits of a validator node. They are hard-coded in every version of CometBFT; tests shorten them.
     *
     * @param accept deadline for one accept on the listener, and for one request's wait for a connection
     * @param io deadline for each read and write, including the handshake
     * @param ping pause after the last successful exchange before the node pings
     * @param attempts number of tries before the vote is lost
     * @param retryPause pause between them
     */
    public record NodeTimings(Duration accept, Duration io, Duration ping, int attempts, Duration retryPause) {
        /** The values of every CometBFT version. */
        public static NodeTimings defaults() {
            return new NodeTimings(
                    Duration.ofSeconds(3), Duration.ofSeconds(5), Duration.ofMillis(3_333), 50, Duration.ofMillis(100));
        }

        public NodeTimings withPing(Duration pause) {
            return new NodeTimings(accept, io, pause, attempts, retryPause);
        }

        public NodeTimings withAttempts(int tries) {
            return new NodeTimings(accept, io, ping, tries, retryPause);
        }

        public NodeTimings withAccept(Duration deadline) {
            return new NodeTimings(deadline, io, ping, attempts, retryPause);
        }
    }
}
