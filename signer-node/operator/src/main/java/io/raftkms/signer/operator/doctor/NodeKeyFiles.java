package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile.Signed;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.operator.doctor.RunningNode.KeyUse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The key files of the nodes that run on this host, and whether those nodes sign with them. A node is a process that has a block
 * store open, and its home is two levels above that store, or follows {@code --home}. Only the start of a key file is read,
 * which has the address and no secret.
 */
@NullMarked
public final class NodeKeyFiles {
    public static final NodeKeyFiles NONE = new NodeKeyFiles(List.of());

    private static final String CHECK = "node key";
    private static final int START_BYTES = 72;
    private static final int MAX_TEXT_BYTES = 256 * 1024;
    private static final Pattern ADDRESS = Pattern.compile("\"address\"\\s*:\\s*\"([0-9A-F]{40})");
    private static final Pattern STORE = Pattern.compile("(/.*)/[^/]+/blockstore\\.db/.*");
    private static final Pattern HOME_OPTION = Pattern.compile("\0--home[\0=](/[^\0]*)");
    private static final Pattern SIGNER_OPTION = Pattern.compile("\0--priv[_-]validator[_.-]laddr[\0=]([^\0]+)");
    /** Sei has the setting in a table of its own. */
    private static final Pattern SIGNER_SETTING = Pattern.compile(
            "(?m)^[ \t]*(?:priv_validator_|\\[priv-validator][^\\[]*?^[ \t]*)laddr[ \t]*=[ \t]*[\"']([^\"'\n]*)");

    private static final Pattern SIGNER_VARIABLE = Pattern.compile("PRIV_VALIDATOR_LADDR=([^\0]+)");

    private final List<RunningNode> nodes;

