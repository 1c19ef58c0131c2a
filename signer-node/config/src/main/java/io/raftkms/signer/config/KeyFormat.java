package io.raftkms.signer.config;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.PublicKeyText;

/** How public keys of a chain are shown to people: {@code key_format}, an inline table of {@code [[chain]]}. */
public sealed interface KeyFormat {
    String text(ConsensusPublicKey key);

    /** Bech32 with the chain's prefixes. */
    record Bech32(String accountKeyPrefix, String consensusKeyPrefix) implements KeyFormat {
        @Override
        public String text(ConsensusPublicKey key) {
            try {
                return PublicKeyText.bech32(key, consensusKeyPrefix);
            } catch (IllegalArgumentException _) {
                return PublicKeyText.hex(key);
            }
        }
    }

    /** The JSON object that Cosmos SDK commands accept. */
    record CosmosJson() implements KeyFormat {
        @Override
        public String text(ConsensusPublicKey key) {
            return PublicKeyText.cosmosJson(key);
        }
    }

    /** Hexadecimal digits. */
    record Hex() implements KeyFormat {
        @Override
        public String text(ConsensusPublicKey key) {
            return PublicKeyText.hex(key);
        }
    }
}
