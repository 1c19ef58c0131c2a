package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.signing.link.LinkReasons;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A node has answered {@code /status} properly, but for another chain. */
@NullMarked
public final class OtherChainException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String reported;

    private OtherChainException(String reported, String chainId) {
        super("the node is on chain \"" + reported + "\", not " + chainId);
        this.reported = reported;
    }

    /** An exception of this type only if the reported id is a plain chain id; otherwise one that has nothing of that id. */
    public static IOException of(String reported, String chainId) {
        return LinkReasons.isPlainChainId(reported) && !reported.equals(chainId)
                ? new OtherChainException(reported, chainId)
                : new IOException("the port belongs to a node of a different chain");
    }

    /** A {@linkplain LinkReasons#isPlainChainId plain chain id}. */
    public String reported() {
        return reported;
    }
}
