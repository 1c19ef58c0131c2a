package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.console.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code config.yaml} of a Horcrux cosigner. Only a few plain values are needed. They are read line by line, in the form
 * in which Horcrux writes them. Failures are {@link CommandException}s.
 */
public final class HorcruxConfiguration {
    public static final String FILE = "config.yaml";

    /** The refusal of a shard whose threshold is unknown, after the shard's name. */
    public static final String NO_THRESHOLD =
            " is a Horcrux shard, and there is no config.yaml with its threshold next to it; add --threshold";

    private static final int MAX_BYTES = 1 << 20;

    private final Path file;
    private final String yaml;

    public HorcruxConfiguration(Path home) {
        this.file = home.resolve(FILE);
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new CommandException(MessageCode.FILE_UNREADABLE, file + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            this.yaml = text(in.readNBytes(MAX_BYTES));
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
                    "Use --threshold " + found.get()
                            + ". To change the threshold after the move, use `raftkms cluster shares reshare`.");
        }
        return found.or(() -> typed);
    }

    /** Empty if the file is missing, unreadable, or belongs to another program. */
    static Optional<Integer> thresholdBeside(Path shard) {
        try {
            return new HorcruxConfiguration(shard.toAbsolutePath().getParent()).threshold();
        } catch (CommandException unusable) {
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
        List<String> values = values("threshold");
        if (isVersion2() ? values.isEmpty() : values("signMode").contains("single")) {
            return Optional.empty();
        }
        if (values.size() != 1 || !values.get(0).matches("[2-9]|[1-9][0-9]")) {
            throw bad("it must contain exactly one line \"threshold: T\" under "
                    + (isVersion2() ? "cosigner" : "thresholdMode") + ", where T is at least 2");
        }
        return Optional.of(Integer.valueOf(values.get(0)));
    }

    /** The values of all lines {@code KEY: VALUE}, at any depth, without quotes and comments. */
    public List<String> values(String key) {
        Pattern line = Pattern.compile("[ \\t-]*+" + key + ":[ \\t]++(\"[^\"]*+\"|'[^']*+'|[^\\s#]++).*");
        return yaml.lines()
                .map(line::matcher)
                .filter(Matcher::matches)
                .map(found -> found.group(1).replaceAll("^[\"']|[\"']$", ""))
                .filter(value -> !value.isEmpty() && !value.equals("null"))
                .toList();
    }

    /** A failure that names this file. */
    public CommandException bad(String why) {
        return new CommandException(MessageCode.CONFIGURATION_BAD_VALUE, file + ": " + why);
    }

    /** YAML allows a byte order mark, and UTF-16. */
    private static String text(byte[] bytes) {
        boolean utf16 = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
        return new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replace("\uFEFF", "");
    }
}
