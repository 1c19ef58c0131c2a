package io.raftkms.signer.config;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.config.ChainSettings.TmkmsState;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Reading;
import io.raftkms.signer.config.Section.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.tomlj.TomlArray;
import org.tomlj.TomlTable;

/**
 * The configuration of a tmkms that is still in use, as far as a move to the cluster needs it. It may come from any release
 * or fork of tmkms, so unknown settings are ignored. Each chain is read separately, and fails only for its own mistakes.
 */
public final class TmkmsFile {
    private static final String SOFTSIGN = "softsign";
    private static final Key<String> ADDR = Key.required("addr", ValueTypes.text(4200), "");
    private static final Table NODE =
            new Table(ValidatorSettings.TABLE.heading(), "", List.of(ADDR, ValidatorSettings.MAX_HEIGHT));
    private static final Table DEVICE = new Table("[providers]", "", List.of(KeyUse.ALGORITHM, KeyUse.PUBLIC_KEY));

    /**
     * One {@code [[chain]]}, with its nodes and consensus keys.
     *
     * @param nodes the addresses as they are written
     * @param maxHeights the different limits of the nodes; 0 stands for no limit
     */
    public record Chain(
            ChainSettings settings,
            TmkmsState state,
            List<String> nodes,
            List<Long> maxHeights,
            List<SoftsignSettings> keyFiles,
            List<DeviceKey> devices) {}

    /**
     * A key that cannot be read from a file.
     *
     * @param provider the name of its table under {@code [providers]}
     */
    public record DeviceKey(String provider, Optional<ConsensusPublicKey> publicKey) {}

    /** A table that gives a consensus key to chains. */
    private record KeyTable(String provider, TomlTable toml) {}

    private final Reading whole;
    private final Path file;
    private final List<KeyTable> keys = new ArrayList<>();
    private final Map<String, TomlTable> chains = new LinkedHashMap<>();
    private final Map<String, List<TomlTable>> nodesByChain = new HashMap<>();
    private final Map<String, List<KeyTable>> keysByChain = new HashMap<>();

    private TmkmsFile(Reading whole, TomlTable toml) {
        this.whole = whole;
        this.file = whole.file();
        tables(toml.get("providers"))
                .forEach(providers -> providers.entrySet().forEach(one -> findKeys(one.getKey(), one.getValue())));
        tables(toml.get("chain"))
                .forEach(chain -> string(chain.get("id")).forEach(id -> chains.putIfAbsent(id, chain)));
        tables(toml.get("validator")).forEach(node -> {
            if (node.get("chain_id") instanceof String id) {
                nodesByChain.computeIfAbsent(id, _ -> new ArrayList<>()).add(node);
            }
        });
        for (KeyTable key : keys) {
            Stream.concat(string(key.toml().get("chain_id")), strings(key.toml().get("chain_ids")))
                    .distinct()
                    .forEach(id -> keysByChain
                            .computeIfAbsent(id, _ -> new ArrayList<>())
                            .add(key));
        }
    }

    /** @throws CommandException if the file cannot be read, or is not TOML */
    public static TmkmsFile read(Path file) {
        ConfigurationReading read = ConfigurationFile.read(
                file, (toml, reading) -> new ConfigurationReading.OfTmkms(new TmkmsFile(reading, toml)));
        return switch (read) {
            case ConfigurationReading.OfTmkms(TmkmsFile tmkms) -> tmkms;
            case ConfigurationReading.Invalid invalid ->
                throw new CommandException(Problem.failures(file, invalid.problems()));
            case ConfigurationReading.Valid _, ConfigurationReading.OfRelay _, ConfigurationReading.OfChains _ ->
                throw new IllegalStateException("not read as a file of tmkms");
        };
    }

    public Path home() {
        return file.getParent();
    }

    /** In the order of the file. */
    public List<String> chainIds() {
        return List.copyOf(chains.keySet());
    }

    /** Whether the chain has a node or a key. */
    public boolean isUsed(String id) {
        return !nodesOf(id).isEmpty() || !keysOf(id).isEmpty();
    }

