package io.raftkms.signer.config;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.Section.Entry;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Reading;
import io.raftkms.signer.config.Section.Table;
import io.raftkms.signer.io.ExtraAuthorities;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.tomlj.TomlTable;

/** Reads the TOML that {@code chain export} writes. It checks keys and types; the definition of a chain checks the values. */
public final class ChainsFile {
    private static final int MOST_ADDRESSES = 8;
    private static final int LONGEST_ADDRESS = 1000;

    private static final Key<String> PUBLIC_KEY = Key.required(
            "public_key",
            ValueTypes.matching("hexadecimal digits", "(?:[a-z0-9_]{1,32}:)?(?:[0-9A-Fa-f]{2}){1,4000}+"),
            "The consensus key.");
    private static final Key<Integer> THRESHOLD =
            Key.unset("threshold", ValueTypes.integer(2, 255), "a whole key", "Number of shares needed to sign.");
    private static final Key<List<String>> VALIDATORS = addresses("validators", "The nodes that members dial.");
    private static final Key<List<String>> RELAYS =
            addresses("relays", "The nodes that relays dial: NAME:PORT[,rpc=PORT|off].");
    private static final Key<List<String>> RPC = addresses("rpc", "RPC addresses.");
    private static final Key<String> RPC_CA = Key.unset(
            "rpc_ca", ValueTypes.secret(2 * ExtraAuthorities.LONGEST_PEM), "none", "CA certificates as PEM text.");

    private static final Table CHAIN_TABLE = new Table(
            "[[chain]]",
            "One table per chain.",
            List.of(
                    ChainSettings.ID,
                    PUBLIC_KEY,
                    THRESHOLD,
                    VALIDATORS,
                    RELAYS,
                    RPC,
                    RPC_CA,
                    ValidatorSettings.MAX_HEIGHT,
                    ChainSettings.SHARED_KEY,
                    ChainSettings.NETWORK,
                    ChainSettings.RAW_BYTES,
                    ChainSettings.ADDRESS_PREFIX,
                    ChainSettings.GUESS_VOTES,
                    ChainSettings.STOP_ON_FOREIGN_SIGNATURE));
    private static final Key<List<Entry<Chain>>> CHAIN =
            Key.unset("chain", ValueTypes.tables(CHAIN_TABLE, ChainsFile::chain), "none", "Chains.");
    private static final Table FILE = new Table("the file", "", List.of(CHAIN));

    private ChainsFile() {}

    /**
     * One {@code [[chain]]}.
     *
     * @param spot where its id is
     */
    public record Chain(
            Spot spot,
            String id,
            String publicKey,
            Optional<Integer> threshold,
            List<String> validators,
            List<String> relays,
            List<String> rpc,
            Optional<String> rpcCa,
            Optional<Long> maxHeight,
            boolean sharedKey,
            Optional<Network> network,
            Optional<String> addressPrefix,
            boolean guessVotes,
            Optional<Boolean> stopOnForeignSignature) {}

    /** @throws CommandException with every problem of the file, and its line and column */
    public static List<Chain> read(Path file) {
        return switch (ConfigurationFile.read(file, ChainsFile::tables)) {
            case ConfigurationReading.OfChains(List<Chain> chains) -> chains;
            case ConfigurationReading.Invalid invalid ->
                throw new CommandException(Problem.failures(file, invalid.problems()));
            case ConfigurationReading.Valid _, ConfigurationReading.OfRelay _, ConfigurationReading.OfTmkms _ ->
                throw new IllegalStateException("not read as a file of chains");
        };
    }

    private static ConfigurationReading tables(TomlTable toml, Reading reading) {
        Section file = new Section(FILE, toml, Spot.START, reading);
        List<Entry<Chain>> chains = file.read(CHAIN).orElse(List.of());
        Map<String, Spot> seen = new HashMap<>();
        for (Entry<Chain> chain : chains) {
            Spot first = seen.putIfAbsent(chain.value().id(), chain.value().spot());
            if (first != null) {
                chain.section()
                        .problem(
                                ChainSettings.ID,
                                MessageCode.CONFIGURATION_CONFLICT,
                                "the same chain is already defined at " + first);
            }
        }
        return file.<ConfigurationReading>ifSound(() -> new ConfigurationReading.OfChains(
                        chains.stream().map(Entry::value).toList()))
                .orElseGet(() -> new ConfigurationReading.Invalid(reading.problems()));
    }

    private static Optional<Chain> chain(Section section) {
        Optional<Network> network = ChainSettings.namedNetwork(section);
        return section.ifSound(() -> new Chain(
                section.spot(ChainSettings.ID),
                section.value(ChainSettings.ID),
                section.value(PUBLIC_KEY),
                section.read(THRESHOLD),
                section.read(VALIDATORS).orElse(List.of()),
                section.read(RELAYS).orElse(List.of()),
                section.read(RPC).orElse(List.of()),
                section.read(RPC_CA),
                section.read(ValidatorSettings.MAX_HEIGHT),
                section.value(ChainSettings.SHARED_KEY),
                network,
                section.read(ChainSettings.ADDRESS_PREFIX),
                section.value(ChainSettings.GUESS_VOTES),
                section.read(ChainSettings.STOP_ON_FOREIGN_SIGNATURE)));
    }

    /** No message repeats an address, since it may contain a password by mistake. */
    private static Key<List<String>> addresses(String name, String meaning) {
        return Key.unset(
                name, ValueTypes.listOf(ValueTypes.secret(LONGEST_ADDRESS), 0, MOST_ADDRESSES), "none", meaning);
    }
}
