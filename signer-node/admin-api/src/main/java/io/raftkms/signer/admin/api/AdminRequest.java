package io.raftkms.signer.admin.api;

/** An empty body: the call itself says all. */
public record AdminRequest() {}
