package io.raftkms.protocol.network;

/** The nodes of Greenfield. */
record Greenfield() implements Network {
    @Override
    public String name() {
        return "greenfield";
    }

    @Override
    public String title() {
        return "Greenfield";
    }

    @Override
    public boolean needsSetting() {
        return true;
    }

    @Override
    public boolean hasChainId(String chainId) {
        return chainId.matches("greenfield_(1017|5600)-[0-9]+");
    }
}
