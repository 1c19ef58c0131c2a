package io.raftkms.signer.lab.demo;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.signer.home.OwnProgram;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Sites as network namespaces with a delay between them that TCP itself feels, in its handshake too. This process is in the
 * first site, so it needs a namespace of its own: {@link #runAgainInNewNamespace}. The network of the host is never changed,
 * and the namespaces end with their processes.
 *
 * <p>Many kernels have no netem, and Java cannot set up a TUN device. So each site has a VXLAN device that sends its frames by
 * UDP to this process, which passes them on half a round trip later.
 *
 * <p>{@code bench} uses this network, and so do the benchmarks {@code distances} and {@code outages} of chaos-tests.
 */
public final class SiteNetwork implements AutoCloseable {
    private static final int DEVICE_PORT = 4789;
    private static final int RELAY_PORT = 4790;
    /** The kernel drops a frame for 127.0.0.1 if no VXLAN device has the port; a broadcast reaches any socket. */
    private static final String RELAY_ADDRESS = "127.255.255.255";

    private static final int RELAY_BUFFER_BYTES = 4 << 20;
    private static final int MAX_DATAGRAM_BYTES = 2048;

    // Offsets in a datagram: the header of VXLAN, then that of Ethernet, then that of IPv4.
    private static final int VNI_LAST_BYTE = 6;
    private static final int DESTINATION_LAST_BYTE = 13;
    private static final int ETHER_TYPE = 20;
    private static final int IP = 22;

    private static final int IPV4 = 0x0800;
    private static final int TCP = 6;
    private static final byte BROADCAST = (byte) 0xff;

    /** The ways between the sites. They may change at any time, and are asked for each packet. */
    @FunctionalInterface
    public interface Distances {
        /** A packet on this way takes half of the result. Empty if the way is cut: its packets are lost without notice. */
        Optional<Duration> roundTrip(int from, int to);
    }

    /** A datagram on its way to a site. */
    record Delivery(byte[] datagram, Duration delay) {}

    private final int sites;
    private final Distances distances;
    /** For each site but the first, a process that keeps its namespace alive until this process closes its input, or ends. */
    private final List<Process> keepers = new ArrayList<>();
    /** One thread, so that frames keep their order. */
    private final ScheduledExecutorService delivery =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("site-delivery"));

    private final DatagramSocket relay;

    private SiteNetwork(int sites, Distances distances) throws IOException {
        this.sites = sites;
        this.distances = distances;
        this.relay = new DatagramSocket(RELAY_PORT);
    }

    /** Why this process cannot make such a network, for example because it is not root's; empty if it can. */
    public static Optional<String> obstacle() throws InterruptedException {
        try {
            run(List.of("unshare", "--net"), "nsenter --net=/proc/self/ns/net " + device(0));
            run(List.of(), "bridge -V");
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** Whether no device is up, not even loopback. Only such a namespace is free to be used. */
    public static boolean isInNewNamespace() throws IOException, InterruptedException {
        return run(List.of(), "ip link show up").isBlank();
    }

    /** Runs this program in a new network namespace, with the same input and output, and returns its exit code. */
    public static int runAgainInNewNamespace(List<String> arguments) throws IOException, InterruptedException {
        List<String> member = OwnProgram.start(Path.of(""));
        List<String> command = new ArrayList<>(List.of("unshare", "--net"));
        command.addAll(member.subList(0, member.lastIndexOf("start")));
        command.addAll(arguments);
        Process inside = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            inside.descendants().forEach(ProcessHandle::destroy);
            inside.destroy();
        }));
        return inside.waitFor();
    }

    /**
     * Makes the sites, which are numbered from 0.
     *
     * @throws IOException also if this process is not {@linkplain #isInNewNamespace in a new namespace}
     */
    public static SiteNetwork open(int sites, Distances distances) throws IOException, InterruptedException {
        if (!isInNewNamespace()) {
            throw new IOException("the network of this process is in use; sites need a new network namespace");
        }
        SiteNetwork network = new SiteNetwork(sites, distances);
        try {
            network.relay.setReceiveBufferSize(RELAY_BUFFER_BYTES);
            for (int site = 0; site < sites; site++) {
                network.add(site);
            }
        } catch (IOException | InterruptedException e) {
            network.close();
            throw e;
        }
        DaemonThreads.start("site-relay", network::relay);
        return network;
    }

    static String address(int site) {
        return "10.79.0." + (site + 1);
    }

    /** The id of a process that is in the network namespace of a site. */
    public long processIn(int site) {
        return site == 0 ? ProcessHandle.current().pid() : keepers.get(site - 1).pid();
    }

    /** The words before a command that make it run in a site. */
    List<String> enter(int site) {
        return site == 0 ? List.of() : List.of("nsenter", "--net=/proc/" + processIn(site) + "/ns/net");
    }

    /** A device keeps its UDP socket in the namespace where it was made. */
    private void add(int site) throws IOException, InterruptedException {
        String name = "site" + site;
        run(List.of(), device(site));
        if (site > 0) {
            Process keeper = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
            keepers.add(keeper);
            if (keeper.getInputStream().read() < 0) {
                throw new IOException("unshare did not create a network namespace");
            }
            run(List.of(), "ip link set " + name + " netns " + keeper.pid());
        }
        run(enter(site), "ip link set lo up");
        run(
                enter(site),
                "bridge fdb append 00:00:00:00:00:00 dev " + name + " dst " + RELAY_ADDRESS + " port " + RELAY_PORT);
        run(enter(site), "ip address add " + address(site) + "/24 dev " + name);
        run(enter(site), "ip link set " + name + " up");
    }

    /** The site's number from 1 is both the last byte of the hardware address and the VXLAN id. */
    private static String device(int site) {
        return "ip link add name site" + site + " address 02:00:00:00:00:"
                + HexFormat.of().toHexDigits((byte) (site + 1)) + " gso_max_segs 1 type vxlan id " + (site + 1)
                + " dstport " + DEVICE_PORT + " nolearning";
    }

    /** Returns the output of a command, whose words are separated by spaces. */
    private static String run(List<String> before, String words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(before);
        command.addAll(List.of(words.split(" ")));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(output.isBlank() ? String.join(" ", command) + " failed" : output.strip());
        }
        return output;
    }

    private void relay() {
        byte[] buffer = new byte[MAX_DATAGRAM_BYTES];
        try {
            while (true) {
                DatagramPacket received = new DatagramPacket(buffer, buffer.length);
                relay.receive(received);
                for (Delivery onwards : forward(Arrays.copyOf(buffer, received.getLength()), sites, distances)) {
                    DatagramPacket packet = new DatagramPacket(
                            onwards.datagram(),
                            onwards.datagram().length,
                            InetAddress.getLoopbackAddress(),
                            DEVICE_PORT);
                    var unused = delivery.schedule(
                            () -> {
                                relay.send(packet);
                                return null;
                            },
                            onwards.delay().toNanos(),
                            TimeUnit.NANOSECONDS);
                }
            }
        } catch (IOException _) {
            delivery.shutdownNow();
        }
    }

    /**
     * What a datagram from one site becomes: one for each other site that its frame is addressed to. Only IPv4 is delayed or
     * lost. Without answers to ARP a sender would be told that the host is unreachable, which a distant failure does not do.
     */
    static List<Delivery> forward(byte[] datagram, int sites, Distances distances) {
        List<Delivery> onwards = new ArrayList<>();
        ByteBuffer fields = ByteBuffer.wrap(datagram);
        boolean isIp = fields.getChar(ETHER_TYPE) == IPV4;
        if (isIp && fields.get(IP + 9) == TCP) {
            completeChecksum(fields);
        }
        int sender = datagram[VNI_LAST_BYTE];
        byte destination = datagram[DESTINATION_LAST_BYTE];
        for (int id = 1; id <= sites; id++) {
            if (id != sender && (destination == id || destination == BROADCAST)) {
                byte[] copy = datagram.clone();
                copy[VNI_LAST_BYTE] = (byte) id;
                Optional<Duration> roundTrip =
                        isIp ? distances.roundTrip(sender - 1, id - 1) : Optional.of(Duration.ZERO);
                roundTrip.ifPresent(time -> onwards.add(new Delivery(copy, Duration.ofNanos(time.toNanos() / 2))));
            }
        }
        return onwards;
    }

    /** The sender leaves the checksum of TCP (RFC 9293, 3.1) to a network card, and on loopback there is none. */
    private static void completeChecksum(ByteBuffer datagram) {
        int segment = IP + 4 * (datagram.get(IP) & 0x0f);
        int end = IP + datagram.getChar(IP + 2);
        int checksum = segment + 16;
        datagram.putChar(checksum, (char) 0);
        int addresses = sum(datagram, IP + 12, IP + 20);
        int sum = addresses + TCP + (end - segment) + sum(datagram, segment, end);
        while (sum > 0xffff) {
            sum = (sum & 0xffff) + (sum >>> 16);
        }
        datagram.putChar(checksum, (char) ~sum);
    }

    /** The sum of words of 16 bits; an odd last byte is padded with zero. */
    private static int sum(ByteBuffer bytes, int from, int to) {
        int sum = 0;
        for (int at = from; at < to; at++) {
            sum += (bytes.get(at) & 0xff) << ((at - from) % 2 == 0 ? 8 : 0);
        }
        return sum;
    }

    @Override
    public void close() {
        relay.close();
        keepers.forEach(Process::destroy);
    }
}
