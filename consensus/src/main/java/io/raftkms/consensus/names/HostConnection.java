package io.raftkms.consensus.names;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;

/** Opens a TCP connection to a host name, using the first address that accepts the connection. */
public final class HostConnection {
    private HostConnection() {}

    /**
     * Tries one address after the other; blocks until one accepts or all have failed.
     *
     * @param limit the timeout for each address
     * @throws UnknownHostException if the name has no address
     * @throws IOException the failure of the last address, with the failures of the other addresses as suppressed
     *     exceptions
     */
    public static Socket open(String host, int port, Duration limit) throws IOException {
        return open(InetAddress.getAllByName(host), port, limit);
    }

    static Socket open(InetAddress[] addresses, int port, Duration limit) throws IOException {
        IOException failure = null;
        for (InetAddress address : addresses) {
            Socket socket = new Socket();
            try {
                socket.connect(new InetSocketAddress(address, port), Math.toIntExact(limit.toMillis()));
                return socket;
            } catch (IOException e) {
                socket.close();
                if (failure != null) {
                    e.addSuppressed(failure);
                }
                failure = e;
            }
        }
        throw failure == null ? new UnknownHostException("no address") : failure;
    }
}
