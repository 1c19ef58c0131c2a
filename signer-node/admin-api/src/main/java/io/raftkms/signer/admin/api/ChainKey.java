package io.raftkms.signer.admin.api;


/** @param publicKey lower-case hex */
public record ChainKey(String chainId, String publicKey) {}