    private NodeKeyFiles(List<RunningNode> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /** Skips what this process may not read, so it needs root or the nodes' user. */
    public static NodeKeyFiles find(Path proc) {
        return find(
                proc,
                pid -> ProcessHandle.of(pid).flatMap(process -> process.info().startInstant()));
    }

    /** @param started when the process with this id has started */
    static NodeKeyFiles find(Path proc, LongFunction<Optional<Instant>> started) {
        List<RunningNode> nodes = new ArrayList<>();
        for (Path process : list(proc)) {
            List<String> open = descriptors(process);
            List<String> homes = homes(process, open);
            if (homes.isEmpty()) {
                continue;
            }
            String pid = process.getFileName().toString();
            boolean listens =
                    signerAddresses(process, homes).anyMatch(address -> ProcessSockets.hasOpen(process, open, address));
            for (String home : homes) {
                Path key = inHome(process, home, Network.stock().keyFile());
                Path state = inHome(process, home, Network.stock().stateFile());
                // A node creates a missing key file when it starts, so this one was moved away since.
                Optional<Instant> since =
                        Files.notExists(key) ? Optional.of(Instant.MIN) : started.apply(Long.parseLong(pid));
                nodes.add(new RunningNode(
                        pid,
                        home,
                        listens,
                        first(ADDRESS, key, START_BYTES),
                        since.flatMap(time -> signed(state, time))));
            }
        }
        return new NodeKeyFiles(nodes);
    }

    /** Through the process's own root, because the node can be in a container. */
    private static Path inHome(Path process, String home, String file) {
        return Path.of(process + "/root" + home + "/" + file);
    }

    private static List<String> descriptors(Path process) {
        List<String> open = new ArrayList<>();
        for (Path descriptor : list(process.resolve("fd"))) {
            try {
                open.add(Files.readSymbolicLink(descriptor).toString());
            } catch (IOException _) {
                // The process has closed this file meanwhile.
            }
        }
        return open;
    }

    private static List<String> homes(Path process, List<String> open) {
        for (String file : open) {
            Matcher store = STORE.matcher(file);
            if (store.matches()) {
                return Stream.concat(
                                Stream.of(store.group(1)),
                                first(HOME_OPTION, process.resolve("cmdline"), 8192).stream())
                        .distinct()
                        .toList();
            }
        }
        return List.of();
    }

    /** Where the node may listen for a signer. Its config.toml can have changed since it started. */
    private static Stream<String> signerAddresses(Path process, List<String> homes) {
        return Stream.concat(
                        Stream.of(
                                first(SIGNER_OPTION, process.resolve("cmdline"), MAX_TEXT_BYTES),
                                first(SIGNER_VARIABLE, process.resolve("environ"), MAX_TEXT_BYTES)),
                        homes.stream()
                                .map(home -> first(
                                        SIGNER_SETTING, inHome(process, home, "config/config.toml"), MAX_TEXT_BYTES)))
                .flatMap(Optional::stream);
    }

    /** The signature in a state file that was written after this time. A node writes that file whenever it signs itself. */
    private static Optional<Signed> signed(Path state, Instant since) {
        try {
            return Files.getLastModifiedTime(state).toInstant().isAfter(since)
                    ? StateFile.parse(start(state, MAX_TEXT_BYTES)).last()
                    : Optional.empty();
        } catch (IOException | FileFormatException _) {
            return Optional.empty();
        }
    }

    private static byte[] start(Path file, int bytes) throws IOException {
        try (InputStream in = Files.isRegularFile(file) ? Files.newInputStream(file) : InputStream.nullInputStream()) {
            return in.readNBytes(bytes);
        }
    }

    private static Optional<String> first(Pattern pattern, Path file, int bytes) {
        try {
            Matcher found = pattern.matcher(new String(start(file, bytes), StandardCharsets.UTF_8));
            return found.find() ? Optional.of(found.group(1)) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> entry.getFileName().toString().matches("[0-9]+"))
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    /** For a relay. A prepared chain still has its old signer. */
    List<Finding> findings(List<RelayChain> chains) {
        return findingsFor(chains.stream()
                .filter(RelayChain::active)
                .flatMap(chain -> chain.keys().stream().map(key -> new KeyId(chain.id(), key)))
                .toList());
    }

    /** For the keys that the cluster signs with. The nodes of some networks need the file. */
    List<Finding> findingsFor(List<KeyId> keys) {
        List<Finding> findings = new ArrayList<>();
        for (RunningNode node : nodes) {
            firstWith(KeyUse.SIGNS, node, keys)
                    .map(key -> signs(node, key))
                    .or(() -> firstWith(KeyUse.FILE_ONLY, node, keys).map(key -> hasFile(node, key)))
                    .ifPresent(findings::add);
        }
        return findings;
    }

    List<RunningNode> nodes() {
        return nodes;
    }

    private static Optional<KeyId> firstWith(KeyUse use, RunningNode node, List<KeyId> keys) {
        return keys.stream().filter(key -> node.use(key) == use).findFirst();
    }

    private static Finding signs(RunningNode node, KeyId key) {
        boolean needsFile = RunningNode.needsKeyFile(key);
        return Finding.fail(
                CHECK,
                keyFile(node) + " gave that node the validator's key for " + key.chainId()
                        + ". The node uses no remote signer, so it is a second signer, and can double-sign",
                "stop it now. The node keeps the key in memory, even if you move the file. Before you start it again, set"
                        + " its signer address"
                        + (needsFile ? "" : ", check your offline backup of the key, and move the file off this host"));
    }

    private static Finding hasFile(RunningNode node, KeyId key) {
        return Finding.fail(
                CHECK,
                keyFile(node) + " is the validator's key for " + key.chainId()
                        + ". If that node starts without its signer address, it can double-sign",
                "check your offline backup of the key, and move the file off this host. "
                        + (node.listensForSigner()
                                ? "The node uses its remote signer now, so it needs no restart"
                                : "The node signs for another chain with that file, so first move that chain to a remote"
                                        + " signer"));
    }

    private static String keyFile(RunningNode node) {
        return (node.home() + "/" + Network.stock().keyFile()).replaceAll("\\p{C}", "?") + " of process " + node.pid();
    }
}
