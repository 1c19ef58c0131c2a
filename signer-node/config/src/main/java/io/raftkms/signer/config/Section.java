package io.raftkms.signer.config;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.config.ChainSettings.TmkmsState;
import io.raftkms.signer.config.ConfigurationReading.Notice;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.ValueTypes.ValueType;
import io.raftkms.signer.config.YubiHsmSettings.YubiHsmAccess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;

/**
 * One table of the file, read according to its declaration. Opening it reports every key that is unknown, unsupported,
 * without effect or missing; {@link #ifSound} reads the other keys before it builds the result.
 */
final class Section {
    /**
     * What a key has.
     *
     * @param sound whether it was read without a problem; also false if a part of it could be read
     */
    private record Value(Optional<?> read, boolean sound) {}

    private final Table table;
    private final TomlTable toml;
    private final Spot start;
    private final Reading reading;
    private final int problemsBefore;
    private final Map<String, Value> values = new HashMap<>();

    Section(Table table, TomlTable toml, Spot start, Reading reading) {
        this.table = table;
        this.toml = toml;
        this.start = start;
        this.reading = reading;
        this.problemsBefore = reading.problemCount();
        if (!reading.lenient) {
            toml.keySet().forEach(this::reportIfUnknown);
        }
        table.keys().forEach(this::reportPresence);
    }

    /**
     * The value, or the default if the key is left out. Empty if there is no default, or if the value was reported as a
     * problem.
     */
    @SuppressWarnings("unchecked") // The type of the key has read it.
    <T> Optional<T> read(Key<T> key) {
        return (Optional<T>) once(key).read();
    }

    /** The same, for a key that is required or has a default, in a section without problems. */
    <T> T value(Key<T> key) {
        return read(key).orElseThrow();
    }

    /** Whether the key has no problem. If an element of a list is broken, its absence from the list proves nothing. */
    boolean isSound(Key<?> key) {
        return once(key).sound();
    }

    private Value once(Key<?> key) {
        Value known = values.get(key.name());
        if (known == null) {
            int before = reading.problemCount();
            Object given = has(key) ? toml.get(List.of(key.name())) : null;
            Optional<?> read = given != null || key.presence() == Key.Presence.TABLE
                    ? key.type().reader().read(given == null ? ConfigurationFile.EMPTY : given, place(key))
                    : key.byDefault()
                            .map(value ->
                                    value instanceof Path file ? reading.home().resolve(file) : value);
            known = new Value(read, reading.problemCount() == before);
            values.put(key.name(), known);
        }
        return known;
    }

    boolean has(Key<?> key) {
        return !reading.skips(key) && toml.contains(List.of(key.name()));
    }

    /** The place of the key, or that of the table if the key is left out. */
    Spot spot(Key<?> key) {
        return has(key) ? spot(key.name()) : start;
    }

    Spot start() {
        return start;
    }

    Reading reading() {
        return reading;
    }

    /** Reports a problem with the key's value, or with its absence. */
    void problem(Key<?> key, MessageCode fault, String text) {
        place(key).problem(fault, text);
    }

    void notice(Key<?> key, String text) {
        reading.notice(spot(key), text);
    }

    void probableMistake(Key<?> key, String text) {
        place(key).probableMistake(text);
    }

    /** Builds the result unless a key of this table has a problem. */
    <T> Optional<T> ifSound(Supplier<T> result) {
        table.keys().forEach(this::read);
        return reading.problemCount() == problemsBefore ? Optional.of(result.get()) : Optional.empty();
    }

    private Place place(Key<?> key) {
        return new Place(reading, spot(key), key.name(), table.heading());
    }

    private Spot spot(String name) {
        return reading.spot(toml.inputPositionOf(List.of(name)), start);
    }

    private void reportIfUnknown(String name) {
        if (!table.keyNames().contains(name)) {
            String suggestion = Suggestion.sentence(name, table.keyNames());
            String known =
                    suggestion.isEmpty() ? "; valid settings are " + String.join(", ", table.keyNames()) : suggestion;
            String shown = reading.secret ? "" : " \"" + name + "\"";
            reading.problem(
                    spot(name),
                    MessageCode.CONFIGURATION_UNKNOWN_KEY,
                    "unknown setting" + shown + " in " + table.heading() + known);
        }
    }

