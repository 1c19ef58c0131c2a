package io.raftkms.consensus.names;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes a port that is in use. Java throws the same exception for an address that is in use, foreign or privileged,
 * and the system's locale words its message. So the other two causes are ruled out instead.
 */
@NullMarked
public final class UsedPort {
    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    private UsedPort() {}

    /** Whether a used port is the reason why this address could not be bound. */
    public static boolean explainsFailureAt(InetSocketAddress address) {
        boolean allowed = address.getPort() >= FIRST_UNPRIVILEGED_PORT
                || (address.getPort() > 0 && "root".equals(System.getProperty("user.name")));
        if (!allowed || address.isUnresolved()) {
            return false;
        }
        try (ServerSocket anyPort = new ServerSocket(0, 1, address.getAddress())) {
            return anyPort.isBound();
        } catch (IOException _) {
            return false;
        }
    }
}
