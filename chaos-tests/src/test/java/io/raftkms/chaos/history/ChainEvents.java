package io.raftkms.chaos.history;

import io.raftkms.chaos.history.Operation.Result;

/** What happens to a chain or its nodes without the operator. {@link Settling} ends a halt. */
final class ChainEvents {
    private ChainEvents() {}

    static Result halt(Operator unused, Validator validator) {
        validator.halted = true;
        validator.chain.halt();
        return Result.DONE;
    }

    /** The nodes exit after the last block of the old release. */
    static Result haltForUpgrade(Operator operator, Validator validator) {
        validator.chain.stopNodes();
        return halt(operator, validator);
    }

    static Result jail(Operator unused, Validator validator) {
        validator.chain.jail();
        return Result.DONE;
    }

    static Result prune(Operator unused, Validator validator) {
        validator.chain.prune();
        return Result.DONE;
    }

    static Result loseWal(Operator unused, Validator validator) {
        validator.chain.restartNodes(true);
        return Result.DONE;
    }

    static Result stopNode(Operator unused, Validator validator) {
        validator.chain.stopNodes();
        return Result.DONE;
    }
}
