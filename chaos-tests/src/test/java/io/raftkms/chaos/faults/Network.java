package io.raftkms.chaos.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Routes between members that dial each other through proxies on this machine. Members that run here as processes
 * listen on a loopback address of their own each, and are advertised at 127.0.0.1, where a proxy listens on the same
 * port. Network namespaces and {@code netem} would need root, and a kernel that has them.
 */
public final class Network implements AutoCloseable {
    /** Finds out which member opened a connection; empty for commands and others that are no members. */
    @FunctionalInterface
    public interface Diallers {
        Optional<String> of(Socket accepted) throws IOException;
    }

    private record Way(String from, String to) {}

    private final Map<Way, Route> routes = new ConcurrentHashMap<>();
    private final Map<String, List<Proxy>> proxies = new ConcurrentHashMap<>();
    private final Diallers diallers;
    private final Random random;

    /**
     * @param processes process ids of all running members, by name
     * @param random for jitter
     */
    public Network(Supplier<Map<String, Long>> processes, Random random) {
        this(byProcess(processes), random);
    }

    private Network(Diallers diallers, Random random) {
        this.diallers = diallers;
        this.random = random;
    }

    public static Network among(Diallers diallers, Random random) {
        return new Network(diallers, random);
    }

    /** As the constructor, for processes of the program. */
    public static Network amongMembers(Supplier<Map<String, Long>> processes, Random random) {
        requireTracing();
        return new Network(processes, random);
    }

    private static Diallers byProcess(Supplier<Map<String, Long>> processes) {
        SocketOwners owners = new SocketOwners(Path.of("/proc"));
        return accepted -> owners.dialledFrom(accepted.getPort(), processes.get());
    }

