package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.Seal;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.Statement;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a key from signing below a {@link ShownPosition}. After a rollback, only a state file knows how far the key has
 * signed. A mark from a height is lifted to the position, and any other mark below it is a finding.
 */
@NullMarked
final class LowerBound {
    private LowerBound() {}

    static HeightRoundStep lift(Proposal proposal, HeightRoundStep mark) {
        return above(proposal, mark)
                .filter(_ -> !proposal.has(Statement.IGNORE_HIGHER_STATE))
                .map(ShownPosition::at)
                .orElse(mark);
    }

    /** Judges each state that needs less evidence for a signature than the key has needed so far. */
    static List<Finding> check(Proposal proposal) {
        boolean getsFile = proposal.before.filter(KeyState::lacksStateFile).isPresent()
                && proposal.after().filter(KeyState::lacksStateFile).isEmpty();
        Stream<HeightRoundStep> marks = proposal.enters() || getsFile
                ? proposal.states().stream().map(KeyState::mark)
                : Stream.of(proposal.mark()).filter(_ -> proposal.opens());
        // A lift must not close the height that a script is about to open.
        Stream<HeightRoundStep> announced = Stream.of(proposal.requested)
                .filter(mark -> proposal.announced.isPresent()
                        && proposal.enters()
                        && proposal.mark().nextHeight() > mark.nextHeight());
        return Stream.concat(announced, marks)
                .<Finding>flatMap(
                        mark -> above(proposal, mark).map(shown -> new Finding.BelowStateFile(shown, mark)).stream())
                .limit(1)
                .toList();
    }

    private static Optional<ShownPosition> above(Proposal proposal, HeightRoundStep mark) {
        // The ledger judges the command's own files. It can take an unused export as the lower seal.
        HeightRoundStep given =
                proposal.intent.claim() instanceof Claim.FromFiles files ? ChosenFile.highest(files.files()) : mark;
        HeightRoundStep lowered =
                proposal.before.flatMap(LowerBound::loweredFrom).orElse(mark);
        HeightRoundStep covered = Collections.max(List.of(mark, given, lowered));
        return proposal.facts.shown().filter(shown -> shown.at().compareTo(covered) > 0);
    }

    /**
     * The position up to which the operator has given up the key's signatures. A lowering says nothing about a signer that
     * had the key afterward. The ledger keeps only the last lowering, but an earlier one may have passed the first mark.
     */
    private static Optional<HeightRoundStep> loweredFrom(KeyState key) {
        HeightRoundStep first = HeightRoundStep.endOf(key.enrolment().mark().nextHeight());
        return key.lowering()
                .filter(last -> key.seal().stream().allMatch(seal -> followsSeal(last, seal, key)))
                .map(last -> Collections.max(List.of(last.from(), first)));
    }

    /** A lowering past a seal takes the seal down with it, and leaves a trusted mark. An unsealing never leaves one. */
    private static boolean followsSeal(Lowering lowering, Seal seal, KeyState key) {
        int order = lowering.to().compareTo(seal.at());
        return seal.lifted() && (order > 0 || (order == 0 && Proposal.isTrusted(key)));
    }
}
