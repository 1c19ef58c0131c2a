package io.raftkms.signer.service.api;

/** An empty body: the call itself says all. */
public record AdminRequest() {}
