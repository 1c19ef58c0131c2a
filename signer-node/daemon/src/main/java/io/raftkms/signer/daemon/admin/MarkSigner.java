package io.raftkms.signer.daemon.admin;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import java.util.concurrent.CompletableFuture;

/** Signs the bytes that were reserved at a mark once more. */
@FunctionalInterface
public interface MarkSigner {
    /** Fails if the ledger does not hold this reservation, or if this member's key is missing or does not sign. */
    CompletableFuture<ByteString> sign(KeyId key, Reservation reservation);
}
