package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Pause;
import java.util.HexFormat;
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
     * What else the old data says about a key.
     *
     * @param pausedFrom the first height of a planned pause; else null
     * @param secondSigner whether another signer caused the pause
     * @param signBytes what was reserved at the floor, in hex; null if that is not known
     */
    public record TakeOver(Long pausedFrom, boolean secondSigner, String signBytes) {
        public static TakeOver of(Optional<Pause> pause, Optional<ByteString> signBytes) {
            OptionalLong from = pause.map(Pause::fromHeight).orElse(OptionalLong.empty());
            return new TakeOver(
                    from.isPresent() ? from.getAsLong() : null,
                    pause.filter(Pause::copiedKey).isPresent(),
                    signBytes
                            .map(bytes -> HexFormat.of().formatHex(bytes.toByteArray()))
                            .orElse(null));
        }

        public Optional<ByteString> reserved() {
            return Optional.ofNullable(signBytes)
                    .map(hex -> ByteString.copyFrom(HexFormat.of().parseHex(hex)));
        }

        /** The pause of a key that was {@code pausedBefore}. */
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
