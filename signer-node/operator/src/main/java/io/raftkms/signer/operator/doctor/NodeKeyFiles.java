package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.report.RelayChain;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The key files of the nodes that run on this host. A node is a process that has a block store open, and its home is two
 * levels above that store, or follows {@code --home}. Only the start of a key file is read, which has the address and no secret.
 *
 * @param addresses by the file's path as the node sees it, followed by the node's process id
 */
@NullMarked
public record NodeKeyFiles(Map<String, String> addresses) {
    private static final String CHECK = "node key";
    private static final int START_BYTES = 72;
    private static final Pattern ADDRESS = Pattern.compile("\"address\"\\s*:\\s*\"([0-9A-F]{40})");
    private static final Pattern STORE = Pattern.compile("(/.*)/[^/]+/blockstore\\.db/.*");
    private static final Pattern HOME_OPTION = Pattern.compile("\0--home[\0=](/[^\0]*)");

    /** Skips what this process may not read, so it needs root or the nodes' user. */
    public static NodeKeyFiles find(Path proc) {
        Map<String, String> addresses = new TreeMap<>();
        for (Path process : list(proc)) {
            for (String home : homes(process)) {
                String file = home + "/" + Network.stock().keyFile();
                // Through the process's own root, because the node can be in a container.
                first(ADDRESS, Path.of(process + "/root" + file), START_BYTES)
                        .ifPresent(address -> addresses.put(file + " of process " + process.getFileName(), address));
            }
        }
        return new NodeKeyFiles(addresses);
    }

    private static List<String> homes(Path process) {
        for (Path descriptor : list(process.resolve("fd"))) {
            try {
                Matcher store = STORE.matcher(Files.readSymbolicLink(descriptor).toString());
                if (store.matches()) {
                    return Stream.concat(
                                    Stream.of(store.group(1)),
                                    first(HOME_OPTION, process.resolve("cmdline"), 8192).stream())
                            .toList();
                }
            } catch (IOException closed) {
                // The process has closed this file meanwhile.
            }
        }
        return List.of();
    }

    private static Optional<String> first(Pattern pattern, Path file, int bytes) {
        try (InputStream in = Files.isRegularFile(file) ? Files.newInputStream(file) : InputStream.nullInputStream()) {
            Matcher found = pattern.matcher(new String(in.readNBytes(bytes), StandardCharsets.UTF_8));
            return found.find() ? Optional.of(found.group(1)) : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> entry.getFileName().toString().matches("[0-9]+"))
                    .toList();
        } catch (IOException | UncheckedIOException unreadable) {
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
        addresses.forEach((file, address) -> keys.stream()
                .filter(key -> ConsensusAddress.of(key.publicKey()).hex().equals(address))
                .filter(key -> Network.ofNode(Network.ofKey(key.publicKey()), key.chainId())
                        .keyFileUse(key.chainId())
                        .isEmpty())
                .findFirst()
                .ifPresent(key -> findings.add(Finding.fail(
                        CHECK,
                        file.replaceAll("\\p{C}", "?") + " is the validator's key for " + key.chainId()
                                + ". If that node starts without its signer address, it can double-sign",
                        "check your offline backup of the key, and move the file off this host. Unless the node signs"
                                + " for another chain with that file, it needs no restart"))));
        return findings;
    }
}
