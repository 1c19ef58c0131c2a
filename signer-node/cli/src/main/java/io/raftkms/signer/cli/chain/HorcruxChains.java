package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.keys.HorcruxConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The chains in the home of a Horcrux cosigner, for {@code chain add --from}: one for each key file. Horcrux 3 does not record
 * which node is on which chain, so the nodes are taken only from a home with one chain. A home of Horcrux 2 has one chain.
 */
final class HorcruxChains {

    private static final String SHARD = "_shard.json";
    private static final String WHOLE_KEY = "_priv_validator_key.json";

    private final Path home;
    private final HorcruxConfiguration yaml;

    HorcruxChains(Path home) {
        this.home = home;
        this.yaml = new HorcruxConfiguration(home);
    }

    /** @param split splits the keys of a Horcrux in single-signer mode; null to keep them whole */
    List<IncomingChain> chains(Integer split) {
        boolean v2 = yaml.isVersion2();
        Optional<Integer> ofShards = yaml.threshold();
        boolean shards = ofShards.isPresent();
        Integer threshold = ofShards.orElse(split);
        if (split != null && !split.equals(threshold)) {
            throw yaml.bad("its threshold is " + threshold
                    + ", and an import cannot change the threshold of shards: omit --threshold");
        }
        if (v2) {
            Path key = path("key-file", shards ? "share.json" : "priv_validator_key.json");
            List<String> nodes = yaml.values("priv-val-addr");
            return List.of(chain(yaml.values("chain-id").get(0), key, threshold, nodes, notes(shards, nodes)));
        }
        String suffix = shards ? SHARD : WHOLE_KEY;
        List<Path> keys = keyFiles(suffix);
        List<String> nodes = yaml.values("privValAddr");
        List<IncomingChain> chains = new ArrayList<>();
        for (Path key : keys) {
            String name = key.getFileName().toString();
            String id = name.substring(0, name.length() - suffix.length());
            chains.add(chain(id, key, threshold, keys.size() == 1 ? nodes : List.of(), notes(shards, nodes)));
        }
        return chains;
    }

    private IncomingChain chain(String id, Path key, Integer threshold, List<String> nodes, List<String> notes) {
        List<Path> stateFiles = Stream.of("_priv_validator_state.json", "_share_sign_state.json")
                .map(end -> resolve("state/" + id + end, "chain-id"))
                .filter(Files::exists)
                .toList();
        return new IncomingChain(
                id,
                () -> GivenKey.ofFile(key, threshold),
                IncomingChain.withNodes(
                        id, nodes.stream().filter(node -> !isSocket(node)).toList()),
                nodes.stream().filter(HorcruxChains::isSocket).toList(),
                stateFiles,
                notes);
    }

    private Path path(String key, String otherwise) {
        return resolve(yaml.values(key).stream().findFirst().orElse(otherwise), key);
    }

    private Path resolve(String path, String key) {
        try {
            return home.resolve(path);
        } catch (InvalidPathException e) {
            throw yaml.bad(key + " is not a path");
        }
    }

    private static List<String> notes(boolean shards, List<String> nodes) {
        List<String> notes = new ArrayList<>();
        if (shards) {
            notes.add("The shard is stored only on this member. Run the same command on the host of every"
                    + " other cosigner. Never copy a shard to another host.");
            notes.add("Keep Horcrux running until `raftkms chain show` says that the threshold is verified.");
            notes.add("After Horcrux has stopped, pass the state files of all cosigners to `chain take-over`"
                    + " with --state.");
        }
        if (!nodes.isEmpty()) {
            notes.add("This cosigner dials " + String.join(", ", nodes) + ".");
        }
        return notes;
    }

    private List<Path> keyFiles(String suffix) {
        Path directory = path("keyDir", "");
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> keys = files.filter(one -> one.getFileName().toString().endsWith(suffix))
                    .sorted()
                    .toList();
            if (keys.isEmpty()) {
                throw new CommandException(MessageCode.FILE_MISSING, directory + " has no file CHAIN" + suffix);
            }
            return keys;
        } catch (IOException e) {
            throw Text.notRead(directory, e);
        }
    }

    private static boolean isSocket(String node) {
        return node.startsWith("unix://");
    }
}
