package io.raftkms.signer.admin.api;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;

/**
 * Body of {@code AdminRoute.RAISE}.
 *
 * @param height the new mark: the end of this height or, with round and step, that position
 * @param chainWaits whether the chain is halted right above this position and waits for this validator
 * @param operatorsWord for the audit log: what was not checked, if the key will sign on the operator's word; otherwise null
 */
public record RaiseRequest(
        String chainId,
        String publicKey,
        Long height,
        Integer round,
        String step,
        boolean chainWaits,
        String operatorsWord) {
    public RaiseRequest(String chainId, String publicKey, Long height, Integer round, String step, boolean chainWaits) {
        this(chainId, publicKey, height, round, step, chainWaits, null);
    }

    public RaiseRequest onWord(Optional<String> word) {
        return new RaiseRequest(chainId, publicKey, height, round, step, chainWaits, word.orElse(null));
    }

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
