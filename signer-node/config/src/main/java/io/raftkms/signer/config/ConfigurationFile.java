package io.raftkms.signer.config;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.protocol.files.SavedText;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.Section.Reading;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/** Reads a configuration file and reports all its errors at once. It opens no other file. */
public final class ConfigurationFile {
    static final TomlTable EMPTY = Toml.parse("");

    private static final Pattern QUOTED = Pattern.compile("^Unexpected '.{2,}',(?= expected )", Pattern.DOTALL);

    private ConfigurationFile() {}

    /** Reads raftkms.toml or tmkms.toml, under any name. */
    public static ConfigurationReading read(Path given) {
        return read(given, ConfigurationFile::ofMember);
    }

    /** Reads relay.toml, under any name; the result is {@code OfRelay} or {@code Invalid}. */
    public static ConfigurationReading readRelay(Path given) {
        return read(given, ConfigurationFile::ofRelay);
    }

    /** Reads the file of a member or of a relay, whichever it is. */
    public static ConfigurationReading readEither(Path given) {
        return read(
                given, (toml, reading) -> toml.contains("relay") ? ofRelay(toml, reading) : ofMember(toml, reading));
    }

    static ConfigurationReading read(Path given, BiFunction<TomlTable, Reading, ConfigurationReading> tables) {
        Path file = given.toAbsolutePath().normalize();
        if (Files.isDirectory(file)) {
            return unreadable(file + " is a directory; " + meantBy(file));
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            return unreadable(file + " is not a regular file");
        }
        try {
            return parse(
                    SavedText.text(SavedFile.bytes(file, SavedFile.MAX_BYTES)),
                    file,
                    (toml, reading) -> toml.isEmpty()
                            ? invalid(
                                    MessageCode.CONFIGURATION_MISSING_KEY,
                                    "the file is empty or contains only comments")
                            : tables.apply(toml, reading));
        } catch (NoSuchFileException _) {
            return invalid(MessageCode.CONFIGURATION_MISSING, file + " does not exist");
        } catch (IOException e) {
            return unreadable(file + " cannot be read: " + reason(e));
        }
    }

    private static String meantBy(Path directory) {
        List<Path> files = ConfigurationLocation.inHome(directory)
                .map(List::of)
                .orElseGet(() -> ConfigurationLocation.inHomesOf(directory));
        return files.isEmpty()
                ? "it contains no " + String.join(" or ", ConfigurationLocation.NAMES)
                : "did you mean " + files.stream().map(Path::toString).collect(Collectors.joining(" or ")) + "?";
    }

    static String reason(IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        boolean hasReason = failure instanceof FileSystemException named && named.getReason() != null;
        return hasReason ? ((FileSystemException) failure).getReason() : failure.getMessage();
    }

    /**
     * Reads the text of a configuration file.
     *
     * @param file absolute path of the file: relative paths in the text start at its directory
     */
    public static ConfigurationReading parse(String text, Path file) {
        return parse(text, file, ConfigurationFile::ofMember);
    }

    static Optional<ConfigurationReading.Invalid> beyondLimits(String text) {
        int tooDeep = Nesting.tooDeepAt(text);
        if (tooDeep >= 0) {
            return Optional.of(
                    stopAt(text, tooDeep, "brackets are nested more than " + Nesting.LIMIT + " levels deep"));
        }
        int tooWide = Nesting.tooWideAt(text);
        return tooWide < 0
                ? Optional.empty()
                : Optional.of(stopAt(text, tooWide, "the file has too many settings and values to be a configuration"));
    }

    private static ConfigurationReading.Invalid stopAt(String text, int at, String limit) {
        String before = text.substring(0, at);
        int line = 1 + (int) before.chars().filter(c -> c == '\n').count();
        Spot spot = new Spot(line, at - before.lastIndexOf('\n'));
        return new ConfigurationReading.Invalid(List.of(new Problem(spot, MessageCode.CONFIGURATION_SYNTAX, limit)));
    }

    private static ConfigurationReading parse(
            String text, Path file, BiFunction<TomlTable, Reading, ConfigurationReading> tables) {
        Optional<ConfigurationReading.Invalid> excess = beyondLimits(text);
        if (excess.isPresent()) {
            return excess.get();
        }
        CompactToml source = CompactToml.of(text);
        Reading reading = new Reading(file, source);
        TomlParseResult toml = Toml.parse(source.text());
        if (toml.hasErrors()) {
            List<String> lines = text.lines().toList();
            return new ConfigurationReading.Invalid(toml.errors().stream()
                    .map(error -> syntax(
                            source.inFile(error.getMessage()), reading.spot(error.position(), Spot.START), lines))
                    .toList());
        }
        return tables.apply(toml, reading);
    }

    private static ConfigurationReading ofRelay(TomlTable toml, Reading reading) {
        if (toml.contains("cluster") || toml.contains("providers")) {
            return invalid(
                    MessageCode.CONFIGURATION_CONFLICT,
                    "this is a member's configuration file; a relay needs a relay.toml, which "
                            + Remedy.named("relay init") + " creates");
        }
        return RelayConfiguration.read(new Section(RelayConfiguration.FILE, toml, Spot.START, reading))
                .<ConfigurationReading>map(valid -> new ConfigurationReading.OfRelay(valid, reading.notices()))
                .orElseGet(() -> new ConfigurationReading.Invalid(reading.problems()));
    }

