package io.raftkms.signer.signing.leader;

import io.raftkms.protocol.network.Network;
import java.util.Set;

/** The chains on which each option is on. A test changes the sets as a reload would. */
public record TestChainOptions(Set<String> rawBytes, Set<String> guessing) implements ChainOptions {
    public static final TestChainOptions NONE = new TestChainOptions(Set.of(), Set.of());

    @Override
    public Network network(String chainId) {
        return rawBytes.contains(chainId) ? Network.ofRawBytes() : Network.stock();
    }

    @Override
    public boolean guessesVotes(String chainId) {
        return guessing.contains(chainId);
    }
}
