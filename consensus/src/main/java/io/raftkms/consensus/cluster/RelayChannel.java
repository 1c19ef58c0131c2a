package io.raftkms.consensus.cluster;

import io.raftkms.consensus.cluster.PeerClients.PeerChannel;
import io.raftkms.consensus.names.HostPort;
import io.raftkms.consensus.ratis.Roster.PeerMethods;
import io.raftkms.consensus.tls.RelayTls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A relay's connection to the peer port of one member. It stays open, and reconnects by itself. Calls fail with
 * {@link ClusterMember.PeerCallException}; cancelling a future cancels its call.
 */
public interface RelayChannel extends AutoCloseable {
    CompletableFuture<byte[]> sign(byte[] request, Duration deadline);

    CompletableFuture<byte[]> status(byte[] request, Duration deadline);

    /** Does not block. */
    @Override
    void close();

    /**
     * Begins to connect.
     *
     * @param executor completes the futures of replies
     * @param timer schedules reconnection attempts
     */
    static RelayChannel open(HostPort port, RelayTls tls, Executor executor, ScheduledExecutorService timer) {
        PeerChannel channel =
                new PeerChannel(HostPort.of(port.host(), port.port()), port, tls.forChannels(), executor, timer);
        return new RelayChannel() {
            @Override
            public CompletableFuture<byte[]> sign(byte[] request, Duration deadline) {
                return channel.call(PeerMethods.RELAY_SIGN, request, deadline);
            }

            @Override
            public CompletableFuture<byte[]> status(byte[] request, Duration deadline) {
                return channel.call(PeerMethods.RELAY_STATUS, request, deadline);
            }

            @Override
            public void close() {
                channel.end();
            }
        };
    }
}
