package io.raftkms.signer.operator.keys;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.protocol.files.NotTextException;
import io.raftkms.protocol.files.SavedText;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * The {@code config.yaml} of a Horcrux cosigner. The YAML is only parsed into a tree, so its tags create no
 * objects. Settings that are not asked for are ignored. Failures are {@link CommandException}s.
 */
public final class HorcruxConfiguration {
    public static final String FILE = "config.yaml";

    /** The refusal of a shard whose threshold is unknown, after the shard's name. */
    public static final String NO_THRESHOLD =
            " is a Horcrux shard, and there is no config.yaml with its threshold next to it; add --threshold";

    private static final int MAX_BYTES = SavedFile.MAX_BYTES;
    private static final int MAX_DEPTH = 32;
    /** A cosigner's file has about a hundred keys and values. Each takes some hundred bytes of the heap. */
    private static final int MAX_EVENTS = 20_000;

    private final Path file;
    private final Optional<Node> root;

    public HorcruxConfiguration(Path home) {
        this.file = home.resolve(FILE);
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new CommandException(MessageCode.FILE_UNREADABLE, file + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw bad("it is larger than " + MAX_BYTES + " bytes");
            }
            this.root = parse(SavedText.text(bytes));
        } catch (NotTextException e) {
            throw bad(e.getMessage());
        } catch (IOException e) {
            throw Text.notRead(file, e);
        }
    }

    /**
     * The threshold of a shard: that of the {@code config.yaml} beside it, or else the typed one. Fails if the two differ.
     */
    public static Optional<Integer> thresholdOf(Path shard, Optional<Integer> typed) {
        Optional<Integer> found = thresholdBeside(shard);
        if (found.isPresent() && typed.isPresent() && !found.equals(typed)) {
            throw new CommandException(
                    MessageCode.THRESHOLD_WRONG,
                    shard.resolveSibling(FILE) + " sets the threshold to " + found.get() + ", not " + typed.get(),
                    Advice.of(
                            "Use --threshold " + found.get() + ". To change the threshold after the move, see: ",
                            Remedy.local("cluster shares reshare")
                                    .with("--help")
                                    .asOptional()));
        }
        return found.or(() -> typed);
    }

    /** Empty if the file is missing, unreadable, or belongs to another program. */
    public static Optional<Integer> thresholdBeside(Path shard) {
        try {
            return new HorcruxConfiguration(shard.toAbsolutePath().getParent()).threshold();
        } catch (CommandException _) {
            return Optional.empty();
        }
    }

    public boolean isVersion2() {
        return values("signMode").isEmpty();
    }

    /** Empty in single-signer mode. */
    public Optional<Integer> threshold() {
        if (isVersion2() && values("chain-id").size() != 1) {
            throw bad("it contains neither signMode (Horcrux 3) nor chain-id (Horcrux 2)");
        }
        List<String> values = values(isVersion2() ? "cosigner" : "thresholdMode", "threshold");
        if (isVersion2() ? values.isEmpty() : values("signMode").contains("single")) {
            return Optional.empty();
        }
        if (values.size() != 1 || !values.getFirst().matches("[2-9]|[1-9][0-9]")) {
            throw bad("it must contain exactly one line \"threshold: T\" under "
                    + (isVersion2() ? "cosigner" : "thresholdMode") + ", where T is at least 2");
        }
        return Optional.of(Integer.valueOf(values.getFirst()));
    }

    /** The number of all cosigners, including this one. Fails in single-signer mode. */
    public int cosigners() {
        int count = isVersion2()
                ? Math.max(
                        number("cosigner", "shares"),
                        values("cosigner", "peers", "share-id").size() + 1)
                : values("thresholdMode", "cosigners", "shardID").size();
        if (count < threshold().orElse(Integer.MAX_VALUE)) {
            throw bad("it lists fewer cosigners than its threshold");
        }
        return count;
    }

    private int number(String... path) {
        return values(path).stream()
                .filter(value -> value.matches("[0-9]{1,3}"))
                .mapToInt(Integer::parseInt)
                .max()
                .orElse(0);
    }

    /** The values under these nested keys that are not empty. A list on the way gives a value for each of its elements. */
    public List<String> values(String... path) {
        Stream<Node> nodes = root.stream();
        for (String key : path) {
            nodes = nodes.flatMap(
                            node -> node instanceof SequenceNode list ? list.getValue().stream() : Stream.of(node))
                    .distinct() // Aliases would multiply the nodes at each level.
                    .flatMap(node -> under(node, key))
                    .distinct();
        }
        return nodes.map(HorcruxConfiguration::text)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    private static Stream<Node> under(Node node, String key) {
        return node instanceof MappingNode map
                ? map.getValue().stream()
                        .filter(entry -> text(entry.getKeyNode()).equals(key))
                        .map(NodeTuple::getValueNode)
                : Stream.empty();
    }

    private static String text(Node node) {
        return node instanceof ScalarNode scalar && !scalar.getTag().equals(Tag.NULL) ? scalar.getValue() : "";
    }

    /** A failure that names this file. */
    public CommandException bad(String why) {
        return new CommandException(MessageCode.CONFIGURATION_BAD_VALUE, file + ": " + why);
    }

    /** The parser's own message is left out, because it quotes the file. */
    private Optional<Node> parse(String text) {
        LoadSettings settings =
                LoadSettings.builder().setSchema(new CoreSchema()).build();
        try {
            requireWithinLimits(new Parse(settings).parseString(text));
            Iterator<Node> documents =
                    new Compose(settings).composeAllFromString(text).iterator();
            return documents.hasNext() ? Optional.of(documents.next()) : Optional.empty();
        } catch (MarkedYamlEngineException e) {
            throw bad("it is not valid YAML"
                    + e.getProblemMark()
                            .map(at -> " at line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1))
                            .orElse(""));
        } catch (YamlEngineException | IllegalArgumentException _) {
            throw bad("it is not valid YAML");
        }
    }

    /** The tree is built by recursion and in memory, so it must be shallow and small, and no collection may contain itself. */
    private void requireWithinLimits(Iterable<Event> events) {
        Deque<Optional<Anchor>> open = new ArrayDeque<>();
        int count = 0;
        for (Event event : events) {
            if (++count > MAX_EVENTS) {
                throw bad("it has too many settings and values to be a Horcrux configuration");
            }
            if (event instanceof CollectionEndEvent) {
                open.pop();
            } else if (event instanceof CollectionStartEvent start) {
                open.push(start.getAnchor());
            }
            if (open.size() > MAX_DEPTH || (event instanceof AliasEvent alias && open.contains(alias.getAnchor()))) {
                throw bad("it is nested more than " + MAX_DEPTH + " levels deep");
            }
        }
    }
}
