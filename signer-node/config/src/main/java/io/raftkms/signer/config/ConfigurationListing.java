package io.raftkms.signer.config;

import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.ClusterSettings.ClusterMemberTable;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.KeySettings.Providers;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Reading;
import io.raftkms.signer.config.Section.Table;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlTable;

/**
 * Writes a valid configuration as it is in force: every key with its value, and behind it where the value comes from. A
 * default that depends on other settings is a comment, because a line of its own would fix it.
 */
public final class ConfigurationListing {
    private static final List<Table> SINGLE = List.of(
            PushedKeySettings.TABLE,
            TlsSettings.TABLE,
            HttpSettings.TABLE,
            AdminSettings.TABLE,
            LogSettings.TABLE,
            AuditSettings.TABLE,
            DiskSettings.TABLE);

    private final Configuration configuration;
    private final CompactToml source;
    private final StringBuilder page = new StringBuilder();

    private ConfigurationListing(Configuration configuration, CompactToml source) {
        this.source = source;
        this.configuration = configuration;
    }

    /**
     * The whole text, in TOML. Reads the file again, for the places of its keys.
     *
     * @throws IOException if the file cannot be read any more
     */
    public static String text(Configuration configuration) throws IOException {
        return text(SavedFile.text(configuration.file()), configuration);
    }

    static String text(String saved, Configuration configuration) {
        CompactToml source = CompactToml.of(saved);
        TomlTable file = Toml.parse(source.text());
        ConfigurationListing listing = new ConfigurationListing(configuration, source);
        listing.page
                .append("# Effective settings: ")
                .append(configuration.file())
                .append('\n');
        listing.appendCluster(file);
        tables(file, "chain").forEach(chain -> listing.append(ChainSettings.TABLE, chain));
        tables(file, "validator").forEach(node -> listing.append(ValidatorSettings.TABLE, node));
        Providers.ALL.stream()
                .filter(table -> table.heading().startsWith("[["))
                .forEach(table -> tables(
                                table(file, "providers"), table.heading().replaceAll("\\[\\[providers\\.|]]", ""))
                        .forEach(key -> listing.append(table, key)));
        SINGLE.forEach(one -> listing.append(one, table(file, one.heading().replaceAll("[\\[\\]]", ""))));
        return listing.page.toString();
    }

    private void appendCluster(TomlTable file) {
        if (configuration.cluster().isEmpty()) {
            page.append("\n# No [cluster]: a single-member cluster\n");
            return;
        }
        TomlTable cluster = table(file, "cluster");
        append(ClusterSettings.TABLE, cluster);
        tables(cluster, ClusterSettings.MEMBERS.name()).forEach(member -> append(ClusterMemberTable.TABLE, member));
    }

    private void append(Table table, TomlTable toml) {
        page.append('\n').append(table.heading()).append('\n');
        // This file has been read without problems, so nobody looks at what is reported here again.
        Section section = new Section(table, toml, Spot.START, new Reading(configuration.file(), source));
        for (Key<?> key : table.keys()) {
            if (key.equals(ClusterSettings.MEMBERS)) {
                continue;
            }
            if (section.has(key)) {
                String ignored = key.presence() == Key.Presence.UNUSED ? ", ignored" : "";
                String place = configuration.file().getFileName() + ":"
                        + section.spot(key).line();
                line(key.name() + " = " + written(section.read(key), toml.get(List.of(key.name()))), place + ignored);
            } else if (key.presence() == Key.Presence.OPTIONAL) {
                appendDefault(section, key);
            }
        }
    }

    /** Paths and addresses are shown as they were resolved, passwords not at all, and everything else as written. */
    private static String written(Optional<?> read, Object raw) {
        Object value = read.isPresent() ? read.get() : raw;
        if (value instanceof YubiHsmSettings.Auth auth) {
            return auth.toString();
        }
        return value instanceof Path || value instanceof ValidatorAddress
                ? TomlText.quoted(value.toString())
                : TomlText.of(raw);
    }

    private void appendDefault(Section section, Key<?> key) {
        String text = key.defaultText();
        if (key.equals(ClusterSettings.PROFILE) && section.has(ClusterSettings.TIMEOUT_MIN)) {
            return;
        }
        Optional<Network> implied = key.equals(ChainSettings.NETWORK)
                ? configuration.chain(section.value(ChainSettings.ID)).flatMap(ChainSettings::namedNetwork)
                : Optional.empty();
        if (implied.isPresent()) {
            line(
                    NetworkSetting.line(implied.get()),
                    section.has(ChainSettings.RAW_BYTES) ? "raw_bytes" : "the chain id");
        } else if (key.byDefault().isPresent()) {
            boolean isFile = key.byDefault().get() instanceof Path;
            line(
                    key.name() + " = "
                            + (isFile ? TomlText.quoted(section.value(key).toString()) : text.replace("`", "")),
                    "default");
        } else if (!text.isEmpty()) {
            Optional<String> value = derived(key);
            line("# " + key.name() + value.map(known -> " = " + known).orElse(""), "default: " + text.replace("`", ""));
        }
    }

    /** The value of a key whose default follows from other settings. */
    private Optional<String> derived(Key<?> key) {
        if (key.equals(ClusterSettings.TIMEOUT_MIN)) {
            return Optional.of(Long.toString(configuration.timeouts().min().toMillis()));
        }
        if (key.equals(ClusterSettings.TIMEOUT_MAX)) {
            return Optional.of(Long.toString(configuration.timeouts().max().toMillis()));
        }
        return key.equals(ClusterSettings.BIND)
                ? configuration.cluster().map(ClusterSettings::bindHost).map(TomlText::quoted)
                : Optional.empty();
    }

    private void line(String setting, String from) {
        page.append(String.format(Locale.ROOT, "%-50s # %s%n", setting, from));
    }

    private static TomlTable table(TomlTable parent, String name) {
        return parent.get(List.of(name)) instanceof TomlTable table ? table : ConfigurationFile.EMPTY;
    }

    private static Stream<TomlTable> tables(TomlTable parent, String name) {
        return parent.get(List.of(name)) instanceof TomlArray array
                ? IntStream.range(0, array.size()).mapToObj(i -> (TomlTable) array.get(i))
                : Stream.empty();
    }

    /** Writes values as they stand in a TOML file, each on one line. */
    static final class TomlText {
        private TomlText() {}

        /** A value that the parser returned: text, a number, true or false, a list or a table. */
        static String of(Object value) {
            if (value instanceof String text) {
                return quoted(text);
            }
            if (value instanceof TomlArray array) {
                return IntStream.range(0, array.size())
                        .mapToObj(i -> of(array.get(i)))
                        .collect(Collectors.joining(", ", "[", "]"));
            }
            if (value instanceof TomlTable table) {
                return table.keySet().stream()
                        .map(key -> key + " = " + of(table.get(List.of(key))))
                        .collect(Collectors.joining(", ", "{ ", " }"));
            }
            return String.valueOf(value);
        }

        /** Text of any length in quotes; messages use {@link ValueTypes#quoted}, which cuts it. */
        static String quoted(String text) {
            return '"' + Toml.tomlEscape(text).toString() + '"';
        }
    }
}
