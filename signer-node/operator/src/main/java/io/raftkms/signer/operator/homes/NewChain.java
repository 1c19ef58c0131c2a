package io.raftkms.signer.operator.homes;

import io.raftkms.signer.config.KeyFormat;

/** A chain in the configuration of a new cluster of one. */
public record NewChain(String id, KeyFormat keyFormat, NetworkChoice network) {}
