package io.raftkms.protocol.network;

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
}
