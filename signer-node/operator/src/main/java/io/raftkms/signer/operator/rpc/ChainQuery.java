package io.raftkms.signer.operator.rpc;

import io.raftkms.signer.marks.rpc.ChainRpc;
import java.io.IOException;
import java.util.Optional;

/** One or several calls of a chain. */
public interface ChainQuery<T> {
    Optional<T> from(ChainRpc chain) throws IOException, InterruptedException;
}
