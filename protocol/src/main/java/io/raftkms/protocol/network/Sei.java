package io.raftkms.protocol.network;

/** The nodes of Sei. */
record Sei() implements Network {
    @Override
    public String name() {
        return "sei";
    }

    @Override
    public String title() {
        return "Sei";
    }
}
