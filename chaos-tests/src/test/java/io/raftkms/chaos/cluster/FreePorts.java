package io.raftkms.chaos.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Free loopback ports. They are below the range from which the system takes ports for outgoing connections, which come
 * and go at any time. Each test process has a range of its own and gives out no port twice, so the port of a member
 * that is down, or of a validator node that does not listen yet, stays free.
 *
 * <p>The module consensus has a class like this one, but the suites run without that module on their class path.
 */
public final class FreePorts {
    private static final int FROM = 15_000;
    private static final int PARTS = 3;
    private static final int PART = 5_600;
    private static final int FORK = Integer.getInteger("raftkms.test.fork", 1);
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
        return take(1).get(0);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1);
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    /** The three ports of a member, all on this machine. */
    public record MemberPorts(int raft, int peer, int http) {
        public static MemberPorts take() {
            List<Integer> free = FreePorts.take(3);
            return new MemberPorts(free.get(0), free.get(1), free.get(2));
        }

        /** Takes the ports of several members. */
        public static List<MemberPorts> take(int members) {
            return Stream.generate(MemberPorts::take).limit(members).toList();
        }

        /** The argument of {@code cluster init --member}, {@code cluster add} and similar commands. */
        public String argument(String name) {
            return name + "=" + address();
        }

        /** Host and ports, without a name. */
        public String address() {
            return "127.0.0.1:" + raft + "," + peer + ",http=" + http;
        }

        /** In the order of the defaults: Raft, peer, HTTP. */
        public List<Integer> all() {
            return List.of(raft, peer, http);
        }

        /**
         * Writes the ports into the configuration that {@code init} made for a cluster of one, and turns its warm-up off.
         */
        public void putInto(Path configuration) throws IOException {
            replace(configuration, "26670", String.valueOf(raft));
            replace(configuration, "26671", String.valueOf(peer));
            replace(configuration, "26680", String.valueOf(http));
            withoutWarmUp(configuration);
        }

        /** Turns the warm-up off, because all members share this machine. */
        public static void withoutWarmUp(Path configuration) throws IOException {
            replace(configuration, "[cluster]\n", "[cluster]\nwarm_up = false\n");
        }

        static void replace(Path configuration, String what, String with) throws IOException {
            String text = Files.readString(configuration);
            if (!text.contains(what)) {
                throw new IllegalStateException("no " + what.strip() + " in " + configuration);
            }
            Files.writeString(configuration, text.replace(what, with));
        }
    }
}
