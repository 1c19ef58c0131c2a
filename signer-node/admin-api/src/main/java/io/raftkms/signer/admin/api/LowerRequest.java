package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.LOWER}.
 *
 * @param height the new mark: the end of this height or, with round and step, that position
 * @param forgetRecent whether to forget the kept reservations, too
 * @param reason the operator's reason, one line
 */
public record LowerRequest(
        String chainId,
        String publicKey,
        Long height,
        Integer round,
        String step,
        boolean forgetRecent,
        String reason) {}
