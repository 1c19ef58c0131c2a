package io.raftkms.signer.config;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Optional;

/**
 * The bech32 prefix with which explorers show the consensus addresses of a chain, such as {@code cosmosvalcons}. Nothing
 * that a node sends contains it, and it is never guessed: without a setting or a known chain id, addresses stay in hex.
 */
public final class AddressPrefix {
    public static final String FORM = "1-40 lower-case letters, digits and punctuation, such as cosmosvalcons";
    /** Prefixes of live chains contain colons and underscores. */
    static final String PATTERN = "[a-z][a-z0-9:_@.-]{0,39}";

    private static final String SUFFIX = "valcons";
    /** {@code bech32_prefix} by chain id, from github.com/cosmos/chain-registry. */
    private static final Map<String, String> KNOWN = Map.ofEntries(
            entry("agoric-3", "agoric"),
            entry("akashnet-2", "akash"),
            entry("atlantic-2", "sei"),
            entry("axelar-dojo-1", "axelar"),
            entry("bbn-1", "bbn"),
            entry("celestia", "celestia"),
            entry("core-1", "persistence"),
            entry("cosmoshub-4", "cosmos"),
            entry("cronosmainnet_25-1", "crc"),
            entry("dydx-mainnet-1", "dydx"),
            entry("dymension_1100-1", "dym"),
            entry("injective-1", "inj"),
            entry("interwoven-1", "init"),
            entry("juno-1", "juno"),
            entry("kava_2222-10", "kava"),
            entry("mocha-4", "celestia"),
            entry("noble-1", "noble"),
            entry("osmosis-1", "osmo"),
            entry("pacific-1", "sei"),
            entry("secret-4", "secret"),
            entry("sentinelhub-2", "sent"),
            entry("stride-1", "stride"));

    private AddressPrefix() {}

    public static boolean isValid(String prefix) {
        return prefix.matches(PATTERN);
    }

    /** The prefix of a public chain with this id. */
    public static Optional<String> ofChainId(String chainId) {
        return Optional.ofNullable(KNOWN.get(chainId)).map(prefix -> prefix + SUFFIX);
    }

    /** The Cosmos SDK shows public keys with the prefix of addresses followed by {@code pub}. */
    static Optional<String> of(KeyFormat format) {
        return format instanceof KeyFormat.Bech32 keys
                        && keys.consensusKeyPrefix().endsWith(SUFFIX + "pub")
                ? Optional.of(keys.consensusKeyPrefix().replaceFirst("pub$", ""))
                        .filter(AddressPrefix::isValid)
                : Optional.empty();
    }
}
