import io.raftkms.signer.lab.demo.SiteNetwork;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs a {@link SiteNetwork} for the script {@code common} beside this file, until its input ends. The arguments are the
 * number of hosts, and the round trip between any two in milliseconds. The program prints a process id for each host.
 */
final class DistantHosts {
    private DistantHosts() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int hosts = Integer.parseInt(arguments[0]);
        Optional<Duration> roundTrip = Optional.of(Duration.ofMillis(Long.parseLong(arguments[1])));
        try (SiteNetwork network = SiteNetwork.open(hosts, (from, to) -> roundTrip)) {
            // What the compiler of this file has left must not cause a pause while packets are timed.
            System.gc();
            System.out.println(IntStream.range(0, hosts)
                    .mapToObj(host -> String.valueOf(network.processIn(host)))
                    .collect(Collectors.joining(" ")));
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
