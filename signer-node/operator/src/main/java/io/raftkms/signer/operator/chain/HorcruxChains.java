package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.operator.keys.HorcruxConfiguration;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The chains in the home of a Horcrux cosigner, for {@code chain add --from}: one for each key file. Horcrux 3 does not record
 * which node is on which chain, so the nodes are taken only from a home with one chain. A home of Horcrux 2 has one chain.
 */
final class HorcruxChains implements OldSigner {

    private static final String SHARD = "_shard.json";
    private static final String WHOLE_KEY = "_priv_validator_key.json";

    private final Path home;
    private final HorcruxConfiguration yaml;

    private final boolean shards;
    private final Integer threshold;

    /** The key file of each chain. */
    private final Map<String, Path> keys = new LinkedHashMap<>();

    private final Optional<String> movedNote;

    /** @param split splits the keys of a Horcrux in single-signer mode; null to keep them whole */
    HorcruxChains(Path home, Integer split) {
        this.home = home;
        this.yaml = new HorcruxConfiguration(home);
        this.shards = yaml.threshold().isPresent();
        this.threshold = yaml.threshold().orElse(split);
        if (split != null && !split.equals(threshold)) {
            throw yaml.bad("its threshold is " + threshold
                    + ", and an import cannot change the threshold of shards: omit --threshold");
        }
        this.movedNote = yaml.isVersion2() ? findOnlyKey() : findKeys();
    }

    private Optional<String> findOnlyKey() {
        Path configured = path("key-file", shards ? "share.json" : "priv_validator_key.json");
        Path found = OldSigner.findKey(configured, home).orElse(configured);
        keys.put(yaml.values("chain-id").getFirst(), found);
        return OldSigner.movedNote(configured, found);
    }

    private Optional<String> findKeys() {
        Path configured = path("keyDir", "");
        Path found = OldSigner.findKey(configured, home).orElse(home);
        String suffix = shards ? SHARD : WHOLE_KEY;
        for (Path key : keyFiles(found, suffix)) {
            String name = key.getFileName().toString();
            keys.put(name.substring(0, name.length() - suffix.length()), key);
        }
        return OldSigner.movedNote(configured, found);
    }

    @Override
    public List<String> chainIds() {
        return List.copyOf(keys.keySet());
    }

    @Override
    public ChainOrigin origin(String id) {
        return new ChainOrigin(keys.get(id).toString(), nodes(), keys.size() > 1, home.toString());
    }

    /** 0 in single-signer mode. */
    int shardThreshold() {
        return shards ? threshold : 0;
    }

    @Override
    public List<Integer> ports() {
        return nodes().stream()
                .flatMap(node -> IncomingChain.tcp(node).stream())
                .map(ValidatorAddress.Tcp::port)
                .toList();
    }

    private List<String> nodes() {
        return yaml.isVersion2()
                ? yaml.values("chain-nodes", "priv-val-addr")
                : yaml.values("chainNodes", "privValAddr");
    }

    @Override
    public IncomingChain chain(String id) {
        List<Path> stateFiles = Stream.of("_priv_validator_state.json", "_share_sign_state.json")
                .map(end -> resolve("state/" + id + end, "chain-id"))
                .filter(Files::exists)
                .toList();
        return new IncomingChain(
                id,
                new IncomingChain.InFile(() -> GivenKey.ofFile(keys.get(id), threshold)),
                IncomingChain.defaults(id),
                keys.size() == 1 ? nodes() : List.of(),
                stateFiles,
                notes(keys.size() == 1 ? id : Placeholder.CHAIN_ID));
    }

    private Path path(String key, String otherwise) {
        return resolve(yaml.values(key).stream().findFirst().orElse(otherwise), key);
    }

    private Path resolve(String path, String key) {
        try {
            return home.resolve(path);
        } catch (InvalidPathException _) {
            throw yaml.bad(key + " is not a path");
        }
    }

    /** The same for all chains, so that they are printed once. */
    private List<String> notes(Object id) {
        List<String> notes = new ArrayList<>();
        movedNote.ifPresent(notes::add);
        if (shards) {
            notes.add("The shard is stored only on this member. Run the same command on the host of every"
                    + " other cosigner. Never copy a shard to another cosigner's host.");
            notes.add("Keep an offline backup: the whole key, or as many shards as the threshold, each in a different"
                    + " place. Without a backup, the key is lost if too few members remain.");
            notes.add("Keep Horcrux running until `"
                    + Remedy.local("chain show").with(id) + "` says that the threshold is verified.");
            notes.add("If you take over with --state, first stop the node, and then Horcrux."
                    + " Give the state files of all cosigners.");
        }
        if (!nodes().isEmpty()) {
            notes.add("This cosigner dials " + String.join(", ", nodes()) + ".");
        }
        return notes;
    }

    private static List<Path> keyFiles(Path directory, String suffix) {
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
}
