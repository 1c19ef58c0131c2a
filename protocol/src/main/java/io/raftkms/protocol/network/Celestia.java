package io.raftkms.protocol.network;

/** The nodes of Celestia. */
record Celestia() implements Network {
    @Override
    public String name() {
        return "celestia";
    }

    @Override
    public String title() {
        return "Celestia";
    }

    @Override
    public boolean needsSetting() {
        return true;
    }

    @Override
    public boolean hasChainId(String chainId) {
        return chainId.equals("celestia") || chainId.matches("(mocha|arabica)-[0-9]+");
    }
}
