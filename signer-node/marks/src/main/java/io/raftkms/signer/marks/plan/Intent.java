package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.PlanRequest.Reply;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What an operator wants for one key, and what the operator has stated so far.
 *
 * @param takeOver whether the goal is that the validator votes through this cluster. The goal is reached by any mark
 *     that covers the claim, and the cluster must be able to serve the node
 * @param stated by options
 * @param replies to the questions of earlier plans
 */
public record Intent(
        KeyId key, Claim claim, boolean takeOver, Stage stage, Set<Statement> stated, Map<Statement, Reply> replies) {

    public Intent {
        stated = Set.copyOf(stated);
        replies = Map.copyOf(replies);
    }

    public static Intent of(KeyId key, Claim claim, Statement... stated) {
        return new Intent(key, claim, false, Stage.PREPARATION, Set.of(stated), Map.of());
    }

    public static Intent takeOver(KeyId key, Claim claim, Statement... stated) {
        return new Intent(key, claim, true, Stage.PREPARATION, Set.of(stated), Map.of());
    }

    public Intent statingIf(boolean given, Statement statement) {
        Set<Statement> all = new HashSet<>(stated);
        all.add(statement);
        return given ? new Intent(key, claim, takeOver, stage, all, replies) : this;
    }

    public Intent at(Stage next) {
        return new Intent(key, claim, takeOver, next, stated, replies);
    }

    /** The same intent after the operator has answered a question. */
    public Intent answering(Plan.Ask question, String typed) {
        Map<Statement, Reply> all = new HashMap<>(replies);
        all.put(question.statement(), new Reply(question.height(), typed));
        return new Intent(key, claim, takeOver, stage, stated, all);
    }

    public boolean has(Statement statement) {
        if (statement == Statement.NO_STATE_FILE && replies.containsKey(statement)) {
            return replies.get(statement).typed().equals(Statement.LOST);
        }
        return stated.contains(statement)
                || replies.containsKey(statement)
                || (statement == Statement.OLD_SIGNER_STOPPED
                        && reply(Statement.ALREADY_STOPPED)
                                .filter(reply -> reply.typed().equals(Statement.STOPPED))
                                .isPresent());
    }

    Optional<Reply> reply(Statement statement) {
        return Optional.ofNullable(replies.get(statement));
    }

    boolean mayAsk() {
        return stage == Stage.PREPARATION || stage == Stage.REPETITION;
    }

    /** Whether the operator still has to be asked for this statement. */
    boolean lacks(Statement statement) {
        return mayAsk() && !has(statement);
    }

    /** Whether no earlier plan has passed the checks, and led to a question or a submission. */
    boolean isFirstPlan() {
        return Set.of(Statement.ALREADY_STOPPED, Statement.NO_STATE_FILE).containsAll(replies.keySet())
                && (stage == Stage.PREPARATION || stage == Stage.DRY_RUN);
    }

    public String chainId() {
        return key.chainId();
    }
}
