package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.LedgerReport.Guessed;
import io.raftkms.signer.admin.api.LedgerReport.Lowered;
import io.raftkms.signer.admin.api.LedgerReport.Mark;
import java.util.List;

/**
 * One enrolled key.
 *
 * @param address upper-case hex, as CometBFT shows it
 * @param enrolment how the key was enrolled
 * @param reservations how many reservations are kept with their bytes
 * @param state enrolled, paused or sealed
 * @param pausedFrom while the key is paused, the first height that it does not sign; null for every height
 * @param lowering the last time that the mark was lowered; null if it never was
 * @param unconfirmed true while the mark came from outside and the chain has not confirmed it; else null
 * @param guesses votes above the mark that were reserved before they were asked for; null if there are none
 * @param withoutStateFile true while only RPC can confirm the mark, because the key was taken over without a state
 *     file; else null, and absent from the JSON
 * @param secondSigner true while the key is paused because another signer was proven to use it; else null, and absent
 *     from the JSON
 * @param recovering true while the key is paused only because its recovery is not finished; else null, and absent from the
 *     JSON
 * @param reservedHeight the height of the highest reservation that is kept; null, and absent from the JSON, if there is none
 * @param openHeight while the mark is unconfirmed, the height up to which the key signs every vote, because an operator has
 *     stated that the chain waits or is new; else null, and absent from the JSON
 */
public record KeyReport(
        String chainId,
        String keyType,
        String publicKey,
        String address,
        String enrolment,
        Mark mark,
        int reservations,
        String state,
        Long pausedFrom,
        Lowered lowering,
        Boolean unconfirmed,
        List<Guessed> guesses,
        @JsonInclude(JsonInclude.Include.NON_NULL) Boolean withoutStateFile,
        @JsonInclude(JsonInclude.Include.NON_NULL) Boolean secondSigner,
        @JsonInclude(JsonInclude.Include.NON_NULL) Boolean recovering,
        @JsonInclude(JsonInclude.Include.NON_NULL) Long reservedHeight,
        @JsonInclude(JsonInclude.Include.NON_NULL) Long openHeight) {
    public static final String SEALED = "sealed";

    public static KeyReport of(KeyState key) {
        String state = key.sealed() ? SEALED : key.pause().isPresent() ? "paused" : "enrolled";
        return new KeyReport(
                key.key().chainId(),
                key.key().publicKey().type().wireName(),
                key.key().publicKey().hex(),
                ConsensusAddress.of(key.key().publicKey()).hex(),
                key.enrolment().toString(),
                Mark.of(key.mark()),
                key.reservations().size(),
                state,
                pausedFrom(key),
                key.lowering().map(Lowered::of).orElse(null),
                key.doubt().isPresent() ? true : null,
                key.guesses().isEmpty()
                        ? null
                        : key.guesses().stream().map(Guessed::of).toList(),
                key.lacksStateFile() ? true : null,
                key.pausedForSecondSigner() ? true : null,
                key.pausedForRecovery() ? true : null,
                key.reservations().isEmpty() ? null : key.recent().highest().height(),
                key.doubt()
                        .filter(doubt -> doubt.trust() == MarkTrust.WAITING_CHAIN)
                        .map(doubt -> Math.max(doubt.firstHeight(), doubt.votedHeight()) + 1)
                        .orElse(null));
    }

    private static Long pausedFrom(KeyState key) {
        return key.pause()
                .filter(pause -> pause.fromHeight().isPresent())
                .map(pause -> pause.fromHeight().getAsLong())
                .orElse(null);
    }

    /** Whether a statement that the chain waits at this height would only repeat an earlier one. */
    public boolean isOpenAt(long height) {
        return openHeight != null && height <= openHeight;
    }

    public boolean sealed() {
        return state.equals(SEALED);
    }
}