    private void reportPresence(Key<?> key) {
        if (!has(key)) {
            if (key.presence() == Key.Presence.REQUIRED) {
                reading.problem(
                        start,
                        MessageCode.CONFIGURATION_MISSING_KEY,
                        table.heading() + " is missing " + key.name() + ": "
                                + key.type().description());
            }
            return;
        }
        switch (key.presence()) {
            case UNUSED -> {
                read(key);
                reading.unused(spot(key), key.name());
            }
            case UNSUPPORTED -> problem(key, key.refusal().orElseThrow(), key.meaning());
            case REQUIRED, OPTIONAL, TABLE -> {}
        }
    }

    /**
     * The declaration of a table in the file.
     *
     * @param heading the heading in the file, as {@code [[chain]]}
     * @param meaning explanation for people
     * @param keys in the order of the documentation
     */
    record Table(String heading, String meaning, List<Key<?>> keys) {
        List<String> keyNames() {
            return keys.stream().<String>map(Key::name).toList();
        }
    }

    /**
     * A key of a table. This one declaration serves for reading, suggestions and documentation.
     *
     * @param name the key's name in the file
     * @param presence whether the key is mandatory, and whether it has an effect
     * @param byDefault the value if the key is left out; a relative path starts at the home
     * @param defaultText how the documentation shows the default
     * @param refusal the fault that an unsupported key is reported as
     * @param meaning explanation for people; for an unsupported key, what to do instead
     */
    record Key<T>(
            String name,
            ValueType<T> type,
            Presence presence,
            Optional<T> byDefault,
            String defaultText,
            Optional<MessageCode> refusal,
            String meaning) {
        enum Presence {
            REQUIRED,
            OPTIONAL,
            /** A table that is read as an empty one if it is left out. */
            TABLE,
            /** A key of tmkms that is checked and then ignored. */
            UNUSED,
            /** A key of tmkms that raftkms does not support: using it is an error. */
            UNSUPPORTED
        }

        static <T> Key<T> required(String name, ValueType<T> type, String meaning) {
            return new Key<>(name, type, Presence.REQUIRED, Optional.empty(), "", Optional.empty(), meaning);
        }

        /** A key whose default does not depend on other keys. */
        static <T> Key<T> optional(String name, ValueType<T> type, T byDefault, String meaning) {
            return new Key<>(
                    name,
                    type,
                    Presence.OPTIONAL,
                    Optional.of(byDefault),
                    type.show().apply(byDefault),
                    Optional.empty(),
                    meaning);
        }

        /** A table of the file that has a default for each of its keys. */
        static <T> Key<T> table(String name, Table table, Function<Section, Optional<T>> read) {
            return new Key<>(
                    name, ValueTypes.table(table, read), Presence.TABLE, Optional.empty(), "", Optional.empty(), "");
        }

        /** A key without a fixed default value; the text says what happens if it is left out. */
        static <T> Key<T> unset(String name, ValueType<T> type, String defaultText, String meaning) {
            return new Key<>(name, type, Presence.OPTIONAL, Optional.empty(), defaultText, Optional.empty(), meaning);
        }

        static <T> Key<T> unused(String name, ValueType<T> type, String meaning) {
            return new Key<>(name, type, Presence.UNUSED, Optional.empty(), "", Optional.empty(), meaning);
        }

        static Key<Object> unsupported(String name, MessageCode refusal, String instead) {
            return new Key<>(
                    name,
                    ValueTypes.anything(),
                    Presence.UNSUPPORTED,
                    Optional.empty(),
                    "",
                    Optional.of(refusal),
                    instead);
        }
    }

    /**
     * The place of a value in the file, as needed to report a problem with it.
     *
     * @param key the key's name, with an index if the value is an element of a list
     * @param table heading of the key's table
     */
    record Place(Reading reading, Spot spot, String key, String table) {
        void problem(MessageCode fault, String text) {
            reading.problem(spot, fault, key + " in " + table + ": " + text);
        }