    private static ConfigurationReading ofMember(TomlTable toml, Reading reading) {
        if (toml.contains("relay")) {
            return invalid(
                    MessageCode.CONFIGURATION_CONFLICT,
                    "this is a relay's configuration file. It works only with " + Remedy.named("relay")
                            + ", status, reload, doctor and config check. Run other commands on a member");
        }
        Optional<Configuration> configuration =
                Configuration.read(new Section(Configuration.TABLE, toml, Spot.START, reading));
        return configuration
                .<ConfigurationReading>map(valid -> new ConfigurationReading.Valid(
                        valid, reading.notices(), reading.tmkmsStates(), reading.yubiHsms()))
                .orElseGet(() -> new ConfigurationReading.Invalid(reading.problems(), reading.yubiHsms()));
    }

    /** The parser quotes what follows the mistake, which may be a part of a password. */
    private static Problem syntax(String message, Spot spot, List<String> lines) {
        String text = QUOTED.matcher(message).replaceFirst("Unexpected text,");
        String pasted = pasted(lines, spot)
                .map(character -> "; this line contains " + character)
                .orElse("");
        return new Problem(spot, MessageCode.CONFIGURATION_SYNTAX, text + pasted);
    }

    /** A character at this place that only looks like the right one, or else the first of its line. */
    static Optional<String> pasted(List<String> lines, Spot spot) {
        String line = spot.line() <= lines.size() ? lines.get(spot.line() - 1) : "";
        return PastedCharacter.in(line.substring(Math.min(spot.column() - 1, line.length())))
                .or(() -> PastedCharacter.in(line));
    }

    private static ConfigurationReading unreadable(String text) {
        return invalid(MessageCode.CONFIGURATION_UNREADABLE, text);
    }

    private static ConfigurationReading invalid(MessageCode fault, String text) {
        return new ConfigurationReading.Invalid(List.of(new Problem(Spot.START, fault, text)));
    }

    /**
     * Measures how deep the brackets and braces of a TOML text are nested, and how many tokens it has. The parser's time
     * and stack grow with the depth, and its heap with the tokens. A configuration needs a depth of three.
     */
    static final class Nesting {
        /** Text that is nested deeper than this is not parsed. */
        static final int LIMIT = 32;

        /** The parser needs up to 1 KB of the heap for a token. A chain has about 70, and a cluster at most 1,024 chains. */
        static final int MAX_TOKENS = 100_000;

        /** A key is one token. Elsewhere, each letter may be a token of its own. */
        private static final Pattern WORD = Pattern.compile("[a-z_]{1,32}+(?= ?=)|[A-Za-z0-9_]{1,4}");

        private Nesting() {}

        /**
         * The position of the first bracket that is nested too deep, -1 if there is none. Ignores brackets in strings and
         * comments.
         */
        static int tooDeepAt(String text) {
            int depth = 0;
            int at = 0;
            while (at < text.length()) {
                char c = text.charAt(at);
                if (c == '#') {
                    at = endOfLine(text, at);
                } else if (c == '"' || c == '\'') {
                    at = endOfString(text, at);
                } else {
                    if (c == '[' || c == '{') {
                        depth++;
                    } else if (c == ']' || c == '}') {
                        depth = Math.max(0, depth - 1);
                    }
                    if (depth > LIMIT) {
                        return at;
                    }
                    at++;
                }
            }
            return -1;
        }

        /** The position at which the text exceeds {@link #MAX_TOKENS}, -1 if it does not. */
        static int tooWideAt(String text) {
            Matcher word = WORD.matcher(text);
            int tokens = 0;
            int at = 0;
            while (at < text.length()) {
                char c = text.charAt(at);
                int end = at + 1;
                if (c == '#') {
                    end = endOfLine(text, at);
                } else if (c == '"' || c == '\'') {
                    end = Math.min(text.length(), endOfString(text, at));
                } else if (word.region(at, text.length()).lookingAt()) {
                    end = word.end();
                }
                tokens += c == ' ' || c == '\t' ? 0 : 1 + breaks(text, at + 1, end - 1);
                if (tokens > MAX_TOKENS) {
                    return at;
                }
                at = end;
            }
            return -1;
        }

        /** The characters inside a string or comment at which the parser begins a new token. */
        private static int breaks(String text, int from, int to) {
            int breaks = 0;
            for (int at = from; at < to; at++) {
                char c = text.charAt(at);
                breaks += Character.isISOControl(c) || c == '\\' || c == '"' || c == '\'' ? 1 : 0;
            }
            return breaks;
        }

        static int endOfLine(String text, int from) {
            int end = text.indexOf('\n', from);
            return end < 0 ? text.length() : end;
        }

        /** The position after the string that begins here. A single-line string that is not closed ends with the line. */
        static int endOfString(String text, int from) {
            char quote = text.charAt(from);
            String three = String.valueOf(quote).repeat(3);
            boolean lines = text.startsWith(three, from);
            int at = from + (lines ? 3 : 1);
            while (at < text.length()) {
                char c = text.charAt(at);
                if (c == '\\' && quote == '"') {
                    at += 2;
                } else if (lines ? text.startsWith(three, at) : c == quote || c == '\n') {
                    return at + (lines ? 3 : 1);
                } else {
                    at++;
                }
            }
            return text.length();
        }
    }
}
