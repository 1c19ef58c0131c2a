package io.raftkms.signer.admin.api;

/**
 * Answer of {@code AdminRoute.DEFINE_CHAIN}.
 *
 * @param changed false if the chain had this definition already
 */
public record DefineChainReport(boolean changed) {}
