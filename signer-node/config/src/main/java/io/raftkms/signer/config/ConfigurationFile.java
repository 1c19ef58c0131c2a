package io.raftkms.signer.config;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.Section.Reading;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.tomlj.Toml;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/** Reads a configuration file and reports all its errors at once. It opens no other file. */
public final class ConfigurationFile {
    static final TomlTable EMPTY = Toml.parse("");

    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern QUOTED = Pattern.compile("^Unexpected '.{2,}',(?= expected )", Pattern.DOTALL);
    private static final char BYTE_ORDER_MARK = '\uFEFF';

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

    /** Commands copy the files of members and relays as UTF-8, so these files may have no other encoding. */
    private static ConfigurationReading read(Path given, BiFunction<TomlTable, Reading, ConfigurationReading> tables) {
        return read(given, false, tables);
    }

    /** For a file that is only imported, and may therefore be UTF-16 too. */
    static ConfigurationReading readImported(Path given, BiFunction<TomlTable, Reading, ConfigurationReading> tables) {
        return read(given, true, tables);
    }

    private static ConfigurationReading read(
            Path given, boolean imported, BiFunction<TomlTable, Reading, ConfigurationReading> tables) {
        Path file = given.toAbsolutePath().normalize();
        if (Files.isDirectory(file)) {
            return unreadable(file + " is a directory; " + meantBy(file));
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            return unreadable(file + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                return unreadable(file + " is larger than " + MAX_BYTES + " bytes, the limit for a configuration file");
            }
            String text = text(bytes, imported ? encoding(bytes) : StandardCharsets.UTF_8);
            int tooDeep = Nesting.tooDeepAt(text);
            if (tooDeep >= 0) {
                return nestedTooDeep(text, tooDeep);
            }
            TomlParseResult toml = Toml.parse(text);
            if (!toml.hasErrors() && toml.isEmpty()) {
                return invalid(MessageCode.CONFIGURATION_MISSING_KEY, "the file is empty or contains only comments");
            }
            return reading(toml, text, file, tables);
        } catch (NoSuchFileException e) {
            return invalid(MessageCode.CONFIGURATION_MISSING, file + " does not exist");
        } catch (CharacterCodingException e) {
            return unreadable(file + " is not UTF-8 text");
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

    /** Decodes text as editors save it: UTF-8 or UTF-16, with or without a byte order mark. */
    public static String text(byte[] bytes) throws CharacterCodingException {
        return text(bytes, encoding(bytes));
    }

    private static String text(byte[] bytes, Charset encoding) throws CharacterCodingException {
        String text = encoding.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
    }

    /** Without a mark, a configuration begins with an ASCII character. */
    private static Charset encoding(byte[] bytes) {
        int first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        int swapped = Character.reverseBytes((char) first);
        if (first == BYTE_ORDER_MARK || (first > 0 && first < 0x80)) {
            return StandardCharsets.UTF_16BE;
        }
        return swapped == BYTE_ORDER_MARK || (swapped > 0 && swapped < 0x80)
                ? StandardCharsets.UTF_16LE
                : StandardCharsets.UTF_8;
    }

    private static String reason(IOException failure) {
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
        int tooDeep = Nesting.tooDeepAt(text);
        return tooDeep >= 0
                ? nestedTooDeep(text, tooDeep)
                : reading(Toml.parse(text), text, file, ConfigurationFile::ofMember);
    }

    private static ConfigurationReading nestedTooDeep(String text, int at) {
        String before = text.substring(0, at);
        int line = 1 + (int) before.chars().filter(c -> c == '\n').count();
        Spot spot = new Spot(line, at - before.lastIndexOf('\n'));
        String limit = "brackets are nested more than " + Nesting.LIMIT + " levels deep";
        return new ConfigurationReading.Invalid(List.of(new Problem(spot, MessageCode.CONFIGURATION_SYNTAX, limit)));
    }

    private static ConfigurationReading reading(
            TomlParseResult toml, String text, Path file, BiFunction<TomlTable, Reading, ConfigurationReading> tables) {
        if (toml.hasErrors()) {
            List<String> lines = text.lines().toList();
            return new ConfigurationReading.Invalid(
                    toml.errors().stream().map(error -> syntax(error, lines)).toList());
        }
        return tables.apply(toml, new Reading(file));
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
                            + ", reload, doctor and" + " config check. Run other commands on a member");
        }
        Optional<Configuration> configuration =
                Configuration.read(new Section(Configuration.TABLE, toml, Spot.START, reading));
        return configuration
                .<ConfigurationReading>map(valid -> new ConfigurationReading.Valid(
                        valid, reading.notices(), reading.tmkmsStates(), reading.yubiHsms()))
                .orElseGet(() -> new ConfigurationReading.Invalid(reading.problems(), reading.yubiHsms()));
    }

    /** The parser quotes what follows the mistake, which may be a part of a password. */
    private static Problem syntax(TomlParseError error, List<String> lines) {
        String text = QUOTED.matcher(error.getMessage()).replaceFirst("Unexpected text,");
        Spot spot = Section.spot(error.position(), Spot.START);
        String pasted = pasted(lines, spot)
                .map(character -> "; this line contains " + character)
                .orElse("");
        return new Problem(spot, MessageCode.CONFIGURATION_SYNTAX, text + pasted);
    }

    /** A character at this place that only looks like the right one, or else the first of its line. */
    private static Optional<String> pasted(List<String> lines, Spot spot) {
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
     * Measures how deep the brackets and braces of a TOML text are nested. The parser's time and stack grow with the depth,
     * and a configuration needs a depth of three.
     */
    static final class Nesting {
        /** Text that is nested deeper than this is not parsed. */
        static final int LIMIT = 32;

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

        private static int endOfLine(String text, int from) {
            int end = text.indexOf('\n', from);
            return end < 0 ? text.length() : end;
        }

        /** The position after the string that begins here. A single-line string that is not closed ends with the line. */
        private static int endOfString(String text, int from) {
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
