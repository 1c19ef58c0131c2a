package io.raftkms.signer.admin.api;

import io.raftkms.consensus.rule.KeyId;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells the cluster what a command has seen of Horcrux on this member's host. Without an import or a check, it only asks.
 *
 * @param publicKey lower-case hex
 */
@NullMarked
public record HorcruxRequest(
        String chainId,
        String publicKey,
        HorcruxHistory.@Nullable Import imported,
        HorcruxHistory.@Nullable Check checked) {
    public HorcruxRequest {
        Objects.requireNonNull(chainId);
        Objects.requireNonNull(publicKey);
    }

    public static HorcruxRequest asking(KeyId key) {
        return new HorcruxRequest(key.chainId(), key.publicKey().hex(), null, null);
    }

    public static HorcruxRequest of(KeyId key, HorcruxHistory.Import imported) {
        return new HorcruxRequest(key.chainId(), key.publicKey().hex(), imported, null);
    }

    public static HorcruxRequest of(KeyId key, HorcruxHistory.Check checked) {
        return new HorcruxRequest(key.chainId(), key.publicKey().hex(), null, checked);
    }
}
