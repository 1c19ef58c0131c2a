package io.raftkms.protocol.network;

/** The nodes of CometBFT. */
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
