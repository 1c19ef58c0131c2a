package io.raftkms.consensus.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free loopback ports for tests and demos, where members must know each other's ports before opening them. The
 * ports are below the ephemeral range, because an outgoing connection could take an ephemeral port at any time. Each
 * test process has its own part of the range, and demos use the first part. No port is returned twice, so a member that
 * restarts finds its port free.
 */
public final class FreePorts {
    private static final int FROM = 15_000;
    private static final int PARTS = 3;
    private static final int PART = 5_600;
    private static final int FORK = Integer.getInteger("raftkms.test.fork", 0);
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PART));

    private FreePorts() {}

    public static List<Integer> take(int count) {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            int port = FROM + (FORK % PARTS) * PART + NEXT.getAndIncrement() % PART;
            if (isFree(port)) {
                ports.add(port);
            }
        }
        return ports;
    }

    public static int take() {
        return take(1).getFirst();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
