package io.raftkms.signer.admin.api;

import io.raftkms.protocol.signbytes.HeightRoundStep;

/**
 * Body of {@code AdminRoute.RAISE}.
 *
 * @param height the new mark: the end of this height or, with round and step, that position
 * @param chainWaits whether the chain is halted right above this position and waits for this validator
 */
public record RaiseRequest(
        String chainId, String publicKey, Long height, Integer round, String step, boolean chainWaits) {
    public static RaiseRequest of(String chainId, String publicKey, HeightRoundStep mark, boolean chainWaits) {
        return mark.endsHeight()
                ? new RaiseRequest(chainId, publicKey, mark.height(), null, null, chainWaits)
                : new RaiseRequest(
                        chainId,
                        publicKey,
                        mark.height(),
                        mark.round(),
                        mark.step().toString(),
                        chainWaits);
    }
}
