package io.raftkms.chaos.history;

import io.raftkms.chaos.chain.LiveChain;
import io.raftkms.chaos.history.Operation.Result;
import java.util.List;

/** What happens to a chain or its nodes without the operator. {@link Settling} ends a halt, and brings
 * lost peers back. */
final class ChainEvents {
    private static final int STRANDING_TRIES = 8;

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

    static Result stopOneNode(Operator operator, Validator validator) {
        validator.chain.stopNode(operator.pick(validator.chain.nodes()));
        return Result.DONE;
    }

    static Result losePeers(Operator operator, Validator validator) {
        validator.chain.losePeers(operator.pick(validator.chain.nodes()));
        return Result.DONE;
    }

    /** A node loses its peers, and asks for the next vote before the other node does. Only that node has the vote. */
    static Result strandVote(Operator operator, Validator validator) {
        LiveChain chain = validator.chain;
        int holder = operator.pick(chain.nodes());
        if (!chain.isUp(holder) || !chain.hasPeers(holder) || !validator.votesWithin(Patience.SHORT)) {
            return Result.SKIPPED;
        }
        for (int tried = 1; !strands(validator, holder); tried++) {
            chain.regainPeers();
            if (tried == STRANDING_TRIES || !validator.votesWithin(Patience.SHORT)) {
                return Result.SKIPPED;
            }
        }
        operator.journal().count("votes that only one node holds");
        StatusClaims.checkHolderIsNamed(operator, validator);
        return Result.DONE;
    }

    /** False if the other node has asked for the same vote, so that a chain which needs the vote has gone on. */
    private static boolean strands(Validator validator, int holder) {
        LiveChain chain = validator.chain;
        List<Integer> others = chain.nodes().stream()
                .filter(node -> node != holder && chain.isUp(node))
                .toList();
        others.forEach(chain::stopNode);
        long before = chain.height();
        Patience.within(Patience.SHORT, () -> chain.height() > before);
        chain.losePeers(holder);
        boolean held = Patience.within(Patience.SHORT, () -> chain.holdsVote(holder));
        others.forEach(chain::startNode);
        if (!held || !validator.isNeeded()) {
            return held;
        }
        Patience.within(
                Patience.LONG,
                () -> chain.height() > chain.height(holder)
                        || (others.stream().allMatch(chain::isUp) && chain.waitsForUs()));
        return validator.holderOfAwaitedVote().isPresent();
    }

    /** Someone starts the node with its old key file for a while. The cluster must notice that, and then sign again. */
    static Result secondSigner(Operator operator, Validator validator) throws Exception {
        if (validator.inFile || validator.isNeeded() || !validator.votesWithin(Patience.SHORT)) {
            return Result.SKIPPED;
        }
        operator.change("chain set " + validator.id() + " --stop-on-foreign-signature")
                .required();
        stopForAHeight(validator);
        validator.startOwnSigner();
        if (!Patience.within(
                Patience.LONG,
                () -> operator.site().enrolment(validator).path("second_signer").asBoolean())) {
            throw new Finding.Fatal(Check.TRUTH, "a second signer goes unnoticed", validator.chain.describe());
        }
        operator.journal().count("pauses for a second signer that really signed");
        stopForAHeight(validator);
        validator.chain.useRemoteSigner();
        Settling.settle(operator);
        validator.declareOwnSignerStopped();
        return Result.DONE;
    }

    /** The next signer then signs no height that the last one has signed. */
    private static void stopForAHeight(Validator validator) {
        validator.chain.stopNodes();
        long open = validator.chain.height() + 1;
        Patience.within(Patience.LONG, () -> validator.chain.height() > open);
    }
}
