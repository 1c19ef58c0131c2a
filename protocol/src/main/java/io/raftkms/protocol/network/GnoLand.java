package io.raftkms.protocol.network;

/** The nodes of gno.land. */
record GnoLand() implements Network {
    @Override
    public String name() {
        return "gno.land";
    }

    @Override
    public String title() {
        return "gno.land";
    }
}