    /** The consensus key files of all chains. */
    public List<Path> keyFiles() {
        return keys.stream()
                .filter(key -> key.provider().equals(SOFTSIGN))
                .flatMap(
                        key -> section(SoftsignSettings.TABLE, key.toml(), whole.lenient(Set.of()))
                                .read(SoftsignSettings.PATH)
                                .stream())
                .toList();
    }

    /**
     * @param id one of {@link #chainIds}
     * @throws CommandException with every mistake in the settings that the chain needs
     */
    public Chain chain(String id) {
        TomlTable own = Objects.requireNonNull(chains.get(id));
        // Forks have more formats, and the format only gives the chain an address prefix.
        boolean knownFormat =
                section(ChainSettings.TABLE, own, whole.lenient(Set.of())).isSound(ChainSettings.KEY_FORMAT);
        Reading reading = whole.lenient(
                knownFormat ? Set.of(KeyUse.CHAIN_IDS) : Set.of(KeyUse.CHAIN_IDS, ChainSettings.KEY_FORMAT));
        Optional<ChainSettings> settings = ChainSettings.read(section(ChainSettings.TABLE, own, reading));
        List<String> nodes = new ArrayList<>();
        Set<Long> maxHeights = new TreeSet<>();
        for (TomlTable table : nodesOf(id)) {
            Section node = section(NODE, table, reading);
            node.read(ADDR).ifPresent(nodes::add);
            maxHeights.add(node.read(ValidatorSettings.MAX_HEIGHT).orElse(0L));
        }
        List<SoftsignSettings> files = new ArrayList<>();
        List<DeviceKey> devices = new ArrayList<>();
        for (KeyTable key : keysOf(id)) {
            if (key.provider().equals(SOFTSIGN)) {
                SoftsignSettings.read(section(SoftsignSettings.TABLE, key.toml(), reading))
                        .map(SoftsignSettings.class::cast)
                        .ifPresent(files::add);
            } else {
                Section device = section(DEVICE, key.toml(), reading);
                device.ifSound(() -> KeyUse.read(device, key.provider(), KeyUse.ALGORITHM))
                        .ifPresent(use -> devices.add(new DeviceKey(key.provider(), use.publicKey())));
            }
        }
        if (reading.problemCount() > 0) {
            throw new CommandException(Problem.failures(file, reading.problems()));
        }
        return new Chain(
                settings.orElseThrow(),
                reading.tmkmsStates().getFirst(),
                nodes,
                List.copyOf(maxHeights),
                files,
                devices);
    }

    /** A provider names chains in its own table, or in a list of keys. The name of that list differs by provider. */
    private void findKeys(String provider, Object value) {
        tables(value)
                .flatMap(table -> Stream.concat(
                        Stream.of(table), table.entrySet().stream().flatMap(entry -> tables(entry.getValue()))))
                .filter(table -> !"account".equals(table.get("key_type")) && !"account".equals(table.get("type")))
                .forEach(table -> keys.add(new KeyTable(provider, table)));
    }

    private List<KeyTable> keysOf(String id) {
        return keysByChain.getOrDefault(id, List.of());
    }

    private List<TomlTable> nodesOf(String id) {
        return nodesByChain.getOrDefault(id, List.of());
    }

    private static Section section(Table table, TomlTable toml, Reading reading) {
        Spot first = toml.keySet().stream()
                .map(key -> reading.spot(toml.inputPositionOf(List.of(key)), Spot.START))
                .min(Comparator.naturalOrder())
                .orElse(Spot.START);
        return new Section(table, toml, first, reading);
    }

    private static Stream<TomlTable> tables(Object value) {
        return oneOrMany(value).filter(TomlTable.class::isInstance).map(TomlTable.class::cast);
    }

    private static Stream<String> string(Object value) {
        return value instanceof String text ? Stream.of(text) : Stream.empty();
    }

    private static Stream<String> strings(Object value) {
        return oneOrMany(value).flatMap(TmkmsFile::string);
    }

    private static Stream<Object> oneOrMany(Object value) {
        return value instanceof TomlArray array ? array.toList().stream() : Stream.ofNullable(value);
    }
}
