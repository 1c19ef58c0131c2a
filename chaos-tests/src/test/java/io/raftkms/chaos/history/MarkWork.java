package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.history.Operation.Result;
import java.util.List;

/** Pauses a key, and moves its mark. */
final class MarkWork {
    private MarkWork() {}

    static Result pause(Operator operator, Validator validator) throws Exception {
        String when = operator.random().nextBoolean() ? "" : " --at-height " + (validator.chain.height() + 3);
        return moveTo(Custody.PAUSED, validator, operator.change("pause --chain-id " + validator.id() + when));
    }

    static Result resume(Operator operator, Validator validator) throws Exception {
        return moveTo(Custody.INSIDE, validator, operator.change("resume --chain-id " + validator.id()));
    }

    private static Result moveTo(Custody next, Validator validator, Reply reply) {
        if (reply.ok()) {
            validator.custody = next;
        }
        return Result.of(reply);
    }

    static Result raise(Operator operator, Validator validator) throws Exception {
        return validator.isNeeded() ? Result.SKIPPED : Result.of(raiseBy(operator, validator, 20));
    }

    /** The operator mistypes a height, overrides the refusal, and takes it back. */
    static Result undoRaise(Operator operator, Validator validator) throws Exception {
        if (!validator.votesWithin(Patience.SHORT)) {
            return Result.SKIPPED;
        }
        if (!raiseBy(operator, validator, 50_000).ok()) {
            return Result.REFUSED;
        }
        lower(operator, validator);
        return Result.DONE;
    }

    private static Reply raiseBy(Operator operator, Validator validator, int heights) throws Exception {
        return operator.change("state raise --ignore-rpc --chain-id " + validator.id() + " --height "
                + (validator.chain.height() + heights));
    }

    static Result confirm(Operator operator, Validator validator) throws Exception {
        return Result.of(
                operator.change("state confirm --wait 5 --chain-id " + validator.id() + " --rpc " + validator.rpc()));
    }

    static Result free(Operator operator, Validator validator) throws Exception {
        return Result.of(operator.change("state free --chain-id " + validator.id()));
    }

    /** The chain starts again at height 1 under the same id. */
    static Result resetTestnet(Operator operator, Validator validator) throws Exception {
        validator.chain.reset();
        validator.halted = false;
        validator.wasReset = true;
        validator.forgetState();
        if (validator.isInCluster()) {
            lower(operator, validator);
            validator.startWithCluster();
        } else {
            validator.startOwnSigner();
        }
        return Result.DONE;
    }

    /** Lowers the mark to the last position that any signer has signed in this life of the chain. */
    private static void lower(Operator operator, Validator validator) throws Exception {
        String chain = " --chain-id " + validator.id();
        operator.change("pause" + chain).required();
        String position = lastPosition(validator);
        operator.change("state lower --forget-recent" + chain + position + Shell.AT_TERMINAL)
                .required();
        if (operator.site().has(Trait.SHARES)) {
            operator.site().startAll();
            for (Member member : operator.site().members()) {
                operator.changeOn(member, "cluster shares accept-lowering" + chain + position);
            }
        }
        operator.change("resume" + chain).required();
        validator.wasReset = false;
        validator.wasLowered = true;
    }

    static String lastPosition(Validator validator) {
        return validator
                .lastSigned()
                .map(last -> " --height " + last.height() + " --round " + last.round() + " --step "
                        + List.of("proposal", "prevote", "precommit").get(last.step() - 1))
                .orElse(" --height 0");
    }
}