        /** Reports a value that is accepted, but is almost certainly not what its author meant. */
        void probableMistake(String text) {
            reading.notices.add(new Notice(spot, key + " in " + table + ": " + text, true));
        }

        /** Reports the problem; there is no value then. */
        <T> Optional<T> refuse(MessageCode fault, String text) {
            problem(fault, text);
            return Optional.empty();
        }

        Place at(Spot other, String otherKey) {
            return new Place(reading, other, otherKey, table);
        }
    }

    /** One table of a list together with its section in the file, for checks that involve several tables. */
    record Entry<T>(Section section, T value) {}

    /** The problems and notices that are found while one configuration file is read. */
    static final class Reading {
        private record Unused(Spot spot, String key) {}

        private final Path file;
        private final CompactToml source;
        private final boolean lenient;
        private final boolean secret;
        private final Set<Key<?>> skipped;
        private final List<Problem> problems = new ArrayList<>();
        private final List<Notice> notices = new ArrayList<>();
        private final List<Unused> unused = new ArrayList<>();
        private final List<TmkmsState> tmkmsStates = new ArrayList<>();
        private final List<YubiHsmAccess> yubiHsms = new ArrayList<>();

        Reading(Path file, CompactToml source) {
            this(file, source, false, false, Set.of());
        }

        private Reading(Path file, CompactToml source, boolean lenient, boolean secret, Set<Key<?>> skipped) {
            this.file = file;
            this.source = source;
            this.lenient = lenient;
            this.secret = secret;
            this.skipped = skipped;
        }

        /** A reading that does not name an unknown key, which may be a token that was pasted in the wrong place. */
        static Reading ofSecrets(Path file, CompactToml source) {
            return new Reading(file, source, false, true, Set.of());
        }

        /** A new reading of another program's file. It skips these keys, and those that are unknown, unused or unsupported. */
        Reading lenient(Set<Key<?>> keys) {
            return new Reading(file, source, true, secret, keys);
        }

        Spot spot(TomlPosition position, Spot otherwise) {
            return position == null ? otherwise : new Spot(source.inFile(position.line()), position.column());
        }

        private boolean skips(Key<?> key) {
            return lenient
                    && (key.presence() == Key.Presence.UNUSED
                            || key.presence() == Key.Presence.UNSUPPORTED
                            || skipped.contains(key));
        }

        Path file() {
            return file;
        }

        Path home() {
            return file.getParent();
        }

        void problem(Spot spot, MessageCode fault, String text) {
            problems.add(new Problem(spot, fault, text));
        }

        void notice(Spot spot, String text) {
            notices.add(new Notice(spot, text));
        }

        void unused(Spot spot, String key) {
            unused.add(new Unused(spot, key));
        }

        void tmkmsState(TmkmsState state) {
            tmkmsStates.add(state);
        }

        void yubiHsm(YubiHsmAccess access) {
            yubiHsms.add(access);
        }

        int problemCount() {
            return problems.size();
        }

        List<Problem> problems() {
            return problems.stream().sorted(Comparator.comparing(Problem::spot)).toList();
        }

        /** All notices, in the order of the file; all keys without effect share one notice. */
        List<Notice> notices() {
            List<Notice> all = new ArrayList<>(notices);
            if (!unused.isEmpty()) {
                all.add(new Notice(unused.getFirst().spot(), unusedKeys()));
            }
            all.sort(Comparator.comparing(Notice::spot));
            return List.copyOf(all);
        }

        /** In the order of the file. */
        List<TmkmsState> tmkmsStates() {
            return List.copyOf(tmkmsStates);
        }

        /** In the order of the file. */
        List<YubiHsmAccess> yubiHsms() {
            return List.copyOf(yubiHsms);
        }

        private String unusedKeys() {
            TreeSet<String> keys = new TreeSet<>();
            TreeSet<Integer> lines = new TreeSet<>();
            unused.forEach(entry -> {
                keys.add(entry.key());
                lines.add(entry.spot().line());
            });
            return "accepted for compatibility with tmkms.toml, but ignored: " + String.join(", ", keys) + " (line"
                    + (lines.size() == 1 ? " " : "s ")
                    + String.join(", ", lines.stream().map(String::valueOf).toList())
                    + ")";
        }
    }
}
