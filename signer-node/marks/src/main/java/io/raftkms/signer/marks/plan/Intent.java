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
        boolean alreadyStopped =
                statement == Statement.OLD_SIGNER_STOPPED && isConfirmed(statement, Statement.ALREADY_STOPPED);
        return stated.contains(statement) || isConfirmed(statement, statement) || alreadyStopped;
    }

    private boolean isConfirmed(Statement statement, Statement question) {
        return reply(question)
                .filter(reply -> statement.isMadeBy(reply.typed()))
                .isPresent();
    }

    Optional<Reply> reply(Statement statement) {
        return Optional.ofNullable(replies.get(statement));
    }

    boolean isDryRun() {
        return stage == Stage.DRY_RUN;
    }

    /** Whether no earlier plan has passed the checks of the first plan, and led to a later question or a submission. */
    boolean isFirstPlan() {
        return Set.of(Statement.ALREADY_STOPPED, Statement.NO_STATE_FILE, Statement.NOT_ROLLED_BACK)
                        .containsAll(replies.keySet())
                && stage != Stage.REPETITION;
    }

    public String chainId() {
        return key.chainId();
    }
}
