package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.console.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The chains in the home of a Horcrux cosigner, for {@code chain add --from}: one for each key file. Horcrux 3 does not record
 * which node is on which chain, so the nodes are taken only from a home with one chain. A home of Horcrux 2 has one chain.
 *
 * <p>Of config.yaml, only a few plain values are needed. They are read line by line, in the form in which Horcrux writes them.
 */
final class HorcruxChains {
    static final String CONFIGURATION = "config.yaml";

    private static final String SHARD = "_shard.json";
    private static final String WHOLE_KEY = "_priv_validator_key.json";
    private static final int MAX_BYTES = 1 << 20;

    private final Path home;
    private final Path file;
    private final String yaml;

    HorcruxChains(Path home) {
        this.home = home;
        this.file = home.resolve(CONFIGURATION);
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new CommandException(MessageCode.FILE_UNREADABLE, file + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            this.yaml = text(in.readNBytes(MAX_BYTES));
        } catch (IOException e) {
            throw Text.notRead(file, e);
        }
    }

    /** @param split splits the keys of a Horcrux in single-signer mode; null to keep them whole */
    List<IncomingChain> chains(Integer split) {
        boolean v2 = values("signMode").isEmpty();
        if (v2 && values("chain-id").size() != 1) {
            throw bad("it has neither the signMode of Horcrux 3 nor the chain-id of Horcrux 2");
        }
        boolean shards =
                v2 ? !values("threshold").isEmpty() : !values("signMode").contains("single");
        Integer threshold = shards ? Integer.valueOf(threshold(v2 ? "cosigner" : "thresholdMode")) : split;
        if (split != null && !split.equals(threshold)) {
            throw bad("its threshold is " + threshold + ", and shards cannot get another one: leave out --threshold");
        }
        if (v2) {
            Path key = path("key-file", shards ? "share.json" : "priv_validator_key.json");
            List<String> nodes = values("priv-val-addr");
            return List.of(chain(values("chain-id").get(0), key, threshold, nodes, notes(shards, nodes)));
        }
        String suffix = shards ? SHARD : WHOLE_KEY;
        List<Path> keys = keyFiles(suffix);
        List<String> nodes = values("privValAddr");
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
        return resolve(values(key).stream().findFirst().orElse(otherwise), key);
    }

    private Path resolve(String path, String key) {
        try {
            return home.resolve(path);
        } catch (InvalidPathException e) {
            throw bad(key + " is not a path");
        }
    }

    private static List<String> notes(boolean shards, List<String> nodes) {
        List<String> notes = new ArrayList<>();
        if (shards) {
            notes.add("Only this member has got this shard. Run the same command on each other cosigner's host; never"
                    + " copy a shard to another host.");
            notes.add("After Horcrux has stopped, give take-over the state files of all cosigners with --state.");
        }
        if (!nodes.isEmpty()) {
            notes.add("This cosigner dials " + String.join(", ", nodes) + ".");
        }
        return notes;
    }

    private int threshold(String section) {
        List<String> values = values("threshold");
        if (values.size() != 1 || !values.get(0).matches("[2-9]|[1-9][0-9]")) {
            throw bad("it needs one line \"threshold: T\" under " + section + ", with a T of at least 2");
        }
        return Integer.parseInt(values.get(0));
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

    /** The values of all lines {@code KEY: VALUE}, at any depth, without quotes and comments. */
    private List<String> values(String key) {
        Pattern line = Pattern.compile("[ \\t-]*+" + key + ":[ \\t]++(\"[^\"]*+\"|'[^']*+'|[^\\s#]++).*");
        return yaml.lines()
                .map(line::matcher)
                .filter(Matcher::matches)
                .map(found -> found.group(1).replaceAll("^[\"']|[\"']$", ""))
                .filter(value -> !value.isEmpty() && !value.equals("null"))
                .toList();
    }

    private CommandException bad(String why) {
        return new CommandException(MessageCode.CONFIGURATION_BAD_VALUE, file + ": " + why);
    }

    private static boolean isSocket(String node) {
        return node.startsWith("unix://");
    }

    /** YAML allows a byte order mark, and UTF-16. */
    private static String text(byte[] bytes) {
        boolean utf16 = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
        return new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replace("\uFEFF", "");
    }
}
