package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.ProblemCode;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * After a resume, the node asks only at the next block, and the commit of that block is read later still. Until then, the last
 * refusal and the missed blocks are those of the pause, and call for no action.
 */
@NullMarked
record Resumption(ClusterReport report, ChainEvidence chain, RequestTroubles requests) {
    private static final long LEAST_MS = 20_000;
    private static final int BLOCKS = 5;
    private static final Set<ProblemCode> OF_THE_PAUSE =
            Set.of(ChainState.PAUSED, ChainState.WAITING_FOR_NODE, ProblemKind.MISSED_BLOCKS);

    /** Replaces a trouble that the ended pause explains. A halted chain is not covered, because it needs a restart of the node. */
    ChainTrouble explain(ChainTrouble trouble) {
        Long ageMs = report.ofLeader().procedures().resumedMs().get(chain.id());
        boolean explained = ageMs != null
                && ageMs < Math.max(LEAST_MS, BLOCKS * chain.nodes().blockMillis())
                && OF_THE_PAUSE.contains(trouble.why().code())
                && chain.nodeAsks()
                && chain.haltedAt().isEmpty()
                && requests.waitsAt().isEmpty()
                && chain.lastUnsigned()
                        .flatMap(HeldLink::unsigned)
                        .filter(request -> request.reasonCode() != ReasonCode.PAUSED)
                        .isEmpty();
        return explained
                ? ChainTrouble.waiting(ProblemKind.RESUMED.seen(
                        "chain " + chain.id() + " has resumed, and waits for the next block", "wait a few blocks"))
                : trouble;
    }
}
