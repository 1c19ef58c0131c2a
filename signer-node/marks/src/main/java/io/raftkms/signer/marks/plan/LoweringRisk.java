package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.consensus.rule.Seal;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the heights that a key may sign twice after its mark is lowered. Only a lowering that forgets the reservations has
 * such heights, because the ledger refuses any other lowering below its complete record.
 *
 * <table>
 * <caption>The positions up to which the key may have signed</caption>
 * <tr><td>the highest reservation<td>this cluster
 * <tr><td>the first mark and a seal<td>the signer before this cluster, or this cluster before the seal
 * <tr><td>the mark, unless it is a raise to a typed height above this cluster's signatures<td>a signer's state file, or a
 *     takeover
 * <tr><td>the last lowering that forgot reservations<td>this cluster, before that lowering
 * </table>
 */
@NullMarked
public final class LoweringRisk {
    private LoweringRisk() {}

    /** The greatest height that the key may sign twice after this lowering; 0 if the ledger knows of none. */
    public static long lastRepeatedHeight(KeyState key, Command.Lower lowering) {
        if (!lowering.forgetRecent()) {
            return 0;
        }
        boolean hadOtherSigner =
                key.enrolment() instanceof Enrolment.Floor || key.seal().isPresent();
        boolean markIsSigned = !key.mark().endsHeight()
                || (hadOtherSigner && key.reservations().isEmpty());
        return Stream.of(
                        key.reservations().stream().map(Reservation::at),
                        Stream.of(key.enrolment())
                                .filter(Enrolment.Floor.class::isInstance)
                                .map(Enrolment::mark),
                        key.seal().stream().map(Seal::at),
                        Stream.of(key.mark()).filter(mark -> markIsSigned),
                        key.lowering().stream().filter(Lowering::forgotRecent).map(LoweringRisk::lastForgotten))
                .flatMap(positions -> positions)
                .filter(signed -> signed.compareTo(lowering.to()) > 0)
                .mapToLong(HeightRoundStep::height)
                .max()
                .orElse(0);
    }

    /** A mark at the end of a height was typed, so the signatures before it are only known to reach the lowered mark. */
    private static HeightRoundStep lastForgotten(Lowering earlier) {
        return earlier.from().endsHeight() ? earlier.to() : earlier.from();
    }
}
