package io.raftkms.signer.admin.api;

/** The position to which the operator has lowered the mark; the end of the height if round and step are null. */
public record LoweringRequest(String chainId, Long height, Integer round, String step) {}
