package io.raftkms.signer.cli.keys;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.files.Bech32;
import io.raftkms.protocol.files.ConsensusAddress;

/** The value of {@code --prefix} in the key commands, which show addresses as explorers do. */
final class ConsensusPrefix {
    static final String HELP = "address prefix, such as cosmos, osmo, or g for gno.land";

    private static final String SUFFIX = "valcons";
    private static final String OF_KEYS = "pub";

    private ConsensusPrefix() {}

    /**
     * The prefix for consensus addresses. The operator may give the chain's own prefix, or that of consensus addresses
     * or consensus keys, as found in other files.
     *
     * @throws IllegalArgumentException if no address can have this prefix
     */
    static String of(String given) {
        String chain = Bech32.prefix(given).orElse(given);
        String prefix =
                chain.endsWith(SUFFIX + OF_KEYS) ? chain.substring(0, chain.length() - OF_KEYS.length()) : chain;
        boolean whole = prefix.endsWith(SUFFIX) || prefix.equals(ConsensusAddress.AMINO_PREFIX);
        // Any address shows whether the prefix is usable, since all have the same length.
        return Bech32.ofBytes(whole ? prefix : prefix + SUFFIX, ByteString.copyFrom(new byte[20]))
                .prefix();
    }
}