    /** Members are not dumpable, which hides their sockets. Without this check, a partition would silently do nothing. */
    private static void requireTracing() {
        long sysPtrace = 1L << 19;
        try (Stream<String> status = Files.lines(Path.of("/proc/self/status"))) {
            if (status.filter(line -> line.startsWith("CapEff:\t"))
                    .noneMatch(line -> (Long.parseLong(line.split("\t", 2)[1], 16) & sysPtrace) != 0)) {
                throw new IllegalStateException("network faults need root, with the capability CAP_SYS_PTRACE");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The route from one name to another. There is one for any two names. */
    public Route route(String from, String to) {
        return routes.computeIfAbsent(new Way(from, to), way -> new Route());
    }

    /**
     * Puts a proxy in front of a member's port.
     *
     * @param bound where the member itself listens
     */
    public void proxy(String member, int port, InetAddress bound) throws IOException {
        proxy(
                member,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                new InetSocketAddress(bound, port));
    }

    /**
     * Puts a proxy in front of a member.
     *
     * @param listen where others dial the member
     * @param target where it listens itself
     */
    public void proxy(String member, InetSocketAddress listen, InetSocketAddress target) throws IOException {
        Proxy proxy = new Proxy(listen, target, accepted -> ways(member, accepted), random);
        proxies.computeIfAbsent(member, name -> new CopyOnWriteArrayList<>()).add(proxy);
    }

    /** Faults do not disturb the routes of commands and others that are no members. */
    private Proxy.Ways ways(String member, Socket accepted) throws IOException {
        String dialler = diallers.of(accepted).orElse("");
        return new Proxy.Ways(route(dialler, member), route(member, dialler));
    }

    /** Ends all connections, between members and to validator nodes, by RST. */
    public void resetAll() {
        all().forEach(Proxy::resetAll);
    }

    /**
     * Takes a member or a node off the network: its connections end, and dials are refused.
     *
     * @param byReset whether connections end by RST; otherwise by FIN, as when a process ends in order
     */
    public void leave(String name, boolean byReset) throws IOException {
        for (Proxy proxy : proxies.getOrDefault(name, List.of())) {
            proxy.leave(byReset);
        }
    }

    /** Puts it back on the network. Harmless if it is there. */
    public void comeBack(String name) throws IOException {
        for (Proxy proxy : proxies.getOrDefault(name, List.of())) {
            proxy.comeBack();
        }
    }

    private List<Proxy> all() {
        return proxies.values().stream().flatMap(List::stream).toList();
    }

    @Override
    public void close() throws IOException {
        for (Proxy proxy : all()) {
            proxy.close();
        }
    }

    /** The route from one member to another: its usual conditions, and those that faults add. Thread-safe. */
    public static final class Route {
        private final List<Conditions> imposed = new ArrayList<>();
        /** For each open connection that was dialled along this route, the action that resets it. */
        private final Set<Runnable> connections = ConcurrentHashMap.newKeySet();

        private Conditions usual = Conditions.CLEAR;
        private boolean refusing;

        /** The conditions that hold without a fault. */
        public synchronized Conditions usual() {
            return usual;
        }

        /** Sets the conditions that hold without a fault. */
        public synchronized void usually(Conditions conditions) {
            usual = conditions;
            notifyAll();
        }

        public synchronized void impose(Conditions conditions) {
            imposed.add(conditions);
            notifyAll();
        }

        public synchronized void heal(Conditions conditions) {
            imposed.remove(conditions);
            notifyAll();
        }

        public synchronized Conditions now() {
            return imposed.stream().reduce(usual, Conditions::and);
        }

        /** Resets those connections that were dialled along this route and that are chosen. */
        void reset(BooleanSupplier chosen) {
            for (Runnable reset : connections) {
                if (chosen.getAsBoolean()) {
                    reset.run();
                }
            }
        }

        /** Resets all connections that were dialled along this route, and every new one until {@link #accept}. */
        void refuse() {
            synchronized (this) {
                refusing = true;
            }
            reset(() -> true);
        }

        synchronized void accept() {
            refusing = false;
        }

        /** Notes a new connection, unless the route refuses it. */
        synchronized boolean opens(Runnable reset) {
            if (!refusing) {
                connections.add(reset);
            }
            return !refusing;
        }

        void closed(Runnable reset) {
            connections.remove(reset);
        }

        synchronized void awaitPassage() throws InterruptedException {
            while (now().silent()) {
                wait();
            }
        }
    }

    /**
     * How bytes travel in one direction.
     *
     * @param delay of every byte
     * @param jitter up to this much more, drawn for each piece; the order stays the same, as with TCP
     * @param bytesPerSecond at most; 0 for no limit
     * @param silent nothing arrives and connections stay open; afterwards everything arrives, because TCP sends it again
     */
    public record Conditions(Duration delay, Duration jitter, long bytesPerSecond, boolean silent) {
        /** Nothing beyond what the machine itself needs. */
        public static final Conditions CLEAR = new Conditions(Duration.ZERO, Duration.ZERO, 0, false);

        public static final Conditions SILENT = new Conditions(Duration.ZERO, Duration.ZERO, 0, true);

        public static Conditions slow(Duration delay, Duration jitter) {
            return new Conditions(delay, jitter, 0, false);
        }

        public static Conditions narrow(long bytesPerSecond) {
            return new Conditions(Duration.ZERO, Duration.ZERO, bytesPerSecond, false);
        }

        public Conditions and(Conditions other) {
            long narrower = bytesPerSecond == 0 || other.bytesPerSecond == 0
                    ? Math.max(bytesPerSecond, other.bytesPerSecond)
                    : Math.min(bytesPerSecond, other.bytesPerSecond);
            return new Conditions(delay.plus(other.delay), jitter.plus(other.jitter), narrower, silent || other.silent);
        }

        long nanos(Random random, int bytes) {
            long drawn = jitter.isZero() ? 0 : (long) (random.nextDouble() * jitter.toNanos());
            long sending = bytesPerSecond == 0 ? 0 : bytes * 1_000_000_000L / bytesPerSecond;
            return delay.toNanos() + drawn + sending;
        }
    }

    /**
     * Finds the process that owns a socket of this machine, from what the kernel shows below /proc. A connection itself
     * only says from which port it comes, not who dialled it.
     */
    static final class SocketOwners {
        private static final int LOCAL_ADDRESS = 1;
        private static final int INODE = 9;
        private static final Pattern SPACES = Pattern.compile("\\s+");

        private final Path proc;
        private final AtomicLong scansBegun = new AtomicLong();
        private long lastScan;
        private Map<String, Long> scanned = Map.of();
        private Map<Integer, String> ownersByPort = Map.of();

        /** @param proc where proc is mounted */
        SocketOwners(Path proc) {
            this.proc = proc;
        }

        /**
         * The process that dials from a port of loopback. Callers that wait together share one scan. Members redial a dead
         * member many times a second, and a scan for each dial would overload a busy machine.
         *
         * @param processes process ids by name
         */
        Optional<String> dialledFrom(int port, Map<String, Long> processes) throws IOException {
            long tooOld = scansBegun.get();
            synchronized (this) {
                if (lastScan <= tooOld || !processes.equals(scanned)) {
                    long scan = scansBegun.incrementAndGet();
                    ownersByPort = scan(processes);
                    scanned = processes;
                    lastScan = scan;
                }
                return Optional.ofNullable(ownersByPort.get(port));
            }
        }

        private Map<Integer, String> scan(Map<String, Long> processes) throws IOException {
            Map<String, String> byDescriptor = new HashMap<>();
            processes.forEach((name, pid) -> descriptors(pid).forEach(target -> byDescriptor.put(target, name)));
            Map<Integer, String> byPort = new HashMap<>();
            for (String table : List.of("net/tcp", "net/tcp6")) {
                if (!Files.exists(proc.resolve(table))) {
                    continue;
                }
                for (String line : Files.readAllLines(proc.resolve(table))) {
                    String[] words = SPACES.split(line.strip(), INODE + 2);
                    String owner = words.length > INODE ? byDescriptor.get("socket:[" + words[INODE] + "]") : null;
                    if (owner != null) {
                        String local = words[LOCAL_ADDRESS];
                        byPort.putIfAbsent(Integer.parseInt(local.substring(local.indexOf(':') + 1), 16), owner);
                    }
                }
            }
            return byPort;
        }

        /** The targets of a process' descriptors; none if it has ended. */
        private List<String> descriptors(long pid) {
            try (Stream<Path> open = Files.list(proc.resolve(pid + "/fd"))) {
                return open.map(SocketOwners::link).toList();
            } catch (IOException | UncheckedIOException gone) {
                return List.of();
            }
        }

        /** The target of a descriptor, or nothing if it was closed meanwhile. */
        private static String link(Path descriptor) {
            try {
                return Files.readSymbolicLink(descriptor).toString();
            } catch (IOException closed) {
                return "";
            }
        }
    }
}
