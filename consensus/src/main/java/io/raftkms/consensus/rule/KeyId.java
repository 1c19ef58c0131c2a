package io.raftkms.consensus.rule;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/**
 * Identifies the owner of a mark: one public key on one chain. The same key has a separate mark on each chain. Key ids
 * are ordered by chain id and then by key, and the order is the same on every machine.
 *
 * @param chainId 1 to 50 characters that UTF-8 can encode
 */
public record KeyId(String chainId, ConsensusPublicKey publicKey) implements Comparable<KeyId> {
    /** The same value as CometBFT's {@code MaxChainIDLen}. */
    public static final int MAX_CHAIN_ID_CHARACTERS = 50;

    private static final Comparator<KeyId> ON_ONE_CHAIN = Comparator.comparing(
                    (KeyId key) -> key.publicKey().type().wireName())
            .thenComparing(key -> key.publicKey().bytes(), ByteString.unsignedLexicographicalComparator());

    public KeyId {
        requireChainId(chainId);
        if (publicKey == null) {
            throw new IllegalArgumentException("the public key is missing");
        }
    }

    /** @throws IllegalArgumentException if the text does not have 1 to 50 characters that UTF-8 can encode */
    public static void requireChainId(String chainId) {
        if (chainId.isEmpty() || chainId.length() > MAX_CHAIN_ID_CHARACTERS) {
            throw new IllegalArgumentException(
                    "chain id must have 1-" + MAX_CHAIN_ID_CHARACTERS + " characters, not " + chainId.length());
        }
        // The log would store a lone surrogate as a question mark, so two chains could get the same id.
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(chainId)) {
            throw new IllegalArgumentException("chain id is not valid Unicode");
        }
    }

    @Override
    public int compareTo(KeyId other) {
        int byChain = chainId.compareTo(other.chainId);
        return byChain != 0 ? byChain : ON_ONE_CHAIN.compare(this, other);
    }
}
