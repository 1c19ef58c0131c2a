package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.ProblemCode;
import io.raftkms.consensus.message.Verdict;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Which problems follow from which. The status lists a cause without its consequences; they appear if they outlast it. */
@NullMarked
final class Consequences {
    /** The validator's own node is often the only way to the chain. */
    private static final Set<ProblemCode> NO_NODE = Set.of(
            ProblemKind.NODE_ABSENT,
            ProblemKind.NODE_SYNCING,
            ProblemKind.RELAY_SILENT,
            ProblemKind.WAITING_FOR_GENESIS);

    private Consequences() {}

    /**
     * Whether a warning follows from another problem of the same chain.
     *
     * @param rpcFails false if the chain is read without its node, which then explains no warning about the mark
     */
    static boolean follows(Problem warning, Problem cause, boolean rpcFails) {
        if (!(warning.code() instanceof ProblemKind kind)
                || warning.subject().chain() == null
                || !Objects.equals(warning.subject().chain(), cause.subject().chain())) {
            return false;
        }
        ProblemCode code = cause.code();
        boolean noNode = NO_NODE.contains(code);
        return switch (kind) {
            case MISSED_BLOCKS, LOST_PROPOSALS, NIL_VOTES ->
                cause.severity() == Verdict.DOWN
                        || code == ChainState.PAUSED
                        || code == ChainState.REFUSED
                        || code == ProblemKind.RESUMED;
            case RPC_FAILING -> noNode || code == ChainState.WAITING_FOR_NODE;
            case CONFIRMATION_BLOCKED -> noNode && rpcFails;
            case BLOCKS_NOT_SEARCHED -> (noNode && rpcFails) || code == ProblemKind.RPC_FAILING;
            case NO_GUESSES -> noNode || code == ProblemKind.RPC_FAILING;
            // The warning names a relay if all addresses fail, and only the nodes behind relays are read.
            case SPARE_RPC_FAILING ->
                noNode
                        || (code == ProblemKind.STANDBY_UNFIT
                                && warning.subject().relay() == null);
            case MEMBER_LACKS_KEY ->
                code == MessageCode.KEY_UNUSABLE
                        && Objects.equals(
                                warning.subject().member(), cause.subject().member());
            default -> false;
        };
    }
}
