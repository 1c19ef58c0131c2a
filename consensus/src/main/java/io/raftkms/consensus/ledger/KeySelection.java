package io.raftkms.consensus.ledger;

import io.raftkms.consensus.rule.KeyId;
import java.util.Objects;

/** Selects the enrolled keys that a command applies to. */
public sealed interface KeySelection {
    /** True if the key is selected. */
    boolean includes(KeyId key);

    /** One key on one chain. */
    record One(KeyId key) implements KeySelection {
        public One {
            Objects.requireNonNull(key, "key");
        }

        @Override
        public boolean includes(KeyId other) {
            return key.equals(other);
        }
    }

    /** Every key of a chain. */
    record Chain(String chainId) implements KeySelection {
        public Chain {
            KeyId.requireChainId(chainId);
        }

        @Override
        public boolean includes(KeyId key) {
            return key.chainId().equals(chainId);
        }
    }

    /** Every key that is enrolled when the command is applied. Keys that are enrolled later are not affected. */
    record Every() implements KeySelection {
        @Override
        public boolean includes(KeyId key) {
            return true;
        }
    }
}
