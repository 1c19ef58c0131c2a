package io.raftkms.signer.marks.rpc;

import java.io.IOException;

/** No block has come, and no node shows the votes that would tell a halt from a wait for a transaction. */
public final class QuietChainException extends IOException {
    private static final long serialVersionUID = 1;

    private final long newest;

    QuietChainException(long newest, IOException cause) {
        super("there is no new block after " + newest + ", and " + cause.getMessage(), cause);
        this.newest = newest;
    }

    /** The height of the newest block. */
    public long newest() {
        return newest;
    }
}
