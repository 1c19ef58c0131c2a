package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the missed blocks of a chain.
 *
 * @param height null for the whole record
 */
@NullMarked
public record MissedRequest(String chainId, @Nullable Long height) {}
