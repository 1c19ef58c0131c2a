package io.raftkms.protocol.network;

import java.util.Optional;

/** Upstream CometBFT, v0.34 to v0.40 and v1. The defaults of {@link Network} describe it. */
record CometBft() implements Network {
    @Override
    public String name() {
        return "cometbft";
    }

    @Override
    public String title() {
        return "CometBFT";
    }

    /** Story runs upstream CometBFT, but its application reads the key file. */
    @Override
    public Optional<String> keyFileUse(String chainId) {
        return chainId.equals("story-1")
                ? Optional.of("Story pays the fees of a block to the key in the key file on the node.")
                : Optional.empty();
    }
}
