package io.raftkms.signer.service.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.rule.Pause;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A key in a {@link RecoveryRecord}. A null component is absent from the file and its hash.
 *
 * @param publicKey lower-case hex
 * @param highest highest h/r/s in the sources
 * @param highestFrom path of the source with this position
 * @param floorWithin the floor as h/r/s, unless it is the end of its height; else null
 * @param withoutStateFile true if only RPC could confirm the mark in the lost cluster; else null
 * @param takeOver present if the floor is only a lower bound, which the chain's height has to replace; null if a margin
 *     covers what the sources lack
 */
public record KeyFloor(
        String chainId,
        String keyType,
        String publicKey,
        String highest,
        String highestFrom,
        long floorHeight,
        boolean sealed,
        boolean pausedBefore,
        @JsonInclude(JsonInclude.Include.NON_NULL) String floorWithin,
        @JsonInclude(JsonInclude.Include.NON_NULL) Boolean withoutStateFile,
        @JsonInclude(JsonInclude.Include.NON_NULL) TakeOver takeOver) {

    /**
     * What a key that was {@code pausedBefore} needs to get the same pause again.
     *
     * @param pausedFrom the first height of a planned pause; else null
     * @param secondSigner whether another signer caused the pause
     */
    public record TakeOver(Long pausedFrom, boolean secondSigner) {
        public static TakeOver of(Optional<Pause> pause) {
            OptionalLong from = pause.map(Pause::fromHeight).orElse(OptionalLong.empty());
            return new TakeOver(
                    from.isPresent() ? from.getAsLong() : null,
                    pause.filter(Pause::copiedKey).isPresent());
        }

        public Pause pause() {
            return new Pause(pausedFrom == null ? OptionalLong.empty() : OptionalLong.of(pausedFrom), secondSigner);
        }
    }

    /** The enrollment of this key. */
    public RecoverRequest.Key enrolment() {
        return new RecoverRequest.Key(
                chainId, keyType, publicKey, floorHeight, sealed, floorWithin, Boolean.TRUE.equals(withoutStateFile));
    }
}
