package io.raftkms.signer.daemon.admin;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import java.util.concurrent.CompletableFuture;

/** Signs the bytes that were reserved at a mark once more. */
@FunctionalInterface
public interface MarkSigner {
    /** Fails if this member does not have the key, or the key does not sign at the moment. */
    CompletableFuture<ByteString> sign(KeyId key, ByteString reservedBytes);
}
