package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;

/** @param publicKey lower-case hex */
@NullMarked
public record ChainKey(String chainId, String publicKey) {}
