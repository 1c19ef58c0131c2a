package io.raftkms.signer.config;

import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_BAD_VALUE;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_OUT_OF_RANGE;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_WRONG_TYPE;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.Section.Entry;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Place;
import io.raftkms.signer.config.Section.Table;
import io.raftkms.signer.config.ValueTypes.ValueType.Narrowing;
import io.raftkms.signer.io.HttpHost;
import java.math.BigInteger;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.tomlj.TomlArray;
import org.tomlj.TomlTable;

/** The value types that tables use. */
final class ValueTypes {
    private ValueTypes() {}

    /**
     * A value of one TOML type.
     *
     * @param wanted the type, for whoever wrote another one
     * @param step checks and converts it
     */
    private static <T, U> ValueType<U> of(
            Class<T> toml, String wanted, String description, Narrowing<T, U> step, Function<U, String> show) {
        return new ValueType<>(
                description,
                (value, place) -> typed(toml, wanted, value, place).flatMap(typed -> step.narrow(typed, place)),
                show);
    }

    static ValueType<Object> anything() {
        return new ValueType<>("not supported", (value, _) -> Optional.of(value), String::valueOf);
    }

    static ValueType<SocketAddressText> hostAndPort(String description, String example) {
        return text(300)
                .then(
                        description,
                        (text, place) -> SocketAddressText.parse(text)
                                .or(() -> place.refuse(
                                        MessageCode.CONFIGURATION_BAD_VALUE,
                                        quoted(text) + " " + addressRefusal(text, "host:port", example))),
                        address -> quoted(address.toString()))
                .reporting(Placeholder::reportInName);
    }

    static ValueType<Boolean> bool() {
        return of(
                Boolean.class,
                "true or false, without quotes",
                "`true` or `false`",
                (value, _) -> Optional.of(value),
                String::valueOf);
    }

    /** A whole number between two bounds, inclusive. */
    static ValueType<Integer> integer(int min, int max) {
        String range = String.format(Locale.ROOT, "%d to %d", min, max);
        return of(
                Long.class,
                "an integer without quotes, " + range,
                "integer, " + range,
                (number, place) -> number < min || number > max
                        ? place.refuse(CONFIGURATION_OUT_OF_RANGE, number + " is not in the range " + range)
                        : Optional.of(number.intValue()),
                String::valueOf);
    }

    /** A positive 64-bit number in quotes: this is how tmkms writes heights. */
    static ValueType<Long> quotedHeight() {
        return new ValueType<>(
                "integer in quotes, at least 1",
                (value, place) -> value instanceof Long number
                        ? place.refuse(
                                CONFIGURATION_WRONG_TYPE,
                                "a height must be in quotes: " + place.key() + " = \"" + number + "\"")
                        : typed(String.class, "an integer in quotes", value, place)
                                .flatMap(text -> height(text, place)),
                height -> '"' + height.toString() + '"');
    }

    private static Optional<Long> height(String text, Place place) {
        if (!text.matches("[0-9]{1,19}")) {
            return place.refuse(CONFIGURATION_BAD_VALUE, quoted(text) + " is not an integer");
        }
        // A number of 19 digits can exceed 64 bits.
        BigInteger height = new BigInteger(text);
        return height.signum() > 0 && height.bitLength() < Long.SIZE
                ? Optional.of(height.longValue())
                : place.refuse(
                        CONFIGURATION_OUT_OF_RANGE, text + " is not a valid height (1 to " + Long.MAX_VALUE + ")");
    }

    /** Any text up to a maximum length. */
    static ValueType<String> text(int max) {
        return matching("text, at most " + max + " characters", "(?s).{0," + max + "}");
    }

    /** Text that no message shows, not even if it is too long. */
    static ValueType<String> secret(int max) {
        String description = "text, at most " + max + " characters";
        return of(
                String.class,
                "text in quotes: " + description,
                description,
                (text, place) -> text.length() > max
                        ? place.refuse(
                                CONFIGURATION_BAD_VALUE,
                                "is " + text.length() + " characters long; the limit is " + max)
                        : Optional.of(text),
                _ -> "\"...\"");
    }

