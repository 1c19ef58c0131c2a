package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The addresses at which a CA has placed members, from {@code members.txt} in its directory. The CA is offline, so it
 * never learns of a removal. The addresses only say where an invited host begins to ask.
 */
public final class KnownAddresses {
    private static final String FILE = "members.txt";
    private static final String HEADER = """
            # Where an invited host looks for the cluster. Lines of former members do no harm.
            # NAME HOST RAFT-PORT PEER-PORT HTTP-PORT
            """;
    private static final Pattern LINE =
            Pattern.compile("\\s*([a-z0-9-]+)\\s+([\\w.:-]+)\\s+(\\d{1,5})\\s+(\\d{1,5})\\s+(\\d{1,5})\\s*");
    private static final Pattern HOSTS_LINE = Pattern.compile("member\\s+([a-z0-9-]+)\\s+(?:\\S+@)?([\\w.:-]+)\\s*");
    private static final int USUAL_RAFT_PORT = 26_670;

    /** Where a member is, or was. */
    public record Address(String name, String host, int raftPort, int peerPort, int httpPort) {}

    private KnownAddresses() {}

    /** Reads the list. A CA of an earlier release has none, so the homes and the hosts.txt next to the CA count too. */
    public static List<Address> read(Path ca, String clusterId) throws IOException {
        List<Address> known = new ArrayList<>();
        for (Matcher line : matching(lines(ca.resolve(FILE)), LINE)) {
            known.add(new Address(
                    line.group(1),
                    line.group(2),
                    Integer.parseInt(line.group(3)),
                    Integer.parseInt(line.group(4)),
                    Integer.parseInt(line.group(5))));
        }
        for (Path file : ConfigurationLocation.inHomesOf(ca.resolve("..").normalize())) {
            if (ConfigurationFile.read(file) instanceof ConfigurationReading.Valid home) {
                home.configuration()
                        .cluster()
                        .filter(cluster -> cluster.id().equals(clusterId))
                        .ifPresent(cluster -> known.add(new Address(
                                cluster.self().id().name(),
                                cluster.self().host(),
                                cluster.self().raftPort(),
                                cluster.self().peerPort(),
                                home.configuration().http().listen().port())));
            }
        }
        List<String> hosts = lines(ca.resolveSibling(HostScripts.HOSTS));
        for (Matcher line : matching(hosts.contains("cluster " + clusterId) ? hosts : List.of(), HOSTS_LINE)) {
            if (known.stream().noneMatch(address -> address.name().equals(line.group(1)))) {
                known.add(new Address(
                        line.group(1), line.group(2), USUAL_RAFT_PORT, USUAL_RAFT_PORT + 1, HomeLayout.HTTP_PORT));
            }
        }
        return known.stream().distinct().toList();
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.exists(file) ? SavedFile.lines(file) : List.of();
    }

    private static List<Matcher> matching(List<String> lines, Pattern pattern) {
        return lines.stream().map(pattern::matcher).filter(Matcher::matches).toList();
    }

    /** Adds the members that the list lacks, and creates the list if necessary. */
    public static void add(Path ca, List<MemberPlan> members) throws IOException {
        Path file = ca.resolve(FILE);
        if (!Files.exists(file)) {
            NewFiles.writeSecret(file, HEADER.getBytes(StandardCharsets.US_ASCII));
        }
        String before = SavedFile.text(file);
        byte[] plain = before.getBytes(StandardCharsets.UTF_8);
        if (!Arrays.equals(SavedFile.bytes(file, SavedFile.MAX_BYTES), plain)) {
            // The new lines must have the encoding of the others.
            DurableFiles.replace(file, plain);
        }
        String added = members.stream()
                .map(member -> member.id().name() + " " + member.host() + " " + member.raftPort() + " "
                        + member.peerPort() + " " + member.httpPort())
                .filter(line -> before.lines().noneMatch(line::equals))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
        Files.writeString(
                file,
                (before.isEmpty() || before.endsWith("\n") ? "" : "\n") + added,
                StandardOpenOption.APPEND,
                StandardOpenOption.SYNC);
    }
}
