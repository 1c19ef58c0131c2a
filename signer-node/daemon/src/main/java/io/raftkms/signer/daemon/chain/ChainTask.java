package io.raftkms.signer.daemon.chain;

import org.jspecify.annotations.NullMarked;

/** Work for one chain; it sees everything that the chain's earlier tasks wrote. */
@FunctionalInterface
@NullMarked
public interface ChainTask {
    void run() throws InterruptedException;
}