    /** Text of a form that the description explains. */
    static ValueType<String> matching(String description, String regex) {
        Pattern pattern = Pattern.compile(regex);
        return of(
                String.class,
                "text in quotes: " + description,
                description,
                (text, place) -> pattern.matcher(text).matches()
                        ? Optional.of(text)
                        : place.refuse(CONFIGURATION_BAD_VALUE, quoted(text) + " is not " + description + pasted(text)),
                ValueTypes::quoted);
    }

    /** One of the constants, written in lower case and with hyphens. */
    static <E extends Enum<E>> ValueType<E> oneOf(Class<E> type) {
        List<String> names =
                Arrays.stream(type.getEnumConstants()).map(ValueTypes::word).toList();
        String list = String.join(", ", names.stream().map(ValueTypes::quoted).toList());
        return of(
                String.class,
                "one of " + list,
                "one of " + list.replace('"', '`'),
                (text, place) -> names.contains(text)
                        ? Optional.of(type.getEnumConstants()[names.indexOf(text)])
                        : place.refuse(
                                CONFIGURATION_BAD_VALUE,
                                quoted(text) + " is not one of " + list + Suggestion.sentence(text, names)
                                        + pasted(text)),
                constant -> quoted(word(constant)));
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** A path; a relative one starts at the directory of the file. */
    static ValueType<Path> path() {
        return pathAsWritten()
                .then(
                        "path",
                        (path, place) ->
                                Optional.of(place.reading().home().resolve(path).normalize()),
                        Path::toString);
    }

    /** A path that is not resolved yet, because the caller knows better where a relative path starts. */
    static ValueType<Path> pathAsWritten() {
        return matching("path, at most 4096 characters", "(?s).{1,4096}")
                .then(
                        "path",
                        (text, place) -> {
                            try {
                                return Optional.of(Path.of(text));
                            } catch (InvalidPathException e) {
                                return place.refuse(
                                        CONFIGURATION_BAD_VALUE, "not a valid path on this system: " + e.getReason());
                            }
                        },
                        Path::toString)
                .reporting(Placeholder::reportInPath);
    }

    /** The path of a file that the member creates. */
    static ValueType<Path> file() {
        ValueType<Path> path = path();
        return path.then(
                path.description(),
                (file, place) -> file.getFileName() == null
                        ? place.refuse(CONFIGURATION_BAD_VALUE, file + " is a directory; give the path of a file")
                        : Optional.of(file),
                path.show());
    }

    /** A list; its elements are checked one by one, and problems are reported at the element's own place. */
    static <T> ValueType<List<T>> listOf(ValueType<T> element, int min, int max) {
        return of(
                TomlArray.class,
                "a list in square brackets",
                "list of " + element.description(),
                (array, place) -> {
                    if (array.size() < min || array.size() > max) {
                        return place.refuse(
                                CONFIGURATION_OUT_OF_RANGE,
                                array.size() + " elements; " + min + " to " + max + " are allowed");
                    }
                    List<T> values = new ArrayList<>();
                    for (int i = 0; i < array.size(); i++) {
                        Spot spot = place.reading().spot(array.inputPositionOf(i), place.spot());
                        element.reader()
                                .read(array.get(i), place.at(spot, place.key() + "[" + i + "]"))
                                .ifPresent(values::add);
                    }
                    return values.size() == array.size() ? Optional.of(List.copyOf(values)) : Optional.empty();
                },
                list -> list.stream().map(element.show()).toList().toString());
    }

    /** One value, or a list of such values. */
    static <T> ValueType<List<T>> oneOrList(ValueType<T> element, int max) {
        ValueType<List<T>> list = listOf(element, 1, max);
        return new ValueType<>(
                element.description() + ", or a list of these",
                (value, place) -> value instanceof TomlArray
                        ? list.reader().read(value, place)
                        : element.reader().read(value, place).map(List::of),
                values -> values.size() == 1
                        ? element.show().apply(values.getFirst())
                        : list.show().apply(values));
    }

    /** A nested table, inline or under its own heading. */
    static <T> ValueType<T> table(Table table, Function<Section, Optional<T>> read) {
        return of(
                TomlTable.class,
                "a table",
                "table",
                (toml, place) -> read.apply(new Section(table, toml, place.spot(), place.reading())),
                String::valueOf);
    }

    /**
     * A list of tables. Returns the tables that could be read, so that later checks find as many problems as possible.
     */
    static <T> ValueType<List<Entry<T>>> tables(Table table, Function<Section, Optional<T>> read) {
        return new ValueType<>(
                "tables",
                (value, place) -> value instanceof TomlTable
                        ? place.refuse(
                                CONFIGURATION_WRONG_TYPE,
                                "write the table header with double brackets: " + table.heading())
                        : typed(TomlArray.class, "tables, each under " + table.heading(), value, place)
                                .map(array -> entries(table, read, array, place)),
                String::valueOf);
    }

    private static <T> List<Entry<T>> entries(
            Table table, Function<Section, Optional<T>> read, TomlArray array, Place place) {
        List<Entry<T>> entries = new ArrayList<>();
        for (int i = 0; i < array.size(); i++) {
            Spot spot = place.reading().spot(array.inputPositionOf(i), place.spot());
            Place element = place.at(spot, place.key());
            typed(TomlTable.class, "a table under " + table.heading(), array.get(i), element)
                    .ifPresent(toml -> {
                        Section section = new Section(table, toml, spot, place.reading());
                        read.apply(section).ifPresent(value -> entries.add(new Entry<>(section, value)));
                    });
        }
        return entries;
    }

    private static <T> Optional<T> typed(Class<T> type, String wanted, Object value, Place place) {
        if (type.isInstance(value)) {
            return Optional.of(type.cast(value));
        }
        return place.refuse(CONFIGURATION_WRONG_TYPE, "is " + kind(value) + "; expected " + wanted);
    }

    private static String kind(Object value) {
        if (value instanceof String) {
            return "text";
        }
        if (value instanceof Number) {
            return "a number";
        }
        if (value instanceof Boolean) {
            return "true or false";
        }
        if (value instanceof TomlArray) {
            return "a list";
        }
        return value instanceof TomlTable ? "a table" : "a date or time";
    }

    /** The end of a sentence about a text that is refused: names a character that only looks like the right one, or a placeholder. */
    static String pasted(String text) {
        return PastedCharacter.in(text)
                .map(character -> "; it contains " + character)
                .or(() -> Placeholder.inName(text).map(sentence -> "; " + sentence))
                .orElse("");
    }

    /**
     * Why a text has no address that could be used; this ends a sentence about the text.
     *
     * @param form what is expected, for people
     */
    static String addressRefusal(String text, String form, String example) {
        String wanted = "must be " + form + ", for example \"" + example + "\"";
        if (text.chars().anyMatch(Character::isWhitespace)) {
            return wanted + "; it contains a space"
                    + Placeholder.inName(text).map("; "::concat).orElse("");
        }
        Matcher numbers =
                Pattern.compile("(?:.*[/@])?([0-9]+(?:\\.[0-9]*)+)(?::.*)?").matcher(text);
        return wanted
                + (numbers.matches() && SocketAddressText.isMistyped(numbers.group(1))
                        ? "; " + numbers.group(1) + " is not a valid IP address"
                        : "")
                + pasted(text);
    }

    /** The text as it would be written in the file; long text is cut. */
    static String quoted(String text) {
        String shown = text.length() > 80 ? text.substring(0, 77) + "..." : text;
        return '"' + org.tomlj.Toml.tomlEscape(shown).toString() + '"';
    }

    /**
     * A type of value: says how it is read and how the documentation describes it.
     *
     * @param description type and bounds, for people
     * @param reader converts the value that the TOML parser returns
     * @param show returns the value as it would be written in the file
     */
    record ValueType<T>(String description, Reader<T> reader, Function<T, String> show) {
        /** Converts a TOML value into a Java one. If that fails, reports a problem at the place and returns nothing. */
        @FunctionalInterface
        interface Reader<T> {
            Optional<T> read(Object value, Place place);
        }

        /** The same type with one more step, which may refuse the value. */
        <U> ValueType<U> then(String narrower, Narrowing<T, U> narrowing, Function<U, String> shown) {
            return new ValueType<>(
                    narrower,
                    (value, place) -> reader.read(value, place).flatMap(read -> narrowing.narrow(read, place)),
                    shown);
        }

        /** The same type, which shows each text that it accepts to a check that may add a notice. */
        ValueType<T> reporting(BiConsumer<String, Place> check) {
            return new ValueType<>(
                    description,
                    (value, place) -> {
                        Optional<T> read = reader.read(value, place);
                        if (read.isPresent() && value instanceof String text) {
                            check.accept(text, place);
                        }
                        return read;
                    },
                    show);
        }

        /** An additional step of reading a value. */
        @FunctionalInterface
        interface Narrowing<T, U> {
            Optional<U> narrow(T value, Place place);
        }
    }

    /** The address of an HTTP server that a member calls, with or without TLS. */
    static final class HttpAddress {
        static final ValueType<URI> TYPE = ValueTypes.secret(1000)
                .then("`http://host:port` or `https://host:port`", HttpAddress::parse, URI::toString)
                .reporting(Placeholder::reportInName);

        /** Of a node's RPC, whose host name may have an underscore. */
        static final ValueType<URI> OF_NODE = ValueTypes.secret(1000)
                .then("`http://host:port` or `https://host:port`", HttpAddress::parseOfNode, URI::toString)
                .reporting(Placeholder::reportInName);

        private HttpAddress() {}

        private static Optional<URI> parse(String text, Place place) {
            return parse(text, place, address -> address.getHost() != null);
        }

        private static Optional<URI> parseOfNode(String text, Place place) {
            return parse(text, place, _ -> true);
        }

        /** The message does not repeat the text, which may contain a password. */
        private static Optional<URI> parse(String text, Place place, Predicate<URI> usable) {
            String hint = "";
            try {
                URI address = new URI(text);
                if (HttpHost.of(address).isPresent() && usable.test(address) && isPlain(address)) {
                    return Optional.of(reached(address));
                }
                hint = HttpHost.hint(address);
            } catch (URISyntaxException _) {
                // Reported like any other text that is no such address.
            }
            return place.refuse(
                    CONFIGURATION_BAD_VALUE,
                    "must be an http or https address without a user name or query, such as"
                            + " \"http://127.0.0.1:26657\"" + hint
                            + (text.chars().anyMatch(Character::isWhitespace) ? "; it contains a space" : "")
                            + ValueTypes.pasted(text));
        }

        /** A server that listens on every address of its host is on loopback, too: who writes 0.0.0.0 means this host. */
        private static URI reached(URI address) {
            return "0.0.0.0".equals(address.getHost())
                    ? URI.create(address.toString().replaceFirst("//0\\.0\\.0\\.0", "//127.0.0.1"))
                    : address;
        }

        /** Whether secrets may be sent there: with TLS, or without leaving this host. */
        static boolean isSafe(URI address) {
            return "https".equals(address.getScheme()) || address.getHost().matches("localhost|127\\.[0-9.]+|\\[::1]");
        }

        /** Reports a server that anybody on the way can read or imitate. */
        static void requireSafe(Section section, Key<URI> key, String otherwise) {
            section.read(key)
                    .filter(server -> !isSafe(server))
                    .ifPresent(_ -> section.problem(key, CONFIGURATION_BAD_VALUE, "needs https: " + otherwise));
        }

        private static boolean isPlain(URI address) {
            return address.getRawUserInfo() == null
                    && address.getRawQuery() == null
                    && address.getRawFragment() == null;
        }
    }
}
