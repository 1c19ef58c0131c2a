package io.raftkms.protocol.network;

import io.raftkms.protocol.ConsensusPublicKey;

/** The nodes of Polygon. */
record Polygon() implements Network {
    @Override
    public String name() {
        return "polygon";
    }

    @Override
    public String title() {
        return "Polygon";
    }

    @Override
    public boolean needsSetting() {
        return true;
    }

    @Override
    public boolean hasChainId(String chainId) {
        return chainId.equals("heimdallv2-137") || chainId.equals("heimdallv2-80002");
    }

    @Override
    public boolean isShownBy(ConsensusPublicKey key) {
        return key.bytes().size() == 65;
    }
}
