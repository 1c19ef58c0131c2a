import io.raftkms.signer.lab.demo.SiteNetwork;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs a {@link SiteNetwork} for the script {@code common} beside this file, until its input ends. The argument
 * is the number of hosts.
 *
 * <p>Each line of input is a whole table: for each sender in turn, the round trip in milliseconds to each receiver, or
 * {@code x} if nothing arrives. Once the table holds, the program answers with a line that has a process id for each host.
 */
final class DistantHosts {
    private DistantHosts() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int hosts = Integer.parseInt(arguments[0]);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        AtomicReference<List<Optional<Duration>>> table = new AtomicReference<>();
        String line = input.readLine();
        table.set(ways(line, hosts));
        try (SiteNetwork network =
                SiteNetwork.open(hosts, (from, to) -> table.get().get(from * hosts + to))) {
            String processes = IntStream.range(0, hosts)
                    .mapToObj(host -> String.valueOf(network.processIn(host)))
                    .collect(Collectors.joining(" "));
            // What the compiler of this file has left must not cause a pause while packets are timed.
            System.gc();
            for (; line != null; line = input.readLine()) {
                table.set(ways(line, hosts));
                System.out.println(processes);
            }
        }
    }

    private static List<Optional<Duration>> ways(String line, int hosts) {
        String[] words = line.split(" ", -1);
        if (words.length != hosts * hosts) {
            throw new IllegalArgumentException(
                    "a table of " + hosts + " hosts has " + hosts * hosts + " words: " + line);
        }
        return Arrays.stream(words)
                .map(word -> word.equals("x")
                        ? Optional.<Duration>empty()
                        : Optional.of(Duration.ofMillis(Long.parseLong(word))))
                .toList();
    }
}
