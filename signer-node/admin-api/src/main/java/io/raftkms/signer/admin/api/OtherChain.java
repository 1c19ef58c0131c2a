package io.raftkms.signer.admin.api;

import io.raftkms.signer.signing.link.LinkReasons;
import org.jspecify.annotations.NullMarked;

/**
 * A node whose RPC reports another chain id than the chain for which it is read.
 *
 * @param reported a {@linkplain LinkReasons#isPlainChainId plain chain id}, because advice puts it into a command
 * @param node its address, without a path or a credential
 * @param relayed whether a relay reads it
 */
@NullMarked
public record OtherChain(String reported, String node, boolean relayed) {
    public OtherChain {
        if (!LinkReasons.isPlainChainId(reported)) {
            throw new IllegalArgumentException("the reported chain id is not valid");
        }
    }

    /** What was seen, without a guess at its cause. */
    public String seen(String chainId) {
        return "the RPC at " + node + " reports the chain id " + reported + ", not " + chainId;
    }
}
