package io.raftkms.protocol.network;

/** The nodes of Berachain. */
record Berachain() implements Network {
    @Override
    public String name() {
        return "berachain";
    }

    @Override
    public String title() {
        return "Berachain";
    }

    @Override
    public boolean needsSetting() {
        return true;
    }

    @Override
    public boolean hasChainId(String chainId) {
        return chainId.equals("mainnet-beacon-80094") || chainId.equals("testnet-beacon-80069");
    }
}
