package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.NewConfiguration.Derived;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of a cluster's first members, in {@code first-members/NAME} below the CA's directory. Such a directory is
 * not a home: it has no certificate, no identity and no consensus key, so nothing can start from it.
 */
public final class FirstMembers {
    /** Lists the key files that a recovery has made for the member, in the format of {@code sha256sum}. */
    private static final String KEY_LIST = "key-files.sha256";

    private static final String DIRECTORY = "first-members";

    private FirstMembers() {}

    /** The directory of one member's settings. */
    public static Path of(Path ca, String name) {
        return ca.resolve(DIRECTORY).resolve(name);
    }

    /** The names of the first members; empty if their homes were created in advance. */
    public static List<String> names(Path ca) {
        return ConfigurationLocation.inHomesOf(ca.resolve(DIRECTORY)).stream()
                .map(file -> file.getParent().getFileName().toString())
                .toList();
    }

    /** The name of the directory, next to that of the CA, with the key files that a recovery has made for a member. */
    public static String keyDirectory(String name) {
        return name + ".keys";
    }

    /**
     * Returns the files that keep a member's keys out of its invitation: the keys in {@link #keyDirectory}, and a list
     * of them among the member's settings.
     *
     * @param keys by their paths in the home
     * @return by their paths in the directory of the homes
     */
    public static Map<Path, byte[]> keptApart(String name, Map<Path, byte[]> keys) {
        Map<Path, byte[]> files = new HashMap<>();
        keys.forEach((path, content) -> files.put(Path.of(keyDirectory(name)).resolve(path), content));
        if (!keys.isEmpty()) {
            String list = keys.entrySet().stream()
                    .map(key -> digest(key.getValue()) + "  " + key.getKey() + "\n")
                    .collect(Collectors.joining());
            files.put(Path.of(name, KEY_LIST), list.getBytes(StandardCharsets.UTF_8));
        }
        return files;
    }

    static String digest(byte[] content) {
        return HexFormat.of().formatHex(InvitationText.sha256(content));
    }

    /** The address and role of a first member. */
    public static MemberPlan plan(Path ca, String name) throws IOException {
        return plan(settings(ca, name).configuration());
    }

    private static MemberPlan plan(Configuration configuration) {
        ClusterSettings cluster = configuration.cluster().orElseThrow();
        MemberSettings.Member self = cluster.self();
        return new MemberPlan(
                self.id(),
                self.host(),
                self.raftPort(),
                self.peerPort(),
                cluster.bind(),
                configuration.http().listen().port(),
                cluster.site());
    }

    /**
     * Invites a first member. Every invitation for a name has the same member id, so a failed attempt can be repeated.
     *
     * @param bind replaces the address on which the member listens, in this invitation only
     * @param httpPort likewise
     * @throws IOException also if the member's raftkms.toml has errors
     */
    public static Invitation invite(
            AuthorityDirectory authority,
            Path ca,
            String name,
            Optional<String> bind,
            OptionalInt httpPort,
            Duration validity)
            throws IOException {
        Derived settings = listening(settings(ca, name), bind, httpPort);
        Configuration configuration = settings.configuration();
        ClusterSettings cluster = configuration.cluster().orElseThrow();
        if (!cluster.id().equals(authority.authority().clusterId())) {
            throw new IOException(of(ca, name) + " belongs to another cluster, " + cluster.id());
        }
        Map<String, byte[]> files = new HashMap<>();
        Path directory = of(ca, name);
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(directory.relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        files.put(HomeLayout.CONFIGURATION, settings.text().getBytes(StandardCharsets.UTF_8));
        Map<String, String> keyFiles = new HashMap<>();
        Optional.ofNullable(files.remove(KEY_LIST)).stream()
                .flatMap(list -> new String(list, StandardCharsets.UTF_8).lines())
                .map(line -> line.split("  ", 2))
                .filter(words -> words.length == 2)
                .forEach(words -> keyFiles.put(words[1], words[0]));
        List<SocketAddressText> others = cluster.members().stream()
                .filter(member -> !member.equals(cluster.self()))
                .map(member -> new SocketAddressText(member.host(), member.peerPort()))
                .toList();
        return Invitation.issue(
                authority, plan(configuration), cluster.self().listener(), others, files, keyFiles, validity);
    }

    private static Derived listening(Derived settings, Optional<String> bind, OptionalInt httpPort) throws IOException {
        String text = settings.text();
        SocketAddressText before = settings.configuration().http().listen();
        String bound = settings.configuration().cluster().orElseThrow().bindHost();
        // HTTP on the member's own address cannot be bound behind NAT either.
        SocketAddressText http = new SocketAddressText(
                before.host().equals(bound) && !before.loopback() ? bind.orElse(bound) : before.host(),
                httpPort.orElse(before.port()));
        if (bind.isPresent()) {
            text = with(text, "cluster", "bind", bind.get());
        }
        if (!http.equals(before)) {
            text = with(text, "http", "listen", http.toString());
        }
        return Derived.of(text);
    }

    /** Sets a string that needs no escapes. In a file with an unusual layout, the result fails to parse. */
    private static String with(String toml, String table, String key, String value) {
        String line = "\n" + key + " = \"" + value + "\"";
        Matcher header = Pattern.compile("(?m)^\\h*\\[" + table + "].*").matcher(toml);
        if (!header.find()) {
            return toml + "\n[" + table + "]" + line + "\n";
        }
        Matcher next = Pattern.compile("(?m)^\\h*\\[").matcher(toml);
        int end = next.find(header.end()) ? next.start() : toml.length();
        return toml.substring(0, header.end())
                + line
                + toml.substring(header.end(), end).replaceFirst("\n\\h*" + key + "\\h*=.*", "")
                + toml.substring(end);
    }

    private static Derived settings(Path ca, String name) throws IOException {
        Path file = of(ca, name).resolve(HomeLayout.CONFIGURATION);
        Derived settings = Derived.of(SavedFile.text(file));
        if (settings.configuration().cluster().isEmpty()) {
            throw new IOException(file + " has no [cluster] table");
        }
        return settings;
    }
}
