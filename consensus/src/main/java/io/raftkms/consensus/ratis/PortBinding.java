package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.UsedPort;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A port that a member listens on. Used for error messages if it cannot be bound.
 *
 * @param purpose the name in the configuration: {@code Raft} or {@code peer}
 */
public record PortBinding(String purpose, String host, int port) {
    private static final Logger LOG = LoggerFactory.getLogger(PortBinding.class);

    /**
     * Checks that the port is free by binding and releasing it. Call this before building a server: if the port is in
     * use, Ratis would log a stack trace and announce that it is terminating the process. A single-member cluster that
     * listens on loopback does not need this particular port, because no other member calls it.
     *
     * @param alone whether the cluster has only one member
     * @return the port to open: this port, or port 0 (any free port) if this port is in use and not needed
     * @throws MemberFaultException {@link MessageCode#PORT_IN_USE} or {@link MessageCode#ADDRESS_UNUSABLE}
     */
    public PortBinding requireFree(boolean alone) throws MemberFaultException {
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw unusable("this host cannot resolve the name", null);
        }
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
            return this;
        } catch (IOException e) {
            if (!UsedPort.explainsFailureAt(address)) {
                throw unusable(e.getMessage(), e);
            }
            if (!alone || !address.getAddress().isLoopbackAddress()) {
                throw inUse(e);
            }
            LOG.info(
                    "{} port {} is in use; using a free port instead, because a single-member cluster does not "
                            + "need a fixed port",
                    purpose,
                    port);
            return new PortBinding(purpose, host, 0);
        }
    }

    /** The fault for a server that did not open this port, which was free a moment ago. */
    public MemberFaultException bindFailure(Throwable cause) {
        try {
            requireFree(false);
        } catch (MemberFaultException notFree) {
            return notFree;
        }
        return new MemberFaultException(
                MessageCode.RAFT_START_FAILED,
                "The " + purpose + " port " + port + " on " + host + " could not be opened.",
                cause);
    }

    private MemberFaultException inUse(Throwable cause) {
        return new MemberFaultException(
                MessageCode.PORT_IN_USE,
                "The " + purpose + " port " + port + " on " + host
                        + " is in use by another process. Stop that process, or change "
                        + purpose.toLowerCase(Locale.ROOT)
                        + "_port in this member's [[cluster.member]] table. If you change the port, update"
                        + " raftkms.toml on every member.",
                cause);
    }

    private MemberFaultException unusable(String why, Throwable cause) {
        return new MemberFaultException(
                MessageCode.ADDRESS_UNUSABLE,
                "The " + purpose + " port " + port + " cannot be bound on " + host + ": " + why
                        + ". In raftkms.toml, set bind under [cluster] to an address of this host.",
                cause);
    }

    /** True if a failed bind caused this failure. */
    public static boolean isBindFailure(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            // Ratis throws the second type if its server cannot listen, whatever the transport has thrown.
            if (cause instanceof BindException || cause instanceof ExitUtils.ExitException) {
                return true;
            }
        }
        return false;
    }

    /**
     * Limits the resources that one caller can use on the Raft port or the peer port. Only members can make calls. The
     * limits protect against a defective member, and against unauthenticated clients that connect and send nothing.
     *
     * <p>There is no limit for idle time or age. Followers rarely call each other, and if they had to reconnect after
     * the loss of a leader, every election would be delayed by a TLS handshake. The member that opened a connection
     * keeps it open ({@code PeerClients}; {@link RaftConnections} for Ratis's connections). These settings detect
     * connections whose other end is gone.
     */
    public static NettyServerBuilder withCallLimits(NettyServerBuilder port) {
        // A follower has one open call for each of its links, and Raft has a few streams. gRPC itself sets no limit.
        return port.maxConcurrentCallsPerConnection(512)
                // Names, the deadline and gRPC's own headers need only a few hundred bytes.
                .maxInboundMetadataSize(8 * 1024)
                // The time from accepting a connection to the end of the TLS and HTTP/2 handshakes. The default is two
                // minutes.
                .handshakeTimeout(10, TimeUnit.SECONDS)
                // A connection without traffic for this time is probed. The default is two hours.
                .keepAliveTime(30, TimeUnit.SECONDS)
                // The connection is closed if the probe is not answered within this time.
                .keepAliveTimeout(10, TimeUnit.SECONDS)
                // Calls that are canceled right after they begin cost this side more than the caller.
                .maxRstFramesPerWindow(1_000, 10);
    }
}
