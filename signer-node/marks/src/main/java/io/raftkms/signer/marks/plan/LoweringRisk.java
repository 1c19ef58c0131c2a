package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.consensus.rule.Seal;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.report.AskedHeight;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Finds the heights that a key may sign twice after its mark is lowered. Such heights come only from forgetting the
/// reservations, now or earlier, because the ledger refuses any other lowering below its complete record.
///
/// The positions up to which the key may have signed:
///
/// | # | position                                   | signed by                                                       |
/// |---|--------------------------------------------|-----------------------------------------------------------------|
/// | 1 | the highest reservation                    | this cluster                                                    |
/// | 2 | the first mark and a seal                  | the signer before this cluster, or this cluster before the seal |
/// | 3 | the mark, unless it is a raise to a typed  | a signer's state file, a takeover, or the alarm for a second    |
/// |   | height above this cluster's signatures     | signer                                                          |
/// | 4 | the last lowering that forgot reservations | this cluster, before that lowering                              |
@NullMarked
public final class LoweringRisk {
    /** A node may be a few blocks behind the mark. */
    private static final int NEAR = 3;

    private LoweringRisk() {}

    /**
     * Refuses while one of several nodes is still at the present mark, because its next vote would undo the lowering. A
     * node that is down or has asked for nothing is no obstacle: the leader refuses its old heights later.
     *
     * @throws CommandException {@code LOWER_REFUSED}
     */
    public static void requireNoNodeAt(HeightRoundStep mark, HeightRoundStep to, List<AskedHeight> asked) {
        List<String> left = asked.stream()
                .filter(node -> node.height() >= mark.height() - NEAR && node.height() - NEAR > to.height())
                .map(node -> "the node " + node.place() + " is still at height " + node.height())
                .toList();
        if (!left.isEmpty()) {
            throw new CommandException(
                    MessageCode.LOWER_REFUSED,
                    String.join(", and ", left) + ". A vote at that height would raise the mark again",
                    Advice.of("Stop or reset every node that is still on the old chain, and run this command again."));
        }
    }

    /**
     * The greatest height that the key may sign twice after this lowering.
     *
     * @return 0 if there is none, unless another signer has used the key; empty if an earlier lowering may have forgotten it
     */
    public static OptionalLong lastRepeatedHeight(KeyState key, Command.Lower lowering) {
        Optional<Lowering> earlier = key.lowering().filter(Lowering::forgotRecent);
        OptionalLong known = Stream.concat(
                        lowering.forgetRecent() ? signed(key) : Stream.empty(),
                        earlier.stream().map(LoweringRisk::lastForgotten))
                .filter(signed -> signed.compareTo(lowering.to()) > 0)
                .mapToLong(HeightRoundStep::height)
                .max();
        // The signatures that were forgotten with a typed mark ended anywhere below that mark.
        boolean mayHaveForgotten = earlier.filter(last -> last.from().endsHeight()
                        && key.reservations().isEmpty()
                        && last.from().compareTo(lowering.to()) > 0)
                .isPresent();
        return known.isPresent() || mayHaveForgotten ? known : OptionalLong.of(0);
    }

    private static Stream<HeightRoundStep> signed(KeyState key) {
        boolean hadOtherSigner =
                key.enrolment() instanceof Enrolment.Floor || key.seal().isPresent();
        boolean signedHere = key.reservations().stream()
                .anyMatch(one -> !one.at().equals(key.enrolment().mark()));
        boolean markIsSigned =
                !key.mark().endsHeight() || key.pausedForSecondSigner() || (hadOtherSigner && !signedHere);
        return Stream.of(
                        key.reservations().stream().map(Reservation::at),
                        Stream.of(key.enrolment())
                                .filter(Enrolment.Floor.class::isInstance)
                                .map(Enrolment::mark),
                        key.seal().stream().map(Seal::at),
                        Stream.of(key.mark()).filter(_ -> markIsSigned))
                .flatMap(positions -> positions);
    }

    private static HeightRoundStep lastForgotten(Lowering earlier) {
        return earlier.from().endsHeight() ? earlier.to() : earlier.from();
    }
}
