package io.raftkms.signer.cli.recovery;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.signer.cli.recovery.Floors.RecoveredKey;

/**
 * @param publicKey lower-case hex
 * @param highest highest h/r/s in the sources
 * @param highestFrom path of the source with this position
 * @param floorWithin the floor as h/r/s, if the chain waits in its height; else null, and absent from the file and its
 *     hash
 * @param withoutStateFile true if only RPC may confirm the floor; else null, and absent from the file and its hash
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
        @JsonInclude(JsonInclude.Include.NON_NULL) Boolean withoutStateFile) {
    /** For a key whose floor any evidence may confirm. */
    public KeyFloor(
            String chainId,
            String keyType,
            String publicKey,
            String highest,
            String highestFrom,
            long floorHeight,
            boolean sealed,
            boolean pausedBefore,
            String floorWithin) {
        this(chainId, keyType, publicKey, highest, highestFrom, floorHeight, sealed, pausedBefore, floorWithin, null);
    }

    static KeyFloor of(RecoveredKey key, boolean withoutStateFile) {
        return new KeyFloor(
                key.key().chainId(),
                key.key().publicKey().type().wireName(),
                key.key().publicKey().hex(),
                key.highest().toString(),
                key.highestFrom().toString(),
                key.floorHeight(),
                key.sealed(),
                key.pausedBefore(),
                key.floor().endsHeight() ? null : key.floor().toString(),
                withoutStateFile ? true : null);
    }
}
