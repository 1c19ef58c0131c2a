package io.raftkms.signer.config;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.Bech32;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Place;
import io.raftkms.signer.config.Section.Table;
import io.raftkms.signer.config.ValueTypes.HttpAddress;
import io.raftkms.signer.config.ValueTypes.ValueType;
import io.raftkms.signer.io.ExtraAuthorities;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One chain, {@code [[chain]]}, as in tmkms.toml.
 *
 * @param id the chain id, as in the sign bytes
 * @param sharedKey whether several validator nodes may ask for signatures of one key
 * @param commits how its commits are read; empty if they are not
 * @param namedNetwork the setting {@code network}; empty if the chain has none
 * @param guessVotes whether votes are reserved before the node asks for them
 * @param namedPrefix the setting {@code address_prefix}
 * @param namedStop the setting {@code stop_on_foreign_signature}; empty if the chain has none
 * @param stateFile the setting {@code state_file}, as it is written
 */
public record ChainSettings(
        String id,
        KeyFormat keyFormat,
        boolean sharedKey,
        Optional<CommitSettings> commits,
        Optional<Network> namedNetwork,
        boolean guessVotes,
        Optional<String> namedPrefix,
        Optional<Boolean> namedStop,
        Optional<Path> stateFile) {
    /** tmkms refuses keys that it does not know, so its file cannot have the setting {@code network}. */
    private static final String FILE_OF_TMKMS = "tmkms.toml";

    static final ValueType<String> CHAIN_ID = ValueTypes.matching(
                    "1-50 letters, digits, hyphens, underscores and dots", "[A-Za-z0-9_.-]{1,50}")
            .reporting(Placeholder::reportInName);

    static final Key<String> ID = Key.required("id", CHAIN_ID, "The chain id, exactly as in the chain's genesis file.");
    static final Key<KeyFormat> KEY_FORMAT = new Key<>(
            "key_format",
            ValueTypes.table(KeyFormatTable.TABLE, KeyFormatTable::read),
            Key.Presence.OPTIONAL,
            Optional.of(new KeyFormat.Hex()),
            "`{ type = \"hex\" }`",
            Optional.empty(),
            "Format in which the chain's public keys are logged at startup, as in tmkms. See the next table.");
    static final Key<Boolean> SHARED_KEY = Key.optional(
            "shared_key",
            ValueTypes.bool(),
            false,
            "Allow several `[[validator]]` tables of this chain to use the same key. With this setting, you confirm"
                    + " that you intend to run several nodes for one validator. At each position, the cluster signs"
                    + " only one vote or proposal, no matter how many nodes ask.");
    static final Key<Network> NETWORK = Key.unset(
            "network",
            ValueTypes.text(200)
                    .then(
                            "one of `" + String.join("`, `", NetworkSetting.names()) + "`",
                            ChainSettings::readNetwork,
                            network -> ValueTypes.quoted(network.name())),
            "upstream CometBFT",
            "The CometBFT fork that the chain's nodes run. Only [some networks](networks.md) need this setting. Use"
                    + " the same value on all members. If the configuration file is named `tmkms.toml`, raftkms"
                    + " selects the network automatically for known chain ids.");
    static final Key<Boolean> RAW_BYTES = Key.unset(
            "raw_bytes",
            ValueTypes.bool(),
            "depends on `network`",
            "Older alternative to `network`. The value `true` is the same as `"
                    + NetworkSetting.line(Network.ofRawBytes())
                    + "`.");
    static final Key<String> ADDRESS_PREFIX = Key.unset(
            "address_prefix",
            ValueTypes.matching(AddressPrefix.FORM, AddressPrefix.PATTERN),
            "from `key_format` or a known chain id",
            "Bech32 prefix of the chain's consensus addresses. With this prefix, `cluster status` shows the"
                    + " validator's address as block explorers do.");
    static final Key<Boolean> GUESS_VOTES = Key.optional(
            "guess_votes",
            ValueTypes.bool(),
            false,
            "Reserve each vote before the node requests it, so that signing does not wait for other data centers."
                    + " Some validators must not use this setting, so read [the risks](../sites.md#sign-faster-between-distant-sites)"
                    + " first. Use the same value on all members.");
    static final Key<List<URI>> RPC = Key.unset(
            "rpc",
            ValueTypes.oneOrList(HttpAddress.OF_NODE, 8),
            "port 26657 on the host of each direct link, while it answers for this chain",
            "RPC address of a node of the chain, or a list of up to 8 addresses. The leader reads each new commit of"
                    + " the chain through RPC. The leader reports if your votes are missing, if the chain halts, or"
                    + " if your validator is not in the validator set. It also reports [signatures from another"
                    + " signer](../monitor.md#watch-the-chain). If you list several addresses, the leader polls each"
                    + " address once a second. It reads commits from the node with the newest block.");
    static final Key<Path> RPC_CA = Key.unset(
            "rpc_ca",
            ValueTypes.path(),
            "only Java's trust store",
            "PEM file of additional CA certificates to trust for the `https` addresses in `rpc`. If the file is"
                    + " unusable, the member logs a warning and keeps signing.");

    static final Key<Boolean> STOP_ON_FOREIGN_SIGNATURE = Key.unset(
            "stop_on_foreign_signature",
            ValueTypes.bool(),
            "`true`",
            "Pause the key on all members if a commit shows that another signer has used the key. The key stays"
                    + " paused until you run `raftkms resume`. To write `true`, also set `rpc`.");
    static final Key<Boolean> IN_CLUSTER = Key.optional(
            "in_cluster",
            ValueTypes.bool(),
            false,
            "Set to `true` if this chain's definition is stored in the cluster, for example after `raftkms chain"
                    + " add`. Use this setting if the link to the node needs a Unix socket or a separate"
                    + " `secret_key`. Configure that link in a `[[validator]]` table in this member's file. You do"
                    + " not need to list the chain's key under `[providers]`.");
    static final Key<Boolean> SIGN_EXTENSIONS = Key.unused(
            "sign_extensions",
            ValueTypes.bool(),
            "This setting has no effect. Vote extensions are signed whenever" + " the node requests them.");
    static final Key<Path> STATE_FILE = Key.unset(
            "state_file",
            ValueTypes.pathAsWritten(),
            "",
            "The tmkms state file. A single member pauses the key if tmkms writes it after the takeover. `start` and `config"
                    + " check` show where the file is and which height it contains. They also print the"
                    + " command that imports the file. If the path is relative, raftkms looks in the home"
                    + " directory. Like tmkms, raftkms also looks in the current directory.");
    static final Key<Object> STATE_HOOK = Key.unsupported(
            "state_hook",
            MessageCode.STATE_HOOK_UNSUPPORTED,
            "not supported: the last signed position always comes from the replicated ledger. Give raftkms a file"
                    + " without this setting. The takeover of the chain sets the minimum height");

    static final Table TABLE = new Table(
            "[[chain]]",
            "A chain to sign for. Add one table per chain.",
            List.of(
                    ID,
                    KEY_FORMAT,
                    SHARED_KEY,
                    NETWORK,
                    RAW_BYTES,
                    ADDRESS_PREFIX,
                    GUESS_VOTES,
                    RPC,
                    RPC_CA,
                    STOP_ON_FOREIGN_SIGNATURE,
                    IN_CLUSTER,
                    SIGN_EXTENSIONS,
                    STATE_FILE,
                    STATE_HOOK));

    /** A chain whose commits are not read, and that signs votes and proposals only. */
    public ChainSettings(String id, KeyFormat keyFormat, boolean sharedKey) {
        this(id, keyFormat, sharedKey, Optional.empty());
    }

    /** A chain that signs votes and proposals only. */
    public ChainSettings(String id, KeyFormat keyFormat, boolean sharedKey, Optional<CommitSettings> commits) {
        this(id, keyFormat, sharedKey, commits, false, false);
    }

    /** A chain with {@code raw_bytes} in place of {@code network}. */
    public ChainSettings(
            String id,
            KeyFormat keyFormat,
            boolean sharedKey,
            Optional<CommitSettings> commits,
            boolean rawBytes,
            boolean guessVotes) {
        this(
                id,
                keyFormat,
                sharedKey,
                commits,
                NetworkSetting.of(Optional.empty(), Optional.of(rawBytes)),
                guessVotes,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** How the chain's nodes are served. */
    public Network network() {
        return namedNetwork.orElseGet(Network::stock);
    }

    /** The bech32 prefix of the chain's consensus addresses; empty if it is unknown. */
    public Optional<String> addressPrefix() {
        return namedPrefix
                .or(() -> AddressPrefix.of(keyFormat))
                .or(() -> AddressPrefix.ofChainId(id))
                .or(() -> network().addressPrefix(id));
    }

    /** The file in which tmkms would keep the chain's state. The path can be relative. */
    public Path tmkmsFile() {
        return tmkmsFile(id, stateFile);
    }

    private static Path tmkmsFile(String chainId, Optional<Path> named) {
        return named.orElseGet(() -> Path.of(chainId + "_priv_validator_state.json"));
    }

    static Optional<ChainSettings> read(Section section) {
        Optional<Boolean> stops = section.read(STOP_ON_FOREIGN_SIGNATURE);
        if (stops.orElse(false) && !section.has(RPC)) {
            section.problem(
                    STOP_ON_FOREIGN_SIGNATURE,
                    MessageCode.CONFIGURATION_CONFLICT,
                    "needs rpc, because the leader has to read the chain's commits");
        }
        if (section.has(RPC_CA) && !section.has(RPC)) {
            section.problem(
                    RPC_CA,
                    MessageCode.CONFIGURATION_CONFLICT,
                    "needs rpc; for a chain that the cluster defines, use `raftkms chain set` with --rpc-ca");
        }
        section.read(ID).ifPresent(chain -> {
            Optional<Path> named = section.read(STATE_FILE);
            section.reading()
                    .tmkmsState(new TmkmsState(
                            section.spot(STATE_FILE), chain, tmkmsFile(chain, named), named.isPresent()));
        });
        Optional<Network> network = namedNetwork(section).or(() -> impliedNetwork(section));
        return section.ifSound(() -> new ChainSettings(
                section.value(ID),
                section.value(KEY_FORMAT),
                section.value(SHARED_KEY),
                section.read(RPC)
                        .map(addresses -> new CommitSettings(addresses, rpcAuthorities(section), stops.orElse(true))),
                network,
                section.value(GUESS_VOTES),
                section.read(ADDRESS_PREFIX),
                stops,
                section.read(STATE_FILE)));
    }

    /** A file that was not copied to a new host must stop neither the member nor a command such as {@code pause}. */
    private static ExtraAuthorities rpcAuthorities(Section section) {
        try {
            return section.read(RPC_CA).map(ExtraAuthorities::read).orElse(ExtraAuthorities.NONE);
        } catch (IllegalArgumentException e) {
            section.probableMistake(RPC_CA, e.getMessage() + "; only the CAs of this host are trusted");
            return ExtraAuthorities.NONE;
        }
    }

    /** What {@code network} and {@code raw_bytes} of a table say. */
    static Optional<Network> namedNetwork(Section section) {
        try {
            return NetworkSetting.of(section.read(NETWORK), section.read(RAW_BYTES));
        } catch (IllegalArgumentException e) {
            section.problem(RAW_BYTES, MessageCode.CONFIGURATION_CONFLICT, e.getMessage());
            return Optional.empty();
        }
    }

    /** For a table that names no network: the chain id sets it in the file of tmkms, and causes a warning in any other. */
    private static Optional<Network> impliedNetwork(Section section) {
        Optional<Network> known = section.read(ID).flatMap(Network::ofChainId).filter(Network::needsSetting);
        if (known.isEmpty() || section.has(NETWORK) || section.read(IN_CLUSTER).orElse(false)) {
            return Optional.empty();
        }
        String chain = section.value(ID) + " belongs to " + known.get().title();
        String line = NetworkSetting.line(known.get());
        if (section.reading().file().endsWith(FILE_OF_TMKMS) && !section.has(RAW_BYTES)) {
            section.notice(ID, chain + ", so raftkms uses " + line);
            return known;
        }
        section.probableMistake(
                ID,
                chain + ", which needs " + line + " in this table; if the chain runs upstream CometBFT, set "
                        + NetworkSetting.line(Network.stock()));
        return Optional.empty();
    }

    private static Optional<Network> readNetwork(String name, Place place) {
        try {
            return Optional.of(NetworkSetting.named(name));
        } catch (IllegalArgumentException e) {
            return place.refuse(MessageCode.CONFIGURATION_BAD_VALUE, e.getMessage() + ValueTypes.pasted(name));
        }
    }

    /**
     * How the commits of a chain are read.
     *
     * @param addresses HTTP or HTTPS addresses of the RPC of the chain's nodes; at least one
     * @param authorities the content of {@code rpc_ca}
     * @param stopOnForeignSignature whether a signature that the cluster did not make pauses the key
     */
    public record CommitSettings(List<URI> addresses, ExtraAuthorities authorities, boolean stopOnForeignSignature) {
        public CommitSettings {
            addresses = List.copyOf(addresses);
        }
    }

    /** The keys of {@code key_format}. */
    static final class KeyFormatTable {
        enum Type {
            BECH32,
            COSMOS_JSON,
            HEX
        }

        private static final String PREFIX_FORM = "1-83 visible ASCII characters, without mixing upper and lower case";

        /** Prefixes of live chains contain colons and underscores. */
        private static final ValueType<String> PREFIX = ValueTypes.text(200)
                .then(
                        PREFIX_FORM,
                        (text, place) -> Bech32.prefix(text)
                                .or(() -> place.refuse(
                                        MessageCode.CONFIGURATION_BAD_VALUE,
                                        ValueTypes.quoted(text) + " is not " + PREFIX_FORM)),
                        ValueTypes::quoted);

        static final Key<Type> TYPE = Key.required("type", ValueTypes.oneOf(Type.class), "How public keys are shown.");
        static final Key<String> ACCOUNT_PREFIX =
                Key.unset("account_key_prefix", PREFIX, "required for `bech32`", "Prefix of account keys.");
        static final Key<String> CONSENSUS_PREFIX = Key.unset(
                "consensus_key_prefix",
                PREFIX,
                "required for `bech32`",
                "Prefix of consensus keys, such as `cosmosvalconspub`.");

        static final Table TABLE = new Table(
                "key_format = { … }",
                "An inline table in `[[chain]]`. It sets how log messages show the chain's public keys.",
                List.of(TYPE, ACCOUNT_PREFIX, CONSENSUS_PREFIX));

        private KeyFormatTable() {}

        static Optional<KeyFormat> read(Section section) {
            if (section.read(TYPE).equals(Optional.of(Type.BECH32))) {
                for (Key<String> prefix : List.of(ACCOUNT_PREFIX, CONSENSUS_PREFIX)) {
                    if (!section.has(prefix)) {
                        section.problem(prefix, MessageCode.CONFIGURATION_MISSING_KEY, "required when type is bech32");
                    }
                }
            }
            return section.ifSound(() -> switch (section.value(TYPE)) {
                case BECH32 -> new KeyFormat.Bech32(section.value(ACCOUNT_PREFIX), section.value(CONSENSUS_PREFIX));
                case COSMOS_JSON -> new KeyFormat.CosmosJson();
                case HEX -> new KeyFormat.Hex();
            });
        }
    }

    /**
     * The file in which tmkms keeps the last position that it signed on a chain. tmkms resolves a relative path against the
     * directory in which it was started, which its configuration does not contain.
     *
     * @param spot where the configuration names the file; if it does not, the place of the chain's table
     * @param file path as written in the configuration, or the name that tmkms uses by default
     * @param named whether the configuration has a {@code state_file} for the chain
     */
    public record TmkmsState(Spot spot, String chainId, Path file, boolean named) {
        /**
         * The places where the file can be.
         *
         * @param home the directory of the configuration
         * @param current another directory in which tmkms may have been started
         * @return absolute paths, first the one next to the configuration; a single path if {@code file} is absolute
         */
        public List<Path> possiblePaths(Path home, Path current) {
            return Stream.of(home, current)
                    .map(directory -> directory.resolve(file).normalize())
                    .distinct()
                    .toList();
        }
    }
}
