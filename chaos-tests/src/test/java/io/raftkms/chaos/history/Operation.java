package io.raftkms.chaos.history;

import static io.raftkms.chaos.history.Custody.INSIDE;
import static io.raftkms.chaos.history.Custody.OUTSIDE;
import static io.raftkms.chaos.history.Custody.PAUSED;
import static io.raftkms.chaos.history.Custody.PREPARED;

import java.util.List;
import java.util.Set;

/**
 * What a step can do: a procedure of the manual, or an event on a chain. A new command gets a row here, or joins the
 * procedure of a row.
 *
 * <p>The columns are the weight in random histories, the number of commands that can meet the step's fault, the
 * procedure, and the situations that it fits.
 */
@SuppressWarnings("ImmutableEnumChecker") // the procedures have no state
enum Operation {
    ADD(30, 1, WaysIn::add, OUTSIDE),
    ADD_WRONG_KEY(6, 1, WaysIn::addWrongKey, OUTSIDE),
    TAKE_OVER(20, 1, WaysIn::takeOver, PREPARED),
    TAKE_OVER_WITH_STATE(20, 1, WaysIn::takeOverWithState, PREPARED),
    TAKE_OVER_WITH_STALE_STATE(6, 1, WaysIn::takeOverWithStaleState, PREPARED),
    ENROL_AT_HEIGHT(4, 1, WaysIn::enrolAtHeight, PREPARED),
    REMOVE(8, 1, WaysOut::remove, PREPARED, INSIDE, PAUSED),
    EXPORT(3, 1, WaysOut::export, INSIDE, PAUSED),
    DELETE_KEY(2, 1, KeyWork::delete, Custody.values()),

    SET(2, 1, ChainWork::set, PREPARED, INSIDE, PAUSED),
    APPLY(1, 1, ChainWork::apply, PREPARED, INSIDE, PAUSED),
    ADOPT(8, 1, ChainWork::adopt, PREPARED, INSIDE, PAUSED),
    RENAME(2, 1, ChainWork::rename, INSIDE),
    ROTATE(2, 1, ChainWork::rotate, INSIDE),
    CANCEL_ROTATION(2, 2, ChainWork::cancelRotation, INSIDE),

    PAUSE(3, 1, MarkWork::pause, INSIDE),
    RESUME(30, 1, MarkWork::resume, PAUSED),
    RAISE(2, 1, MarkWork::raise, INSIDE),
    UNDO_RAISE(1, 4, MarkWork::undoRaise, INSIDE),
    CONFIRM(1, 1, MarkWork::confirm, INSIDE),
    FREE(1, 1, MarkWork::free, INSIDE),
    RESET_TESTNET(3, 3, MarkWork::resetTestnet, OUTSIDE, PREPARED, INSIDE),

    HALT(2, 0, ChainEvents::halt, Custody.values()),
    HALT_FOR_UPGRADE(4, 0, ChainEvents::haltForUpgrade, Custody.values()),
    JAIL(1, 0, ChainEvents::jail, Custody.values()),
    PRUNE(1, 0, ChainEvents::prune, Custody.values()),
    LOSE_WAL(2, 0, ChainEvents::loseWal, Custody.values()),
    STOP_NODE(1, 0, ChainEvents::stopNode, INSIDE),

    SETTLE(3, 0, Settling::settle),
    CRASH_MEMBER(2, 0, StatusClaims::crashMember),
    TRANSFER(1, 1, MemberWork::transfer),
    MAINTAIN(1, 2, MemberWork::maintain),
    PUSH(1, 1, MemberWork::push),
    REPLACE_MEMBER(2, 3, MemberWork::replace),
    REPLACE_LOST_MEMBER(1, 0, MemberWork::replaceLost),
    ADD_AND_REMOVE_MEMBER(1, 3, MemberWork::addAndRemove),
    ENCRYPT_KEYS(1, 1, KeyWork::encrypt),
    UPGRADE(1, 1, MemberWork::upgrade),
    REFRESH_SHARES(2, 1, ShareWork::refresh),
    REPAIR_SHARE(2, 3, ShareWork::repairLostShare),
    RESHARE(1, 4, ShareWork::reshare),
    RENEW_CERTIFICATE(1, 1, TrustWork::renewCertificate),
    REPLACE_CA(1, 3, TrustWork::replaceCa),
    REPLACE_RELAY(2, 2, TrustWork::replaceRelay),
    RECOVER(1, 1, NewClusters::recover),
    RECOVER_FROM_BUNDLE(1, 1, NewClusters::recoverFromBundle),

    // These have no weight of their own: see variants().
    INVITE_AND_REPLACE(0, 1, Invitations::replace),
    REINSTALL_HOST(0, 1, Invitations::reinstall),
    INVITE_AND_REMOVE(0, 2, Invitations::addAndRemove),
    RENEW_THROUGH_PIPE(0, 1, TrustWork::renewThroughPipe),
    LOSE_CA(0, 6, TrustWork::loseCa),
    CONVERT_KEY(0, 5, ShareWork::convert, PREPARED, INSIDE, PAUSED),

