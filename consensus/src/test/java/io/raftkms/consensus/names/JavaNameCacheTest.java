package io.raftkms.consensus.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs in a separate process, because Java reads the settings only once. Java's own hosts file replaces a name server.
 */
class JavaNameCacheTest {
    @Test
    void aHostThatAppearsAndMovesIsFoundAtOnce(@TempDir Path directory) throws Exception {
        Path hosts = Files.createFile(directory.resolve("hosts"));

        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        MovingHost.class.getName(),
                        hosts.toString())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("unknown 127.0.0.1 127.0.0.2 ");
    }

    /** Looks up the same name before it exists, when it exists, and after its address has changed. */
    static final class MovingHost {
        private MovingHost() {}

        public static void main(String[] arguments) throws IOException {
            JavaNameCache.disable();
            Path hosts = Path.of(arguments[0]);
            print();
            Files.writeString(hosts, "127.0.0.1 node.example\n");
            print();
            Files.writeString(hosts, "127.0.0.2 node.example\n");
            print();
        }

        private static void print() {
            try {
                System.out.print(InetAddress.getByName("node.example").getHostAddress() + " ");
            } catch (UnknownHostException e) {
                System.out.print("unknown ");
            }
        }
    }
}
