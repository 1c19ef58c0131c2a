package io.raftkms.signer.operator.doctor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The sockets of another process, from the tables of its own network namespace. proc_net(5) describes their columns. */
@NullMarked
final class ProcessSockets {
    private static final String UNIX = "unix://";
    private static final Pattern PORT = Pattern.compile(":([0-9]{1,5})$");

    private static final int TCP_LOCAL_ADDRESS = 1;
    private static final int TCP_INODE = 9;
    private static final int UNIX_INODE = 6;
    private static final int UNIX_PATH = 7;

    private ProcessSockets() {}

    /**
     * Whether the process has a socket on this local address.
     *
     * @param process its directory in /proc
     * @param descriptors the targets of the links in its directory {@code fd}
     * @param address {@code unix://PATH}, or an address that ends with a TCP port
     */
    static boolean hasOpen(Path process, List<String> descriptors, String address) {
        Predicate<String> isOwn = inode -> descriptors.contains("socket:[" + inode + "]");
        if (address.startsWith(UNIX)) {
            String path = address.substring(UNIX.length());
            return hasRow(
                    process.resolve("net/unix"),
                    UNIX_PATH,
                    row -> row[UNIX_PATH].equals(path) && isOwn.test(row[UNIX_INODE]));
        }
        Matcher port = PORT.matcher(address);
        if (!port.find()) {
            return false;
        }
        String end = ":%04X".formatted(Integer.parseInt(port.group(1)));
        return Stream.of("net/tcp", "net/tcp6")
                .anyMatch(table -> hasRow(
                        process.resolve(table),
                        TCP_INODE,
                        row -> row[TCP_LOCAL_ADDRESS].endsWith(end) && isOwn.test(row[TCP_INODE])));
    }

    private static boolean hasRow(Path table, int lastColumn, Predicate<String[]> wanted) {
        // The path of any other socket need not be UTF-8.
        try (Stream<String> lines = Files.lines(table, StandardCharsets.ISO_8859_1)) {
            return lines.map(line -> line.strip().split(" +", lastColumn + 2))
                    .anyMatch(row -> row.length > lastColumn && wanted.test(row));
        } catch (IOException | UncheckedIOException _) {
            return false;
        }
    }
}