    // Nor have these: see Twists.
    STOP_ONE_NODE(0, 0, ChainEvents::stopOneNode, INSIDE),
    LOSE_PEERS(0, 0, ChainEvents::losePeers, INSIDE),
    STRAND_VOTE(0, 0, ChainEvents::strandVote, INSIDE),
    SECOND_SIGNER(0, 0, ChainEvents::secondSigner, INSIDE),
    RECOVER_FROM_OLD_BUNDLE(0, 1, NewClusters::recoverFromOldBundle);

    /** How a step ended. */
    enum Result {
        DONE,
        /** The program refused, and the operator left things as they were. */
        REFUSED,
        /** The step does not fit the situation, or would need a false statement. */
        SKIPPED;

        static Result of(Reply reply) {
            return reply.ok() ? DONE : REFUSED;
        }
    }

    @FunctionalInterface
    private interface OnChain {
        Result run(Operator operator, Validator validator) throws Exception;
    }

    @FunctionalInterface
    private interface OnCluster {
        Result run(Operator operator) throws Exception;
    }

    private final int weight;
    private final int commands;
    private final OnChain procedure;
    private final Set<Custody> situations;

    Operation(int weight, int commands, OnCluster procedure) {
        this(weight, commands, (operator, none) -> procedure.run(operator), new Custody[0]);
    }

    Operation(int weight, int commands, OnChain procedure, Custody... situations) {
        this.weight = weight;
        this.commands = commands;
        this.procedure = procedure;
        this.situations = Set.of(situations);
    }

    int weight() {
        return weight;
    }

    int commands() {
        return commands;
    }

    /** This operation, and those that can take its place in a random history without changing the later steps. */
    List<Operation> variants() {
        return switch (this) {
            case REPLACE_MEMBER -> List.of(this, INVITE_AND_REPLACE, INVITE_AND_REPLACE, REINSTALL_HOST);
            case REPLACE_LOST_MEMBER -> List.of(this, REINSTALL_HOST);
            case ADD_AND_REMOVE_MEMBER -> List.of(this, INVITE_AND_REMOVE);
            case RENEW_CERTIFICATE -> List.of(this, RENEW_THROUGH_PIPE);
            case REPLACE_CA -> List.of(this, LOSE_CA);
            case SET -> List.of(this, CONVERT_KEY);
            default -> List.of(this);
        };
    }

    /** The number of questions that the procedure usually asks at a terminal. */
    int questions() {
        return switch (this) {
            case ADD, ADD_WRONG_KEY, TAKE_OVER_WITH_STALE_STATE, REMOVE, EXPORT, APPLY, ADOPT, RENAME -> 1;
            case TAKE_OVER, TAKE_OVER_WITH_STATE, ROTATE -> 2;
            case CANCEL_ROTATION, UNDO_RAISE, RESET_TESTNET -> 3;
            case RECOVER, RECOVER_FROM_BUNDLE, RECOVER_FROM_OLD_BUNDLE -> 4;
            default -> 0;
        };
    }

    boolean isOnChain() {
        return !situations.isEmpty();
    }

    boolean fits(Custody custody) {
        return !isOnChain() || situations.contains(custody);
    }

    boolean fits(Set<Trait> layout) {
        return switch (this) {
            case ADOPT -> layout.contains(Trait.CHAINS_IN_FILE);
            case REFRESH_SHARES, REPAIR_SHARE, RESHARE -> layout.contains(Trait.SHARES);
            case STOP_ONE_NODE -> layout.contains(Trait.TWO_NODES);
            case REPLACE_RELAY -> layout.contains(Trait.RELAY);
            case CONVERT_KEY -> !layout.contains(Trait.ONE_MEMBER) && !layout.contains(Trait.CHAINS_IN_FILE);
            case SETTLE, UPGRADE, ENCRYPT_KEYS, CRASH_MEMBER -> true;
            default -> isOnChain() || !layout.contains(Trait.ONE_MEMBER);
        };
    }

    /** The situation after a success. A seed fixes its steps by this expectation, not by what happens. */
    Custody leadsTo(Custody before) {
        return switch (this) {
            case ADD, ADD_WRONG_KEY, EXPORT -> PREPARED;
            case TAKE_OVER, TAKE_OVER_WITH_STATE, ENROL_AT_HEIGHT, RESUME -> INSIDE;
            case REMOVE -> OUTSIDE;
            case PAUSE -> PAUSED;
            default -> before;
        };
    }

    /** @param validator null for an operation on the cluster */
    Result run(Operator operator, Validator validator) throws Exception {
        boolean fits = fits(operator.site().layout()) && (validator == null || fits(validator.custody));
        return fits ? procedure.run(operator, validator) : Result.SKIPPED;
    }
}
