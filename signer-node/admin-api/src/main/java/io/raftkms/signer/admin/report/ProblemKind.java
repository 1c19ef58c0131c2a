package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.ProblemCode;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The codes of problems that are neither a {@link ChainState} nor a message code. They are in JSON: never rename one. */
@NullMarked
public enum ProblemKind implements ProblemCode {
    /** From another release, or from a relay, whose words are not interpreted. */
    UNKNOWN,
    MEMBER_STARTING,
    MEMBER_SILENT,
    MEMBER_CUT_OFF,
    MEMBER_LACKS_KEY,
    /** A member cannot open the key or a link of a chain that the cluster defines. */
    CHAIN_NOT_LOADED,
    CONNECTION,
    NO_SPARE,
    DRILL,
    DRAINED,
    DISK,
    CLOCK,
    CONFIGURATION,
    UPGRADE_UNFINISHED,
    STRAY_KEY,
    /** The token for a key service expires soon, and the member cannot renew it. */
    TOKEN_EXPIRES,
    /** A file of the audit log was deleted, renamed or changed. */
    AUDIT_LOST,
    /** At a start, the audit log could not be compared with its anchor. */
    AUDIT_UNCHECKED,
    /** The audit log cannot be written any more. */
    AUDIT_FAILING,
    ROTATION,
    SLOW_SIGNING,
    NO_GUESSES,
    SUSPECT_REQUEST,
    SUSPECT_VOTE,
    RELAY_SILENT,
    NODE_ABSENT,
    NODE_SYNCING,
    NODE_STUCK,
    /** The validator's nodes get no block, and nothing shows whether the chain does. */
    NODE_STUCK_OR_CHAIN_HALTED,
    /** The chain is halted, and has the validator's vote. */
    WAITING_FOR_OTHERS,
    WAITING_FOR_GENESIS,
    /** The key was resumed a moment ago, and no block has its vote yet. */
    RESUMED,
    NIL_VOTES,
    STANDBY_UNFIT,
    MISSED_BLOCKS,
    LOST_PROPOSALS,
    RPC_FAILING,
    /** One of several RPC addresses fails. */
    SPARE_RPC_FAILING,
    /** The leader reads fewer commits than the chain makes, because signing goes first. */
    COMMIT_CHECK_LAGS,
    BLOCKS_NOT_SEARCHED,
    CONFIRMATION_BLOCKED,
    JAILED,
    TOMBSTONED,
    /** The chain will jail the validator, even if it signs. */
    JAIL_AHEAD,
    /** A quarter of the allowed misses is used up. */
    LOW_ALLOWANCE,
    /** A target of messages fails, or a member lacks one. */
    NOTIFICATION;

    @Override
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
