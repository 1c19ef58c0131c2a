package io.raftkms.signer.marks.plan;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The checks of the {@link Gate}, in their order. Each sees every proposal, and reads the chain only if the proposal needs
 * that. Whatever the facts allow is refused before the question that stops the old signer.
 */
@NullMarked
enum Check {
    RECOVERY(MarkChecks::recovery),
    SEAL(MarkChecks::seal),
    HALT(WaitingChain::contradiction),
    HOME(MarkChecks::home),
    LEDGER(MarkChecks::ledger),
    SERVICE(first(TakeOverChecks::service)),
    IDENTITY(first(TakeOverChecks::identity)),
    CONFIRMATION(first(TakeOverChecks::confirmation)),
    HORCRUX(MarkChecks::horcrux),
    ROLLBACK(first(TakeOverChecks::rollback)),
    HEIGHT(TakeOverChecks::height),
    STATE_FILES(LowerBound::check),
    SIGNATURES(MarkChecks::signatures),
    VOTES(MarkChecks::votes),
    TOO_HIGH(MarkChecks::tooHigh),
    OLD_SIGNER(MarkChecks::oldSigner),
    OPEN_HEIGHT(WaitingChain::ground);

    final Function<Proposal, List<Finding>> on;

    Check(Function<Proposal, List<Finding>> on) {
        this.on = on;
    }

    /**
     * For a check of the chain as it was when the command began. The command's own steps stop the node and the old signer,
     * so a later plan would find what those steps have caused.
     */
    private static Function<Proposal, List<Finding>> first(Function<Proposal, List<Finding>> check) {
        return proposal -> proposal.isFirst() ? check.apply(proposal) : List.of();
    }
}
